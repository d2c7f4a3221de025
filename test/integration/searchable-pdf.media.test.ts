import { execFileSync } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { isUsable } from '../../scripts/tools/example-tools.ts';

const hasPrograms = (['convert', 'tesseract', 'ocrmypdf', 'pdftotext'] as const).every(isUsable);

it.skipIf(!hasPrograms)(
  'a scan becomes searchable with a Tesseract that has only languages, like conda-forge’s for Windows',
  async () => {
    const cwd = await mkdtemp(join(tmpdir(), 'skein-scan-'));
    onTestFinished(() => rm(cwd, { recursive: true }));
    // pypdfium2 is used only for PDF sources.
    const script = `ln -s "$(tesseract --list-langs | cut -s -d '"' -f 2)"/*.traineddata .; touch pypdfium2.py
    convert -density 300 -pointsize 14 'label:Electricity bill' -alpha off -depth 8 scan.tif
    TESSDATA_PREFIX=. PYTHONPATH=. OMP_THREAD_LIMIT=1 python3 "$0" scan.tif out.pdf; pdftotext out.pdf -`;
    const program = join(import.meta.dirname, '../../src-main/services/programs/ocrmypdf/scripts/searchable-pdf.py');
    expect(execFileSync('sh', ['-ec', script, program], { cwd, encoding: 'utf8' })).toContain('Electricity bill');
  },
);
