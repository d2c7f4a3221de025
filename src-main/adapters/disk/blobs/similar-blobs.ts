import { open } from 'node:fs/promises';
import { borrowSharedBuffer } from '../../../os/shared-buffers.ts';
import type { PartialFile } from './partial-file.ts';
import { openPieced, pieceLength, readWhole } from './piece-hashing.ts';
import { pieceBytes } from '../../../core/machine/limits.ts';
import type { PiecedBlob } from '../../../ports/content-store.ts';

/** Of the blobs closest in size, this many are compared by their digests, and `probesMax` are read. */
const candidatesMax = 32;
const probesMax = 3;
/** After this many shifted pieces in a row do not match, the search has passed the insertion. */
const missesMax = 4;
const concurrency = 3;

export interface SimilarBlobSources {
  /** The paths of the large blobs in the store, and whether each was verified since the node started. */
  readonly blobs: () => Iterable<{ readonly path: string; readonly bytes: number; readonly isVerified: boolean }>;
  readonly digestsEnding: string;
}

const digestsOf = ({ digests }: PiecedBlob): readonly string[] =>
  Buffer.from(digests).toString('hex').match(/.{64}/g) ?? [];

/**
 * Fills in the pieces of a new blob that an earlier version in the store has too: those with the same digest, and those
 * that an insertion or deletion has shifted, which are at the same distance from the end.
 */
export async function copyKnownPieces(
  target: PartialFile,
  { blobs, digestsEnding }: SimilarBlobSources,
): Promise<void> {
  const wanted = digestsOf(target);
  const gap = ({ bytes }: { readonly bytes: number }): number => Math.abs(bytes - target.bytes);
  const candidates = [];
  for (const blob of [...blobs()]
    .reverse()
    .sort((a, b) => gap(a) - gap(b))
    .slice(0, candidatesMax)) {
    const pieced = await openPieced(blob.path, digestsEnding);
    const indexes = new Map((pieced === null ? [] : digestsOf(pieced)).map((digest, index) => [digest, index]));
    candidates.push({ ...blob, indexes, common: wanted.filter((digest) => indexes.has(digest)).length });
  }
  const isWorthProbing = (blob: { readonly bytes: number }): boolean =>
    wanted.length > 4 * missesMax && gap(blob) > 0 && gap(blob) < target.bytes / 10;
  const similar = candidates
    .filter((blob) => blob.common > 0 || isWorthProbing(blob))
    .sort((a, b) => b.common - a.common);
  for (const { path, bytes, isVerified, indexes, common } of similar.slice(0, probesMax)) {
    await using file = await open(path).catch(() => null);
    if (file === null) continue;
    let next = wanted.length;
    let misses = bytes === target.bytes ? missesMax : 0;
    const lane = async (): Promise<void> => {
      using buffer = borrowSharedBuffer(pieceBytes);
      for (let index = --next; index >= 0; index = --next) {
        const same = indexes.get(wanted[index] ?? '');
        const offset = same === undefined ? index * pieceBytes + bytes - target.bytes : same * pieceBytes;
        if (target.has(index) || offset < 0 || (same === undefined && misses >= (common > 0 ? missesMax : 1))) continue;
        const piece = buffer.bytes.subarray(0, pieceLength(target.bytes, index));
        const isKnownGood = isVerified && same !== undefined && piece.length === pieceLength(bytes, same);
        const isGood = (await readWhole(file, piece, offset)) && (await target.put(index, piece, isKnownGood));
        if (same === undefined) misses = isGood ? 0 : misses + 1;
      }
    };
    // Whatever fails here is downloaded instead.
    await Promise.allSettled(Array.from({ length: common > 0 ? concurrency : 1 }, lane));
  }
}
