/** Finds damaged pictures by the warnings of their decoders. Zeros alone prove nothing: a JPEG may encode blank paper as zeros. */
import type { Conversion } from '../conversion.ts';
import { checkLog } from './common-checks.ts';
import { openBytes } from './file-bytes.ts';

/** The warnings after which a decoder fills the rest of a picture with grey. Others are about metadata. */
const lostPixels =
  /premature end of (JPEG file|data segment)|bad (Huffman|arithmetic) code|found marker \w+ instead of RST|(not enough|insufficient) image data|unexpected end-of-file|Read error (on|at) (strip|scanline)|image file is truncated/i;
/** A decoder that has lost its place finishes early. Cameras and scanners leave only a few bytes, or zeros. */
const unusedData = /(\d{3,}) extraneous bytes before marker 0xd[0-79]/g;
const slackBytes = 100;
const paddingBytesMin = 16;
const blockBytes = 1_024 ** 2;

/** `log` is that of a program that has decoded the source, which may hold many pictures. */
export async function checkPixels(conversion: Conversion, log: string): Promise<void> {
  checkLog(conversion, log, lostPixels);
  let paddings: readonly number[] | undefined;
  for (const [warning, unused] of log.matchAll(unusedData)) {
    paddings ??= await paddingLengths(await conversion.locate(conversion.source));
    if (!paddings.some((bytes) => Math.abs(bytes - Number(unused)) < slackBytes)) checkLog(conversion, warning, /.+/);
  }
}

/** The lengths of the runs of zeros before a JPEG's end marker. */
async function paddingLengths(path: string): Promise<readonly number[]> {
  await using file = await openBytes(path);
  const lengths = new Set<number>();
  for (let start = 0, zeros = 0; start < file.size; start += blockBytes) {
    const block = await file.read(start, blockBytes + 1);
    for (let at = 0; at < blockBytes; at++) {
      if (zeros >= paddingBytesMin && block[at] === 0xff && block[at + 1] === 0xd9) lengths.add(zeros);
      zeros = block[at] === 0 ? zeros + 1 : 0;
    }
  }
  return [...lengths];
}
