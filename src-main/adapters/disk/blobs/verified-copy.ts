import { createHash } from 'node:crypto';
import { access, copyFile, open } from 'node:fs/promises';
import { FailureError, makeFailure, type Failure } from '../../../../shared/domain/failure.ts';
import { contentHash, type ContentHash } from '../../../../shared/domain/ids.ts';
import type { Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { pieceBytes } from '../../../core/machine/limits.ts';
import type { StoredBlob } from '../../../ports/content-store.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import type { CloneFile } from '../../../ports/file-clone.ts';
import { diskFailure, errorCode } from '../disk-failure.ts';
import type { FileWorkerPool } from './file-worker-pool.ts';
import { digestPieces, hashOfDigests } from './piece-hashing.ts';

/** Bytes hashed and written at a time: 128 KiB block the event loop for well under a millisecond. */
const chunkBytes = 128 * 1_024;

/**
 * Converts an error from storing a blob into a Failure. A FailureError keeps its own failure and an error with a system
 * code is a disk failure; any other error of a stream is blamed on the sender.
 */
export function blobStoreFailure(error: unknown, fromStream: boolean, what: Text): Failure {
  if (error instanceof FailureError) return error.failure;
  if (!fromStream || errorCode(error).startsWith('E')) return diskFailure(error, 'storing', what);
  const reason = error instanceof Error ? error.message : String(error);
  return makeFailure('corrupt', msg('disk.interrupted', { what, reason }), msg('disk.fetchElsewhere'));
}

/** Reads a file through one reused buffer: each chunk is valid only until the next is requested. */
export async function* readFileChunks(path: string): AsyncGenerator<Uint8Array> {
  await using file = await open(path, 'r');
  const buffer = Buffer.allocUnsafeSlow(chunkBytes);
  for (;;) {
    const { bytesRead } = await file.read(buffer, 0, chunkBytes, null);
    if (bytesRead === 0) return;
    yield buffer.subarray(0, bytesRead);
  }
}

/** Writes a stream to a new file and returns its hash and size. Stops reading once `bytesMax` is exceeded. */
export async function writeAndHash(
  chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  path: string | Buffer,
  bytesMax = Number.MAX_SAFE_INTEGER,
): Promise<StoredBlob> {
  const hash = createHash('sha256');
  await using file = await open(path, 'wx', 0o600);
  let bytes = 0;
  for await (const chunk of chunks) {
    for (let from = 0; from < chunk.byteLength; from += chunkBytes) {
      const piece = chunk.subarray(from, from + chunkBytes);
      hash.update(piece);
      await file.writeFile(piece);
    }
    bytes += chunk.byteLength;
    if (bytes > bytesMax) break;
  }
  return { hash: contentHash(hash.digest('hex')), bytes };
}

/** Whether a file's bytes hash to the given blob hash. Rejects with system errors. */
export async function fileMatchesHash(path: string, name: ContentHash, workers: FileWorkerPool): Promise<boolean> {
  await using file = await open(toFsPath(path), 'r');
  const { size } = await file.stat();
  const digests = size > pieceBytes ? await digestPieces(file, null, size, { workers }) : null;
  if (digests !== null && hashOfDigests(digests) === name) return true;
  // Earlier versions hash large blobs like small ones, with a single SHA-256.
  const hash = createHash('sha256');
  for await (const chunk of file.createReadStream({ start: 0, autoClose: false })) hash.update(chunk as Uint8Array);
  return hash.digest('hex') === name;
}

/** The hash of a file's first `bytes` as a blob. */
export async function hashOfFile(path: string, bytes: number, workers: FileWorkerPool): Promise<ContentHash> {
  await using file = await open(toFsPath(path), 'r');
  const digests = bytes > pieceBytes ? await digestPieces(file, null, bytes, { workers }) : null;
  if (digests !== null) return hashOfDigests(digests);
  const { buffer, bytesRead } = await file.read({
    buffer: Buffer.allocUnsafe(Math.min(bytes, pieceBytes)),
    position: 0,
  });
  return contentHash(createHash('sha256').update(buffer.subarray(0, bytesRead)).digest('hex'));
}

interface CopyOut {
  readonly clone: CloneFile;
  readonly workers: FileWorkerPool;
  readonly digestsEnding: string;
  /** The blob was verified recently, so a piece-hashed blob is not hashed again. */
  readonly isChecked: boolean;
}

/** Copies a large blob out of the store and syncs the copy. Returns false if the stored bytes do not match the hash. */
export async function copyBlobOut(
  stored: string,
  hash: ContentHash,
  path: string,
  { workers, digestsEnding, isChecked, clone }: CopyOut,
): Promise<boolean> {
  const to = toFsPath(path);
  const isPieced = await access(`${stored}${digestsEnding}`).then(
    () => true,
    () => false,
  );
  if (isPieced) {
    if (!(await clone(stored, path))) await copyFile(stored, to);
    return syncPieced(to, isChecked ? null : { hash, workers });
  }
  const whole = await writeAndHash(readFileChunks(stored), to);
  await syncFileData(to);
  return whole.hash === hash;
}

export async function syncFileData(path: string | Buffer): Promise<void> {
  await using file = await open(path, 'r+');
  await file.datasync();
}

/** Syncs a copy, and verifies it unless `check` is null. */
async function syncPieced(
  to: string | Buffer,
  check: { readonly hash: ContentHash; readonly workers: FileWorkerPool } | null,
): Promise<boolean> {
  await using file = await open(to, 'r+');
  const { size } = await file.stat();
  const hashing = check === null ? null : digestPieces(file, null, size, check);
  const [digests] = await Promise.all([hashing, file.datasync()]);
  return check === null || (digests !== null && hashOfDigests(digests) === check.hash);
}
