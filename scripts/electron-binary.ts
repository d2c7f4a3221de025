/** Locates the Electron executable. The npm package does not contain one, and this module downloads none. */
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { isExecutableByUser } from './system-tools.ts';

const root = fileURLToPath(new URL('..', import.meta.url));

/** The path of the Electron executable relative to its distribution folder. */
export function electronExecutableName(platform: NodeJS.Platform = process.platform): string {
  if (platform === 'darwin') return 'Electron.app/Contents/MacOS/Electron';
  return platform === 'win32' ? 'electron.exe' : 'electron';
}

/** Returns the Electron executable from `ELECTRON_PATH` or the installed package, or null if there is none. */
export function findElectron(): string | null {
  const override = process.env['ELECTRON_PATH'];
  const candidates =
    override === undefined || override === ''
      ? [join(root, 'node_modules', 'electron', 'dist', electronExecutableName())]
      : [override];
  return candidates.find(isExecutableByUser) ?? null;
}

/** Returns the distribution folder that contains an Electron executable, which packaging needs. */
export function electronDistFolder(program: string): string {
  return process.platform === 'darwin' ? join(dirname(program), '..', '..', '..') : dirname(program);
}
