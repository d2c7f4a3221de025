import { readFile } from 'node:fs/promises';
import { formatNameList } from '../../../../shared/domain/format-name-list.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import type { Conversion } from '../conversion.ts';

/** A scanner's footer or a “received” stamp has fewer. `scripts/searchable-pdf.py` has the same limit. */
const stampCharsMax = 200;

/** `--skip-text` skips a page that has any text at all. Recognises those with only a stamp in a second run, or else names them. */
export async function readStampedPages(conversion: Conversion, argv: readonly string[], log: string): Promise<void> {
  const skipped = [...log.matchAll(/^ *(\d+) .*skipping all processing on this page/gm)]
    .map(([, page]) => Number(page))
    .sort((a, b) => a - b);
  if (skipped.length === 0) return;
  const stamped = await withLittleText(conversion, skipped);
  if (stamped?.length === 0) return;
  const { probe, source, result, remark } = conversion;
  const options = argv
    .slice(1)
    .filter((word) => !['--skip-text', '-s', source, result].some((each) => each === word || each === `./${word}`));
  const mayRepeat = stamped !== null && !options.some((word) => /^--(sidecar|pages)/.test(word));
  // It replaces the result only if it succeeds, and refuses forms and some options.
  const again = mayRepeat
    ? await probe(['ocrmypdf', ...options, '--redo-ocr', '--pages', stamped.join(), result, result])
    : null;
  if (again?.exitCode !== 0)
    remark(msg('verify.pagesSkipped', { pages: formatNameList((stamped ?? skipped).map(String)) }));
}

/** Null if Ghostscript, which OCRmyPDF needs too, cannot tell. */
async function withLittleText(
  { probe, source, addFile, locate }: Conversion,
  pages: readonly number[],
): Promise<number[] | null> {
  const prefix = await addFile('txt', new Uint8Array());
  const options = ['-q', '-dSAFER', '-sDEVICE=txtwrite', '-o', `${prefix}-%d`, source];
  const written = (await probe(['gs', ...options])) ?? (await probe(['gswin64c', ...options]));
  if (written?.exitCode !== 0) return null;
  const found: number[] = [];
  for (const page of pages) {
    const text = await locate(`${prefix}-${page}`).then(
      (path) => readFile(toFsPath(path), 'utf8'),
      () => '',
    );
    if (text.replaceAll(/\s/g, '').length <= stampCharsMax) found.push(page);
  }
  return found;
}
