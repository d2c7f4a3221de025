/** The first phase of an attempt: gets the task's manifest, packages and inputs, mostly before it has a slot. */
import type { JobManifest, StagedEntry, TaskItem } from '../../../../../shared/domain/task.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { BlobPin } from '../../../../ports/content-store.ts';
import type { AttemptWork } from '../../../common/attempt-work.ts';
import { taskItemAt } from '../../../files/manifests/long-list.ts';
import { manifestInView } from '../../../files/manifests/manifest-in-view.ts';
import { findUnsupportedPath } from '../../../files/manifests/portable-paths.ts';
import type { AttemptEnd, Launcher, Variables } from '../attempt/attempt-context.ts';
import { broken } from '../attempt/attempt-outcomes.ts';
import { ownScriptsInView, pathWithOwnPrograms } from '../../variables/own-programs.ts';
import { jobEnvironment, withActivatedEnvironment, withoutUpdateChecks } from '../attempt/task-environment.ts';
import { localeVariablesFor } from '../attempt/locale-variables.ts';
import { timeZoneVariable } from '../attempt/time-zone-variable.ts';
import { openTaskFolder } from './folder/open-task-folder.ts';
import type { TaskFolder } from './folder/task-folder.ts';
import { prepareEnvironment } from './attempt-environment.ts';
import { checkExecutables } from './check-executables.ts';
import type { PrepareContext } from './prepare-context.ts';
import type { TaskView } from './view/task-view.ts';
import { english } from '../../../../../shared/language/message.ts';
import { withRefreshedInputs } from '../../../files/manifests/refreshed-manifest.ts';

/** A task that has everything it can get before it has a slot. */
export interface PreparedTask {
  readonly manifest: JobManifest;
  readonly item: TaskItem;
  /** The job's variables and time zone. */
  readonly jobEnv: Variables;
  readonly machineEnv: Variables;
  /** The inputs of this task alone. */
  readonly own: readonly StagedEntry[];
  readonly view: TaskView | null;
  /** The caller must release it. */
  readonly folder: TaskFolder;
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
  const manifest = await context.fetcher.manifest(work.manifest, signal);
  const item = taskItemAt(manifest, work.key.index);
  if (item === undefined) return broken(msg('run.noSuchElement', { index: work.key.index }), false);
  const own = item.unread === undefined ? item.inputs : await context.fetcher.inputList(manifest, signal);
  if (own.length < item.inputs.length + (item.unread?.length ?? 0)) return 'surplus';
  return prepareWith(work, { manifest, item, own }, pin, context, signal);
}

/** Call when the attempt has its job's lock. Prepares the task again with its files as they are now, if the submitter is there. */
export async function refreshTask(
  work: AttemptWork,
  task: PreparedTask,
  pin: BlobPin,
  context: PrepareContext,
  signal: AbortSignal,
): Promise<PreparedTask | AttemptEnd> {
  const { lockTurns, fetcher } = context;
  if (task.manifest.refreshesInputs !== true || !lockTurns.isSubmitterPresent(work)) return task;
  context.setActivity('fetching');
  const answer = await lockTurns.refreshInputs(work, signal);
  signal.throwIfAborted();
  if (answer === null)
    return { outcome: { type: 'returned', reason: english(msg('run.filesUnreachable')) }, outputs: null };
  if ('failure' in answer) return broken(msg('run.inputsNotRefreshed', { reason: answer.failure }), false);
  if (answer.manifest === null) return task;

  pin.keep([answer.manifest]);
  const { manifest, item } = withRefreshedInputs(task, await fetcher.manifest(answer.manifest, signal));
  task.folder.release();
  return prepareWith(work, { manifest, item, own: item.inputs }, pin, context, signal);
}

async function prepareWith(
  work: AttemptWork,
  { manifest: fullManifest, item, own }: Pick<PreparedTask, 'manifest' | 'item' | 'own'>,
  pin: BlobPin,
  machine: PrepareContext,
  signal: AbortSignal,
): Promise<PreparedTask | AttemptEnd> {
  const view = await machine.viewFor(fullManifest);
  const manifest = view === null ? fullManifest : manifestInView(fullManifest);
  // The view is not open yet. This launcher opens it for each process that it starts in the task's folder.
  const context = view === null ? machine : { ...machine, launcher: machine.launcherIn(view) };
  const allInputs = [...manifest.shared, ...own];
  const invalidReason = findUnsupportedPath(allInputs);
  if (invalidReason !== null) return broken(msg('run.cannotCreateFiles', { reason: invalidReason }), true);

  const variables = jobEnvironment(await context.variablesOf(manifest, signal), item);
  const { PATH = process.env['PATH'] ?? '' } = variables;
  const { scriptFolders, others } = await exposeOwnScripts(manifest, view, PATH, context);
  const jobEnv = {
    ...timeZoneVariable(manifest.timeZone, context.clock.wall()),
    ...(await localeVariablesFor(manifest.locale, context.locales)),
    ...variables,
    ...(scriptFolders.length > 0 && { PATH: [...scriptFolders, PATH].join(':') }),
  };
  const place = { hasView: view !== null, isSubmitter: work.submitter === context.self };
  const ownPath = place.isSubmitter && others !== undefined && { PATH: await pathWithOwnPrograms(others, PATH) };
  const machineEnv = context.installer.isConfined
    ? withoutUpdateChecks
    : { ...(await context.loginVariables()), ...ownPath };
  const environment = await prepareEnvironment(work, manifest, context, signal);
  const task = {
    item,
    manifest,
    view,
    ownPrograms: others,
    ...withActivatedEnvironment({ jobEnv, machineEnv }, place),
  };
  const missingOnMachine = environment === null ? await checkExecutables(work, task, allInputs, context) : null;
  if (missingOnMachine !== null) return missingOnMachine;

  const submitterPaths = view === null ? await context.submitterPathsOf(manifest) : view.mountPaths;
  const folder = openTaskFolder({ work, manifest, own, submitterPaths, view }, context);
  await folder.prefetch(pin, signal);

  const complete: PreparedTask['complete'] = async (run) => {
    // Only tasks that have a slot take a copy of the environment, so that those in the queue need no more copies.
    using entered = environment === null ? undefined : await folder.enter(environment, signal);
    const { launcher } = entered ?? context;
    if (entered !== undefined) {
      const missingInEnvironment = await checkExecutables(work, task, allInputs, { ...context, launcher });
      if (missingInEnvironment !== null) return missingInEnvironment;
    }
    return await run(launcher);
  };
  return { ...task, own, folder, complete };
}

/**
 * Lets a task whose root is its view run the submitter's own scripts, and blocks this machine's programs of the same names. Returns the
 * folders that go first in its PATH, and the submitter's other programs, which this machine must have itself.
 */
async function exposeOwnScripts(
  { ownPrograms }: JobManifest,
  view: TaskView | null,
  PATH: string,
  context: PrepareContext,
): Promise<{ readonly scriptFolders: readonly string[]; readonly others: JobManifest['ownPrograms'] }> {
  if (ownPrograms === undefined || view?.isRoot !== true || !context.mayMapRoots())
    return { scriptFolders: [], others: ownPrograms };
  const { folders, shadowing, others } = await ownScriptsInView(ownPrograms, view.details.home, { PATH });
  const blockedNames = shadowing.map(({ name }) => name);
  if (blockedNames.length > 0) view.blockPrograms(blockedNames, folders);
  return { scriptFolders: folders, others };
}
