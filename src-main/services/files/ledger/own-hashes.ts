/**
 * Computes a separate hash for each small file. Small files are packed into a shared blob and carry only that blob's hash, so without a
 * hash of their own they could not be compared once the blob is deleted.
 */
import { hash } from 'node:crypto';
import { contentHash } from '../../../../shared/domain/ids.ts';
import type { StagedEntry, StagedFile } from '../../../../shared/domain/task.ts';
import { pieceBytes } from '../../../core/machine/limits.ts';
import { filesOf } from '../../../formats/staged-entries.ts';
import { packedFileBytesMax, type ContentStore } from '../../../ports/content-store.ts';
import type { PlacedResult } from './runs.ts';

export const smallFilesOf = (entries: readonly StagedEntry[]): readonly StagedFile[] =>
  filesOf(entries).filter(({ bytes }) => bytes <= packedFileBytesMax);

/** Maps each small file to the same entry with its own hash. Files whose blobs are no longer stored are left out. */
export async function ownHashes(
  store: ContentStore,
  entries: readonly StagedEntry[],
): Promise<ReadonlyMap<StagedEntry, StagedFile>> {
  const hashed = new Map<StagedEntry, StagedFile>();
  for (const [blob, files] of Map.groupBy(smallFilesOf(entries), (file) => file.hash)) {
    const read = await store.read(blob, pieceBytes);
    if (!read.ok) continue;
    for (const file of files) {
      const content = read.value.subarray(file.at, file.at + file.bytes);
      hashed.set(file, { ...file, at: 0, hash: contentHash(hash('sha256', content)) });
    }
  }
  return hashed;
}

/** Gives the small results of one task their own hashes. Those whose blob is gone are marked `isPacked`. */
export async function withOwnHashes(
  store: ContentStore,
  results: readonly PlacedResult[],
): Promise<readonly PlacedResult[]> {
  const small = smallFilesOf(results.map(({ entry }) => entry));
  // Results share a blob only with others of their task, so a single small file at offset 0 has its own hash already.
  if (small.length <= 1 && (small[0]?.at ?? 0) === 0) return results;
  const hashed = await ownHashes(store, small);
  return results.map((result) => {
    const entry = hashed.get(result.entry);
    return entry === undefined
      ? { ...result, isPacked: result.entry.bytes <= packedFileBytesMax }
      : { ...result, entry };
  });
}
