/** Checks whether paths exist, without mistaking a path that cannot be read for one that is missing. */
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

/** Like `statIfPresent` for many paths, without following links. If the batch fails, each path is tried alone to find the cause. */
export function statEach(reader: FileStatReader, paths: readonly string[]): Promise<readonly (FileStat | null)[]> {
  const statOne = (path: string) => reader.stat([path]).then(([found]) => found ?? null, nullIfNotFound(path));
  return reader.stat(paths).catch(() => Promise.all(paths.map(statOne)));
}

/** True only if the path certainly does not exist. */
export const isMissing = (path: string): Promise<boolean> =>
  stat(toFsPath(path)).then(
    () => false,
    ({ code }: NodeJS.ErrnoException) => code === 'ENOENT',
  );

/**
 * The folder itself if it exists, or else its nearest ancestor that does. The search also stops at `existedEarlier`,
 * even if that is gone.
 */
export async function existingPartOf(folder: string, existedEarlier?: string): Promise<string> {
  const isLastCandidate = folder === existedEarlier || folder === dirname(folder);
  if (isLastCandidate || !(await isMissing(folder))) return folder;
  return existingPartOf(dirname(folder), existedEarlier);
}
