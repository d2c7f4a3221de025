/** Recognises a file that ends early from its structure, with a few reads. Decoders tend to accept such files. */
import { openBytes, type FileBytes } from './file-bytes.ts';

/** The most boxes, chunks or pages that are followed. */
const partsMax = 20_000;
/** Some recorders count their header twice. */
const riffSlackBytes = 64;

/** False for a format that does not state its length, such as MPEG-TS. */
export async function isTruncated(path: string): Promise<boolean> {
  await using file = await openBytes(path);
  const head = await file.read(0, 4_096);
  const magic = head.toString('latin1', 0, 8);
  if (/^.{4}(ftyp|moov|mdat|wide|free)/s.test(magic)) return await endsInBox(file);
  if (magic.startsWith('RIFF')) return await endsInChunk(file);
  if (head.readUInt32BE() === 0x1a45dfa3) return matroskaBytes(head) > file.size;
  if (head.readUInt32BE() === 0x3026b275) return asfBytes(head) > file.size;
  if (magic.startsWith('%PDF')) return endsInObject(await file.tail(1_024 ** 2));
  return file.size === 0 || (await tiffPages(file)) === Infinity;
}

/** Phones append data of their own, which is not a box. */
const endsInBox = async (file: FileBytes): Promise<boolean> =>
  (await topBoxes(file)).some(({ type, end }) => end > file.size && /mdat|moo[vf]|meta/.test(type));

export interface Box {
  readonly type: string;
  /** Where its header ends. */
  readonly contents: number;
  readonly end: number;
}

export const topBoxes = (file: FileBytes): Promise<readonly Box[]> => boxesIn(file, { contents: 0, end: file.size });

export async function boxesIn({ read }: FileBytes, parent: Omit<Box, 'type'>): Promise<readonly Box[]> {
  const boxes = [];
  for (let at = parent.contents, count = 0; at < parent.end && count < partsMax; count++) {
    const box = await read(at, 16);
    const isLarge = box.readUInt32BE() === 1;
    const bytes = isLarge ? Number(box.readBigUInt64BE(8)) : box.readUInt32BE();
    if (bytes < 8) break;
    boxes.push({ type: box.toString('latin1', 4, 8), contents: at + (isLarge ? 16 : 8), end: at + bytes });
    at += bytes;
  }
  return boxes;
}

async function endsInChunk({ size, read }: FileBytes): Promise<boolean> {
  for (let at = 0, count = 0; at < size && count < partsMax; count++) {
    const chunk = await read(at, 8);
    const bytes = chunk.readUInt32LE(4);
    // A program that writes to a pipe states about 2 or 4 GiB.
    const isUnknown = [2 ** 31, 2 ** 32].some((mark) => Math.abs(bytes - mark) < 2 ** 17);
    if (chunk.toString('latin1', 0, 4) !== 'RIFF' || isUnknown) break;
    at += 8 + bytes + (bytes % 2);
    if (at > size + riffSlackBytes) return true;
  }
  return false;
}

/** Where the segment ends; 0 for a live recording, whose size has all bits set. */
export function matroskaBytes(head: Buffer): number {
  const at = head.subarray(0, 256).indexOf('18538067', 0, 'hex') + 4;
  const width = Math.clz32(head.readUInt8(at)) - 23;
  if (at < 4 || width > 8) return 0;
  const mask = (1n << BigInt(7 * width)) - 1n;
  const bytes = BigInt(`0x${head.toString('hex', at, at + width)}`) & mask;
  return bytes === mask ? 0 : at + width + Number(bytes);
}

/** The size of the data packets according to the File Properties Object; 0 for a broadcast. */
function asfBytes(head: Buffer): number {
  const at = head.subarray(0, -104).indexOf('a1dcab8c47a9cf118ee400c00c205365', 0, 'hex');
  if (at < 0 || head.readUInt8(at + 88) % 2 === 1) return 0;
  return Number(head.readBigUInt64LE(at + 56)) * head.readUInt32LE(at + 92);
}

/** A PDF has an end marker after each revision, and may have padding after the last. */
function endsInObject(tail: Buffer): boolean {
  const end = tail.lastIndexOf('startxref');
  return end < 0 || /\d \d{1,5} obj/.test(tail.toString('latin1', end));
}

/** The number of pages of a TIFF; Infinity if one lies beyond its end, and null for another format. */
export async function tiffPages({ size, read }: FileBytes): Promise<number | null> {
  const magic = (await read(0, 4)).toString('hex');
  if (magic !== '49492a00' && magic !== '4d4d002a') return null;
  const numberAt = async (at: number, bytes: number): Promise<number> =>
    (await read(at, bytes))[magic === '49492a00' ? 'readUIntLE' : 'readUIntBE'](0, bytes);
  const pages = new Set<number>();
  for (let at = await numberAt(4, 4); at !== 0 && !pages.has(at) && pages.size < partsMax;) {
    pages.add(at);
    const end = at + 2 + 12 * (await numberAt(at, 2));
    if (end > size) return Infinity;
    at = await numberAt(end, 4);
  }
  return pages.size;
}
