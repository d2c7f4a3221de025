import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

const parentsMax = 6;

/** The package that this executable belongs to: the nearest ancestor folder with Skein's package.json. */
export interface OwnPackage {
  readonly folder: string;
  readonly version: string;
}

/** Returns null if the executable is not inside a Skein package. */
export function ownPackage(): OwnPackage | null {
  let folder = import.meta.dirname;
  for (let level = 0; level < parentsMax; level += 1) {
    const version = readSkeinVersion(join(folder, 'package.json'));
    if (version !== null) return { folder, version };
    folder = dirname(folder);
  }
  return null;
}

function readSkeinVersion(path: string): string | null {
  try {
    const { name, version } = JSON.parse(readFileSync(path, 'utf8')) as { name?: unknown; version?: string };
    return name === 'skein' ? (version ?? null) : null;
  } catch {
    return null; // No readable package.json here; the caller tries the parent folder.
  }
}
