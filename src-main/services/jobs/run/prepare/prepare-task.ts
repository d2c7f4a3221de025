/** The first phase of an attempt: gets the task's manifest, packages and inputs, mostly before it has a slot. */
import { FailureError, toFailure } from '../../../../../shared/domain/failure.ts';
import type { ContentHash } from '../../../../../shared/domain/ids.ts';
import type { JobManifest, TaskItem } from '../../../../../shared/domain/task.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { pieceBytes } from '../../../../core/machine/limits.ts';
import { totalFileBytes } from '../../../../formats/staged-entries.ts';
import type { BlobPin } from '../../../../ports/content-store.ts';
import type { AttemptWork } from '../../../common/attempt-work.ts';
import { asLocalDiskFailure } from '../../../common/file-failure.ts';
import { taskItemAt } from '../../../files/manifests/long-list.ts';
import { findUnsupportedPath } from '../../../files/manifests/portable-paths.ts';
import { isWorthReusing, type TaskInputs } from '../../../files/task-folders/work-folders.ts';
import type { AttemptEnd, Launcher, Variables } from '../attempt/attempt-context.ts';
import { broken } from '../attempt/attempt-outcomes.ts';
import { NoDiskSpaceError } from '../resources/task-disk-space.ts';
import { adaptInputsToPlatform } from './adapt-inputs.ts';
import { prepareEnvironment } from './attempt-environment.ts';
import { checkExecutables } from './check-executables.ts';
import { fetchInputs } from './fetch-inputs.ts';
import type { PrepareContext } from './prepare-context.ts';
import { TaskWorkspace } from './task-workspace.ts';
import { jobEnvironment } from '../attempt/task-environment.ts';
import { timeZoneVariable } from '../attempt/time-zone-variable.ts';

/** A task that has everything it can get before it has a slot. */
export interface PreparedTask {
  readonly manifest: JobManifest;
  readonly item: TaskItem;
  /** The job's variables and time zone. */
  readonly jobEnv: Variables;
  readonly files: TaskInputs;
  /** Set if the job runs in a project or has a set-up. The caller must release it. */
  readonly workspace: TaskWorkspace | undefined;
  /** Prepares the rest once the task has a slot, and calls `run`. */
  complete<Value>(run: (launcher: Launcher) => Promise<Value>): Promise<Value | AttemptEnd>;
}

/**
 * Fetches a task's inputs and installs its packages. `pin` keeps the inputs in the store. Returns an AttemptEnd if the
 * task cannot run here, and `surplus` if its file was split into fewer pieces than there are tasks, so that it has
 * nothing to do.
 */
export async function prepareTask(
  work: AttemptWork,
  pin: BlobPin,
  context: PrepareContext,
  signal: AbortSignal,
): Promise<PreparedTask | AttemptEnd | 'surplus'> {
  context.setActivity('fetching');
  const manifest = await context.fetcher.manifest(signal);
  const item = taskItemAt(manifest, work.key.index);
  if (item === undefined) return broken(msg('run.noSuchElement', { index: work.key.index }), false);
  const own = item.unread === undefined ? item.inputs : await context.fetcher.inputList(manifest, signal);
  if (own.length < item.inputs.length + (item.unread?.length ?? 0)) return 'surplus';

  // The submitter reads some inputs straight from the user's files. If one has changed or gone meanwhile, the
  // submitter's error replaces ours, so that this machine is not blamed.
  const rethrowOrBlameSource = async (error: unknown): Promise<never> => {
    if (!signal.aborted) await context.fetcher.checkSources(manifest, signal);
    throw error;
  };
  const allInputs = [...manifest.shared, ...own];
  const invalidReason = findUnsupportedPath(allInputs);
  if (invalidReason !== null) return broken(msg('run.cannotCreateFiles', { reason: invalidReason }), true);

  const jobEnv = {
    ...timeZoneVariable(manifest.timeZone, context.clock.wall()),
    ...jobEnvironment(await context.variablesOf(manifest, signal), item),
  };
  const environment = await prepareEnvironment(work, manifest, context, signal);
  const missingOnMachine =
    environment === null ? await checkExecutables(work, { item, jobEnv }, allInputs, context) : null;
  if (missingOnMachine !== null) return missingOnMachine;

  const workspace = manifest.workspace === undefined ? undefined : new TaskWorkspace(work, manifest.workspace, context);
  // A task that runs in place fetches nothing here: its workspace later fetches and adapts only the files that it lacks.
  const hasOwnFolder = workspace?.runsInPlace !== true;
  const movable = hasOwnFolder
    ? await fetchInputs(work, { manifest, own, pin }, context, signal).catch(rethrowOrBlameSource)
    : new Set<ContentHash>();
  const files = await adaptInputsToPlatform(
    { submitter: work.submitter, shared: manifest.shared, own, movable },
    hasOwnFolder ? context : { ...context, isFromWindows: false },
  );
  // An earlier task's work folder only becomes free together with its slot, so a task that reuses one prepares it later.
  const reusesFolder = isWorthReusing(manifest.shared);
  if (hasOwnFolder && !reusesFolder) await prepareFolder(work, files, context).catch(rethrowOrBlameSource);

  const complete: PreparedTask['complete'] = async (run) => {
    // Only tasks that have a slot take a copy of the environment, so that those in the queue need no more copies.
    using entered =
      work.spec.setup === undefined
        ? await environment?.enter()
        : await workspace?.enterEnvironment(environment, files, signal);
    const { launcher } = entered ?? context;
    if (entered !== undefined) {
      const missingInEnvironment = await checkExecutables(work, { item, jobEnv }, allInputs, { ...context, launcher });
      if (missingInEnvironment !== null) return missingInEnvironment;
    }
    if (hasOwnFolder && reusesFolder) await prepareFolder(work, files, context).catch(rethrowOrBlameSource);
    return await run(launcher);
  };
  return { manifest, item, jobEnv, files, workspace, complete };
}

/** Creates the work folder and stages the inputs in it. */
async function prepareFolder(work: AttemptWork, files: TaskInputs, context: PrepareContext): Promise<void> {
  await context.folders.prepare(context.folder, files).catch((cause: unknown) => {
    const error =
      cause instanceof FailureError ? new FailureError(asLocalDiskFailure(cause.failure), { cause }) : cause;
    const bytes = totalFileBytes([...files.shared, ...files.own]);
    throw toFailure(error).code === 'disk-full' && bytes > pieceBytes ? new NoDiskSpaceError(bytes) : error;
  });
  context.diskSpace.prepared(work);
}
