import type { Stats } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { toFsPath } from '../../../os/fs-path.ts';
import type { FileStat, FileStatReader } from '../../../ports/file-stats.ts';
import { nullIfNotFound } from '../../common/file-failure.ts';

/** Throws a FailureError if the folder cannot be read. */
export const hasEntries = async (folder: string): Promise<boolean> =>
  ((await readdir(toFsPath(folder)).catch(nullIfNotFound(folder))) ?? []).length > 0;

/** Follows links. Null if nothing is there; throws a FailureError if that is unknown. */
export const statIfPresent = (path: string): Promise<Stats | null> => stat(toFsPath(path)).catch(nullIfNotFound(path));

/** The same for a batch, without following links. */
export const statEach = (reader: FileStatReader, paths: readonly string[]): Promise<readonly (FileStat | null)[]> =>
  reader
    .stat(paths)
    .catch(() =>
      Promise.all(paths.map((path) => reader.stat([path]).then(([found]) => found ?? null, nullIfNotFound(path)))),
    );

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
