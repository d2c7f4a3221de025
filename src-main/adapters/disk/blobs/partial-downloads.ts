import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { fail, ok, type Result } from '../../../../shared/domain/failure.ts';
import { stampOfStats } from '../../../../shared/domain/file-stamp.ts';
import type { ContentHash } from '../../../../shared/domain/ids.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { BlobPin, IncomingBlob, StoredBlob } from '../../../ports/content-store.ts';
import type { FileReferences } from './file-references.ts';
import { ReferencedFile } from './referenced-file.ts';
import { blobStoreFailure } from './verified-copy.ts';
import { blockBytes, listIncoming } from './blob-listing.ts';
import { PartialFile } from './partial-file.ts';
import { digestBytes, hashOfDigests, pieceCount } from './piece-hashing.ts';
import type { FileWorkerPool } from './file-worker-pool.ts';
import { copyKnownPieces, type SimilarBlobSources } from './similar-blobs.ts';
import { removeFile } from '../../../os/single-files.ts';

/** File name suffix of a large blob that has not been fully downloaded. */
const partialSuffix = '.part';
/** A partial download older than this is considered abandoned. */
const partialMsMax = 3 * 86_400_000;

interface DownloadDependencies extends SimilarBlobSources {
  readonly workers: FileWorkerPool;
  readonly references: FileReferences;
  readonly ensureSpace: (bytes: number) => Promise<void>;
  /** Moves a complete file into the store. */
  readonly keep: (path: string, content: StoredBlob, digests: Uint8Array) => Promise<void>;
}

/** Whether a file in the incoming folder is a partial download recent enough to resume. */
export async function isResumable(path: string): Promise<boolean> {
  return path.endsWith(partialSuffix) && Date.now() - (await stat(path)).mtimeMs < partialMsMax;
}

/** Tracks downloads of large blobs, both active and interrupted. */
export class PartialDownloads {
  readonly #folder: string;
  readonly #dependencies: DownloadDependencies;
  readonly #open = new Map<ContentHash, Promise<PartialFile>>();
  /** The paths of the downloads that go to a file outside the store. */
  readonly #outside = new Map<ContentHash, string>();

  constructor(folder: string, dependencies: DownloadDependencies) {
    this.#folder = folder;
    this.#dependencies = dependencies;
  }

  /** Returns null if the blob is not being downloaded. */
  async find(hash: ContentHash): Promise<PartialFile | null> {
    return (await this.#open.get(hash)?.catch(() => null)) ?? null;
  }

  /** Bytes of disk that the blob's partial download occupies. */
  diskUsage(hash: ContentHash): Promise<number> {
    return stat(this.#pathOf(hash)).then(
      ({ blocks }) => blocks * blockBytes,
      () => 0,
    );
  }

  /** See `ContentStore.receiveOutside`. */
  async receiveOutside<Value>(hash: ContentHash, path: string, fetch: () => Promise<Value>): Promise<Value> {
    this.#outside.set(hash, path);
    return fetch().finally(() => this.#outside.delete(hash));
  }

  async receive({ hash, bytes }: StoredBlob, digests: Uint8Array): Promise<Result<IncomingBlob>> {
    if (hashOfDigests(digests) !== hash || digests.length !== pieceCount(bytes) * digestBytes)
      return fail('corrupt', msg('disk.hashesMismatch', { hash }), msg('disk.fetchElsewhere'));
    const path = this.#outside.get(hash) ?? this.#pathOf(hash);
    const { workers, ensureSpace } = this.#dependencies;
    const opening =
      this.#open.get(hash) ??
      ensureSpace(this.#outside.has(hash) ? 0 : bytes)
        .then(() =>
          PartialFile.open(
            { path, bytes, digests },
            {
              workers,
              keep: (hold) => this.#commit(path, { hash, bytes }, digests, hold),
              closed: () => void this.#open.delete(hash),
            },
          ),
        )
        .then(async (partial) => {
          await copyKnownPieces(partial, this.#dependencies);
          return partial;
        });
    this.#open.set(hash, opening);
    try {
      return ok(await opening);
    } catch (error) {
      this.#open.delete(hash);
      return { ok: false, failure: blobStoreFailure(error, false, path) };
    }
  }

  /** Deletes inactive partial downloads, which can be fetched again, until `bytes` are free. Returns the bytes freed. */
  async removeInactive(bytes: number): Promise<number> {
    let freed = 0;
    for (const name of await listIncoming(this.#folder)) {
      const isActive = [...this.#open.keys()].some((hash) => name.startsWith(hash));
      if (freed >= bytes || isActive || !name.endsWith(partialSuffix)) continue;
      const { blocks } = await stat(join(this.#folder, name));
      await removeFile(join(this.#folder, name));
      freed += blocks * blockBytes;
    }
    return freed;
  }

  #pathOf(hash: ContentHash): string {
    return join(this.#folder, `${hash}${partialSuffix}`);
  }

  async #commit(
    path: string,
    content: StoredBlob,
    digests: Uint8Array,
    hold: BlobPin | undefined,
  ): Promise<Result<StoredBlob>> {
    try {
      hold?.keep([content.hash]);
      const { keep, references } = this.#dependencies;
      if (path === this.#pathOf(content.hash)) await keep(path, content, digests);
      else
        references.remember(new ReferencedFile({ ...stampOfStats(await stat(path)), absolute: path }, digests), true);
      return ok(content);
    } catch (error) {
      return { ok: false, failure: blobStoreFailure(error, false, path) };
    }
  }
}
