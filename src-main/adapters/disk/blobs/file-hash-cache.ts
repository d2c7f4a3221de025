import { hasSameStat, type FileStamp } from '../../../../shared/domain/file-stamp.ts';
import type { ContentHash } from '../../../../shared/domain/ids.ts';
import type { BlobPin, ContentStore, FileToStore, StoredFile } from '../../../ports/content-store.ts';
import { timestampResolutionMs } from './change-marks.ts';

interface CacheEntry {
  readonly stored: StoredFile;
  readonly standing: FileStamp;
}

/** The size of the cache; the files read longest ago are evicted first. */
const filesMax = 200_000;

/** Maps local files to their blobs by stat data, like Git's index, so that an unchanged file need not be read again. */
export class FileHashCache {
  readonly #files = new Map<string, CacheEntry>();
  readonly #missing: ContentStore['missing'];

  constructor(missing: ContentStore['missing']) {
    this.#missing = missing;
  }

  /**
   * For each file, returns its stored location and holds the blob; null if the file is unknown, has changed, or its
   * blob is gone.
   */
  async find(files: readonly FileToStore[], hold: BlobPin): Promise<(StoredFile | null)[]> {
    const found = files.map((file) => {
      const known = this.#files.get(file.absolute);
      return known !== undefined && hasSameStat(known.standing, file) ? known.stored : null;
    });
    const hashes = new Set<ContentHash>();
    for (const file of found) if (file !== null) hashes.add(file.hash);
    // Hold first, so that no blob is evicted between the check and its use.
    hold.keep(hashes);
    const missing = await this.#missing(hashes);
    return found.map((file) => (file === null || missing.has(file.hash) ? null : file));
  }

  /** The blob that the file at this path had when it was last read. */
  lastBlobOf(path: string): ContentHash | undefined {
    return this.#files.get(path)?.stored.hash;
  }

  /**
   * Caches files with the stat data they had before they were read. A file modified just before `readStartedAt` is
   * skipped, because a further change could leave its timestamps the same.
   */
  async record(files: readonly FileToStore[], stored: readonly StoredFile[], readStartedAt: number): Promise<void> {
    const settledMs = new Map<number, number>();
    for (const { device, absolute } of files)
      if (!settledMs.has(device)) settledMs.set(device, await timestampResolutionMs(absolute).catch(() => Infinity));
    for (const [index, { absolute, device, inode, bytes, modifiedMs, changedMs }] of files.entries()) {
      const file = stored[index];
      this.#files.delete(absolute);
      if (file !== undefined && readStartedAt - Math.max(modifiedMs, changedMs) >= (settledMs.get(device) ?? Infinity))
        this.#files.set(absolute, { stored: file, standing: { device, inode, bytes, modifiedMs, changedMs } });
    }
    for (const path of this.#files.keys()) {
      if (this.#files.size <= filesMax) return;
      this.#files.delete(path);
    }
  }
}
