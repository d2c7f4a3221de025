import { lstat } from 'node:fs/promises';
import { dirname, isAbsolute } from 'node:path';
import { shell } from 'electron';
import { safeMediaType } from '../../../../shared/domain/media-types.ts';

/**
 * Returns false if there is no such file. It may come from another machine, so anything that could execute is only
 * revealed, never opened. That includes links, and folders, which can be apps on macOS.
 */
export async function showFile(path: string, open: boolean): Promise<boolean> {
  const found = isAbsolute(path) ? await lstat(path).catch(() => null) : null;
  if (found === null) return false;
  // Not awaited, because on Linux the promise never settles.
  if (open && found.isFile() && safeMediaType(path) !== null)
    void shell.openPath(path).then((error) => error !== '' && revealFile(path));
  else revealFile(path);
  return true;
}

export function revealFile(path: string): void {
  // On Linux, Electron puts the path into a URL without escaping it.
  if (process.platform === 'linux' && /[#%?]/.test(path)) void shell.openPath(dirname(path));
  else shell.showItemInFolder(path);
}
