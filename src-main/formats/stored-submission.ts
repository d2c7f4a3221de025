/**
 * Schedules, watches, workflow steps and the requests of jobs store a submission, in which an absent field means its default.
 * A version mark says which defaults those are. This is the only place that knows those of earlier releases.
 */
import type { Submission } from '../../shared/contract/submission.ts';
import { projectProgramOf } from '../../shared/domain/program-use.ts';
import type { StoredPlan } from './job-records.ts';

/** Releases up to 0.8 wrote no mark, and 0.9 wrote 1. */
export const submissionVersion = 2;

type Defaulted = Partial<Submission>;

/** Spells out what an unmarked submission meant. */
function fromUnmarked<Stored extends Defaulted>(submission: Stored): Stored {
  const { apply = false, namedFiles = false, createdFiles = false, project } = submission;
  const leftOutSecrets = typeof project === 'object' ? project.isFiltered === true : project === true;
  return {
    ...submission,
    apply,
    namedFiles,
    awaitsWriters: namedFiles,
    createdFiles: createdFiles || apply || Boolean(project),
    unasked: { sendsSecrets: !leftOutSecrets },
  };
}

/** Up to version 1, a mistake was only a warning, and a single command had placeholders. */
function fromVersion1<Stored extends Defaulted>(submission: Stored): Stored {
  const { argv = [], each, list, matrix, shards, replicas, eachResult } = submission;
  const type = list?.type ?? each?.type ?? 'once';
  const isList =
    type !== 'once' || (matrix ?? shards ?? replicas ?? eachResult ?? projectProgramOf(submission)) !== undefined;
  return {
    ...(isList ? submission : withPlaceholdersSpelledOut(submission)),
    ...((isList || argv.some((word) => word.startsWith(':::'))) && { asWritten: true }),
  };
}

function withPlaceholdersSpelledOut<Stored extends Defaulted>(submission: Stored): Stored {
  const { argv = [], outputs = [], env = {}, stdoutTo, on = [] } = submission;
  if (
    ![...argv, ...outputs, ...Object.values(env), stdoutTo ?? ''].some((text) =>
      /\{(file|name|stem|ext|index|line|)\}/.test(text),
    )
  )
    return submission;
  if ([on].flat().join().toLowerCase() === 'all') return { ...submission, each: { type: 'machines' } };

  const fill = (text: string): string =>
    text.replace(/(?<!\$)\{(\{(?:file|name|stem|ext|index|line)\}|index)\}/g, (_, inner: string) =>
      inner === 'index' ? '0' : inner,
    );
  return {
    ...submission,
    argv: argv.map(fill),
    outputs: outputs.map(fill),
    env: Object.fromEntries(Object.entries(env).map(([name, value]) => [name, fill(value)])),
    ...(stdoutTo !== undefined && { stdoutTo: fill(stdoutTo) }),
  };
}

const upgrade = <Stored extends Defaulted>(submission: Stored, version: unknown): Stored =>
  fromVersion1(version === undefined ? fromUnmarked(submission) : submission);

const isCurrent = (version: unknown): boolean => typeof version === 'number' && version >= submissionVersion;

export const upgradeRequest = (request: Record<string, unknown>): Record<string, unknown> =>
  isCurrent(request['version']) ? request : upgrade(request, request['version']);

export function upgradePlan(plan: StoredPlan): StoredPlan {
  const { version, submission, workflow, batch } = plan;
  if (isCurrent(version)) return plan;
  const steps = workflow?.steps.map((step) => ({ ...step, submission: upgrade(step.submission, version) })) ?? [];
  return {
    ...plan,
    version: submissionVersion,
    submission: upgrade(submission, version),
    ...(workflow && { workflow: { ...workflow, steps } }),
    ...(batch && { batch: { ...batch, submission: upgrade(batch.submission, version) } }),
  };
}
