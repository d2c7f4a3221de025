import type { Clock } from '../../ports/clock.ts';
import type { RunTool } from '../../ports/local-tool.ts';
import { createBlenderProgram } from './blender/blender.ts';
import { developerTools } from './developer-tools/developer-tools.ts';
import { ffmpegProgram } from './ffmpeg/ffmpeg.ts';
import { imageMagickProgram } from './imagemagick/imagemagick.ts';
import { libreOfficeProgram } from './libreoffice/libreoffice.ts';
import { ocrMyPdfProgram } from './ocrmypdf/ocrmypdf.ts';
import type { Program } from './program.ts';
import { qpdfProgram } from './qpdf/qpdf.ts';
import { rsyncProgram } from './rsync/rsync.ts';
import { tarProgram } from './tar/tar.ts';
import { tesseractProgram } from './tesseract/tesseract.ts';
import { whisperProgram } from './whisper/whisper.ts';

export const builtInPrograms = (runTool: RunTool, clock: Clock): readonly Program[] => [
  imageMagickProgram,
  ffmpegProgram,
  qpdfProgram,
  tesseractProgram,
  ocrMyPdfProgram,
  whisperProgram,
  createBlenderProgram(runTool, clock),
  libreOfficeProgram,
  tarProgram,
  rsyncProgram,
  ...developerTools,
];
