import type { Program } from '../program.ts';
import { pdfFormat } from './pdf-format.ts';

export const qpdfProgram: Program = {
  name: 'qpdf',
  installation: {
    title: 'qpdf',
    apt: 'qpdf',
    brew: 'qpdf',
    winget: 'QPDF.QPDF',
    download: { packages: ['qpdf'], megabytes: 14 },
    folders: { win32: ['$ProgramFiles/qpdf*/bin'] },
  },
  unreadableInput: /can't find startxref/i,
  format: pdfFormat,
};
