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
import { runSetup, subfolder } from './run-setup.ts';
import { WorkspaceResults } from './workspace-results.ts';

/**
 * An attempt's use of a workspace. A command in a project runs in the workspace itself, because what a set-up installs
 * may point back into the project. Other tasks that share a set-up run in folders of their own, with
 * links to what the set-up has installed there.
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
  readonly #redated: string[] = [];
  #startedAt = 0;
  #entries: Pick<TaskInputs, 'shared' | 'own'> = { shared: [], own: [] };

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

  /** Chooses a copy of the workspace, once. It is shared only with tasks of the same job. */
  async #reserve({ shared }: Pick<TaskInputs, 'shared'>, signal: AbortSignal): Promise<WorkspaceLease> {
    const { root, setupKey } = this.#details;
    const request = {
      submitter: this.#work.submitter,
      id: this.#work.spec.workspace ?? '',
      name: sanitizePath(win32.basename(root).replace(/^\.*$/, 'project'), process.platform),
      sharingKey: this.runsInPlace ? null : setupKey + keyOfList(shared) + writerOf(this.#work),
    };
    return (this.#lease ??= await this.#context.workspaces.leaseWhenFree(request, signal));
  }

  /** Enters the environment that belongs to this copy and its set-up. It is released only together with the copy. */
  async enterEnvironment(
    environment: AttemptEnvironment | null,
    inputs: TaskInputs,
    signal: AbortSignal,
  ): Promise<EnteredEnvironment | undefined> {
    if (environment === null) return undefined;
    this.#environment = await environment.enter((await this.#reserve(inputs, signal)).workspace.directory);
    return { ...this.#environment, [Symbol.dispose]: () => undefined };
  }

  /** Updates the workspace and sets it up. `request` describes the task's process; the result is how to start it there. */
  async enter(
    { shared, own }: TaskInputs,
    request: ProcessRequest,
    hold: BlobPin,
    signal: AbortSignal,
  ): Promise<ProcessRequest> {
    const { spec, key } = this.#work;
    const { store, level } = this.#context;
    const { root, ignore } = this.#details;
    this.#entries = { shared, own: this.runsInPlace ? own : [] };
    const { workspace, prepare } = await this.#reserve({ shared }, signal);
    // A task that shares its workspace waits for the set-up that another one runs.
    this.#context.setActivity(this.#activity);
    await mkdir(this.#context.folder.root, { recursive: true, mode: 0o700 });
    const unreturned = new UnreturnedFiles(workspace, { statReader: store.statReader, ignore });
    await prepare(async () => {
      await unreturned.rescue(key.job, this.#entries);
      await this.#update(workspace, hold, signal);
      if (spec.setup !== undefined) await this.#setUp(workspace, spec.setup, request, signal);
      if (!this.runsInPlace) await workspace.findEditedInputs();
    });

    const { folder } = this;
    this.#links = this.runsInPlace ? null : new InstalledLinks(folder);
    await this.#links?.create(workspace.folder, workspace.record.installed);
    await this.#links?.overlay(workspace.folder, workspace.editedInputs);
    const common = { ...request, folders: [workspace.folder, folder], appendsOutput: spec.setup !== undefined };
    if (spec.workdir === undefined) return common;
    if (this.#work.taskCount > 1) await workspace.dropSharedOutputs(key.job, spec.outputs);
    const state = {
      folder,
      mirrored: this.#mirrored,
      mirror: workspace.mirrorOptions(ignore),
      level,
      uncheckedFolders: workspace.uncheckedFolders,
      returned: await this.#readReturned(hold, signal),
    };
    this.#results = await WorkspaceResults.begin(state, spec.outputs);
    if (returnsFiles(spec)) {
      this.#unreturned = unreturned;
      this.#startedAt = await unreturned.begin(key.job);
    }
    return {
      ...common,
      // Git must not take a repository that contains Skein's home for that of the project.
      env: { GIT_CEILING_DIRECTORIES: dirname(folder), ...request.env },
      cwd: await subfolder(folder, spec.workdir),
      rewrite: { from: await realFolder(folder), to: root },
    };
  }

  /** Call when the task's process has ended. Removes the links, so that they are not taken for results, and collects the results that lie in a shared workspace. */
  async unlink(): Promise<void> {
    const links = this.#links;
    const lease = this.#lease;
    if (links === null || lease === null) return;
    await links.remove();
    await lease.finish(async (since) => {
      const { folder, keptPaths } = lease.workspace;
      const written = await links.collect(folder, keptPaths, since, this.#context.store.statReader);
      if (written === 'changed') await lease.workspace.repeatSetup();
      return written !== 'nothing';
    });
  }

  /** Call when the task has given up its slot. */
  leaveSlot(): void {
    this.#lease?.leaveSlot();
  }

  /** In a list of tasks, a `complete` one fails if a pattern matches nothing. */
  async storeChanges(
    patterns: readonly string[],
    hold: BlobPin,
    { isList, complete }: { readonly isList: boolean; readonly complete: boolean },
  ): Promise<Result<StoredOutputs>> {
    assert(this.#results !== null && this.#lease !== null, 'the command has run in the workspace');
    const { taskCount, key } = this.#work;
    const changes = await this.#results.findChanges();
    if (taskCount > 1) this.#lease.workspace.lastUse = { ...changes, ...this.#entries };
    const rescued = (await this.#unreturned?.list()) ?? [];
    this.#hasRescuedFiles = rescued.length > 0;
    const stored = await this.#results.store(changes, {
      patterns,
      startedAt: this.#startedAt,
      rescued,
      isList,
      needsEveryPattern: isList && complete,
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
    // They belong to the project now, and must be gone in the next run if the user deletes them.
    this.#lease?.workspace.adopt(this.#results?.addedToInstalled ?? []);
  }

  /** Lets the next task of a list have the copy while the stored results of this one are delivered. If that fails, it runs again. */
  async handOn(): Promise<void> {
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
      await workspace.follow(followed, this.#entries, (list) => this.#readDrops(list, hold, signal));
    this.#mirrored = await workspace.update(this.#entries, {
      ignore,
      fetch,
      onRedated: (path) => this.#redated.push(path),
    });
  }

  async #readDrops(list: ContentHash, hold: BlobPin, signal: AbortSignal): Promise<readonly Drop[]> {
    const { fetcher, store } = this.#context;
    hold.keep([list]);
    await fetcher.list(list, signal);
    const { data } = dropsSchema.safeParse(await readJsonBlob(store, list));
    if (data === undefined) throw failureError('malformed', msg('files.invalidFileList', { hash: list.slice(0, 12) }));
    return data;
  }

  /** Returns nothing for a list, whose tasks are spread over several copies, none of which has all their earlier results. */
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
        // What a set-up has put into an environment is gone when that is installed again.
        setupKey: setupKey + String(environment?.lease.installedAt ?? ''),
        writer: writerOf(this.#work),
        statReader: this.#context.store.statReader,
      },
      () => runSetup(this.#work, setup, this.#context),
    );
  }
}

const listKeys = new WeakMap<readonly StagedEntry[], string>();

function keyOfList(entries: readonly StagedEntry[]): string {
  const key = listKeys.get(entries) ?? createHash('sha256').update(JSON.stringify(entries)).digest('hex');
  listKeys.set(entries, key);
  return key;
}
