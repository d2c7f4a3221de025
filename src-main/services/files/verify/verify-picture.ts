import { msg } from '../../../../shared/language/msg.ts';
import { nameLosses, reject, checkLog, requireWholeResult, checkSourceEnd, type Conversion } from './conversion.ts';
import { openBytes } from './file-bytes.ts';
import { colourOptions } from './picture-colours.ts';
import { pictureLosses } from './picture-losses.ts';

/** The warnings after which a decoder fills the rest of a picture with grey. Others are about metadata. */
export const lostPixels =
  /premature end of (JPEG file|data segment)|bad (Huffman|arithmetic) code|found marker \w+ instead of RST|(not enough|insufficient) image data|unexpected end-of-file|Read error (on|at) (strip|scanline)|image file is truncated/i;
/** A decoder that has lost its place finishes early. Cameras leave only a few bytes, or zeros. */
const unusedData = /\d{3,} extraneous bytes before marker 0xd[0-79]/;
const paddedEnd = Buffer.from(`${'00'.repeat(16)}ffd9`, 'hex');
/** The last bytes of a JPEG and a PNG as ImageMagick writes them, by their first. */
const endings: Readonly<Record<string, string>> = { ffd8: 'ffd9', '8950': '6082' };

export async function verifyPicture(conversion: Conversion): Promise<void> {
  await checkSourceEnd(conversion);
  await using source = await openBytes(await conversion.locate(conversion.source));
  const options = await colourOptions(conversion, source);
  const log = await conversion.run((argv) => argv.toSpliced(-1, 0, ...options));
  checkLog(conversion, log, lostPixels);
  if (!(await source.tail(65_536)).includes(paddedEnd)) checkLog(conversion, log, unusedData);
  nameLosses(conversion, await pictureLosses(source, conversion.result));
  await requireWholeResult(conversion);
  await using result = await openBytes(await conversion.locate(conversion.result));
  const ending = endings[(await result.read(0, 2)).toString('hex')];
  if (ending !== undefined && (await result.tail(2)).toString('hex') !== ending) reject(msg('verify.resultIncomplete'));
}
