import type { Program } from '../program.ts';
import { tesseractLanguages } from '../tesseract/tesseract.ts';
import { verifySearchable } from './verify-searchable.ts';

export const ocrMyPdfProgram: Program = {
  name: 'ocrmypdf',
  installation: {
    title: 'OCRmyPDF',
    apt: 'ocrmypdf',
    brew: 'ocrmypdf',
    otherwise: 'py -m pip install ocrmypdf',
    download: {
      packages: ['tesseract', 'qpdf', 'python', 'pypdfium2>=5'],
      megabytes: 270,
      substitute: { title: 'Tesseract', script: 'searchable-pdf.py' },
    },
  },
  features: tesseractLanguages,
  peakMegabytes: () => 500,
  verify: verifySearchable,
};
