/** Finds damage in the structure of a recording that FFmpeg skips without an error. */
import type { Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { openBytes, type FileBytes } from './file-bytes.ts';
import { liveMatroskaBytes } from './live-matroska.ts';
import { isTruncated, matroskaBytes, topBoxes } from './truncation.ts';

const blockBytes = 4 * 1_024 ** 2;
const matroskaMagic = 0x1a45dfa3;

/** Null if there is none. May read all of an MPEG stream or a live Matroska file, but only the headers of other formats. */
export async function findContainerDamage(path: string): Promise<Text | null> {
  if (await isTruncated(path)) return msg('verify.truncated');
  await using file = await openBytes(path);
  const head = await file.read(0, 4_096);
  if (head.toString('latin1', 4, 8) === 'ftyp') return await mp4Damage(file);
  if (head.toString('latin1', 8, 12) === 'AVI ') return await aviDamage(file);
  if (head.readUInt32BE() === matroskaMagic) {
    const end = matroskaBytes(head) || (await liveMatroskaBytes(file));
    if (end > file.size) return msg('verify.truncated');
    return end > 0 && (await file.read(end, 4)).readUInt32BE() === matroskaMagic ? msg('verify.appended') : null;
  }
  const run = impossibleZeros(head, path);
  return run !== null && (await hasZeros(file, run)) ? msg('verify.zeros') : null;
}

/** A recorder may fill its last block with zeros. */
const endOfContents = (size: number): number => size - Math.min(128 * 1_024, Math.floor(size / 20));

/** How many zeros in a row cannot occur in this MPEG stream, since they would cover a packet's header. Null for other formats. */
function impossibleZeros(head: Buffer, path: string): number | null {
  const isSynced = (first: number, step: number): boolean =>
    [0, 1, 2, 3].every((at) => head[first + at * step] === 0x47);
  if (isSynced(0, 188) || isSynced(4, 192)) return 512;
  // Packets of 2 KiB are usual. A Video CD has others, and pads with empty sectors.
  if (head.readUInt32BE() === 0x1ba) return head.readUIntBE(2_048, 3) === 1 ? 4_096 : 1_024 ** 2;
  return /\.(m2?)?ts$/i.test(path) && head.every((byte) => byte === 0) ? head.length : null;
}

/** Compares aligned runs only, because a search takes quadratic time in silent PCM sound. */
async function hasZeros({ size, read }: FileBytes, run: number): Promise<boolean> {
  const zeros = Buffer.alloc(run);
  for (let start = 0; start < size; start += blockBytes) {
    const block = await read(start, Math.min(blockBytes, size - start));
    for (let at = 0; at + run <= block.length; at += run)
      if (block[at] === 0 && zeros.compare(block, at, at + run) === 0)
        return start + at < endOfContents(size) || (await read(start + at, size - start - at)).some(Boolean);
  }
  return false;
}

async function mp4Damage(file: FileBytes): Promise<Text | null> {
  const boxes = await topBoxes(file);
  const count = (wanted: string): number => boxes.filter(({ type }) => type === wanted).length;
  if (count('ftyp') > 1 && count('moov') > 1) return msg('verify.appended');
  // Only a file in fragments has no index by which FFmpeg would notice the loss.
  const end = boxes.at(-1)?.end ?? 0;
  const hasGap = count('moof') > 0 && end < endOfContents(file.size) && !(await file.read(end, 8)).some(Boolean);
  return hasGap ? msg('verify.zeros') : null;
}

async function aviDamage({ size, read }: FileBytes): Promise<Text | null> {
  for (let at = 12, framesEnd = 0; at + 8 <= size;) {
    const chunk = await read(at, 12);
    const name = chunk.toString('latin1', 0, 4) + chunk.toString('latin1', 8);
    const bytes = chunk.readUInt32LE(4);
    if (chunk.readUInt32LE() === 0)
      return at < endOfContents(Math.min(size, framesEnd)) && !(await read(at, 512)).some(Boolean)
        ? msg('verify.zeros')
        : null;
    if (name === 'RIFFAVI ') return msg('verify.appended');
    if (name === 'LISTmovi') framesEnd = at + 8 + bytes;
    at += name === 'LISTmovi' || name === 'RIFFAVIX' ? 12 : 8 + bytes + (bytes % 2);
  }
  return null;
}
