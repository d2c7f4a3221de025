/** On a worker, the copies of typed files and folders that stand in for a submitter which is away. See `select-copies.ts`. */
import { open } from 'node:fs/promises';
import { fallbackOnFailure } from '../../../../shared/domain/failure.ts';
import type { ContentHash } from '../../../../shared/domain/ids.ts';
import type { TypedCopy } from '../../../../shared/domain/view.ts';
import { decodeEntry } from '../../../formats/view-requests.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import type { FileVersion, ListedEntry, SourceEntry } from '../../../ports/view-source.ts';
import { nameOf, parentOf } from './view-paths.ts';

export interface CopiedBlobs {
  readonly store: Pick<ContentStore, 'pathOf'>;
  /** Gets a blob into the store from a machine that has the job's inputs, and keeps it there. Throws a FailureError. */
  readonly fetch: (hash: ContentHash, signal: AbortSignal) => Promise<void>;
}

export class TypedCopies {
  readonly #byPath: ReadonlyMap<string, TypedCopy>;
  readonly #byFolder: ReadonlyMap<string, readonly TypedCopy[]>;
  readonly #blobs: CopiedBlobs;

  constructor(copies: readonly TypedCopy[], blobs: CopiedBlobs) {
    this.#byPath = new Map(copies.map((copy) => [copy.path, copy]));
    this.#byFolder = Map.groupBy(copies, ({ path }) => parentOf(path));
    this.#blobs = blobs;
  }

  /** Null if there is no such entry, and undefined if only the submitter knows. */
  entryAt(path: string): SourceEntry | null | undefined {
    const copy = this.#byPath.get(path);
    if (copy !== undefined) return decodeEntry(copy.entry);
    return this.#isListed(parentOf(path)) ? null : undefined;
  }

  /** Undefined if only the submitter knows. */
  entriesOf(folder: string): readonly ListedEntry[] | undefined {
    if (!this.#isListed(folder)) return undefined;
    const copies = this.#byFolder.get(folder) ?? [];
    return copies.map(({ path, entry }) => ({ name: nameOf(path), entry: decodeEntry(entry) }));
  }

  hasContentOf(file: FileVersion): boolean {
    return this.#contentOf(file) !== undefined;
  }

  /** Null unless this machine has the file's content. */
  async read(file: FileVersion, start: number, length: number): Promise<Uint8Array | null> {
    const content = this.#contentOf(file);
    const path = content && (await this.#blobs.store.pathOf(content.hash));
    // The submitter still has the file.
    return content && path ? readExactly(path, content.at + start, length).catch(() => null) : null;
  }

  /** Null if no machine that is on has the file's content. */
  async fetchAndRead(file: FileVersion, start: number, length: number, signal: AbortSignal) {
    const content = this.#contentOf(file);
    if (content !== undefined) await this.#blobs.fetch(content.hash, signal).catch(fallbackOnFailure(null));
    return this.read(file, start, length);
  }

  #isListed(folder: string): boolean {
    return this.#byPath.get(folder)?.isListed === true;
  }

  #contentOf({ path, version }: FileVersion): TypedCopy['content'] {
    const copy = this.#byPath.get(path);
    return copy?.entry.version === version ? copy.content : undefined;
  }
}

async function readExactly(path: string, start: number, length: number): Promise<Uint8Array | null> {
  await using blob = await open(path);
  const { buffer, bytesRead } = await blob.read(Buffer.allocUnsafe(length), 0, length, start);
  return bytesRead === length ? buffer : null;
}
