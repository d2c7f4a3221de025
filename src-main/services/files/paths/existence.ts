import { readdir, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { toFsPath } from '../../../os/fs-path.ts';

export const hasEntries = async (folder: string): Promise<boolean> =>
  (await readdir(toFsPath(folder)).catch(() => [])).length > 0;

export const isMissing = (path: string): Promise<boolean> =>
  stat(toFsPath(path)).then(
    () => false,
    ({ code }: NodeJS.ErrnoException) => code === 'ENOENT',
  );

/** The folder itself if it exists, or else its nearest ancestor that does. `known` has existed, and counts too. */
export async function existingPartOf(folder: string, known?: string): Promise<string> {
  return folder !== known && folder !== dirname(folder) && (await isMissing(folder))
    ? existingPartOf(dirname(folder), known)
    : folder;
}
