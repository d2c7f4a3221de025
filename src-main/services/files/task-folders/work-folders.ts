import { mkdir } from 'node:fs/promises';
import { FailureError, type Result } from '../../../../shared/domain/failure.ts';
import type { ContentHash, NodeId } from '../../../../shared/domain/ids.ts';
import type { StagedEntry } from '../../../../shared/domain/task.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { ContentStore, FileFingerprints } from '../../../ports/content-store.ts';
import type { Logger } from '../../../ports/logger.ts';
import { readFailure } from '../../common/file-failure.ts';
import { succeeds } from '../../common/succeeds.ts';
import { removeWorkFolder, type AttemptFolder } from './attempt-folder.ts';
import { totalFileBytes, filesOf, isSameList } from '../../../formats/staged-entries.ts';
import { AttemptFolderPool } from './attempt-folder-pool.ts';
import { moveTree, removeTree } from '../../../os/own-folders.ts';

/** Below this many files and `reuseBytesMin` bytes, writing the inputs again is as quick as checking the existing ones. */
const reuseFilesMin = 100;
const reuseBytesMin = 16 * 1_024 * 1_024;
const sparesMax = 8;
/**
 * How long a spare folder is retained. The next task comes at once; the next job after the user has checked the
 * results.
 */
const spareMs = 60_000;
/**
 * A task that ran longer gains nothing from a recycled folder, and may leave many files whose deletion would delay the
 * next task.
 */
const shortTaskMs = 1_000;

export interface TaskInputs {
  readonly submitter: NodeId;
  /** The inputs that all tasks of the job get. */
  readonly shared: readonly StagedEntry[];
  /** The inputs of this task alone. */
  readonly own: readonly StagedEntry[];
  /** The blobs that may be moved out of the store. */
  readonly movable?: ReadonlySet<ContentHash>;
}

/** A work folder that contains a job's shared inputs. */
interface ReusableFolder extends Pick<TaskInputs, 'submitter' | 'shared'> {
  /** The fingerprints of the shared files in the folder, which show later whether a task has changed them. */
  readonly fingerprints: FileFingerprints;
}

interface ActiveFolder extends ReusableFolder {
  readonly preparedAt: number;
}

interface PendingSpare extends ReusableFolder {
  readonly done: Promise<void>;
}

/** The folder of an ended task, stripped down to its unchanged shared inputs and retained for the next task. */
interface Spare extends ReusableFolder {
  readonly folder: AttemptFolder;
  readonly cancelTimer: () => void;
}

export interface WorkFoldersOptions {
  readonly store: ContentStore;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Manages the working folders of task processes. Each starts with exactly its inputs. If tasks share many or large
 * files, an ended task's folder is reused for the next, and only the files it changed are rewritten. Otherwise the
 * folders of short tasks in quick succession are emptied and recycled.
 */
export class WorkFolders {
  readonly #options: WorkFoldersOptions;
  readonly #active = new Map<string, ActiveFolder>();
  readonly #withMovedInputs = new Set<string>();
  readonly #emptyPool: AttemptFolderPool;
  #spares: readonly Spare[] = [];
  /** Folders that are being turned into spares; the next task may arrive before that is done. */
  #pendingSpares: readonly PendingSpare[] = [];

  constructor(options: WorkFoldersOptions) {
    this.#options = options;
    this.#emptyPool = new AttemptFolderPool(options);
  }

  /** Throws a FailureError that names the file. */
  async prepare(folder: AttemptFolder, inputs: TaskInputs): Promise<void> {
    const { submitter, shared } = inputs;
    const isRecycled = !isWorthReusing(shared) && (await this.#emptyPool.take(folder, submitter));
    const fingerprints = isRecycled ? new Map() : await this.#createOrReuse(folder, submitter, shared);
    const placed = await this.#fill(folder, inputs, fingerprints);
    this.#active.set(folder.work, { submitter, shared, fingerprints: placed, preparedAt: this.#options.clock.now() });
  }

  /** Writes the inputs that are missing. Returns the fingerprints of the shared files if they are worth reusing. */
  async #fill(
    { work }: AttemptFolder,
    { shared, own, movable }: TaskInputs,
    fingerprints: FileFingerprints,
  ): Promise<FileFingerprints> {
    const { store } = this.#options;
    const isReusable = isWorthReusing(shared);
    const sharedPaths = new Set(own.length === 0 ? [] : shared.map(({ path }) => path));
    const ownOnly = own.filter(({ path }) => !sharedPaths.has(path));
    const missing = [...shared.filter(({ path }) => !fingerprints.has(path)), ...ownOnly];
    if (missing.length === 0) return fingerprints;

    if (movable !== undefined && movable.size > 0) this.#withMovedInputs.add(work);
    let placed = await store.unpack(missing, work, { isMarked: isReusable, movable });
    const isDiskFull = !placed.ok && placed.failure.code === 'disk-full';
    if (isDiskFull && this.#spares.length > 0)
      placed = await this.#fillAfterDroppingSpares(work, [...shared, ...ownOnly]);
    if (!placed.ok) throw new FailureError(placed.failure);

    const all = new Map([...fingerprints, ...placed.value]);
    for (const { path } of ownOnly) all.delete(path);
    return all;
  }

  /** Deletes the spare folders, which may occupy the disk space that this task needs, and writes all inputs again. */
  async #fillAfterDroppingSpares(work: string, entries: readonly StagedEntry[]): Promise<Result<FileFingerprints>> {
    const { store } = this.#options;
    await this.#remove(this.#spares);
    await store.reclaim(work);
    const emptied = await store.strip(work, new Map());
    return emptied.ok ? store.unpack(entries, work, { isMarked: true }) : emptied;
  }

  /**
   * Deletes a task's files, or retains those that the next task needs, provided its process exited by itself
   * (`hasEnded`). `moreFollow` means that other tasks are about to start. Returns whether the folder for its output
   * text still exists.
   */
  async release(folder: AttemptFolder, hasEnded: boolean, moreFollow = false): Promise<boolean> {
    const { store, clock, logger } = this.#options;
    if (this.#withMovedInputs.delete(folder.work)) await store.reclaim(folder.work);
    const active = hasEnded ? this.#active.get(folder.work) : undefined;
    this.#active.delete(folder.work);

    if (active !== undefined && active.fingerprints.size > 0) {
      await this.#retainAsSpare(folder, active);
      return true;
    }
    if (active !== undefined && moreFollow && clock.now() - active.preparedAt < shortTaskMs) {
      const handover = await this.#emptyPool.offer(folder, active.submitter);
      return handover !== 'root';
    }
    await removeWorkFolder(folder, logger);
    return true;
  }

  async #retainAsSpare(folder: AttemptFolder, reusable: ReusableFolder): Promise<void> {
    const pending = { ...reusable, done: this.#stripToSpare(folder, reusable) };
    this.#pendingSpares = [...this.#pendingSpares, pending];
    await pending.done.finally(() => {
      this.#pendingSpares = this.#pendingSpares.filter((other) => other !== pending);
    });
  }

  async #stripToSpare(folder: AttemptFolder, reusable: ReusableFolder): Promise<void> {
    const { store, clock, logger } = this.#options;
    const stripped = await store.strip(folder.work, reusable.fingerprints);
    if (!stripped.ok || stripped.value.size === 0) return removeWorkFolder(folder, logger);
    const cancelTimer = clock.setTimer(spareMs, () => void this.#remove([spare]));
    const spare: Spare = { ...reusable, fingerprints: stripped.value, folder, cancelTimer };
    this.#spares = [...this.#spares, spare];
    await this.#remove(this.#spares.slice(0, -sparesMax));
  }

  /** Deletes all retained folders. Call after every process has ended. */
  async stop(): Promise<void> {
    await this.#emptyPool.removeAll();
    await this.#remove(this.#spares);
  }

  /** Creates the work folder, or reuses a spare that has some of the shared files. Returns their fingerprints. */
  async #createOrReuse(
    { root, work }: AttemptFolder,
    submitter: NodeId,
    shared: readonly StagedEntry[],
  ): Promise<FileFingerprints> {
    try {
      // The folder is almost always new, and checking for old files costs more than trying `mkdir`.
      await mkdir(root, { mode: 0o700 }).catch(() => removeTree(root));

      const isMatch = (other: ReusableFolder): boolean =>
        other.submitter === submitter && isSameList(other.shared, shared);
      const pending = this.#spares.some(isMatch) ? undefined : this.#pendingSpares.find(isMatch);
      // Claim the pending spare, so that no other task waits for the same one.
      this.#pendingSpares = this.#pendingSpares.filter((other) => other !== pending);
      await pending?.done.catch(() => undefined);

      const spare = this.#spares.findLast(isMatch);
      if (spare !== undefined) {
        this.#unlist([spare]);
        await mkdir(root, { recursive: true, mode: 0o700 });
        // The rename fails if the spare was deleted because the disk was full.
        if (await succeeds(moveTree(spare.folder.work, work))) return spare.fingerprints;
      }
      await mkdir(work, { recursive: true, mode: 0o700 });
      return new Map();
    } catch (error) {
      throw new FailureError(readFailure(root, error), { cause: error });
    }
  }

  #unlist(spares: readonly Spare[]): void {
    for (const { cancelTimer } of spares) cancelTimer();
    this.#spares = this.#spares.filter((spare) => !spares.includes(spare));
  }

  async #remove(spares: readonly Spare[]): Promise<void> {
    this.#unlist(spares);
    for (const { folder } of spares) await removeWorkFolder(folder, this.#options.logger);
  }
}

export const isWorthReusing = (entries: readonly StagedEntry[]): boolean =>
  entries.length >= reuseFilesMin || totalFileBytes(filesOf(entries)) >= reuseBytesMin;
