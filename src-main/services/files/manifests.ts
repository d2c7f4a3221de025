import { fail, FailureError, unlessFailure, valueOf } from '../../../shared/domain/failure.ts';
import type { ContentHash, NodeId } from '../../../shared/domain/ids.ts';
import type { JobManifest } from '../../../shared/domain/task.ts';
import { sharedListsLevel } from '../../core/levels/feature-levels.ts';
import { pieceBytes } from '../../core/machine/limits.ts';
import type { ContentHold, ContentStore } from '../../ports/content-store.ts';
import type { ContentExchange, FetchOptions } from './content-exchange.ts';
import { manifestDocument, readManifest } from './manifest.ts';
import { listBytesMax, SharedLists } from './shared-lists.ts';
import { filesOf } from './staged-entries.ts';

const manifestsKept = 8;

interface WriteOptions {
  readonly hold: ContentHold;
  /** The feature level of the swarm. */
  readonly level: number;
  /** Of a private one. */
  readonly owner: NodeId | null;
}

/** Lists of tasks, in the store. They may be large: the ones asked for lately stay in memory. */
export class Manifests {
  readonly #store: ContentStore;
  readonly #lists: SharedLists;
  readonly #known = new Map<ContentHash, Promise<JobManifest | null>>();
  readonly #coming = new Map<ContentHash, Promise<JobManifest>>();

  constructor(store: ContentStore) {
    this.#store = store;
    this.#lists = new SharedLists(store);
  }

  /** Stores it, held. Throws a FailureError. */
  async write(manifest: JobManifest, { hold, level, owner }: WriteOptions): Promise<ContentHash> {
    // Who may read the files of a private job stands at the beginning of its only list.
    const isApart = owner === null && level >= sharedListsLevel;
    const written = isApart ? { ...manifest, ...(await this.#lists.write(manifest.shared, hold)) } : manifest;
    const bytes = manifestDocument(written, owner);
    // A machine that has only pieces of a list could not tell whose it is.
    const bytesMax = owner === null ? listBytesMax : pieceBytes;
    if (bytes.length > bytesMax) {
      const message = `The list of tasks takes ${bytes.length} bytes, more than ${bytesMax}.`;
      throw new FailureError(fail('limit-reached', message, 'Split the job.').failure);
    }
    const { hash } = valueOf(await this.#store.putBytes(bytes, hold));
    this.#note(hash, Promise.resolve(written));
    return hash;
  }

  /** Null when it is not in the store, or not to be read. Rejects with what the disk answers. */
  async read(hash: ContentHash): Promise<JobManifest | null> {
    const reading = this.#known.get(hash) ?? this.#read(hash).catch(unlessFailure(null));
    this.#note(hash, reading);
    const manifest = await reading.catch((error: unknown) => {
      this.#known.delete(hash);
      throw error;
    });
    // It may yet come.
    if (manifest === null) this.#known.delete(hash);
    return manifest;
  }

  /** Has it come where it is not here: once for all who ask at the same time. Throws a FailureError. */
  async fetch(hash: ContentHash, exchange: ContentExchange, options: FetchOptions): Promise<JobManifest> {
    const pending = (): Promise<JobManifest | null> | undefined => this.#coming.get(hash) ?? this.#known.get(hash);
    // An earlier caller may have been cancelled; then exactly one of those waiting takes over.
    for (let earlier = pending(); earlier !== undefined; earlier = pending()) {
      const manifest = await earlier.catch(() => null);
      if (manifest !== null) return manifest;
    }
    const coming = this.#fetch(hash, exchange, options);
    this.#coming.set(hash, coming);
    try {
      this.#note(hash, Promise.resolve(await coming));
      return await coming;
    } finally {
      if (this.#coming.get(hash) === coming) this.#coming.delete(hash);
    }
  }

  /** Whether everything that a job was submitted with is still in the store. */
  async hasFilesOf(hash: ContentHash): Promise<boolean> {
    if (!(await this.#store.has(hash))) return false;
    const { shared, sharedIn, items } = await this.#read(hash);
    const files = filesOf([...shared, ...items.flatMap((item) => item.inputs)]);
    const contents = [...(sharedIn === undefined ? [] : [sharedIn]), ...files.map((file) => file.hash)];
    return (await this.#store.missing(contents)).size === 0;
  }

  async #fetch(hash: ContentHash, exchange: ContentExchange, options: FetchOptions): Promise<JobManifest> {
    const hold = this.#store.hold();
    const get = async (list: ContentHash): Promise<void> => {
      hold.keep([list]);
      valueOf(await exchange.fetch([list], { ...options, isLittle: true }));
    };
    try {
      await get(hash);
      return await readManifest(this.#store, hash, async (list) => {
        await get(list);
        return this.#lists.read(list);
      });
    } finally {
      hold.release();
    }
  }

  #read(hash: ContentHash): Promise<JobManifest> {
    return readManifest(this.#store, hash, (list) => this.#lists.read(list));
  }

  #note(hash: ContentHash, reading: Promise<JobManifest | null>): void {
    this.#known.delete(hash);
    this.#known.set(hash, reading);
    const oldest = this.#known.keys().next().value;
    if (this.#known.size > manifestsKept && oldest !== undefined) this.#known.delete(oldest);
  }
}
