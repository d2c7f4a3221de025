/** Finds the ignored files that a command has written in a workspace, and that stay there. */
import { posix } from 'node:path';
import type { SizeAndTime } from '../../../../shared/domain/file-stamp.ts';
import type { FileStat, FileStatReader } from '../../../ports/file-stats.ts';
import { isBytecode, walkStats, withheldMax } from '../task-folders/unselected-changes.ts';
import { isPackageFolder } from './installed-files.ts';
import type { Mirrored } from './mirrored.ts';
import { type TreeScan, isInGitFolder } from './scan-tree.ts';

export interface IgnoredChangeOptions {
  readonly statReader: FileStatReader;
  /** When the command started, on the file system's clock. */
  readonly since: number;
  readonly isMoved: (file: SizeAndTime) => boolean;
  readonly isReturned: (path: string) => boolean;
  /**
   * How hard to look. `all` misses nothing. `outputs` skips packages and git's own files, and `quick` also the folders whose
   * list of entries is unchanged.
   */
  readonly depth: 'all' | 'outputs' | 'quick';
}

/** Returns those of the topmost ignored paths at or below which a file was written. */
export async function changedIgnoredPaths(
  root: string,
  ignored: TreeScan['ignored'],
  { statReader, since, isMoved, isReturned, depth }: IgnoredChangeOptions,
): Promise<readonly string[]> {
  const isWritten = (path: string, stat: FileStat): boolean =>
    stat.type !== 'folder' && (stat.changedMs >= since || isMoved(stat)) && !isReturned(path) && !isBytecode(path);
  const hasWrittenFile = async (folder: string, { changedMs }: FileStat): Promise<boolean> => {
    if (depth === 'quick' && changedMs < since) return false;
    if (depth !== 'all' && (isInGitFolder(folder) || isPackageFolder(root, folder))) return false;
    for await (const [path, stat] of walkStats(root, folder, statReader)) if (isWritten(path, stat)) return true;
    return false;
  };
  const changed: string[] = [];
  for (const [path, stat] of ignored)
    if (
      changed.length < withheldMax &&
      (stat.type === 'folder' ? await hasWrittenFile(path, stat).catch(() => true) : isWritten(path, stat))
    )
      changed.push(isSelfIgnored(posix.dirname(path), ignored) ? posix.dirname(path) : path);
  return [...new Set(changed)];
}

/** Caches such as `.pytest_cache` bring a `.gitignore` that ignores everything, itself included. */
export const isSelfIgnored = (folder: string, ignored: TreeScan['ignored']): boolean =>
  folder !== '.' && ignored.has(`${folder}/.gitignore`);

/** Returns a test for whether a file may be one of the deleted ones. Renaming a folder does not change the times of its files. */
export function movedAmong(deleted: readonly string[], mirrored: Mirrored): IgnoredChangeOptions['isMoved'] {
  const keyOf = ({ bytes, modifiedMs }: SizeAndTime): string => `${bytes} ${modifiedMs}`;
  const keys = new Set(deleted.flatMap((path) => mirrored.get(path) ?? []).map(({ stamp }) => keyOf(stamp)));
  return (file) => keys.size > 0 && keys.has(keyOf(file));
}
