import { homedir } from 'node:os';
import { dirname } from 'node:path';
import { pathWithin } from './path-matching.ts';
import { realFolder } from './real-path.ts';

/** Whether a folder is the user's home, lies above it, or is the top of a disk. */
export async function containsHome(path: string, userHome = homedir()): Promise<boolean> {
  const folder = await realFolder(path);
  const home = await realFolder(userHome);
  return folder === home || folder === dirname(folder) || pathWithin(folder, home) !== null;
}
