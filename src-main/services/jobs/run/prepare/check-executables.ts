import { makeFailure, type Failure } from '../../../../../shared/domain/failure.ts';
import type { JobManifest, JobSpec, StagedEntry } from '../../../../../shared/domain/task.ts';
import { english } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { executableNameOf } from '../../../../core/tasks/job.ts';
import type { AttemptWork } from '../../../common/attempt-work.ts';
import { findReplacedProgram } from '../../variables/own-programs.ts';
import type { AttemptEnd } from '../attempt/attempt-context.ts';
import { missingRequirement, notStarted } from '../attempt/attempt-outcomes.ts';
import { namesInstalledExecutable } from '../attempt/executable-name.ts';
import { rootPathsOf, typedPathsOf } from '../attempt/root-paths.ts';
import { taskEnvironment } from '../attempt/task-environment.ts';
import type { PrepareContext } from './prepare-context.ts';
import { findMissingExecutable } from './required-executables.ts';
import type { TaskView } from './view/task-view.ts';

type Task = Parameters<typeof taskEnvironment>[1] & {
  /** Those of the submitter's programs for which the task would run this machine's. */
  readonly ownPrograms: JobManifest['ownPrograms'];
  readonly manifest: JobManifest;
  readonly view: TaskView | null;
};

const jobsWithSamePrograms = new WeakSet<JobSpec>();

/** How the attempt ends if an executable is missing or is the wrong one; otherwise null. */
export async function checkExecutables(
  work: AttemptWork,
  task: Task,
  sent: readonly StagedEntry[],
  context: PrepareContext,
): Promise<AttemptEnd | null> {
  const missing = await findMissingExecutable(work.spec, context.launcher);
  if (missing !== null) return missingRequirement(missing);
  const refusal = await refuseReplacedProgram(work, task, context);
  if (refusal !== null) return refusal;
  // In a view or a sandbox, a program that is missing does not keep the process from starting.
  const isWorthChecking = sent.length > 0 || task.view !== null || context.installer.isConfined;
  const mustBeInstalled = isWorthChecking && work.spec.setup === undefined && !inputsIncludeExecutable(work.spec, sent);
  return mustBeInstalled && (await isExecutableMissing(work, task, context))
    ? notStarted(executableNotFound(work), work, task.item)
    : null;
}

/** Refuses the job if this machine would run another program in place of one of the submitter's own. */
async function refuseReplacedProgram(
  work: AttemptWork,
  task: Task,
  context: PrepareContext,
): Promise<AttemptEnd | null> {
  const { ownPrograms } = task;
  if (ownPrograms === undefined || jobsWithSamePrograms.has(work.spec)) return null;
  const env = taskEnvironment(work, task, context.self, work.key.token, context.folder);
  const replaced = await findReplacedProgram(ownPrograms, env, work.submitter === context.self);
  if (replaced === undefined) {
    jobsWithSamePrograms.add(work.spec);
    return null;
  }
  const reason = english(msg('run.otherProgram', { program: replaced.name, path: `~/${replaced.path}` }));
  return { outcome: { type: 'rejected', reason }, outputs: null };
}

/** Windows searches the task's folder for an executable first, with or without its extension. */
function inputsIncludeExecutable(spec: JobSpec, inputs: readonly StagedEntry[]): boolean {
  const name = `${executableNameOf(spec).toLowerCase()}.`;
  return process.platform === 'win32' && inputs.some(({ path }) => `${path.toLowerCase()}.`.startsWith(name));
}

/** Checked before the inputs are fetched, which may take long. */
async function isExecutableMissing(work: AttemptWork, task: Task, context: PrepareContext): Promise<boolean> {
  const { argv } = work.spec;
  const found = context.jobsWithProgram;
  if (found.has(work.spec) || !namesInstalledExecutable(argv, task.item)) return false;
  // Only the task itself can look into the submitter's Python environment and personal folders.
  if (
    task.view !== null &&
    (task.jobEnv['VIRTUAL_ENV'] || task.ownPrograms?.length !== task.manifest.ownPrograms?.length)
  )
    return false;
  const sentPaths = task.view === null ? rootPathsOf(task.manifest) : typedPathsOf(task.view.details);
  if (sentPaths.occursIn(argv[0] ?? '')) return false;
  const { PATH } = taskEnvironment(work, task, context.self, work.key.token, context.folder);
  if (await context.launcher.hasProgram(argv[0] ?? '', PATH)) found.add(work.spec);
  return !found.has(work.spec);
}

const executableNotFound = ({ spec }: AttemptWork): Failure =>
  makeFailure('not-found', msg('run.programMissing', { program: executableNameOf(spec) }));
