import { readdir, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { usageError } from '../../../../shared/domain/failure.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { PlannedPiece } from '../../../formats/job-inputs.ts';
import { sortedNaturally } from '../../files/paths/natural-order.ts';
import { checkPieceCount, uncut, type FileFormat, type FormatContext } from '../../files/pieces/file-format.ts';

/** Many scanners write slightly invalid files, which qpdf repairs with a warning. */
const qpdf = ['qpdf', '--warning-exit-0'];
const keepPdfA = '--newline-before-endstream';

/** Keys in qpdf's JSON of what spans pages: bookmarks, link targets, form fields, tags, layers, articles and encryption. */
const spansPages = /"\/(Dests?|FT|StructTreeRoot|OCProperties|Threads|Encrypt)":|"\/First": "|"\/GoTo"/;

const hasPartsAcrossPages = async (path: string, { run }: FormatContext): Promise<boolean> =>
  spansPages.test(await run([...qpdf, '--json', path]));

/** The first piece has what belongs to the document, such as its title, attachments and PDF/A profile, and so has its result. */
export const pdfFormat: FileFormat = {
  matches: (path) => /\.pdf$/i.test(path),
  pieceTypes: ['pages'],
  extract: (source, piece: PlannedPiece & { type: 'pages' }, context) => extractPages(source, piece, context),
  units: ['pages', 'bytes'],

  async cut(source, { size, isInPlace, results }, context) {
    const { folder, run } = context;
    const total = Number(await run([...qpdf, '--show-npages', source]));
    const { size: bytes } = await stat(source);
    const pages = size.unit === 'pages' ? size.amount : Math.ceil((total * size.amount) / bytes);
    if (pages >= total) return { pieces: [] };
    checkPieceCount(total / pages);
    if (results.some((path) => /\.pdf$/i.test(path)) && (await hasPartsAcrossPages(source, context)))
      return uncut(msg('split.pdfStructure'));
    const planned = (_: unknown, at: number): PlannedPiece => ({
      type: 'pages',
      bytes: Math.ceil((bytes * pages) / total),
      first: at * pages + 1,
      last: Math.min(total, (at + 1) * pages),
    });
    if (isInPlace) return { pieces: Array.from({ length: Math.ceil(total / pages) }, planned) };
    await run([...qpdf, `--split-pages=${pages}`, source, 'pages.pdf']);
    const [, ...others] = sortedNaturally(await readdir(folder)).map((name) => join(folder, name));
    return { pieces: [await extractPages(source, { first: 1, last: pages }, context), ...others] };
  },

  async join([first = '', ...others], target, _split, context) {
    for (const piece of others)
      if (await hasPartsAcrossPages(piece, context))
        throw usageError(msg('split.pdfResultStructure'), msg('split.runWhole'));
    await writeFile(join(context.folder, 'arguments'), [first, '--pages', '.', ...others, '--', target].join('\n'));
    await context.run([...qpdf, keepPdfA, '@arguments']);
  },
};

/** Cuts one planned piece, and returns its path. */
async function extractPages(
  source: string,
  { first, last }: { readonly first: number; readonly last: number },
  { folder, run }: FormatContext,
): Promise<string> {
  await run([
    ...qpdf,
    keepPdfA,
    '--decrypt',
    '--deterministic-id',
    first === 1 ? source : '--empty',
    '--pages',
    source,
    `${first}-${last}`,
    '--',
    'pages.pdf',
  ]);
  return join(folder, 'pages.pdf');
}
