import type { Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { FileBytes } from '../checks/file-bytes.ts';
import { hasFurtherPictures } from './heif-metadata.ts';

const searchedBytesMax = 32 * 1_024 ** 2;

/** Most programs also write these to XMP, which is kept. */
const iptcRecords = [
  [5, 'dc:title'],
  [25, 'dc:subject'],
  [105, 'photoshop:Headline'],
  [120, 'dc:description'],
] as const;

/** What ImageMagick leaves out of a copy with the name `result`. */
export async function pictureLosses(source: FileBytes, result: string): Promise<readonly Text[]> {
  const bytes = await source.read(0, Math.min(source.size, searchedBytesMax));
  const find = (text: string): number => bytes.indexOf(text, 8, 'latin1');
  const hasVideo = ['ftypmp4', 'ftypiso', 'ftypqt '].some((brand) => find(brand) > 0);
  const isAnimated =
    bytes.toString('latin1', 1, 4) === 'PNG' && bytes.subarray(0, find('IDAT')).includes('\0\0\0\x08acTL');
  const iptcAt = /\.webp$/i.test(result) ? find('8BIM\x04\x04') : -1;
  const iptc = iptcAt < 0 ? null : await source.read(iptcAt + 12, (await source.read(iptcAt + 10, 2)).readUInt16BE());
  const hasCaption = iptcRecords.some(
    ([record, inXmp]) => iptc?.includes(Buffer.of(0x1c, 2, record)) && find(inXmp) < 0,
  );
  return [
    ...(hasVideo ? [msg('verify.motion')] : []),
    ...(isAnimated || (await hasFurtherPictures(source)) ? [msg('verify.morePictures')] : []),
    ...(find('hdrgm:Version') > 0 ? [msg('verify.gainMap')] : []),
    ...(hasCaption ? [msg('verify.iptc')] : []),
  ];
}
