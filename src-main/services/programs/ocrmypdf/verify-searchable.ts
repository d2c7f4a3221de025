import { msg } from '../../../../shared/language/msg.ts';
import { checkLog, checkSourceEnd, nameLosses, requireWholeResult } from '../checks/common-checks.ts';
import { checkPixels } from '../checks/lost-pixels.ts';
import { countPages, requireAllPages } from '../checks/page-count.ts';
import type { Conversion } from '../conversion.ts';
import { readStampedPages } from './stamped-pages.ts';
import type { Text } from '../../../../shared/language/message.ts';

/** Comments and attachments, and links, of which PDF/A allows only some. NaN without qpdf. */
async function countNotes({ probe }: Conversion, path: string): Promise<{ notes: number; links: number }> {
  const note =
    /"\/EF":|"\/Subtype": "\/(Text|FreeText|Highlight|Underline|StrikeOut|Squiggly|Ink|Stamp|Line|Square|Circle|Poly\w+|Caret)"/g;
  const objects = (await probe(['qpdf', '--json', path]))?.stdout;
  const count = (pattern: RegExp): number => (objects ? [...objects.matchAll(pattern)].length : NaN);
  return { notes: count(note), links: count(/"\/Subtype": "\/Link"/g) };
}

async function lostNotes(conversion: Conversion): Promise<readonly Text[]> {
  const had = await countNotes(conversion, conversion.source);
  const has = had.notes + had.links > 0 ? await countNotes(conversion, conversion.result) : had;
  return [
    ...(has.notes < had.notes ? [msg('verify.pdfNotes')] : []),
    ...(has.links < had.links ? [msg('verify.pdfLinks')] : []),
  ];
}

/** OCRmyPDF refuses a TIFF with transparency or 16 bits. Returns a copy without them if ImageMagick is there, or else the source. */
async function plainScan(conversion: Conversion): Promise<string> {
  const { source, probe, addFile } = conversion;
  if (!/\.tiff?$/i.test(source)) return source;
  const convert = ['convert', '-define', 'filename:literal=true'];
  const pages = (await probe([...convert, '-ping', source, '-format', '%z %A ', 'info:']))?.stdout ?? '';
  if (!/\d\d|True|Blend/.test(pages)) return source;
  const copy = await addFile('tif', new Uint8Array());
  const options = ['-background', 'white', '-alpha', 'remove', '-alpha', 'off', '-depth', '8', '-compress', 'lzw'];
  const copied = await probe([...convert, source, ...options, copy]);
  if (copied?.exitCode !== 0) return source;
  await checkPixels(conversion, copied.stderr);
  if (/\d\d/.test(pages)) nameLosses(conversion, [msg('verify.colourDepth')]);
  return copy;
}

export async function verifySearchable(conversion: Conversion): Promise<void> {
  await checkSourceEnd(conversion);
  if (/\.pdf$/i.test(conversion.source)) {
    // Many scanners write a wrong index, which qpdf also reports, and which loses nothing.
    const checked = await conversion.probe(['qpdf', '--check', conversion.source]);
    checkLog(conversion, checked?.stderr ?? '', /error decoding stream data.*/);
    await checkPixels(conversion, checked?.stderr ?? '');
  }
  const scan = await plainScan(conversion);
  const isSource = (word: string): boolean => [word, `./${word}`].includes(conversion.source);
  let command: readonly string[] = [];
  const log = await conversion.run(
    (argv) => (command = argv.map((word) => (isSource(word) && !isSource(scan) ? scan : word))),
  );
  await checkPixels(conversion, log);
  await readStampedPages(conversion, command, log);
  await requireWholeResult(conversion);
  if (/\.pdf$/i.test(conversion.source)) nameLosses(conversion, await lostNotes(conversion));
  await requireAllPages(conversion, await countPages(conversion, conversion.result));
}
