import { readdir, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { sortedNaturally } from '../inputs/natural-order.ts';
import { checkPieceCount, type FileFormat } from './file-format.ts';

/** Many scanners write slightly invalid files, which qpdf repairs with a warning. */
const qpdf = ['qpdf', '--warning-exit-0'];

export const pdfFormat: FileFormat = {
  units: ['pages', 'bytes'],

  async cut(source, { size }, { folder, run }) {
    const total = Number(await run([...qpdf, '--show-npages', source]));
    const pages = size.unit === 'pages' ? size.amount : Math.ceil((total * size.amount) / (await stat(source)).size);
    if (pages >= total) return { pieces: [] };
    checkPieceCount(total / pages);
    await run([...qpdf, `--split-pages=${pages}`, source, 'pages.pdf']);
    return { pieces: sortedNaturally(await readdir(folder)).map((name) => join(folder, name)) };
  },

  async join(pieces, target, _split, { folder, run }) {
    await writeFile(join(folder, 'arguments'), ['--empty', '--pages', ...pieces, '--', target].join('\n'));
    await run([...qpdf, '@arguments']);
  },
};
