/** Tests whether a program can do what a recipe needs of it. */
import type { ProgramUse } from '../../../shared/domain/known-programs.ts';

/** Runs a command and returns its standard output; null if it fails. */
export type RunCheck = (argv: readonly string[]) => Promise<string | null>;

/** A grey square. ImageMagick lists HEIC even where its library has no decoder, so only reading a picture tells. */
const heicSample =
  'AAAAHGZ0eXBoZWljAAAAAG1pZjFoZWljbWlhZgAAAT9tZXRhAAAAAAAAACFoZGxyAAAAAAAAAABwaWN0AAAAAAAAAAAAAAAAAAAAAA5waXRtAAAAAAABAAAAImlsb2MAAAAAREAAAQABAAAAAAFjAAEAAAAAAAAAFgAAACNpaW5mAAAAAAABAAAAFWluZmUCAAAAAAEAAGh2YzEAAAAAv2lwcnAAAAChaXBjbwAAAHVodmNDAQNwAAAAAAAAAAAAHvAA/P34+AAADwMgAAEAGEABDAH//wNwAAADAJAAAAMAAAMAHroCQCEAAQAoQgEBA3AAAAMAkAAAAwAAAwAeoCCBBZbqSSmubAgAAAMACAAAAwAIQCIAAQAHRAHBcrAiQAAAABRpc3BlAAAAAAAAAEAAAABAAAAAEHBpeGkAAAAAAwgICAAAABZpcG1hAAAAAAAAAAEAAQOBAoMAAAAebWRhdAAAABIoAa8TgOWW0c//JUfzC9uiptg=';

/** Patterns for the encoders that the recipes use for a format. */
const encoders: Readonly<Record<string, string>> = {
  mp3: 'libmp3lame',
  m4a: 'aac',
  h264: 'libx264',
  hevc: 'libx265',
  av1: '(libsvtav1|libaom-av1)',
};

/** A feature is present if `argv` succeeds and prints a line that matches. Feature names have no special characters. */
type FeatureTest = (feature: string) => { readonly argv: readonly string[]; readonly line: string };

const language: FeatureTest = (name) => ({ argv: ['tesseract', '--list-langs'], line: `${name}\\s*$` });

const featureTests: Readonly<Record<string, FeatureTest>> = {
  ffmpeg: (encoder) => ({
    argv: ['ffmpeg', '-hide_banner', '-encoders'],
    line: ` \\S{6} ${encoders[encoder] ?? encoder} `,
  }),
  convert: (format) =>
    format === 'heic'
      ? { argv: ['convert', `inline:data:image/heic;base64,${heicSample}`, '-format', '%w', 'info:'], line: '64' }
      : { argv: ['convert', '-list', 'format'], line: `\\s*${format}\\*?\\s+(\\S+\\s+)?[r-]w[+-] ` },
  tesseract: language,
  ocrmypdf: language,
};

/** Returns the features that the program lacks. */
export async function missingFeatures({ program, features }: ProgramUse, run: RunCheck): Promise<readonly string[]> {
  const missing: string[] = [];
  for (const feature of features) {
    const test = featureTests[program]?.(feature);
    if (test !== undefined && !new RegExp(`^${test.line}`, 'im').test((await run(test.argv)) ?? ''))
      missing.push(feature);
  }
  return missing;
}

/** Skein 0.4 knows these video formats only by the names of their encoders. */
export const withEncoderNames = (use: ProgramUse): ProgramUse => ({
  ...use,
  features: use.features.map((feature) => (/^(h264|hevc)$/.test(feature) ? (encoders[feature] ?? feature) : feature)),
});

/** Adds the features that reading these files takes. */
export const withInputFeatures = (use: ProgramUse, paths: readonly string[]): ProgramUse =>
  use.program === 'convert' && paths.some((path) => /\.hei[cf]$/i.test(path))
    ? { ...use, features: [...new Set([...use.features, 'heic'])] }
    : use;
