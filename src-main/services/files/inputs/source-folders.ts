import { stat, statfs } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import type { SourceFile } from '../../../formats/job-inputs.ts';
import { isBirthTimeFaked } from '../../../os/birth-time.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import type { FileStat, FileStatReader } from '../../../ports/file-stats.ts';

/** How many entries of a folder are searched for one that was renamed. */
const siblingsMax = 10_000;

type SourceFolders = Pick<SourceFile, 'folderInode' | 'above'>;

/** The path and the folders above it, innermost first. */
const ancestry = (path: string): readonly string[] =>
  dirname(path) === path ? [path] : [path, ...ancestry(dirname(path))];

/** Null also if a folder on the way has been replaced by a file. Rejects with other system errors. */
export const statOrMissing = (path: string, statReader: FileStatReader): Promise<FileStat | null> =>
  statReader.stat([path]).then(
    ([found]) => found ?? null,
    (error: NodeJS.ErrnoException) => (error.code === 'ENOTDIR' ? null : Promise.reject(error)),
  );

/** Records, for each folder with source files, what `isAway` needs. Rejects with system errors. */
export async function describeFolders(
  folders: readonly string[],
  isNamed: (folder: string) => boolean,
  statReader: FileStatReader,
): Promise<ReadonlyMap<string, SourceFolders>> {
  const uses = Map.groupBy(folders.flatMap(ancestry), (path) => path);
  const paths = [...uses.keys()];
  const stats = new Map((await statReader.stat(paths)).map((found, at) => [paths[at], found]));
  const common = paths.find((path) => uses.get(path)?.length === folders.length);
  const libraryMark = common === undefined ? undefined : (await markOf(common)).mark;
  const describe = (folder: string): SourceFolders => {
    const chain = ancestry(folder);
    const levelOf = (test: (path: string) => boolean): number =>
      chain.findIndex((path) => test(path) || path === dirname(path));
    const library = levelOf((path) => uses.get(path)?.length === folders.length);
    return {
      folderInode: stats.get(folder)?.inode ?? 0,
      above: {
        library,
        libraryInode: stats.get(chain[library])?.inode ?? 0,
        libraryMark,
        named: levelOf(isNamed),
        mount: levelOf((path) => stats.get(path)?.device !== stats.get(dirname(path))?.device),
      },
    };
  };
  return new Map(folders.map((folder) => [folder, describe(folder)]));
}

/**
 * Whether a missing file is expected back: its disk is unplugged, the whole library is gone, or a folder that the user
 * named has been renamed. Otherwise it counts as deleted. Rejects with system errors.
 */
export async function isAway(source: SourceFile, statReader: FileStatReader): Promise<boolean> {
  const { absolute, above, folderInode } = source;
  const chain = ancestry(dirname(absolute));
  const stats = await Promise.all(chain.map((path) => statOrMissing(path, statReader)));
  if (above === undefined) return stats[0]?.inode !== folderInode;
  const [mount, outside] = stats.slice(above.mount);
  if (!mount || mount.device === outside?.device) return true;
  const library = stats[above.library];
  if (!library) return true;
  if (library.inode !== above.libraryInode) {
    const { mark, renumbers } = await markOf(chain[above.library] ?? '');
    if (above.libraryMark === undefined ? !renumbers : mark !== above.libraryMark) return true;
  }
  const missing = chain.findLast((_, level) => level >= above.named && stats[level] === null);
  return missing !== undefined && isRenamed(missing, source, statReader);
}

/** Whether the file is now in a folder next to `folder`. */
async function isRenamed(folder: string, source: SourceFile, statReader: FileStatReader): Promise<boolean> {
  const { names, founds } = await statReader.list(dirname(folder), siblingsMax);
  for (const name of names.filter((_, at) => founds[at]?.type === 'folder')) {
    const path = join(dirname(folder), name, relative(folder, source.absolute));
    const [file, parent] = await statReader.stat([path, dirname(path)]).catch(() => []);
    if (file?.bytes === source.bytes && parent?.inode === source.folderInode) return true;
  }
  return false;
}

/** Linux's numbers for exFAT, FAT and FUSE, which number their inodes anew each time they are mounted. */
const renumberingTypes = [0x2011bab0, 0x4d44, 0x65735546];

/** What stays the same about a folder when its disk is plugged in again: the disk's size, and the folder's creation time. */
async function markOf(folder: string): Promise<{ readonly mark: string | undefined; readonly renumbers: boolean }> {
  const [own, parent, disk] = await Promise.all([
    stat(toFsPath(folder)),
    stat(toFsPath(dirname(folder))),
    statfs(toFsPath(folder)),
  ]);
  const renumbers = renumberingTypes.includes(disk.type);
  // The root of such a disk has the time at which it was mounted.
  const birthMs = own.dev !== parent.dev || (await isBirthTimeFaked()) ? 0 : own.birthtimeMs;
  return { mark: birthMs > 0 || renumbers ? `${disk.blocks}.${birthMs}` : undefined, renumbers };
}
