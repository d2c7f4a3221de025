/** The submitter's files as they were at one moment, as far as the disk and the job's own undo copies still have them. */
import { dirname } from 'node:path';
import { failureError, type FailureError } from '../../../../shared/domain/failure.ts';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import type { FileStamp } from '../../../../shared/domain/file-stamp.ts';
import type { JobId } from '../../../../shared/domain/ids.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { Clock } from '../../../ports/clock.ts';
import { withReadFailure } from '../../common/file-failure.ts';
import { pathWithin } from '../paths/path-matching.ts';
import { readRange, stampAt, type Found, type Location } from './disk-entries.ts';
import type { DiskTree } from './disk-tree.ts';
import { isOriginalOf, type OwnChanges } from './own-changes.ts';
import { childOf, toViewPath } from './view-paths.ts';

export interface SubmittedFilesOptions {
  readonly job: JobId;
  /** The real path of the job's repository or folder. */
  readonly root: string;
  readonly disk: DiskTree;
  /** Null if the task builds on the changes of the job's other tasks, as under a lock. */
  readonly ownChanges: OwnChanges | null;
  /** The moment, by this machine's wall clock. */
  readonly asOf: number;
  readonly clock: Pick<Clock, 'wall'>;
}

/** FAT rounds times up to two seconds. */
const roundingMs = 2_000;

type Folder = Location & Pick<Found, 'original'>;

/** Methods throw a FailureError. */
export class SubmittedFiles {
  readonly #options: SubmittedFilesOptions;
  /** The inodes of the folders that were found to be in their place, by local path. */
  readonly #foldersInPlace = new Map<string, number>();

  constructor(options: SubmittedFilesOptions) {
    this.#options = options;
  }

  async entryIn(folder: Folder, name: string): Promise<Found | null> {
    const { disk, ownChanges } = this.#options;
    const now = this.#unlessGone(await disk.entryIn(folder, name), folder, null);
    if (ownChanges === null || folder.local === '') return now;
    const { path, local } = now ?? { path: childOf(folder.path, name), local: disk.localPathIn(folder, name) };
    return local === null ? null : withReadFailure(local, () => ownChanges.entryBefore({ path, local }, now));
  }

  async entriesOf(folder: Folder): Promise<readonly Found[]> {
    const { disk, ownChanges } = this.#options;
    const now = this.#unlessGone(await disk.entriesOf(folder), folder, []);
    return ownChanges === null ? now : withReadFailure(folder.local, () => ownChanges.entriesBefore(folder, now));
  }

  /** A link that was made since the submission may lead to other files, which are older than that themselves. */
  isNewLink({ entry, stamp }: Found): boolean {
    return entry.type === 'link' && this.#isLater(stamp.changedMs);
  }

  /** Returns the file, if it has this version and had it at the submission. */
  async unchanged(file: Found, version: string): Promise<Found> {
    if (file.original === undefined) await this.#checkInPlace(dirname(file.local));
    if (this.#isUnchanged(file, version)) return file;
    const original = await this.#originalOf(file, version);
    if (original === null) throw this.changed(file.local);
    return original;
  }

  /** `file` is one that `unchanged` has returned for this version. */
  read(file: Found, version: string, start: number, length: number): Promise<Uint8Array> {
    return withReadFailure(file.local, async () => {
      const range = file.original === undefined ? await readRange(file.local, start, length) : null;
      if (range?.version === version && range.bytes.length === length) return range.bytes;

      const { original } = (file.original === undefined ? await this.#originalOf(file, version) : file) ?? {};
      const { ownChanges } = this.#options;
      const bytes = typeof original === 'object' ? await ownChanges?.read(file.local, original, start, length) : null;
      if (!bytes) throw this.changed(file.local);
      return bytes;
    });
  }

  changed(local: string): FailureError {
    return this.#failure('files.sourceChanged', local);
  }

  deleted(local: string): FailureError {
    return this.#failure('files.sourceDeleted', local);
  }

  #failure(id: 'files.sourceChanged' | 'files.sourceDeleted', local: string): FailureError {
    const { job } = this.#options;
    const message = msg(id, { path: readableName(local) });
    return failureError('precondition-failed', message, msg('results.runJobAgain', { job }));
  }

  #isUnchanged(file: Found, version: string): boolean {
    const isSame = file.original === undefined ? file.entry.version === version : isOriginalOf(file, version);
    return file.entry.type === 'file' && isSame && !this.#isLater(file.stamp.changedMs);
  }

  /** A time in the future comes from another clock, such as a camera's, and would fail every later run too. */
  #isLater(timeMs: number): boolean {
    const { asOf, clock } = this.#options;
    return Math.floor(timeMs) > asOf && timeMs <= clock.wall() + roundingMs;
  }

  /** Throws if this folder, or one above it, has come here since the submission. Its files keep their old times then. */
  async #checkInPlace(local: string): Promise<void> {
    const parent = dirname(local);
    // Above the job's folder, other programs often set a folder's times or mode while its parent changes, which looks the same.
    if (parent === local || pathWithin(local, this.#options.root) !== null) return;
    const stamp = await stampAt(local);
    if (stamp === null || this.#foldersInPlace.get(local) === stamp.inode) return;
    if (await this.#wasRenamed(local, stamp)) throw this.changed(local);
    await this.#checkInPlace(parent);
    this.#foldersInPlace.set(local, stamp.inode);
  }

  /** A rename changes a folder's ctime and its parent's. New entries change its mtime too, and a new mode leaves the parent alone. */
  async #wasRenamed(local: string, { changedMs, modifiedMs }: FileStamp): Promise<boolean> {
    if (!this.#isLater(changedMs) || this.#isLater(modifiedMs)) return false;
    const parent = await stampAt(dirname(local));
    if (parent === null || !this.#isLater(parent.changedMs) || parent.changedMs < changedMs - roundingMs) return false;
    // The job itself may have set the mode.
    const { ownChanges } = this.#options;
    const before = async () => ownChanges?.entryBefore({ path: toViewPath(local), local }, null);
    return !(await withReadFailure(local, before));
  }

  /** Null unless the job itself has changed the file from this version. */
  async #originalOf({ path, local }: Found, version: string): Promise<Found | null> {
    const { ownChanges } = this.#options;
    if (ownChanges === null) return null;
    const find = async (): Promise<Found | null> => {
      const before = await withReadFailure(local, () => ownChanges.entryBefore({ path, local }, null));
      return before !== null && this.#isUnchanged(before, version) ? before : null;
    };
    return (await find()) ?? ownChanges.awaitLog().then(find);
  }

  /** A folder that was there a moment ago must not pass for an empty one: its disk may have been unplugged. */
  #unlessGone<Value>(value: Value | 'gone', folder: Folder, ifDeletedByJob: Value): Value {
    if (value !== 'gone') return value;
    if (folder.original === undefined) throw this.deleted(folder.local);
    return ifDeletedByJob;
  }
}
