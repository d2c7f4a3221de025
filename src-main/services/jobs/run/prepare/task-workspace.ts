import { createHash } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { dirname, win32 } from 'node:path';
import { assert } from '../../../../../shared/assert.ts';
import { returnsFiles } from '../../../../../shared/domain/created-files.ts';
import { failureError, ok, type Result } from '../../../../../shared/domain/failure.ts';
import { formatNameList } from '../../../../../shared/domain/format-name-list.ts';
import type { ContentHash } from '../../../../../shared/domain/ids.ts';
import type { StagedEntry, WorkspaceDetails } from '../../../../../shared/domain/task.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { type Drop, dropsSchema } from '../../../../formats/followed-files.ts';
import { filesOf } from '../../../../formats/staged-entries.ts';
import type { BlobPin } from '../../../../ports/content-store.ts';
import type { ProcessRequest } from '../../../../ports/process-runner.ts';
import type { AttemptWork } from '../../../common/attempt-work.ts';
import { setUpWithCleanPackages } from '../../../environments/setup-packages.ts';
import { sanitizePath } from '../../../files/manifests/portable-paths.ts';
import { readJsonBlob } from '../../../files/manifests/shared-input-lists.ts';
import { withPosixModes } from '../../../files/manifests/windows-modes.ts';
import { realFolder } from '../../../files/paths/real-path.ts';
import type { StoredOutputs } from '../../../files/task-folders/attempt-folder.ts';
import { leftoverSampleTasks } from '../../../files/task-folders/leftover-files.ts';
import type { TaskInputs } from '../../../files/task-folders/work-folders.ts';
import { InstalledLinks } from '../../../files/workspaces/installed-files.ts';
import type { Mirrored } from '../../../files/workspaces/mirrored.ts';
import { UnreturnedFiles } from '../../../files/workspaces/unreturned-files.ts';
import type { Workspace } from '../../../files/workspaces/workspace.ts';
import type { WorkspaceLease } from '../../../files/workspaces/workspaces.ts';
import { writerOf, type AttemptEnvironment, type EnteredEnvironment } from './attempt-environment.ts';
import type { PrepareContext } from './prepare-context.ts';
import { runSetup, ensureSubfolder } from './run-setup.ts';
import { WorkspaceResults } from './workspace-results.ts';

/**
 * One attempt's use of a workspace, which is a worker's persistent copy of a project or of a set-up's files: leases it,
 * updates it, runs the set-up, and collects the results.
 *
 * A command in a project runs in the workspace itself ("in place"), because the files that a set-up installs may point
 * back into the project. Other tasks that share a set-up run in folders of their own, with links to the installed files.
 */
export class TaskWorkspace {
  readonly runsInPlace: boolean;
  readonly #work: AttemptWork;
  readonly #details: WorkspaceDetails;
  readonly #context: PrepareContext;
  #lease: WorkspaceLease | null = null;
  #isReleased = false;
  #environment: EnteredEnvironment | null = null;
  #mirrored: Mirrored = new Map();
  #links: InstalledLinks | null = null;
  #results: WorkspaceResults | null = null;
  #unreturned: UnreturnedFiles | null = null;
  #hasRescuedFiles = false;
  /** The inputs that were given a different modification time in the workspace. The user is told about them. */
  readonly #redated: string[] = [];
  /** When the command started, on the file system's clock. */
  #startedAt = 0;
  #inputs: Pick<TaskInputs, 'shared' | 'own'> = { shared: [], own: [] };

  constructor(work: AttemptWork, details: WorkspaceDetails, context: PrepareContext) {
    this.#work = work;
    this.#details = details;
    this.#context = context;
    this.runsInPlace = work.spec.workdir !== undefined;
  }

  /** The folder with the task's files. */
  get folder(): string {
    return this.runsInPlace && this.#lease !== null ? this.#lease.workspace.folder : this.#context.folder.work;
  }

  /** The inputs that the set-up has replaced in the task's own folder. */
  get editedInputs(): readonly string[] {
    return this.#lease?.workspace.editedInputs ?? [];
  }

  /** Leases a copy of the workspace on the first call. A copy is shared only with tasks of the same job. */
  async #reserve({ shared }: Pick<TaskInputs, 'shared'>, signal: AbortSignal): Promise<WorkspaceLease> {
    const { root, setupKey } = this.#details;
    const request = {
      submitter: this.#work.submitter,
      id: this.#work.spec.workspace ?? '',
      name: sanitizePath(win32.basename(root).replace(/^\.*$/, 'project'), process.platform),
      sharingKey: this.runsInPlace ? null : setupKey + keyOfList(shared) + writerOf(this.#work),
    };
    this.#lease ??= await this.#context.workspaces.leaseWhenFree(request, signal);
    return this.#lease;
  }

  /**
   * Enters the package environment that belongs to this copy and its set-up. Disposing of the result does nothing:
   * `release` frees the environment together with the copy.
   */
  async enterEnvironment(
    environment: AttemptEnvironment | null,
    inputs: TaskInputs,
    signal: AbortSignal,
  ): Promise<EnteredEnvironment | undefined> {
    if (environment === null) return undefined;
    const { workspace } = await this.#reserve(inputs, signal);
    this.#environment = await environment.enter(workspace.directory);
    return { ...this.#environment, [Symbol.dispose]: () => undefined };
  }

  /**
   * Updates the workspace and runs the set-up. Returns `request`, which describes the task's process, adapted to the
   * workspace.
   */
  async enter(
    { shared, own }: TaskInputs,
    request: ProcessRequest,
    hold: BlobPin,
    signal: AbortSignal,
  ): Promise<ProcessRequest> {
    const { spec, key } = this.#work;
    const { store } = this.#context;
    const { root, ignore } = this.#details;
    this.#inputs = { shared, own: this.runsInPlace ? own : [] };
    const { workspace, prepare } = await this.#reserve({ shared }, signal);
    // Set before `prepare`, because a task that shares its workspace may only wait there while another runs the set-up.
    this.#context.setActivity(this.#activity);
    await mkdir(this.#context.folder.root, { recursive: true, mode: 0o700 });
    const unreturned = new UnreturnedFiles(workspace, { statReader: store.statReader, ignore });
    await prepare(async () => {
      await unreturned.rescue(key.job, this.#inputs);
      await this.#update(workspace, hold, signal);
      if (spec.setup !== undefined) await this.#setUp(workspace, spec.setup, request, signal);
      if (!this.runsInPlace) await workspace.findEditedInputs();
    });

    const { folder } = this;
    this.#links = this.runsInPlace ? null : new InstalledLinks(folder);
    await this.#links?.create(workspace.folder, workspace.record.installed);
    await this.#links?.overlay(workspace.folder, workspace.editedInputs);
    const withFolders = { ...request, folders: [workspace.folder, folder], appendsOutput: spec.setup !== undefined };
    if (spec.workdir === undefined) return withFolders;

    // The rest applies only to a command that runs in place.
    if (this.#work.taskCount > 1) await workspace.dropSharedOutputs(key.job, spec.outputs);
    const state = {
      folder,
      mirrored: this.#mirrored,
      mirror: workspace.mirrorOptions(ignore),
      uncheckedFolders: workspace.uncheckedFolders,
      returned: await this.#readReturned(hold, signal),
    };
    this.#results = await WorkspaceResults.begin(state, spec.outputs);
    if (returnsFiles(spec)) {
      this.#unreturned = unreturned;
      this.#startedAt = await unreturned.begin(key.job);
    }
    return {
      ...withFolders,
      // If Skein's home lies inside a Git repository, Git must not mistake that for the project's repository.
      env: { GIT_CEILING_DIRECTORIES: dirname(folder), ...request.env },
      cwd: await ensureSubfolder(folder, spec.workdir),
      rewrite: { from: await realFolder(folder), to: root },
    };
  }

  /**
   * Call when the task's process has ended. Removes the links to the installed files, so that they are not mistaken for
   * results. Files that the task wrote into the shared workspace are moved to the task's own folder.
   */
  async removeLinks(): Promise<void> {
    const links = this.#links;
    const lease = this.#lease;
    if (links === null || lease === null) return;
    await links.remove();
    await lease.finish(async (since) => {
      const { folder, installedPaths } = lease.workspace;
      const written = await links.collect(folder, installedPaths, since, this.#context.store.statReader);
      if (written === 'changed') await lease.workspace.repeatSetup();
      return written !== 'nothing';
    });
  }

  /** Call when the task has given up its slot. */
  leaveSlot(): void {
    this.#lease?.leaveSlot();
  }

  /**
   * Stores the results of a command that ran in place. In a list, a task whose command has succeeded still fails
   * if one of its output patterns matches nothing.
   */
  async storeChanges(
    patterns: readonly string[],
    hold: BlobPin,
    { isList, hasSucceeded }: { readonly isList: boolean; readonly hasSucceeded: boolean },
  ): Promise<Result<StoredOutputs>> {
    assert(this.#results !== null && this.#lease !== null, 'the command has run in the workspace');
    const { taskCount, key } = this.#work;
    const changes = await this.#results.findChanges();
    if (taskCount > 1) this.#lease.workspace.lastUse = { ...changes, ...this.#inputs };
    const rescued = (await this.#unreturned?.list()) ?? [];
    this.#hasRescuedFiles = rescued.length > 0;
    const stored = await this.#results.store(changes, {
      patterns,
      startedAt: this.#startedAt,
      rescued,
      isList,
      needsEveryPattern: isList && hasSucceeded,
      isLateInList: isList && key.index >= leftoverSampleTasks,
      hold,
    });
    if (!stored.ok || this.#redated.length === 0) return stored;
    const remark = msg('results.redated', { names: formatNameList(this.#redated) });
    return ok({ ...stored.value, remarks: [...stored.value.remarks, remark] });
  }

  /** Call once the changes are safe outside the workspace. */
  async markReturned(): Promise<void> {
    if (this.#isReleased) return;
    await this.#unreturned?.markReturned().catch(() => undefined);
    // Files that the command added among the installed ones are now part of the user's project. If the user deletes
    // them, the next update must delete them here too.
    this.#lease?.workspace.adopt(this.#results?.addedToInstalled ?? []);
  }

  /**
   * Releases the copy to the next task of a list while this task's stored results are still being delivered. If the
   * delivery fails, the task runs again. Rescued files could not be made again, so a task that has some keeps the copy.
   */
  async releaseEarly(): Promise<void> {
    if (this.#hasRescuedFiles) return;
    await this.markReturned();
    this.release();
  }

  release(): void {
    if (this.#isReleased) return;
    this.#isReleased = true;
    this.#environment?.[Symbol.dispose]();
    this.#lease?.release();
  }

  get #activity(): 'starting' | 'setting-up' {
    return this.#work.spec.setup === undefined ? 'starting' : 'setting-up';
  }

  /** Brings the workspace up to date with the task's inputs, fetching only the files that it lacks. */
  async #update(workspace: Workspace, hold: BlobPin, signal: AbortSignal): Promise<void> {
    const { fetcher, store, isFromWindows, setActivity } = this.#context;
    const { ignore, followed } = this.#details;
    const fetch = async (missing: readonly StagedEntry[]): Promise<readonly StagedEntry[]> => {
      hold.keep(filesOf(missing).map(({ hash }) => hash));
      setActivity('fetching');
      await fetcher.files(missing, signal);
      setActivity(this.#activity);
      return isFromWindows ? withPosixModes(missing, store) : missing;
    };
    if (followed !== undefined)
      await workspace.applyDrops(followed, this.#inputs, (list) => this.#readDrops(list, hold, signal));
    this.#mirrored = await workspace.update(this.#inputs, {
      ignore,
      fetch,
      onRedated: (path) => this.#redated.push(path),
    });
  }

  /** Fetches and parses a list of files that have been returned to the user from workspaces. */
  async #readDrops(list: ContentHash, hold: BlobPin, signal: AbortSignal): Promise<readonly Drop[]> {
    const { fetcher, store } = this.#context;
    hold.keep([list]);
    await fetcher.list(list, signal);
    const { data } = dropsSchema.safeParse(await readJsonBlob(store, list));
    if (data === undefined) throw failureError('malformed', msg('files.invalidFileList', { hash: list.slice(0, 12) }));
    return data;
  }

  /**
   * The files that earlier commands have returned to the user. Empty for a list of tasks: they are spread over several
   * copies, so no copy is expected to have all the earlier results.
   */
  async #readReturned(hold: BlobPin, signal: AbortSignal): Promise<readonly Drop[]> {
    const list = this.#details.followed?.list;
    if (list === undefined || this.#work.taskCount > 1) return [];
    return this.#readDrops(list, hold, signal);
  }

  #setUp(workspace: Workspace, command: string, request: ProcessRequest, signal: AbortSignal): Promise<unknown> {
    const { setupKey, setupDir } = this.#details;
    const environment = this.#environment;
    const setup = { command, folder: workspace.folder, setupDir, environment, request, signal };
    return setUpWithCleanPackages(
      workspace,
      {
        // Reinstalling an environment removes what the set-up added to it, so the set-up must then run again.
        setupKey: setupKey + String(environment?.lease.installedAt ?? ''),
        writer: writerOf(this.#work),
        statReader: this.#context.store.statReader,
      },
      () => runSetup(this.#work, setup, this.#context),
    );
  }
}

const listKeys = new WeakMap<readonly StagedEntry[], string>();

/** A hash of a list of inputs. It is cached, because all tasks of a job share the same list. */
function keyOfList(entries: readonly StagedEntry[]): string {
  const key = listKeys.get(entries) ?? createHash('sha256').update(JSON.stringify(entries)).digest('hex');
  listKeys.set(entries, key);
  return key;
}
