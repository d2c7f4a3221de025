import { formatStamp } from '../../../shared/domain/file-stamp.ts';
import type { ContentHash } from '../../../shared/domain/ids.ts';
import type { Seen } from '../../formats/job-records.ts';
import type { ContentStore } from '../../ports/content-store.ts';
import type { SelectedFile } from '../files/inputs/folder-walk.ts';

interface Review {
  readonly edited: ReadonlySet<SelectedFile>;
  /** New entries for the files whose content is known to be the one that their job got. */
  readonly confirmed: Seen;
  /** Whether files wait to be hashed. */
  readonly isPending: boolean;
}

/**
 * Finds the edits of watched files that keep their size and modification time, as those of tag editors do. Such a file has a new ctime, but
 * so has one that was only moved or given other permissions. Hashes tell them apart. They are computed in the background, so that no job
 * waits for them.
 */
export class HiddenEdits {
  readonly #store: () => Pick<ContentStore, 'hashOf'>;
  /** The hashes that are not in `seen` yet, each with the ctime that its file had before it was read. */
  readonly #hashes = new Map<string, { readonly changedMs: number; readonly hash: ContentHash }>();
  #isHashing = false;
  #isClosed = false;

  constructor(store: () => Pick<ContentStore, 'hashOf'>) {
    this.#store = store;
  }

  close(): void {
    this.#isClosed = true;
  }

  review(files: readonly SelectedFile[], seen: Seen): Review {
    const edited = new Set<SelectedFile>();
    const confirmed: Seen = {};
    const unhashed: SelectedFile[] = [];
    for (const file of files) {
      const { absolute, changedMs } = file;
      const entry = seen[absolute];
      if (entry?.changedMs === undefined || entry.stamp !== formatStamp(file, 'portable')) continue;
      const isUntouched = entry.changedMs === changedMs;
      const current = this.#hashes.get(absolute);
      if (isUntouched && entry.hash !== undefined) this.#hashes.delete(absolute);
      else if (!isUntouched && entry.hash === undefined) edited.add(file);
      else if (current?.changedMs !== changedMs) unhashed.push(file);
      else if (isUntouched || current.hash === entry.hash) confirmed[absolute] = { ...entry, ...current };
      else edited.add(file);
    }
    if (!this.#isHashing) void this.#hashAll(unhashed);
    return { edited, confirmed, isPending: this.#isHashing };
  }

  /** A file that cannot be read now is tried again in the next review. */
  async #hashAll(files: readonly SelectedFile[]): Promise<void> {
    this.#isHashing = true;
    for (const { absolute, bytes, changedMs } of files) {
      if (this.#isClosed) break;
      try {
        this.#hashes.set(absolute, { changedMs, hash: await this.#store().hashOf(absolute, bytes) });
      } catch {
        this.#hashes.delete(absolute);
      }
    }
    this.#isHashing = false;
  }
}
