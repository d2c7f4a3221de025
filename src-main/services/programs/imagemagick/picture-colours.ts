/** ImageMagick ignores the profile of a CMYK picture and the `nclx` of a HEIC, and version 6 also the profile of a HEIC. */
import { msg } from '../../../../shared/language/msg.ts';
import type { Conversion } from '../conversion.ts';
import type { FileBytes } from '../checks/file-bytes.ts';
import { readHeifColours } from './heif-metadata.ts';
import { iccProfile } from './icc-profile.ts';

/** PQ and HLG. */
const hdrTransfers = [16, 18];
const jpegSegmentsMax = 1_000;

/** The options before the result's name with which it has the colours of the source. */
export async function colourOptions(conversion: Conversion, source: FileBytes): Promise<readonly string[]> {
  if (await mayBeCmyk(source)) {
    const description = await describe(conversion);
    if (!description.startsWith('CMYK')) return [];
    if (!/\bic[cm]\b/.test(description)) return ['-colorspace', 'sRGB'];
    return ['-profile', await conversion.addFile('icc', iccProfile(1))];
  }
  const { icc, nclx } = await readHeifColours(source);
  if (nclx && hdrTransfers.includes(nclx.transfer)) conversion.remark(msg('verify.hdrPhoto'));
  const profile = icc ?? (nclx?.primaries === 9 || nclx?.primaries === 12 ? iccProfile(nclx.primaries) : undefined);
  if (profile?.toString('latin1', 16, 19) !== 'RGB') return [];
  // Attaching the profile keeps the colours that lie outside sRGB.
  return ['-colorspace', 'sRGB', '+profile', 'icc', '-profile', await conversion.addFile('icc', profile)];
}

const describe = async (conversion: Conversion): Promise<string> =>
  (await ping(conversion, [conversion.source], '%[colorspace],%[profiles],')) ?? '';

/** Prints properties of pictures without decoding them. */
export async function ping(
  { probe }: Conversion,
  files: readonly string[],
  format: string,
): Promise<string | undefined> {
  const argv = ['convert', '-define', 'filename:literal=true', '-ping', ...files, '-format', format, 'info:'];
  return (await probe(argv))?.stdout;
}

/** True for a JPEG with four channels, a TIFF and a Photoshop file. Ordinary photos need no second process. */
async function mayBeCmyk({ read }: FileBytes): Promise<boolean> {
  const magic = (await read(0, 2)).toString('latin1');
  if (magic !== '\xff\xd8') return ['II', 'MM', '8B'].includes(magic);
  for (let at = 2, count = 0; count < jpegSegmentsMax; count++) {
    const segment = await read(at, 10);
    if (segment[0] !== 0xff) break;
    if ([0xc0, 0xc1, 0xc2].includes(segment.readUInt8(1))) return segment[9] === 4;
    at += 2 + segment.readUInt16BE(2);
  }
  return true;
}
