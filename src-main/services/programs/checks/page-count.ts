import { msg } from '../../../../shared/language/msg.ts';
import type { Conversion } from '../conversion.ts';
import { openBytes } from './file-bytes.ts';
import { tiffPages } from './truncation.ts';

/** Null if unknown. OCRmyPDF may be installed without qpdf. */
export async function countPages({ locate, probe }: Conversion, path: string): Promise<number | null> {
  if (/\.pdf$/i.test(path)) return Number((await probe(['qpdf', '--show-npages', path]))?.stdout) || null;
  await using file = await openBytes(await locate(path));
  return await tiffPages(file);
}

export async function requireAllPages(conversion: Conversion, pages: number | null): Promise<void> {
  const expected = await countPages(conversion, conversion.source);
  if (pages !== null && expected !== null && pages < expected)
    conversion.damaged(msg('verify.pagesMissing', { pages, expected }));
}
