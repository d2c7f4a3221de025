import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join, posix } from 'node:path';
import { failureError, fallbackOnFailure } from '../../../../shared/domain/failure.ts';
import { hasSameStat, type FileStamp } from '../../../../shared/domain/file-stamp.ts';
import type { FollowedState, IgnorePatterns } from '../../../../shared/domain/task.ts';
import { records } from '../../../formats/records.ts';
import { isSafeRelativePath } from '../../../formats/staged-entries.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import { StoredRecord, type ValueOfRecord } from '../../../store/record.ts';
import { succeeds } from '../../common/succeeds.ts';
import { isSameFile } from '../manifests/compare-files.ts';
import { findPackageFolders, isInstalled, isPackageFolder } from './installed-files.ts';
import { dropPaths, findStalePaths } from './drop-files.ts';
import { TreeIndex } from './tree-index.ts';
import { updateMirror, type LastUse, type MirrorOptions, revertMirror } from './mirror.ts';
import type { Mirrored, MirroredEntry } from './mirrored.ts';
import { parentsOf } from '../paths/relative-paths.ts';
import { scanTree } from './scan-tree.ts';
import { removeFile } from '../../../os/single-files.ts';
import { removeIfEmpty, removeTree, isOwnPath } from '../../../os/own-folders.ts';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import type { ContentHash, JobId } from '../../../../shared/domain/ids.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { Drop } from '../../../formats/followed-files.ts';

type WorkspaceRecord = ValueOfRecord<typeof records.workspace>;

/** Package managers rewrite these, which no task depends on. */
const packageRecord = /[.-]lock(b|\.json|\.ya?ml)?$|package\.json$|\.egg-info\/|\.pyc$/;
const clockTickMs = 20;
const noPatterns: IgnorePatterns = { exclude: [], git: [] };

/** One copy of a project on a worker, with what its builds and its set-up have left there. */
export class Workspace {
  readonly directory: string;
  /** As last measured. */
  bytes = 0;
  /** The inputs that the set-up has changed since the last update. */
  editedInputs: string[] = [];
  #measuredUse = -1;
  readonly #store: ContentStore;
  readonly #clock: Clock;
  #record: WorkspaceRecord;
  #mirrored: Map<string, MirroredEntry> | null = null;
  #isIndexSaved = true;
  #index: TreeIndex | null = null;
  /** Set once a task's changes have been read, and until the next update. */
  lastUse: LastUse | null = null;
  /** The ignored folders of which the user has been told that they are too large to check. */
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

  /** It has the project's own name, which tools such as Docker Compose use. */
  get folder(): string {
    return join(this.directory, 'copy', this.#record.name);
  }

  /** Where the set-up has installed packages. */
  get packageFolders(): readonly string[] {
    const { installed, packageFolders = installed.filter((path) => isPackageFolder(this.folder, path)) } = this.#record;
    return packageFolders.filter((path) => !this.#mirrored?.has(path));
  }

  /** The paths that belong to the workspace although no rule ignores them. */
  get keptPaths(): readonly string[] {
    const { installed, packageFolders = [] } = this.#record;
    return [...installed, ...packageFolders];
  }

  mirrorOptions(ignore: IgnorePatterns): MirrorOptions {
    this.#index ??= new TreeIndex(this.folder, this.#store.statReader, this.#clock);
    return { store: this.#store, index: this.#index, kept: this.keptPaths, ignore };
  }

  /** Drops the files that came back from a workspace, and that differ from the user's now. Call it before `update`. */
  async follow(
    { serial, emptiedAt, list }: FollowedState,
    { shared, own }: Pick<LastUse, 'shared' | 'own'>,
    readDrops: (list: ContentHash) => Promise<readonly Drop[]>,
  ): Promise<void> {
    const { followedUpTo = 0 } = this.#record;
    if (serial <= followedUpTo) return;
    this.lastUse = null;
    if (followedUpTo < emptiedAt) await this.#empty();
    else if (list !== undefined && isOwnPath(this.folder)) {
      const drops = (await readDrops(list)).filter((drop) => drop.serial > followedUpTo);
      const stale = await findStalePaths(this.folder, drops, [...shared, ...own], this.#store.userFiles);
      if (stale.some((path) => isInstalled(this.#record.installed, path))) await this.repeatSetup();
      await dropPaths(this.folder, stale);
    }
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
    options: Pick<Parameters<typeof updateMirror>[2], 'ignore' | 'fetch' | 'onRedated'>,
  ): Promise<Mirrored> {
    const last = this.lastUse;
    this.lastUse = null;
    // A command may have replaced the folder with a link, through which the project would be written elsewhere.
    const isIntact = isOwnPath(this.folder);
    if (!isIntact) await removeTree(join(this.directory, 'copy'));
    await mkdir(this.folder, { recursive: true, mode: 0o700 });
    const before = (this.#mirrored ??= await this.#readIndex());
    // After a crash, the index may be older than the files, and a command may have run for longer than recorded.
    const usedAt = (await succeeds(writeFile(join(this.directory, 'in-use'), '', { flag: 'wx' })))
      ? this.#record.usedAt
      : Infinity;
    await this.#undoUnfinishedSetup();
    const { installed } = this.#record;
    const mirror = { ...this.mirrorOptions(options.ignore), kept: installed };
    const updating = { ...options, ...mirror, clock: this.#clock, before, usedAt };
    this.#isIndexSaved = false;
    const reverted = last !== null && isIntact ? await revertMirror(this.folder, last, entries, updating) : null;
    if (reverted !== null) return reverted;
    this.#mirrored = await updateMirror(this.folder, [...entries.shared, ...entries.own], updating);
    // The user may have deleted a file or folder of the set-up that had come back.
    const isLost = (path: string): boolean => isInstalled(installed, path) && this.#mirrored?.has(path) === false;
    if (installed.length > 0 && [...before.keys()].some(isLost)) await this.repeatSetup();
    return this.#mirrored;
  }

  /**
   * Removes the ignored files that this task and the job's last one here both name as their output. The submitter merges those, and would
   * get the other task's lines again. Call it after `update`.
   */
  async dropSharedOutputs(job: JobId, patterns: readonly string[]): Promise<void> {
    const earlier = this.#lastOutputs?.job === job ? this.#lastOutputs.patterns : [];
    this.#lastOutputs = { job, patterns };
    const shared = patterns
      .filter((pattern) => earlier.includes(pattern))
      .map((pattern) => posix.normalize(pattern))
      .filter((path) => isSafeRelativePath(path) && !this.#mirrored?.has(path) && !isInstalled(this.keptPaths, path));
    const stats = await this.#store.userFiles.inspect(shared.map((path) => join(this.folder, path)));
    const files = shared.filter((_, at) => stats[at]?.type === 'file');
    await dropPaths(this.folder, files);
  }

  /** Calls `run` unless the same set-up has succeeded here and its files still exist, and returns whether it did. If `run` throws, they are removed. */
  async setUp(setupKey: string, run: () => Promise<Pick<WorkspaceRecord, 'activation'> | void>): Promise<boolean> {
    const present = await this.#store.statReader
      .stat(this.#record.installed.map((path) => join(this.folder, path)))
      .catch(() => [null]);
    if (setupKey === this.#record.setupKey && !present.includes(null)) return false;
    // After a crash, the index tells the project's files from those of the set-up.
    await this.saveIndex();
    await this.#save({ setupKey: undefined, setupStartedAt: this.#clock.wall() });
    try {
      const learned = await run();
      // A folder that has come back with results is the project's now, but still the set-up's too.
      const shared = this.#record.installed.filter((path) => this.#mirrored?.has(path));
      const installed = [...shared, ...(await this.#madeBySetup()).filter((path) => !isInstalled(shared, path))];
      const packageFolders = await findPackageFolders(this.folder, installed);
      await this.#save({ ...learned, setupKey, setupStartedAt: undefined, installed, packageFolders });
      return true;
    } finally {
      await this.#undoUnfinishedSetup();
    }
  }

  /** Has the next update replace or remove these paths, although they lie among the set-up's. */
  adopt(found: readonly (readonly [string, FileStamp])[]): void {
    if (found.length === 0 || this.#mirrored === null) return;
    this.lastUse = null;
    const mirrored = new Map(this.#mirrored);
    // No file equals a folder's entry.
    for (const [path, stamp] of found)
      mirrored.set(path, { stamp, entry: { type: 'folder', path, mode: 0o755, modifiedMs: null } });
    this.#mirrored = mirrored;
    this.#isIndexSaved = false;
  }

  /** The next update undoes such edits, so the set-up has to make them again. */
  async findEditedInputs(): Promise<void> {
    const inputs = [...(this.#mirrored?.values() ?? [])].filter(({ entry }) => !packageRecord.test(entry.path));
    const stats = await this.#store.statReader.stat(inputs.map(({ entry }) => join(this.folder, entry.path)));
    this.editedInputs = [];
    for (const [at, { entry, stamp }] of inputs.entries()) {
      const now = stats[at];
      if (entry.type !== 'file' || now?.type !== 'file' || hasSameStat(now, stamp)) continue;
      const path = join(this.folder, entry.path);
      if (isOwnPath(dirname(path)) && !(await isSameFile(path, entry, this.#store))) this.editedInputs.push(entry.path);
    }
    if (this.editedInputs.length > 0) await this.repeatSetup();
  }

  /** Has the next use run the set-up again, on top of what it has installed. */
  repeatSetup(): Promise<void> {
    this.lastUse = null;
    return this.#save({ setupKey: undefined });
  }

  /** Has the next use remove what the set-up installed, and run it again. */
  async forgetSetup(): Promise<void> {
    const { setupKey, packages, installed } = this.#record;
    if (setupKey === undefined) return;
    await this.#save({ setupKey: undefined, setupStartedAt: this.#clock.wall() });
    // Undoing a set-up spares a project's older folders.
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
    this.#index = null;
    this.lastUse = null;
  }

  /** If the index is lost, files are merely written again. */
  async saveIndex(): Promise<void> {
    if (this.#mirrored === null || this.#isIndexSaved) return;
    await new StoredRecord(records.workspaceIndex, this.directory).write([...this.#mirrored.values()]);
    this.#isIndexSaved = true;
  }

  async #readIndex(): Promise<Map<string, MirroredEntry>> {
    const index = await new StoredRecord(records.workspaceIndex, this.directory).read().catch(fallbackOnFailure(null));
    return new Map(index?.map((each) => [each.entry.path, each]));
  }

  async measure(): Promise<void> {
    const sizeOf = async (folder: string): Promise<number> => {
      const { names, founds } = await this.#store.statReader
        .list(folder, Number.MAX_SAFE_INTEGER)
        .catch(() => ({ names: [], founds: [] }));
      let bytes = 0;
      for (const [at, name] of names.entries())
        bytes += founds[at]?.type === 'folder' ? await sizeOf(join(folder, name)) : (founds[at]?.bytes ?? 0);
      return bytes;
    };
    const { usedAt } = this.#record;
    if (usedAt !== this.#measuredUse) this.bytes = await sizeOf(this.directory);
    this.#measuredUse = usedAt;
  }

  async #madeBySetup(): Promise<string[]> {
    const { installed, setupStartedAt = 0 } = this.#record;
    const override = (path: string): boolean => this.#mirrored?.has(path) === true;
    const { ignored } = await scanTree(this.folder, {
      statReader: this.#store.statReader,
      ignore: noPatterns,
      override,
    });
    // A set-up that changes only files deep inside a package folder leaves no trace on the folder itself.
    return [...ignored].flatMap(([path, { changedMs }]) =>
      changedMs > setupStartedAt - clockTickMs || isInstalled(installed, path) || isPackageFolder(this.folder, path)
        ? path
        : [],
    );
  }

  async #undoUnfinishedSetup(): Promise<void> {
    const { setupStartedAt, installed, packages } = this.#record;
    if (setupStartedAt === undefined) return;
    // The folders of an earlier set-up may hold what commands have written since, such as checkpoints.
    const spared = packages === undefined ? installed.filter((path) => !isPackageFolder(this.folder, path)) : [];
    const parents = parentsOf(spared);
    const { found } = await scanTree(this.folder, {
      statReader: this.#store.statReader,
      ignore: noPatterns,
      entriesMax: Infinity,
      override: (path) => parents.has(path) || isInstalled(spared, path),
    });
    const touched = [...found].flatMap(([path, { type, changedMs }]) =>
      type !== 'folder' && changedMs > setupStartedAt - clockTickMs && !this.#mirrored?.has(path) ? path : [],
    );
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
