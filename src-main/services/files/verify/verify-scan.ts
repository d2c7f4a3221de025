import { msg } from '../../../../shared/language/msg.ts';
import { reject, rejectDamage, requireWholeResult, requireWholeSource, type Conversion } from './conversion.ts';
import { openBytes } from './file-bytes.ts';
import { tiffPages } from './truncation.ts';
import { lostPixels } from './verify-picture.ts';

const textBytesMax = 64 * 1_024 ** 2;

/** Null if unknown. OCRmyPDF may be installed without qpdf. */
async function countPages({ locate, probe }: Conversion, path: string): Promise<number | null> {
  if (/\.pdf$/i.test(path)) return Number((await probe(['qpdf', '--show-npages', path]))?.stdout) || null;
  await using file = await openBytes(await locate(path));
  return await tiffPages(file);
}

async function requireAllPages(conversion: Conversion, pages: number | null): Promise<void> {
  const expected = await countPages(conversion, conversion.source);
  if (pages !== null && expected !== null && pages < expected) reject(msg('verify.pagesMissing', { pages, expected }));
}

export async function verifySearchable(conversion: Conversion): Promise<void> {
  await requireWholeSource(conversion);
  if (/\.pdf$/i.test(conversion.source)) {
    // Many scanners write a wrong index, which qpdf also reports, and which loses nothing.
    const checked = await conversion.probe(['qpdf', '--check', conversion.source]);
    rejectDamage(checked?.stderr ?? '', /error decoding stream data.*/);
    rejectDamage(checked?.stderr ?? '', lostPixels);
  }
  rejectDamage(await conversion.run(), lostPixels);
  await requireWholeResult(conversion);
  await requireAllPages(conversion, await countPages(conversion, conversion.result));
}

/** Tesseract stops at the first page that it cannot read, and exits with 0. */
export async function verifyText(conversion: Conversion): Promise<void> {
  await requireWholeSource(conversion);
  rejectDamage(await conversion.run(), /(?<=^Error in pixRead\w*: ).*/m);
  if (!conversion.result.endsWith('.txt')) return;
  await using text = await openBytes(await conversion.locate(conversion.result));
  const breaks = (await text.tail(textBytesMax)).reduce((count, byte) => count + Number(byte === 0x0c), 0);
  await requireAllPages(conversion, breaks + 1);
}
