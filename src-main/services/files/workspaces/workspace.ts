import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join, posix } from 'node:path';
import { failureError, fallbackOnFailure } from '../../../../shared/domain/failure.ts';
import { hasSameStat, type FileStamp } from '../../../../shared/domain/file-stamp.ts';
import type { JobId } from '../../../../shared/domain/ids.ts';
import type { FollowedState, IgnorePatterns } from '../../../../shared/domain/task.ts';
import { records } from '../../../formats/records.ts';
import { isSafeRelativePath } from '../../../formats/staged-entries.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import { StoredRecord, type ValueOfRecord } from '../../../store/record.ts';
import { succeeds } from '../../common/succeeds.ts';
import { findPackageFolders, isInstalled, isPackageFolder } from './installed-files.ts';
import { TreeIndex } from './tree-index.ts';
import { updateMirror, type LastUse, type MirrorOptions, revertMirror } from './mirror.ts';
import type { Mirrored, MirroredEntry } from './mirrored.ts';
import { parentsOf } from '../paths/relative-paths.ts';
import { hasStagedContent, type Relocation } from './relocation.ts';
import { scanTree } from './scan-tree.ts';
import { restoreTimeOrder } from './time-order.ts';
import { FileWatches } from '../../../os/file-watches.ts';
import { removeFile } from '../../../os/single-files.ts';
import { removeIfEmpty, removeTree, isOwnPath } from '../../../os/own-folders.ts';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import { msg } from '../../../../shared/language/msg.ts';

type WorkspaceRecord = ValueOfRecord<typeof records.workspace>;

/**
 * Lock files and similar metadata. Package managers rewrite them during a set-up, but no task depends on those edits.
 */
const packageMetadata = /[.-]lock(b|\.json|\.ya?ml)?$|package\.json$|\.egg-info\/|\.pyc$/;
/** File times come from a clock that may lag behind the wall clock by this much. */
const clockTickMs = 20;
const noPatterns: IgnorePatterns = { exclude: [], git: [] };

/**
 * One copy of a project on a worker. It persists between jobs, with the files that builds and the `--setup` command
 * have left in it, so that a later job transfers and rebuilds only the changes. `Workspaces` leases it to tasks.
 */
export class Workspace {
  /** Holds the workspace's record and index, and the project's `folder`. */
  readonly directory: string;
  /** The size on disk, as of the last call of `measure`. */
  bytes = 0;
  /** The inputs that the set-up has changed since the last update. */
  editedInputs: string[] = [];
  /** The record's `usedAt` when `bytes` was measured. */
  #usedAtWhenMeasured = -1;
  readonly #store: ContentStore;
  readonly #clock: Clock;
  #record: WorkspaceRecord;
  #mirrored: Map<string, MirroredEntry> | null = null;
  #isIndexSaved = true;
  #index: TreeIndex | null = null;
  /** That of the last update. */
  #relocation: Relocation | undefined;
  /** Set once a task's changes have been read, and until the next update. */
  lastUse: LastUse | null = null;
  /** The ignored folders that have already been reported to the user as too large to search for changes. */
  readonly uncheckedFolders = new Set<string>();
  #lastOutputs: { readonly job: JobId; readonly patterns: readonly string[] } | null = null;

  constructor(directory: string, store: ContentStore, clock: Clock, record: WorkspaceRecord) {
    this.directory = directory;
    this.#store = store;
    this.#clock = clock;
    this.#record = record;
  }

  /** Null if the folder has no valid record. */
  static async open(directory: string, store: ContentStore, clock: Clock): Promise<Workspace | null> {
    const record = await new StoredRecord(records.workspace, directory).read().catch(fallbackOnFailure(null));
    return record === null ? null : new Workspace(directory, store, clock, record);
  }

  get record(): Readonly<WorkspaceRecord> {
    return this.#record;
  }

  /**
   * The folder with the project's files. It has the same name as on the submitter, because tools such as Docker Compose
   * use that.
   */
  get folder(): string {
    return join(this.directory, 'copy', this.#record.name);
  }

  /** Where the set-up has installed packages. */
  get packageFolders(): readonly string[] {
    const { installed, packageFolders = installed.filter((path) => isPackageFolder(this.folder, path)) } = this.#record;
    return packageFolders.filter((path) => !this.#mirrored?.has(path));
  }

  /** The paths that the set-up has installed. They stay in the workspace even if no rule ignores them. */
  get installedPaths(): readonly string[] {
    const { installed, packageFolders = [] } = this.#record;
    return [...installed, ...packageFolders];
  }

  mirrorOptions(ignore: IgnorePatterns): MirrorOptions {
    this.#index ??= new TreeIndex(this.folder, this.#store.statReader, this.#clock, FileWatches.shared());
    const relocation = this.#relocation;
    return { store: this.#store, index: this.#index, installed: this.installedPaths, ignore, relocation };
  }

  /** Empties the workspace, unless that has happened since the submitter asked for it. Call it before `update`. */
  async emptyIfAsked({ serial }: FollowedState): Promise<void> {
    if (serial <= (this.#record.followedUpTo ?? 0)) return;
    this.lastUse = null;
    await this.#empty();
    await this.#save({ followedUpTo: serial });
  }

  async #empty(): Promise<void> {
    await this.#save({ setupKey: undefined, setupStartedAt: undefined, installed: [], packageFolders: undefined });
    if (!(await removeTree(join(this.directory, 'copy'))))
      throw failureError('bad-input', msg('files.mountedInWorkspace', { path: readableName(this.folder) }));
    this.#mirrored = new Map();
  }

  /** Brings the project's files up to date. */
  async update(
    entries: Pick<LastUse, 'shared' | 'own'>,
    options: Pick<Parameters<typeof updateMirror>[2], 'ignore' | 'fetch' | 'onRedated' | 'relocation'>,
  ): Promise<Mirrored> {
    const last = this.lastUse;
    this.lastUse = null;
    this.#relocation = options.relocation;

    // A command may have replaced the folder with a link, through which the project would be written elsewhere.
    const isIntact = isOwnPath(this.folder);
    if (!isIntact) await removeTree(join(this.directory, 'copy'));
    await mkdir(this.folder, { recursive: true, mode: 0o700 });
    this.#mirrored ??= await this.#readIndex();
    const before = this.#mirrored;

    // `close` removes the marker. If it still exists, the last use ended in a crash: the index may be older than the
    // files, and a command may have run for longer than recorded.
    const wasClosed = await succeeds(writeFile(join(this.directory, 'in-use'), '', { flag: 'wx' }));
    const usedAt = wasClosed ? this.#record.usedAt : Infinity;
    await this.#undoUnfinishedSetup();

    const { installed } = this.#record;
    const mirror = { ...this.mirrorOptions(options.ignore), installed };
    const updateOptions = { ...options, ...mirror, clock: this.#clock, before, usedAt };
    this.#isIndexSaved = false;
    const reverted = last !== null && isIntact ? await revertMirror(this.folder, last, entries, updateOptions) : null;
    this.#mirrored = reverted ?? (await updateMirror(this.folder, [...entries.shared, ...entries.own], updateOptions));
    await restoreTimeOrder(this.folder, this.#mirrored, updateOptions);
    if (reverted !== null) return reverted;

    // An installed file or folder may have been returned to the user, who then deleted it. The update has removed it
    // here too, so the set-up has to create it again.
    const isLost = (path: string): boolean => isInstalled(installed, path) && this.#mirrored?.has(path) === false;
    if (installed.length > 0 && [...before.keys()].some(isLost)) await this.repeatSetup();
    return this.#mirrored;
  }

  /**
   * Removes the ignored files that both this task and the job's previous task in this workspace name as an output. The
   * submitter merges such files, and would otherwise get the previous task's lines twice. Call it after `update`.
   */
  async dropSharedOutputs(job: JobId, patterns: readonly string[]): Promise<void> {
    const earlierPatterns = this.#lastOutputs?.job === job ? this.#lastOutputs.patterns : [];
    this.#lastOutputs = { job, patterns };
    const sharedOutputs = patterns
      .filter((pattern) => earlierPatterns.includes(pattern))
      .map((pattern) => posix.normalize(pattern))
      .filter(
        (path) => isSafeRelativePath(path) && !this.#mirrored?.has(path) && !isInstalled(this.installedPaths, path),
      );
    const stats = await this.#store.userFiles.inspect(sharedOutputs.map((path) => join(this.folder, path)));
    const files = sharedOutputs.filter((_, index) => stats[index]?.type === 'file');
    for (const path of files.map((file) => join(this.folder, file))) {
      // A command may have replaced a parent folder with a symlink that leads out of the workspace.
      if (isOwnPath(dirname(path))) await removeTree(path);
    }
  }

  /**
   * Calls `run` unless the same set-up has already succeeded here and its files still exist. Returns whether `run` was
   * called. If `run` throws, the files that it has created are removed.
   */
  async setUp(setupKey: string, run: () => Promise<Pick<WorkspaceRecord, 'activation'> | void>): Promise<boolean> {
    const installedStats = await this.#store.statReader
      .stat(this.#record.installed.map((path) => join(this.folder, path)))
      .catch(() => [null]);
    if (setupKey === this.#record.setupKey && !installedStats.includes(null)) return false;

    // After a crash, the index tells the project's files from those of the set-up.
    await this.saveIndex();
    await this.#save({ setupKey: undefined, setupStartedAt: this.#clock.wall() });
    try {
      const setupResult = await run();
      // An installed folder that was returned with results now belongs to the project, but it still counts as installed.
      const alsoInProject = this.#record.installed.filter((path) => this.#mirrored?.has(path));
      const madeBySetup = await this.#madeBySetup();
      const installed = [...alsoInProject, ...madeBySetup.filter((path) => !isInstalled(alsoInProject, path))];
      const packageFolders = await findPackageFolders(this.folder, installed);
      await this.#save({ ...setupResult, setupKey, setupStartedAt: undefined, installed, packageFolders });
      return true;
    } finally {
      await this.#undoUnfinishedSetup();
    }
  }

  /**
   * Treats these paths as the project's, although a scan leaves them out, so that the next update replaces or
   * removes them.
   */
  adopt(found: readonly (readonly [string, FileStamp])[]): void {
    if (found.length === 0 || this.#mirrored === null) return;
    this.lastUse = null;
    const mirrored = new Map(this.#mirrored);
    // The folder entry is a placeholder: it equals no file entry, so the update never takes such a file to be current.
    for (const [path, stamp] of found)
      mirrored.set(path, { stamp, entry: { type: 'folder', path, mode: 0o755, modifiedMs: null } });
    this.#mirrored = mirrored;
    this.#isIndexSaved = false;
  }

  /** Sets `editedInputs`. The next update undoes those edits, so if there are any, the set-up will run again. */
  async findEditedInputs(): Promise<void> {
    const mirrored = [...(this.#mirrored?.values() ?? [])];
    const inputs = mirrored.filter(({ entry }) => !packageMetadata.test(entry.path));
    const stats = await this.#store.statReader.stat(inputs.map(({ entry }) => join(this.folder, entry.path)));
    this.editedInputs = [];
    for (const [index, { entry, stamp }] of inputs.entries()) {
      const now = stats[index];
      if (entry.type !== 'file' || now?.type !== 'file' || hasSameStat(now, stamp)) continue;
      const file = { absolute: join(this.folder, entry.path), bytes: now.bytes };
      if (!isOwnPath(dirname(file.absolute))) continue;
      if (!(await hasStagedContent(file, entry, { store: this.#store, relocation: this.#relocation })))
        this.editedInputs.push(entry.path);
    }
    if (this.editedInputs.length > 0) await this.repeatSetup();
  }

  /** Makes the next task run the set-up again, on top of the files that it has already installed. */
  repeatSetup(): Promise<void> {
    this.lastUse = null;
    return this.#save({ setupKey: undefined });
  }

  /** Makes the next task run the set-up from scratch, without the files that it has installed. */
  async forgetSetup(): Promise<void> {
    const { setupKey, packages, installed } = this.#record;
    if (setupKey === undefined) return;
    await this.#save({ setupKey: undefined, setupStartedAt: this.#clock.wall() });
    // In a project's workspace, `#undoUnfinishedSetup` spares the folders of earlier set-ups, so they are removed here.
    if (packages === undefined) for (const path of installed) await succeeds(removeTree(join(this.folder, path)));
  }

  /** Records the end of a use. */
  async close(): Promise<void> {
    await this.#save({ usedAt: this.#clock.wall() });
    await removeFile(join(this.directory, 'in-use'));
  }

  /** Frees the memory of an idle workspace. */
  async unload(): Promise<void> {
    await this.saveIndex();
    this.#mirrored = null;
    this.#index?.close();
    this.#index = null;
    this.lastUse = null;
  }

  /** Saves which entry each file was written from. If this index is lost, the files are merely written again. */
  async saveIndex(): Promise<void> {
    if (this.#mirrored === null || this.#isIndexSaved) return;
    await new StoredRecord(records.workspaceIndex, this.directory).write([...this.#mirrored.values()]);
    this.#isIndexSaved = true;
  }

  async #readIndex(): Promise<Map<string, MirroredEntry>> {
    const index = await new StoredRecord(records.workspaceIndex, this.directory).read().catch(fallbackOnFailure(null));
    return new Map(index?.map((mirrored) => [mirrored.entry.path, mirrored]));
  }

  /** Updates `bytes` if the workspace has been used since it was last measured. */
  async measure(): Promise<void> {
    const sizeOf = async (folder: string): Promise<number> => {
      const { names, entryStats } = await this.#store.statReader
        .list(folder, Number.MAX_SAFE_INTEGER)
        .catch(() => ({ names: [], entryStats: [] }));
      let bytes = 0;
      for (const [index, name] of names.entries())
        bytes +=
          entryStats[index]?.type === 'folder' ? await sizeOf(join(folder, name)) : (entryStats[index]?.bytes ?? 0);
      return bytes;
    };
    const { usedAt } = this.#record;
    if (usedAt !== this.#usedAtWhenMeasured) this.bytes = await sizeOf(this.directory);
    this.#usedAtWhenMeasured = usedAt;
  }

  /** Returns the topmost paths outside the project's files that this set-up or an earlier one has created. */
  async #madeBySetup(): Promise<string[]> {
    const { installed, setupStartedAt = 0 } = this.#record;
    const override = (path: string): boolean => this.#mirrored?.has(path) === true;
    const { ignored } = await scanTree(this.folder, {
      statReader: this.#store.statReader,
      ignore: noPatterns,
      override,
    });
    // A set-up that changes only files deep inside a package folder leaves no trace on the folder itself.
    const isFromSetup = (path: string, { changedMs }: FileStamp): boolean =>
      changedMs > setupStartedAt - clockTickMs || isInstalled(installed, path) || isPackageFolder(this.folder, path);
    return [...ignored].filter(([path, stamp]) => isFromSetup(path, stamp)).map(([path]) => path);
  }

  /** Removes the files of a set-up that has failed or was interrupted, if there is one. */
  async #undoUnfinishedSetup(): Promise<void> {
    const { setupStartedAt, installed, packages } = this.#record;
    if (setupStartedAt === undefined) return;

    // The folders of an earlier set-up are spared, because commands may have written files there since, such as
    // checkpoints. In those folders, only the files that the unfinished set-up has changed are removed.
    const spared = packages === undefined ? installed.filter((path) => !isPackageFolder(this.folder, path)) : [];
    const parents = parentsOf(spared);
    const { found } = await scanTree(this.folder, {
      statReader: this.#store.statReader,
      ignore: noPatterns,
      entriesMax: Infinity,
      override: (path) => parents.has(path) || isInstalled(spared, path),
    });

    const touched: string[] = [];
    for (const [path, { type, changedMs }] of found) {
      const isChangedFile = type !== 'folder' && changedMs > setupStartedAt - clockTickMs;
      if (isChangedFile && !this.#mirrored?.has(path)) touched.push(path);
    }
    const made = (await this.#madeBySetup()).filter((path) => !isInstalled(spared, path));
    for (const path of [...touched, ...made]) await removeTree(join(this.folder, path));
    for (const [path, { type }] of [...found].reverse())
      if (type === 'folder' && !this.#mirrored?.has(path)) await removeIfEmpty(join(this.folder, path));
    await this.#save({ setupStartedAt: undefined, installed: spared });
  }

  async #save(change: Partial<WorkspaceRecord>): Promise<void> {
    this.#record = { ...this.#record, ...change };
    await new StoredRecord(records.workspace, this.directory).write(this.#record);
  }
}
