/** The programs that the shipped recipes and the examples in the docs call, for the tests that run those. */
import { spawnSync } from 'node:child_process';
import { installPackages, mayInstallPackages } from './programs.ts';

interface ExampleProgram {
  /** Arguments with which it succeeds only if it can do what the examples need. */
  readonly probe: readonly string[];
  /** Debian's. */
  readonly packages: readonly string[];
}

// Without a font ImageMagick can neither draw text nor make a montage.
const imageMagick = { probe: ['label:a', 'null:'], packages: ['imagemagick', 'gsfonts'] };

const programs = {
  convert: imageMagick,
  montage: imageMagick,
  cwebp: { probe: ['-version'], packages: ['webp'] },
  ffmpeg: { probe: ['-version'], packages: ['ffmpeg'] },
  tesseract: { probe: ['--version'], packages: ['tesseract-ocr'] },
  make: { probe: ['--version'], packages: ['make'] },
  curl: { probe: ['--json', '{}', '--version'], packages: ['curl'] },
  blender: { probe: ['--version'], packages: ['blender'] },
} as const satisfies Record<string, ExampleProgram>;

export type ProgramName = keyof typeof programs;
export const programNames = Object.keys(programs) as readonly ProgramName[];

const probeMsMax = 60_000;
const packageManagerMsMax = 10 * 60_000;

export const isUsable = (name: ProgramName): boolean =>
  spawnSync(name, programs[name].probe, { stdio: 'ignore', timeout: probeMsMax }).status === 0;

/** Installs those that are missing where that is allowed, or says which tests are skipped. Blender is large, so only on request. */
export function provideExamplePrograms({ blender }: { readonly blender: boolean }): void {
  const say = (line: string): void => void process.stderr.write(`examples: ${line}\n`);
  const missing = programNames.filter((name) => (blender || name !== 'blender') && !isUsable(name));
  if (missing.length === 0) return;
  const packages = [...new Set(missing.flatMap((name) => programs[name].packages))];
  if (mayInstallPackages()) {
    say(`installing ${packages.join(', ')} with apt-get`);
    if (installPackages(packages, packageManagerMsMax)) return;
  }
  say(`tests that need ${missing.join(', ')} are skipped. Debian, Ubuntu: sudo apt-get install ${packages.join(' ')}`);
}
