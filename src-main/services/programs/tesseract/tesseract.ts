import { checkLog, checkSourceEnd } from '../checks/common-checks.ts';
import { openBytes } from '../checks/file-bytes.ts';
import { checkPixels } from '../checks/lost-pixels.ts';
import { requireAllPages } from '../checks/page-count.ts';
import type { Conversion } from '../conversion.ts';
import type { Features, Program } from '../program.ts';

const textBytesMax = 64 * 1_024 ** 2;

export const tesseractLanguages: Features = {
  test: (language) => ({ argv: ['tesseract', '--list-langs'], line: `${language}\\s*$` }),
};

export const tesseractProgram: Program = {
  name: 'tesseract',
  installation: {
    title: 'Tesseract',
    apt: 'tesseract-ocr',
    brew: 'tesseract',
    winget: 'UB-Mannheim.TesseractOCR',
    download: { packages: ['tesseract'], megabytes: 220 },
    folders: { win32: ['$ProgramFiles/Tesseract-OCR', '$LOCALAPPDATA/Programs/Tesseract-OCR'] },
  },
  features: tesseractLanguages,
  unreadableInput: /cannot be read/i,
  verify: verifyText,
};

/** Tesseract stops at the first page that it cannot read, and exits with 0. */
async function verifyText(conversion: Conversion): Promise<void> {
  await checkSourceEnd(conversion);
  const log = await conversion.run();
  await checkPixels(conversion, log);
  checkLog(conversion, log, /(?<=^Error in pixRead\w*: ).*/m);
  if (!conversion.result.endsWith('.txt')) return;
  await using text = await openBytes(await conversion.locate(conversion.result));
  const breaks = (await text.tail(textBytesMax)).reduce((count, byte) => count + Number(byte === 0x0c), 0);
  await requireAllPages(conversion, breaks + 1);
}
