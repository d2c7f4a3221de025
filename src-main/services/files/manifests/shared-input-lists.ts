import { fail, FailureError, unwrapResult } from '../../../../shared/domain/failure.ts';
import type { ContentHash } from '../../../../shared/domain/ids.ts';
import type { JobManifest, StagedEntry } from '../../../../shared/domain/task.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { tasksPerJobMax } from '../../../core/machine/limits.ts';
import type { BlobPin, ContentStore } from '../../../ports/content-store.ts';
import { parseJson } from '../../common/node-record.ts';
import { parseStagedEntries, serializeEntries, isSameList } from './staged-entries.ts';

/** Size limit of a manifest or file list: 100,000 tasks with one file each take about 25 MB. */
export const listBytesMax = 128 * 1_024 * 1_024;
/** Shorter lists stay inside the manifest: writing them is as quick as recognising them. */
const entriesMin = 500;
const cachedListsMax = 2;

/**
 * Stores the list of inputs that all tasks of a job share as a separate blob, because consecutive jobs often have the
 * same list.
 */
export class SharedInputLists {
  readonly #store: ContentStore;
  /** The most recently used lists. */
  readonly #cache = new Map<ContentHash, readonly StagedEntry[]>();

  constructor(store: ContentStore) {
    this.#store = store;
  }

  /** Throws a FailureError. */
  async read(hash: ContentHash): Promise<readonly StagedEntry[]> {
    const cached = this.#cache.get(hash);
    const entries =
      cached ??
      parseStagedEntries(
        parseJson(Buffer.from(unwrapResult(await this.#store.read(hash, listBytesMax))).toString('utf8')),
        tasksPerJobMax,
      );
    if (entries === null)
      throw new FailureError(fail('malformed', msg('files.invalidFileList', { hash: hash.slice(0, 12) })).failure);
    this.#remember(hash, entries);
    return entries;
  }

  /** Stores a long list as its own blob and holds it; a short list is returned unchanged. Throws a FailureError. */
  async write(entries: readonly StagedEntry[], hold: BlobPin): Promise<Pick<JobManifest, 'shared' | 'sharedIn'>> {
    if (entries.length < entriesMin) return { shared: entries };
    for (const [hash, cached] of this.#cache) {
      if (!isSameList(cached, entries)) continue;
      hold.keep([hash]);
      if (await this.#store.has(hash)) return { shared: cached, sharedIn: hash };
    }
    const { hash } = unwrapResult(
      await this.#store.putBytes(Buffer.from(JSON.stringify(serializeEntries(entries))), hold),
    );
    this.#remember(hash, entries);
    return { shared: entries, sharedIn: hash };
  }

  #remember(hash: ContentHash, entries: readonly StagedEntry[]): void {
    this.#cache.delete(hash);
    this.#cache.set(hash, entries);
    const oldest = this.#cache.keys().next().value;
    if (this.#cache.size > cachedListsMax && oldest !== undefined) this.#cache.delete(oldest);
  }
}
