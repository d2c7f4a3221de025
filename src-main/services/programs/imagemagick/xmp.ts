import { open } from 'node:fs/promises';
import type { Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import type { FileBytes } from '../checks/file-bytes.ts';
import type { Conversion } from '../conversion.ts';
import { ping } from './picture-colours.ts';

const searchedBytesMax = 32 * 1_024 ** 2;
/** What people enter. Cameras also write XMP that nobody would miss. */
const enteredXmp =
  /Rating(="|>)[1-5]|<dc:(subject|title|description)|PersonInImage|PersonDisplayName|mwg-rs:Name|GPano:/;
/** Each format's mark for its XMP. */
const xmpMark = /http:\/\/ns\.adobe\.com\/xap\/1\.0\/|<x:xmpmeta|Raw profile type xmp|XML:com\.adobe\.xmp/;
/** In an extended WebP file. */
const flagsOffset = 20;
const xmpFlag = 0x04;

const textOf = async (file: FileBytes): Promise<string> =>
  (await file.read(0, Math.min(file.size, searchedBytesMax))).toString('latin1');

export async function xmpLosses(
  conversion: Conversion,
  source: FileBytes,
  result: FileBytes,
): Promise<readonly Text[]> {
  const bytes = await source.read(0, Math.min(source.size, searchedBytesMax));
  const start = bytes.indexOf('<rdf:RDF');
  const xmp = start < 0 ? '' : bytes.toString('latin1', start, bytes.lastIndexOf('</rdf:RDF>'));
  if (!enteredXmp.test(xmp)) return [];
  if (!xmpMark.test(await textOf(result))) return [msg('verify.xmp')];
  return /mwg-rs:Area|MPReg:Rectangle/.test(xmp) && (await wasTurned(conversion)) ? [msg('verify.facePlaces')] : [];
}

async function wasTurned(conversion: Conversion): Promise<boolean> {
  const orientations = await ping(conversion, [conversion.source, conversion.result], '%[orientation] ');
  const [before, after] = orientations?.replaceAll('Undefined', 'TopLeft').split(' ') ?? [];
  return before !== after;
}

/** Older versions of ImageMagick end the name of a WebP's XMP chunk with a zero instead of a space, and no reader finds it. */
export async function repairWebpXmp(path: string, { read, size }: FileBytes): Promise<void> {
  const head = await read(0, flagsOffset + 1);
  if (head.toString('latin1', 8, 16) !== 'WEBPVP8X') return;
  for (let at = 12; at < size;) {
    const chunk = await read(at, 8);
    if (chunk.toString('latin1', 0, 4) === 'XMP\0') {
      await using file = await open(toFsPath(path), 'r+');
      await file.write('XMP ', at);
      await file.write(Buffer.of(head.readUInt8(flagsOffset) | xmpFlag), 0, 1, flagsOffset);
    }
    const length = chunk.readUInt32LE(4);
    at += 8 + length + (length % 2);
  }
}
