/** Converts a submission's options into the specification that the log stores. */
import { isAbsolute, resolve } from 'node:path';
import type { CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import { failureError, unwrapResult, usageError, type Result } from '../../../../../shared/domain/failure.ts';
import type { NodeId } from '../../../../../shared/domain/ids.ts';
import { jobFields, specFieldsOf } from '../../../../../shared/domain/job-fields.ts';
import { parseStopAfter } from '../../../../../shared/domain/stop-after.ts';
import type { JobMessages, JobSpec } from '../../../../../shared/domain/task.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { jobSpecBytesMax } from '../../../../core/machine/limits.ts';
import { pathWithin } from '../../../files/paths/path-matching.ts';
import { parseLockName } from '../../../locks/lock-names.ts';
import type { CommandTemplate } from '../parse/command-template.ts';
import { parsePlacementConstraints } from '../parse/placement-constraints.ts';
import { activationOf } from '../../variables/activated-environment.ts';

/** Throws a FailureError that names what is wrong. */
export function specOf(
  submission: CheckedSubmission,
  { argv, outputs, env }: CommandTemplate,
  resolveMember: (text: string) => Result<NodeId>,
  messages: JobMessages | null,
): JobSpec {
  checkOutputs(submission.outputs);
  if (submission.private === true && submission.resultsTo !== undefined)
    throw usageError(msg('submit.privateJobWithQueue'), msg('submit.omitOne'));
  const spec: JobSpec = {
    name: submission.name ?? defaultJobName(submission.argv),
    argv,
    env: { ...submission.surroundings?.env, ...activationOf(submission), ...env },
    outputs,
    lock: submission.lock === undefined ? null : parseLockName(submission.lock),
    retries: submission.retries ?? jobFields.retries.kind.usual,
    timeoutMs: submission.timeoutMs ?? null,
    ...stopAfterOf(submission),
    ...placementOf(submission, resolveMember),
    policy: submission.policy ?? 'fastest',
    slots: submission.slots ?? jobFields.slots.kind.usual,
    ...specFieldsOf(submission),
    ...(submission.interactive && { interactive: submission.interactive, once: true }),
    ...(submission.stdoutTo === undefined ? {} : { stdoutTo: outputs.at(-1) }),
    ...(submission.workflow?.handOn === undefined ? {} : { handOn: submission.workflow.handOn }),
    ...(submission.memoryBytes === undefined ? {} : { memoryBytes: submission.memoryBytes }),
    ...(submission.priority === undefined ? {} : { priority: submission.priority }),
    ...(submission.assign === undefined || submission.assign === 'coordinator' ? {} : { assign: submission.assign }),
    ...(messages && { messages }),
  };
  checkSpecSize(spec);
  return spec;
}

/** The part of a spec that says on which machines the job may run. */
export type Placement = Pick<JobSpec, 'on' | 'among' | 'notOn' | 'needs'>;

/** Throws a FailureError that names what is wrong. */
export const placementOf = (
  submission: CheckedSubmission,
  resolveMember: (text: string) => Result<NodeId>,
): Placement => ({
  ...machinesOf(submission.on, resolveMember),
  ...parsePlacementConstraints(submission, resolveMember),
});

const defaultName = { wordsMax: 4, charsMax: 120 };

const defaultJobName = (argv: readonly string[]): string =>
  argv.slice(0, defaultName.wordsMax).join(' ').slice(0, defaultName.charsMax);

/** Throws `limit-reached` if the spec does not fit into a log entry. */
export function checkSpecSize(spec: JobSpec): void {
  const bytes = Buffer.byteLength(JSON.stringify(spec));
  if (bytes > jobSpecBytesMax)
    throw failureError(
      'limit-reached',
      msg('submit.commandTooLarge', { bytes, max: jobSpecBytesMax }),
      msg('submit.useInputFile'),
    );
}

function stopAfterOf({ stopAfter }: CheckedSubmission): Pick<JobSpec, 'stopAfter'> {
  if (stopAfter === undefined) return {};
  unwrapResult(parseStopAfter(stopAfter));
  return { stopAfter: stopAfter.trim().toLowerCase() };
}

function machinesOf(
  on: CheckedSubmission['on'],
  resolveMember: (text: string) => Result<NodeId>,
): Pick<JobSpec, 'on' | 'among'> {
  const names = typeof on === 'string' ? [on] : (on ?? []);
  const nodes = [...new Set(names.map((name) => unwrapResult(resolveMember(name))))].sort();
  return nodes.length > 1 ? { on: null, among: nodes } : { on: nodes[0] ?? null };
}

function checkOutputs(outputs: readonly string[]): void {
  for (const output of outputs) {
    const isOutside = isAbsolute(output) || /^[A-Za-z]:/.test(output) || output.split(/[\\/]/).includes('..');
    if (isOutside || pathWithin(resolve('/'), resolve('/', output)) === null) {
      throw usageError(msg('submit.outputOutsideFolder', { output }), msg('submit.useRelativeOutputs'));
    }
  }
}
