import type { FileBytes } from './file-bytes.ts';

const blockBytes = 64 * 1_024;
const headerBytesMax = 12;
const segmentId = '18538067';
const clusterId = '1f43b675';
/** The IDs of a segment, of its children, and of those of a cluster. */
const knownId =
  /^(18538067|114d9b74|1549a966|1654ae6b|1f43b675|1c53bb6b|1941a469|1043a770|1254c367|5854|e[7c]|a[037b]|bf)/;

/**
 * Follows the elements of a Matroska file that states no size, up to the first bytes that are something else. Returns
 * where the last element ends, which is beyond the end of a file that is cut off.
 */
export async function liveMatroskaBytes({ size, read }: FileBytes): Promise<number> {
  let start = 0;
  let block = await read(0, blockBytes);
  let at = Math.max(0, block.indexOf(segmentId, 0, 'hex'));
  while (at < size) {
    if (at + headerBytesMax > start + blockBytes) {
      block = await read(at, blockBytes);
      start = at;
    }
    const header = block.subarray(at - start);
    const first = header.toString('hex', 0, Math.min(4, size - at));
    const idBytes = (knownId.exec(first)?.[0].length ?? 0) / 2;
    if (idBytes === 0) return clusterId.startsWith(first) ? Infinity : at;
    if (at + idBytes === size) return Infinity;
    const width = Math.clz32(header.readUInt8(idBytes)) - 23;
    if (width > 8) break;
    const mask = (1n << BigInt(7 * width)) - 1n;
    const bytes = BigInt(`0x${header.toString('hex', idBytes, idBytes + width)}`) & mask;
    // An element of unknown size, such as a browser's cluster, is entered instead of skipped.
    at += idBytes + width + (bytes === mask ? 0 : Number(bytes));
  }
  return at;
}
