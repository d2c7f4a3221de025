import { systemName } from '../../format/names.ts';

interface Package {
  readonly name: string;
  readonly apt?: string;
  readonly brew?: string;
  readonly winget?: string;
  /** For systems whose package manager does not have it. */
  readonly otherwise?: string;
}

/** The packages that provide the programs of the shipped recipes. */
const packages = new Map<string, Package>([
  ['convert', { name: 'ImageMagick', apt: 'imagemagick', brew: 'imagemagick', winget: 'ImageMagick.ImageMagick' }],
  ['ffmpeg', { name: 'FFmpeg', apt: 'ffmpeg', brew: 'ffmpeg', winget: 'Gyan.FFmpeg' }],
  ['tesseract', { name: 'Tesseract', apt: 'tesseract-ocr', brew: 'tesseract', winget: 'UB-Mannheim.TesseractOCR' }],
  ['ocrmypdf', { name: 'OCRmyPDF', apt: 'ocrmypdf', brew: 'ocrmypdf', otherwise: 'py -m pip install ocrmypdf' }],
  ['whisper', { name: 'Whisper', brew: 'openai-whisper', otherwise: 'pipx install openai-whisper' }],
  ['blender', { name: 'Blender', apt: 'blender', brew: '--cask blender', winget: 'BlenderFoundation.Blender' }],
]);

export interface InstallHint {
  /** The name under which people know the program. */
  readonly name: string;
  /** Null if Skein does not know how the program is installed there. */
  readonly command: string | null;
}

/** How to install a required program, such as `ffmpeg>=6`, on a machine with this operating system. */
export function installHint(requirement: string, os: string): InstallHint {
  const found = packages.get(requirement.replace(/[<>=].*/, ''));
  if (found === undefined) return { name: requirement, command: null };
  const { name, apt, brew, winget, otherwise } = found;
  const commands: Readonly<Record<string, string | undefined>> = {
    Linux: apt && `sudo apt install ${apt}`,
    macOS: brew && `brew install ${brew}`,
    Windows: winget && `winget install ${winget}`,
  };
  return { name, command: commands[systemName(os)] ?? otherwise ?? null };
}
