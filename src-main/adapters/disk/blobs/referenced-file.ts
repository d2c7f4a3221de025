import { createHash } from 'node:crypto';
import { copyFile, open, stat } from 'node:fs/promises';
import { constants } from 'node:fs';
import { failureError, type FailureError } from '../../../../shared/domain/failure.ts';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import { hasSameStat, stampOfStats } from '../../../../shared/domain/file-stamp.ts';
import { contentHash, type ContentHash } from '../../../../shared/domain/ids.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { pieceBytes } from '../../../core/machine/limits.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import type { FileToReference, PiecedBlob } from '../../../ports/content-store.ts';
import type { CloneFile } from '../../../ports/file-clone.ts';
import { hasReliableCtime } from './change-marks.ts';
import type { FileWorkerPool } from './file-worker-pool.ts';
import { digestPieces, hashOfDigests, pieceCount, readWhole, type PositionalReader } from './piece-hashing.ts';
import { removeFile } from '../../../os/single-files.ts';

/**
 * A blob whose bytes are in a file that others may change. Bytes count if the file's stat fields were unchanged after they
 * were read, or else if they have the right digest.
 */
export class ReferencedFile implements PiecedBlob {
  readonly file: FileToReference;
  readonly bytes: number;
  readonly digests: Uint8Array;
  readonly hash: ContentHash;
  #hasDiffered = false;

  constructor(file: FileToReference, digests: Uint8Array) {
    this.file = file;
    this.bytes = lengthOf(file);
    this.digests = digests;
    const whole = this.bytes === 0 ? createHash('sha256').digest() : Buffer.from(digests);
    this.hash = this.bytes > pieceBytes ? hashOfDigests(digests) : contentHash(whole.toString('hex'));
  }

  /** Hashes a file. Rejects with system errors, or with a FailureError if the file changes. */
  static async of(file: FileToReference, options: Parameters<typeof digestPieces>[3]): Promise<ReferencedFile> {
    const digest = () => readFrom(file, (from) => digestPieces(from, null, lengthOf(file), options));
    const { value: digests, isUntouched } = await digest();
    // If two passes agree, the content did not change between them.
    if (digests === null || !(isUntouched || areEqual((await digest()).value, digests))) throw changedError(file);
    return new ReferencedFile(file, digests);
  }

  /** Whether a read has found other content. */
  get hasDiffered(): boolean {
    return this.#hasDiffered;
  }

  has(index: number): boolean {
    return index < pieceCount(this.bytes);
  }

  async read(index: number, into: Uint8Array): Promise<boolean> {
    const read = await readFrom(this.file, (from) => readWhole(from, into, index * pieceBytes)).catch(() => null);
    if (read?.value !== true) return false;
    if (read.isUntouched || this.bytes === 0) return true;
    const digest = createHash('sha256').update(into).digest();
    return this.#verify(digest, this.digests.subarray(index * digest.length, (index + 1) * digest.length));
  }

  /** Whether not even the file's metadata has changed. */
  async isIntact(): Promise<boolean> {
    return (await this.#probe())?.isUntouched === true;
  }

  /** Whether the file is there and is not known to have other content. */
  async mayBeIntact(): Promise<boolean> {
    return !this.#hasDiffered && (await this.#probe()) !== null;
  }

  /** Clones or copies the bytes to a new file. Rejects like `of`. */
  async copyTo(path: string, workers: FileWorkerPool, clone?: CloneFile): Promise<void> {
    const { file } = this;
    try {
      // A network share may report a change late, so its copy is always verified.
      if (file.range === undefined && hasReliableCtime(file.absolute) && (await this.isIntact())) {
        await copyFile(toFsPath(file.absolute), toFsPath(path), constants.COPYFILE_FICLONE | constants.COPYFILE_EXCL);
        if (await this.isIntact()) return;
        await removeFile(toFsPath(path));
      }
      if (file.range === undefined && (await this.mayBeIntact()) && (await clone?.(file.absolute, path)) === true) {
        await using cloned = await open(toFsPath(path), 'r');
        const digests = await digestPieces(cloned, null, (await cloned.stat()).size, { workers });
        if (!this.#verify(digests, this.digests)) throw changedError(file);
        return;
      }
      await using to = await open(toFsPath(path), 'wx', 0o600);
      const copied = await readFrom(file, (from) => digestPieces(from, to, this.bytes, { workers }));
      if (!this.#verify(copied.value, this.digests)) throw changedError(file);
    } catch (error) {
      await removeFile(toFsPath(path));
      throw (await this.mayBeIntact()) ? error : changedError(file);
    }
  }

  #probe(): Promise<{ readonly isUntouched: boolean } | null> {
    return readFrom(this.file, () => Promise.resolve()).catch(() => null);
  }

  #verify(found: Uint8Array | null, expected: Uint8Array): boolean {
    const isSame = areEqual(found, expected);
    this.#hasDiffered ||= !isSame;
    return isSame;
  }
}

const areEqual = (one: Uint8Array | null, other: Uint8Array): boolean =>
  one !== null && Buffer.compare(one, other) === 0;

const lengthOf = ({ bytes, range }: FileToReference): number =>
  range === undefined ? bytes : range.headerBytes + range.end - range.start;

const changedError = ({ absolute }: FileToReference): FailureError =>
  failureError('precondition-failed', msg('disk.changedWhileRead', { path: readableName(absolute) }));

/** Also returns whether the stat fields were those of `file` throughout. Rejects if the size is another. */
async function readFrom<Value>(
  file: FileToReference,
  work: (from: PositionalReader) => Promise<Value>,
): Promise<{ readonly value: Value; readonly isUntouched: boolean }> {
  // Opening would block if the file had been replaced by a named pipe.
  await using handle = await open(toFsPath(file.absolute), constants.O_RDONLY | constants.O_NONBLOCK);
  const before = await handle.stat();
  if (!before.isFile() || before.size !== file.bytes) throw changedError(file);
  const { headerBytes = 0, start = 0 } = file.range ?? {};
  const value = await work({
    read: (into, offset, length, at) =>
      at < headerBytes
        ? handle.read(into, offset, Math.min(length, headerBytes - at), at)
        : handle.read(into, offset, length, start + at - headerBytes),
  });
  const after = await stat(toFsPath(file.absolute));
  return { value, isUntouched: [before, after].every((stats) => hasSameStat(file, stampOfStats(stats))) };
}
