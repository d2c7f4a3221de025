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
import type { AttemptEnd, Launcher } from '../attempt/attempt-context.ts';
import { broken } from '../attempt/attempt-outcomes.ts';
import { NoDiskSpaceError } from '../resources/task-disk-space.ts';
import { adaptInputsToPlatform } from './adapt-inputs.ts';
import { prepareEnvironment } from './attempt-environment.ts';
import { checkExecutables } from './check-executables.ts';
import { fetchInputs } from './fetch-inputs.ts';
import type { PrepareContext } from './prepare-context.ts';
import { TaskWorkspace } from './task-workspace.ts';

/** A task that has everything it can get before it has a slot. */
export interface PreparedTask {
  readonly manifest: JobManifest;
  readonly item: TaskItem;
  readonly files: TaskInputs;
  /** Must be released. */
  readonly workspace: TaskWorkspace | undefined;
  /** Prepares the rest once the task has a slot, and calls `run`. */
  complete<Value>(run: (launcher: Launcher) => Promise<Value>): Promise<Value | AttemptEnd>;
}

/** Fetches a task's inputs and installs its packages. `pin` keeps the inputs in the store. A task is surplus if the cut of its file has left no piece for it. */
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
  // If a file that is read in place has changed or gone meanwhile, the submitter says so, and this machine is not to blame.
  const blameSource = async (error: unknown): Promise<never> => {
    if (!signal.aborted) await context.fetcher.checkSources(manifest, signal);
    throw error;
  };
  const sent = [...manifest.shared, ...own];
  const invalidReason = findUnsupportedPath(sent);
  if (invalidReason !== null) return broken(msg('run.cannotCreateFiles', { reason: invalidReason }), true);
  const environment = await prepareEnvironment(work, manifest, context, signal);
  const lacking = environment === null ? await checkExecutables(work, item, sent, context) : null;
  if (lacking !== null) return lacking;
  const workspace = manifest.workspace && new TaskWorkspace(work, manifest.workspace, context);
  // A workspace fetches only the files that it lacks.
  const hasOwnFolder = workspace?.runsInPlace !== true;
  const movable = hasOwnFolder
    ? await fetchInputs(work, { manifest, own, pin }, context, signal).catch(blameSource)
    : new Set<ContentHash>();
  const files = await adaptInputsToPlatform(
    { submitter: work.submitter, shared: manifest.shared, own, movable },
    hasOwnFolder ? context : { ...context, isFromWindows: false },
  );
  // A work folder that can be reused from an ended task only becomes free together with its slot.
  const reusesFolder = isWorthReusing(manifest.shared);
  if (hasOwnFolder && !reusesFolder) await prepareFolder(work, files, context).catch(blameSource);

  const complete: PreparedTask['complete'] = async (run) => {
    // Only tasks that have a slot take a copy of the environment, so that those in the queue need no more copies.
    using entered =
      work.spec.setup === undefined
        ? await environment?.enter()
        : await workspace?.enterEnvironment(environment, files, signal);
    const { launcher } = entered ?? context;
    const end = entered && (await checkExecutables(work, item, sent, { ...context, launcher }));
    if (end) return end;
    if (hasOwnFolder && reusesFolder) await prepareFolder(work, files, context).catch(blameSource);
    return await run(launcher);
  };
  return { manifest, item, files, workspace, complete };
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
