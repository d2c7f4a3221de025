import { setNewest } from '../../../../shared/domain/collections.ts';
import { blobsOfEnvironment } from '../../../../shared/domain/environment.ts';
import { fallbackOnFailure, unwrapResult, failureError } from '../../../../shared/domain/failure.ts';
import type { ContentHash, NodeId } from '../../../../shared/domain/ids.ts';
import type { JobManifest } from '../../../../shared/domain/task.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { BlobPin, ContentStore } from '../../../ports/content-store.ts';
import type { BlobExchange, BlobFetchOptions } from '../transfer/blob-exchange.ts';
import { encodeManifest, readManifest } from './manifest-codec.ts';
import { chunksOf, listBytesMax, SharedInputLists } from './shared-input-lists.ts';
import { filesOf } from '../../../formats/staged-entries.ts';

const cachedManifestsMax = 8;

/** A manifest's hash, and the blobs in which its list of shared files is stored. */
export interface WrittenManifest extends Pick<JobManifest, 'sharedIn' | 'sharedChunks'> {
  readonly hash: ContentHash;
}

interface WriteOptions {
  readonly hold: BlobPin;
  /** The submitter; null if the job is public. */
  readonly owner: NodeId | null;
}

/**
 * Reads and writes job manifests in the blob store. Manifests may be large, so only the most recently used are cached
 * in memory.
 */
export class ManifestStore {
  readonly #store: ContentStore;
  readonly #lists: SharedInputLists;
  readonly #cache = new Map<ContentHash, Promise<JobManifest | null>>();
  readonly #fetching = new Map<ContentHash, Promise<JobManifest>>();

  constructor(store: ContentStore) {
    this.#store = store;
    this.#lists = new SharedInputLists(store);
  }

  /** Stores the manifest and holds it. Throws a FailureError. */
  async write(manifest: JobManifest, { hold, owner }: WriteOptions): Promise<WrittenManifest> {
    // The hash of a list of shared files is only in the manifest, like the hashes of its files.
    const written = { ...manifest, ...(await this.#lists.write(manifest.shared, hold)) };

    const bytes = encodeManifest(written, owner);
    if (bytes.length > listBytesMax) {
      const message = msg('files.manifestTooLarge', { count: bytes.length, max: listBytesMax });
      throw failureError('limit-reached', message, msg('files.splitJob'));
    }
    const { hash } = unwrapResult(await this.#store.putBytes(bytes, hold));
    setNewest(this.#cache, hash, Promise.resolve(written), cachedManifestsMax);
    return { hash, sharedIn: written.sharedIn, sharedChunks: written.sharedChunks };
  }

  /** Returns null if the manifest is not in the store or is invalid. Rejects on disk errors. */
  async read(hash: ContentHash): Promise<JobManifest | null> {
    const reading = this.#cache.get(hash) ?? this.#read(hash).catch(fallbackOnFailure(null));
    setNewest(this.#cache, hash, reading, cachedManifestsMax);
    const manifest = await reading.catch((error: unknown) => {
      this.#cache.delete(hash);
      throw error;
    });
    // Do not cache a miss: the manifest may still arrive.
    if (manifest === null) this.#cache.delete(hash);
    return manifest;
  }

  /**
   * Returns the manifest, fetching it if it is not stored here. Concurrent callers share one fetch. Throws a
   * FailureError.
   */
  async fetch(hash: ContentHash, exchange: BlobExchange, options: BlobFetchOptions): Promise<JobManifest> {
    const pending = (): Promise<JobManifest | null> | undefined => this.#fetching.get(hash) ?? this.#cache.get(hash);
    // An earlier caller may have been cancelled; then exactly one of those waiting takes over.
    for (let earlier = pending(); earlier !== undefined; earlier = pending()) {
      const manifest = await earlier.catch(() => null);
      if (manifest !== null) return manifest;
    }
    const fetching = this.#fetch(hash, exchange, options);
    this.#fetching.set(hash, fetching);
    try {
      setNewest(this.#cache, hash, Promise.resolve(await fetching), cachedManifestsMax);
      return await fetching;
    } finally {
      if (this.#fetching.get(hash) === fetching) this.#fetching.delete(hash);
    }
  }

  /** Whether the manifest and the files whose hashes it lists are still in the store, or among those `inPlace`. */
  async hasFilesOf(hash: ContentHash, inPlace: ReadonlySet<ContentHash> = new Set()): Promise<boolean> {
    if (!(await this.#store.has(hash))) return false;
    const manifest = await this.#read(hash);
    const { shared, items, environment } = manifest;
    const files = [
      ...filesOf([...shared, ...items.flatMap((item) => item.inputs)]),
      ...blobsOfEnvironment(environment),
    ];
    const blobs = [...chunksOf(manifest), ...files.map((file) => file.hash)];
    const missing = await this.#store.missing(blobs.filter((blob) => !inPlace.has(blob)));
    return missing.size === 0;
  }

  async #fetch(hash: ContentHash, exchange: BlobExchange, options: BlobFetchOptions): Promise<JobManifest> {
    using hold = this.#store.hold();
    const fetchLists = async (lists: readonly ContentHash[]): Promise<void> => {
      hold.keep(lists);
      const missing = await this.#store.missing(lists);
      unwrapResult(await exchange.fetch([...missing], { ...options, isSmallTransfer: true }));
    };
    await fetchLists([hash]);
    return await readManifest(this.#store, hash, async (chunks) => {
      await fetchLists(chunks);
      return this.#lists.read(chunks);
    });
  }

  #read(hash: ContentHash): Promise<JobManifest> {
    return readManifest(this.#store, hash, (chunks) => this.#lists.read(chunks));
  }
}
