import { chmodSync, statSync, utimesSync } from 'node:fs';
import { lstat, utimes } from 'node:fs/promises';
import { join } from 'node:path';
import { stampOfStats } from '../../../../shared/domain/file-stamp.ts';
import type { ContentHash } from '../../../../shared/domain/ids.ts';
import type { StagedFile } from '../../../../shared/domain/task.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import type { StoredBlob } from '../../../ports/content-store.ts';
import type { BlobHolds } from './blob-holds.ts';
import { hasReliableCtime } from './change-marks.ts';
import { toFileTime } from './file-time.ts';
import { openPieced } from './piece-hashing.ts';
import { ReferencedFile } from './referenced-file.ts';
import type { StagingStore } from './staging.ts';
import { fileMatchesHash } from './verified-copy.ts';
import { removeFile, removeFileSync, renameFile, renameFileSync } from '../../../os/single-files.ts';
import { isOwnPath } from '../../../os/own-folders.ts';

interface MovingStore extends Pick<StagingStore, 'workers' | 'temporary' | 'keep'> {
  readonly holds: BlobHolds;
  readonly digestsEnding: string;
  /** Called when a blob has left the store. */
  readonly removed: (blob: StoredBlob) => void;
}

interface MovedInput {
  readonly blob: ReferencedFile;
  readonly folder: string;
  returning?: Promise<void>;
}

/**
 * Moves fetched inputs into their task's folder, so that a worker writes them once. The task then owns the file. If it
 * leaves the file unchanged, the store gets it back for later jobs.
 */
export class MovedInputs {
  readonly #store: MovingStore;
  readonly #moved = new Map<ContentHash, MovedInput>();

  constructor(store: MovingStore) {
    this.#store = store;
  }

  /** Lets other machines fetch pieces while the task runs. */
  get(hash: ContentHash): ReferencedFile | null {
    return this.#moved.get(hash)?.blob ?? null;
  }

  /** Moves the blob at `stored`. Returns false if it has to be copied instead. Rejects with system errors. */
  async move(stored: string, { hash, bytes, path, mode, modifiedMs }: StagedFile, folder: string): Promise<boolean> {
    const { holds, digestsEnding, removed } = this.#store;
    const pieced = await openPieced(stored, digestsEnding);
    const absolute = join(folder, path);
    const to = toFsPath(absolute);
    // Nothing is awaited between this check and the move, so a later holder finds the blob here or in the store.
    if (pieced?.bytes !== bytes || !holds.isSoleInput(hash)) return false;
    try {
      renameFileSync(stored, to);
    } catch {
      // The folder is on another disk, or the blob is open, which prevents a rename on some systems.
      return false;
    }
    removed({ hash, bytes });
    removeFileSync(stored + digestsEnding);
    if (modifiedMs !== null) utimesSync(to, toFileTime(modifiedMs), toFileTime(modifiedMs));
    chmodSync(to, mode);
    this.#moved.set(hash, {
      folder,
      blob: new ReferencedFile({ ...stampOfStats(statSync(to)), absolute }, pieced.digests),
    });

    return true;
  }

  /** Copies a moved blob back while its task runs, which is faster than fetching it again. */
  async restore(hash: ContentHash): Promise<void> {
    const moved = this.#moved.get(hash);
    if (moved !== undefined)
      await this.#takeBack(moved, async (to) => {
        await moved.blob.copyTo(to, this.#store.workers);
        return fileMatchesHash(to, hash, this.#store.workers);
      });
  }

  /** See `ContentStore.reclaim`. */
  async reclaim(folder: string): Promise<void> {
    for (const moved of [...this.#moved.values()].filter((each) => each.folder === folder))
      await this.#takeBack(moved, async (to) => {
        const { file, hash } = moved.blob;
        if (!(await moved.blob.isIntact()) || !isOwnPath(file.absolute)) return false;
        await renameFile(toFsPath(file.absolute), to);
        const { ino, nlink } = await lstat(to);
        await utimes(to, new Date(), new Date());
        return (
          ino === file.inode && nlink === 1 && (hasReliableCtime(to) || fileMatchesHash(to, hash, this.#store.workers))
        );
      });
  }

  /** `bring` creates a file, and returns whether it has the blob's bytes. */
  #takeBack(moved: MovedInput, bring: (to: string) => Promise<boolean>): Promise<void> {
    return (moved.returning ??= (async () => {
      const { blob } = moved;
      const temporary = this.#store.temporary();
      const hold = this.#store.holds.hold('task-input');
      hold.keep([blob.hash]);
      // After any error the blob is simply missing, and is fetched again when it is needed.
      await bring(temporary)
        .then((isIntact) => (isIntact ? this.#store.keep(temporary, blob, blob.digests) : undefined))
        .catch(() => undefined);
      hold.release();
      if (this.#moved.get(blob.hash) === moved) this.#moved.delete(blob.hash);
      await removeFile(temporary).catch(() => undefined);
    })());
  }
}
