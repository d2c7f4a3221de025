import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import type { Pin, StoredPin } from '../../../shared/domain/environment.ts';
import { FailureError } from '../../../shared/domain/failure.ts';
import type { ContentHash } from '../../../shared/domain/ids.ts';
import type { StagedFile } from '../../../shared/domain/task.ts';
import { records } from '../../formats/records.ts';
import type { BlobPin, ContentStore } from '../../ports/content-store.ts';
import type { Logger } from '../../ports/logger.ts';
import { StoredRecord } from '../../store/record.ts';
import { unwrapHomeWrite } from '../common/file-failure.ts';
import { wrongHash } from './pinned-file.ts';

export async function matchesPin(path: string | null, { sha256 }: Pin): Promise<boolean> {
  if (path === null) return false;
  const hash = createHash('sha256');
  try {
    for await (const chunk of createReadStream(path)) hash.update(chunk as Buffer);
  } catch {
    return false;
  }
  return hash.digest('hex') === sha256;
}

export const asStagedFile = ({ file, hash, bytes }: StoredPin): StagedFile => ({
  type: 'file',
  path: file,
  hash,
  at: 0,
  bytes,
  mode: 0o700,
  modifiedMs: null,
});

/** Pruning lists the whole blob store, so it waits until the index has this many entries and has doubled in size. */
export const prunedEntriesMin = 1_000;

/** Knows which blobs are packages. The blob store evicts them like any other. Methods throw a FailureError. */
export class PackageCache {
  readonly #store: ContentStore;
  readonly #record: StoredRecord<Record<string, ContentHash>>;
  /** By SHA-256. Entries are objects, so that pruning can recognise one that was replaced meanwhile. */
  readonly #blobs = new Map<string, { readonly hash: ContentHash }>();
  #pruneAtSize = prunedEntriesMin;

  constructor(home: string, store: ContentStore, logger: Logger) {
    this.#store = store;
    this.#record = new StoredRecord(records.packageBlobs, home, { logger });
  }

  async load(): Promise<void> {
    for (const [sha256, hash] of Object.entries((await this.#record.read()) ?? {}))
      if (await this.#store.has(hash)) this.#blobs.set(sha256, { hash });
  }

  /** Returns the blobs of these files, with null for those that are not here. */
  async find(pins: readonly Pin[], hold?: BlobPin): Promise<(ContentHash | null)[]> {
    const hashes = pins.map(({ sha256 }) => this.#blobs.get(sha256)?.hash ?? null);
    const known = hashes.filter((hash) => hash !== null);
    hold?.keep(known);
    const missing = await this.#store.missing(known);
    return hashes.map((hash) => (hash === null || missing.has(hash) ? null : hash));
  }

  /** Records blobs that another machine has sent. Throws `corrupt` if one is not the file that it should be. */
  async addBlobs(pins: readonly StoredPin[]): Promise<void> {
    if (this.#blobs.size >= this.#pruneAtSize) await this.#prune();
    for (const pin of pins) {
      if (!(await matchesPin(await this.#store.pathOf(pin.hash), pin))) throw new FailureError(wrongHash(pin.file));
      this.#blobs.set(pin.sha256, { hash: pin.hash });
    }
    await this.#record.write(Object.fromEntries([...this.#blobs].map(([sha256, { hash }]) => [sha256, hash])));
  }

  /** Stores the files at `paths`, which belong to `pins` in that order. */
  async addFiles(pins: readonly Pin[], paths: readonly string[], hold: BlobPin): Promise<void> {
    const stored: StoredPin[] = [];
    for (const [at, pin] of pins.entries())
      stored.push({ ...pin, hash: unwrapHomeWrite(await this.#store.putFile(paths[at] ?? '', hold)).hash });
    await this.addBlobs(stored);
  }

  /** Drops the entries of evicted blobs. Looking each blob up would count as a use, and so keep it from expiring. */
  async #prune(): Promise<void> {
    const entries = [...this.#blobs];
    const evicted = new Set(entries.map(([, { hash }]) => hash));
    for await (const { hash } of this.#store.contents()) evicted.delete(hash);
    for (const [sha256, entry] of entries)
      if (evicted.has(entry.hash) && this.#blobs.get(sha256) === entry) this.#blobs.delete(sha256);
    this.#pruneAtSize = Math.max(prunedEntriesMin, 2 * this.#blobs.size);
  }
}
