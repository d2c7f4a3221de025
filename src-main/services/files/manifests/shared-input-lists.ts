import { promisify } from 'node:util';
import { gunzip, gzip, crc32 } from 'node:zlib';
import { setNewest } from '../../../../shared/domain/collections.ts';
import { unwrapResult, failureError } from '../../../../shared/domain/failure.ts';
import type { ContentHash } from '../../../../shared/domain/ids.ts';
import { parseJson } from '../../../../shared/domain/json.ts';
import type { JobManifest, StagedEntry } from '../../../../shared/domain/task.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { tasksPerJobMax } from '../../../core/machine/limits.ts';
import type { BlobPin, ContentStore } from '../../../ports/content-store.ts';
import { parseStagedEntries, serializeEntries, isSameList } from '../../../formats/staged-entries.ts';
import { ConcurrencyLimiter } from '../../common/concurrency.ts';

/** Size limit of a manifest or file list: 100,000 tasks with one file each take about 25 MB. */
export const listBytesMax = 128 * 1_024 * 1_024;
/** Lists with fewer entries stay inside the manifest: writing one again is as quick as looking it up in the cache. */
const entriesMin = 500;
/** A chunk has at least this many entries, and twice as many on average. */
const chunkEntriesMin = 512;
const cachedListsMax = 2;
const concurrentWrites = 8;
const gzipFirstByte = 0x1f;
/** The size of zlib's output buffers. */
const chunkSize = 64 * 1_024;

interface Chunk {
  readonly hash: ContentHash;
  readonly entries: readonly StagedEntry[];
}

/**
 * Stores the list of inputs that all tasks of a job share in separate blobs, because consecutive jobs often have nearly
 * the same list. The list is cut with content-defined chunking: a checksum of each path decides where a chunk ends, so
 * editing, adding or removing a file changes only the chunk that lists it.
 */
export class SharedInputLists {
  readonly #store: ContentStore;
  /**
   * The most recently used lists, by the hashes of their chunks. A list is returned as the same array each time,
   * because other caches use the array as their key.
   */
  readonly #lists = new Map<string, { readonly entries: readonly StagedEntry[]; readonly chunks: readonly Chunk[] }>();

  constructor(store: ContentStore) {
    this.#store = store;
  }

  /** Throws a FailureError. */
  async read(hashes: readonly ContentHash[]): Promise<readonly StagedEntry[]> {
    const cached = new Map(this.#cachedChunks().map(({ hash, entries }) => [hash, entries]));
    const chunks: Chunk[] = [];
    let entriesLeft = tasksPerJobMax;
    for (const hash of hashes) {
      const entries = cached.get(hash) ?? parseStagedEntries(await readJsonBlob(this.#store, hash), entriesLeft);
      if (entries === null || entries.length > entriesLeft)
        throw failureError('malformed', msg('files.invalidFileList', { hash: hash.slice(0, 12) }));
      entriesLeft -= entries.length;
      chunks.push({ hash, entries });
    }
    return this.#remember(chunks);
  }

  /** Stores a long list and holds it; a short list is returned unchanged. Throws a FailureError. */
  async write(entries: readonly StagedEntry[], hold: BlobPin): Promise<Pick<JobManifest, 'shared' | 'sharedChunks'>> {
    if (entries.length < entriesMin) return { shared: entries };
    const parts = cutIntoChunks(entries);
    const cached = this.#cachedChunks();
    const cachedByPart = parts.map((part) => cached.find((chunk) => isSameList(chunk.entries, part)));
    const cachedHashes = cachedByPart.filter((chunk) => chunk !== undefined).map(({ hash }) => hash);
    hold.keep(cachedHashes);
    const missing = await this.#store.missing(cachedHashes);

    const writes = new ConcurrencyLimiter(concurrentWrites);
    const chunks = await Promise.all(
      parts.map(async (part, index) => {
        const chunk = cachedByPart[index];
        return chunk !== undefined && !missing.has(chunk.hash) ? chunk : writes.run(() => this.#put(part, hold));
      }),
    );

    return { shared: this.#remember(chunks), sharedChunks: chunks.map(({ hash }) => hash) };
  }

  async #put(entries: readonly StagedEntry[], hold: BlobPin): Promise<Chunk> {
    const text = Buffer.from(JSON.stringify(serializeEntries(entries)));
    const { hash } = unwrapResult(await this.#store.putBytes(await compress(text), hold));
    return { hash, entries };
  }

  #cachedChunks(): readonly Chunk[] {
    return [...this.#lists.values()].flatMap(({ chunks }) => chunks);
  }

  /** Caches the list that these chunks make up, and returns it. */
  #remember(chunks: readonly Chunk[]): readonly StagedEntry[] {
    const key = chunks.map(({ hash }) => hash).join();
    const empty: readonly StagedEntry[] = [];
    const list = this.#lists.get(key) ?? { chunks, entries: empty.concat(...chunks.map(({ entries }) => entries)) };
    setNewest(this.#lists, key, list, cachedListsMax);
    return list.entries;
  }
}

function cutIntoChunks(entries: readonly StagedEntry[]): (readonly StagedEntry[])[] {
  const chunks: (readonly StagedEntry[])[] = [];
  let start = 0;
  for (let index = chunkEntriesMin; index < entries.length; index++) {
    if (crc32(entries[index]?.path ?? '') % chunkEntriesMin !== 0) continue;
    chunks.push(entries.slice(start, index));
    start = index;
    index += chunkEntriesMin;
  }
  return [...chunks, entries.slice(start)];
}

export const compress = (bytes: Uint8Array): Promise<Buffer> => promisify(gzip)(bytes, { level: 1, chunkSize });

/** Reads a blob of JSON, which may be compressed. Undefined for invalid data. Throws the store's failure. */
async function readJsonBlob(store: ContentStore, hash: ContentHash): Promise<unknown> {
  const bytes = unwrapResult(await store.read(hash, listBytesMax));
  const text =
    bytes[0] === gzipFirstByte
      ? await promisify(gunzip)(bytes, { chunkSize, maxOutputLength: listBytesMax }).catch(() => '')
      : Buffer.from(bytes);
  return parseJson(String(text));
}

/** The blobs that hold a manifest's list of shared inputs. */
export const chunksOf = ({ sharedIn, sharedChunks = [] }: Pick<JobManifest, 'sharedIn' | 'sharedChunks'>) =>
  sharedIn === undefined ? sharedChunks : [sharedIn];
