import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import { setNewest } from '../../../../shared/domain/collections.ts';
import { unwrapResult, failureError } from '../../../../shared/domain/failure.ts';
import type { ContentHash } from '../../../../shared/domain/ids.ts';
import { parseJson } from '../../../../shared/domain/json.ts';
import type { JobManifest, StagedEntry } from '../../../../shared/domain/task.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { tasksPerJobMax } from '../../../core/machine/limits.ts';
import type { BlobPin, ContentStore } from '../../../ports/content-store.ts';
import { parseStagedEntries, serializeEntries, isSameList } from '../../../formats/staged-entries.ts';

/** Size limit of a manifest or file list: 100,000 tasks with one file each take about 25 MB. */
export const listBytesMax = 128 * 1_024 * 1_024;
/** Shorter lists stay inside the manifest: writing them is as quick as recognising them. */
const entriesMin = 500;
const cachedListsMax = 2;
const gzipFirstByte = 0x1f;
const chunkSize = 1_024 * 1_024;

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
        parseJson(await decompress(unwrapResult(await this.#store.read(hash, listBytesMax)))),
        tasksPerJobMax,
      );
    if (entries === null) throw failureError('malformed', msg('files.invalidFileList', { hash: hash.slice(0, 12) }));
    setNewest(this.#cache, hash, entries, cachedListsMax);
    return entries;
  }

  /** Stores a long list as its own blob and holds it; a short list is returned unchanged. Throws a FailureError. */
  async write(
    entries: readonly StagedEntry[],
    hold: BlobPin,
    mayCompress = false,
  ): Promise<Pick<JobManifest, 'shared' | 'sharedIn'>> {
    if (entries.length < entriesMin) return { shared: entries };
    for (const [hash, cached] of this.#cache) {
      if (!isSameList(cached, entries)) continue;
      hold.keep([hash]);
      if (await this.#store.has(hash)) return { shared: cached, sharedIn: hash };
    }
    const text = Buffer.from(JSON.stringify(serializeEntries(entries)));
    const { hash } = unwrapResult(
      await this.#store.putBytes(mayCompress ? await promisify(gzip)(text, { level: 1, chunkSize }) : text, hold),
    );
    setNewest(this.#cache, hash, entries, cachedListsMax);
    return { shared: entries, sharedIn: hash };
  }
}

/** Empty for invalid data. */
const decompress = async (bytes: Uint8Array): Promise<string> =>
  String(
    bytes[0] === gzipFirstByte
      ? await promisify(gunzip)(bytes, { chunkSize, maxOutputLength: listBytesMax }).catch(() => '')
      : Buffer.from(bytes),
  );
