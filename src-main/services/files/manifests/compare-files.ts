/**
 * Compares the contents of files on disk and of staged files in the blob store, for example to tell whether a task has
 * changed an input.
 */
import { lstat, open } from 'node:fs/promises';
import type { StagedFile } from '../../../../shared/domain/task.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import { toFsPath } from '../../../os/fs-path.ts';

const chunkBytes = 256 * 1_024;

interface FileOffset {
  readonly path: string;
  readonly at: number;
}

/**
 * Whether a file on disk has the same bytes as a staged file. Timestamps prove nothing, because many programs set them.
 * Also false if the path is not a file, or for a small file whose blob is no longer in the store.
 */
export async function isSameFile(path: string, staged: StagedFile, store: ContentStore): Promise<boolean> {
  const found = await lstat(toFsPath(path)).catch(() => null);
  if (found === null || !found.isFile() || found.size !== staged.bytes) return false;
  const blobPath = await store.pathOf(staged.hash);
  if (blobPath === null) return staged.at === 0 && store.isOriginal(path, staged.hash);
  return sameBytes({ path, at: 0 }, { path: blobPath, at: staged.at }, staged.bytes);
}

/**
 * Whether two staged files have the same bytes. Hashes alone cannot tell, because small files may be packed into
 * different blobs.
 */
export async function isSameContent(one: StagedFile, other: StagedFile, store: ContentStore): Promise<boolean> {
  if (one.bytes !== other.bytes) return false;
  if (one.hash === other.hash && one.at === other.at) return true;
  const left = await store.pathOf(one.hash);
  const right = await store.pathOf(other.hash);
  if (left === null || right === null) return false;
  return sameBytes({ path: left, at: one.at }, { path: right, at: other.at }, one.bytes);
}

/** Compares `bytes` bytes of two files, starting at the given offsets. */
export async function sameBytes(left: FileOffset, right: FileOffset, bytes: number): Promise<boolean> {
  await using one = await open(toFsPath(left.path));
  await using other = await open(toFsPath(right.path));
  const leftBuffer = Buffer.allocUnsafe(chunkBytes);
  const rightBuffer = Buffer.allocUnsafe(chunkBytes);
  for (let done = 0; done < bytes;) {
    const length = Math.min(chunkBytes, bytes - done);
    const [{ bytesRead }, { bytesRead: rightBytesRead }] = await Promise.all([
      one.read(leftBuffer, 0, length, left.at + done),
      other.read(rightBuffer, 0, length, right.at + done),
    ]);
    if (bytesRead === 0 || bytesRead !== rightBytesRead) return false;
    if (!leftBuffer.subarray(0, bytesRead).equals(rightBuffer.subarray(0, bytesRead))) return false;
    done += bytesRead;
  }
  return true;
}
