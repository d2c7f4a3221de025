import { open, type FileHandle } from 'node:fs/promises';
import { fail, FailureError, type Result } from '../../../../shared/domain/failure.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { pieceBytes } from '../../../core/machine/limits.ts';
import { borrowSharedBuffer } from '../../../os/shared-buffers.ts';
import type { BlobPin, IncomingBlob, StoredBlob } from '../../../ports/content-store.ts';
import type { FileWorkerPool } from './file-worker-pool.ts';
import { diskFailure } from '../disk-failure.ts';
import { BackgroundWriteback, digestBytes, pieceCount, pieceLength, readWhole, writeWhole } from './piece-hashing.ts';

interface PartialFileOwner {
  readonly workers: FileWorkerPool;
  /** Moves the complete file into the store. */
  readonly keep: (hold?: BlobPin) => Promise<Result<StoredBlob>>;
  readonly closed: () => void;
}

/**
 * A blob being downloaded: a sparse file with holes for the missing pieces. Opening an existing file finds its pieces
 * by hashing them.
 */
export class PartialFile implements IncomingBlob {
  readonly bytes: number;
  readonly digests: Uint8Array;
  readonly #path: string;
  readonly #file: FileHandle;
  readonly #owner: PartialFileOwner;
  readonly #present = new Set<number>();
  readonly #writeback: BackgroundWriteback;
  #closed = false;

  private constructor(
    content: { path: string; bytes: number; digests: Uint8Array },
    file: FileHandle,
    owner: PartialFileOwner,
  ) {
    this.bytes = content.bytes;
    this.digests = content.digests;
    this.#path = content.path;
    this.#file = file;
    this.#writeback = new BackgroundWriteback(file);
    this.#owner = owner;
  }

  /** Rejects with system errors. */
  static async open(
    content: { readonly path: string; readonly bytes: number; readonly digests: Uint8Array },
    owner: PartialFileOwner,
  ): Promise<PartialFile> {
    const before = await open(content.path, 'r+').catch(() => null);
    const file = before ?? (await open(content.path, 'wx+', 0o600));
    const partial = new PartialFile(content, file, owner);
    try {
      if (before === null) await file.truncate(content.bytes);
      else await partial.#scanExistingPieces();
    } catch (error) {
      await file.close();
      throw error;
    }
    return partial;
  }

  get missing(): number {
    return pieceCount(this.bytes) - this.#present.size;
  }

  has(index: number): boolean {
    return this.#present.has(index);
  }

  async read(index: number, into: Uint8Array): Promise<boolean> {
    return !this.#closed && this.has(index) && readWhole(this.#file, into, this.#offset(index)).catch(() => false);
  }

  async put(index: number, piece: Uint8Array<SharedArrayBuffer>, isVerified = false): Promise<boolean> {
    if (this.has(index)) return true;
    // Hash and write in parallel: the piece counts as present only after its digest has matched.
    const [good] = await Promise.all([
      isVerified || this.#matchesDigest(index, piece),
      writeWhole(this.#file, piece, this.#offset(index)).catch((error: unknown) => {
        throw new FailureError(diskFailure(error, 'writing', this.#path));
      }),
    ]);
    if (good) this.#present.add(index);
    this.#writeback.recordWrite(piece.length);
    return good;
  }

  async finish(hold?: BlobPin): Promise<Result<StoredBlob>> {
    if (this.missing > 0)
      return fail(
        'internal',
        msg(this.missing === 1 ? 'disk.pieceMissing' : 'disk.piecesMissing', {
          missing: this.missing,
          path: this.#path,
        }),
      );
    this.#closed = true;
    await this.#file.close();
    const stored = await this.#owner.keep(hold);
    this.#owner.closed();
    return stored;
  }

  async close(): Promise<void> {
    if (this.#closed) return;
    this.#closed = true;
    await this.#file.close();
    this.#owner.closed();
  }

  /** Accepts the pieces from an earlier run that match their digests. */
  async #scanExistingPieces(): Promise<void> {
    const { size } = await this.#file.stat();
    if (size !== this.bytes) await this.#file.truncate(this.bytes);
    using buffer = borrowSharedBuffer(pieceBytes);
    for (let index = 0; index < pieceCount(this.bytes); index++) {
      const piece = buffer.bytes.subarray(0, pieceLength(this.bytes, index));
      if ((await readWhole(this.#file, piece, this.#offset(index))) && (await this.#matchesDigest(index, piece)))
        this.#present.add(index);
    }
  }

  async #matchesDigest(index: number, piece: Uint8Array<SharedArrayBuffer>): Promise<boolean> {
    const expected = this.digests.subarray(index * digestBytes, (index + 1) * digestBytes);
    return (
      piece.length === pieceLength(this.bytes, index) &&
      Buffer.compare(await this.#owner.workers.digest(piece), expected) === 0
    );
  }

  #offset(index: number): number {
    return index * pieceLength(this.bytes, 0);
  }
}
