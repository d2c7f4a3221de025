/**
 * Decides whether a missing source file (see `source-files.ts`) has been deleted or is only temporarily unavailable.
 * For that, three folders above each file are recorded at submission: the mount point, the innermost folder that the
 * user named, and the library, which is the innermost folder that contains all the selected files.
 */
import { stat, statfs } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import type { SourceFile } from '../../../formats/job-inputs.ts';
import { isBirthTimeFaked } from '../../../os/birth-time.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import type { FileStat, FileStatReader } from '../../../ports/file-stats.ts';

/** How many siblings of a missing folder are searched to find out whether it was renamed. */
const siblingsMax = 10_000;

type SourceFolders = Pick<SourceFile, 'folderInode' | 'above'>;

/** The path and the folders above it, innermost first. */
const ancestry = (path: string): readonly string[] =>
  dirname(path) === path ? [path] : [path, ...ancestry(dirname(path))];

/**
 * Returns null if the path is missing, or a parent folder has been replaced by a file. Rejects with other system
 * errors.
 */
export const statOrMissing = (path: string, statReader: FileStatReader): Promise<FileStat | null> =>
  statReader.stat([path]).then(
    ([found]) => found ?? null,
    (error: NodeJS.ErrnoException) => (error.code === 'ENOTDIR' ? null : Promise.reject(error)),
  );

/** Returns, for each folder with source files, the record that `isAway` needs later. Rejects with system errors. */
export async function describeFolders(
  folders: readonly string[],
  isNamed: (folder: string) => boolean,
  statReader: FileStatReader,
): Promise<ReadonlyMap<string, SourceFolders>> {
  const occurrences = Map.groupBy(folders.flatMap(ancestry), (path) => path);
  const containsAllFolders = (path: string): boolean => occurrences.get(path)?.length === folders.length;
  const paths = [...occurrences.keys()];
  const stats = new Map((await statReader.stat(paths)).map((found, index) => [paths[index], found]));
  const libraryPath = paths.find(containsAllFolders);
  const libraryMark = libraryPath === undefined ? undefined : (await markOf(libraryPath)).mark;

  const describe = (folder: string): SourceFolders => {
    const chain = ancestry(folder);
    // How many levels above `folder` the test first passes. The root of the file system always does.
    const levelOf = (test: (path: string) => boolean): number =>
      chain.findIndex((path) => test(path) || path === dirname(path));
    const library = levelOf(containsAllFolders);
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

  // A mount point that has the same device as its parent has nothing mounted on it.
  const mount = stats[above.mount];
  const mountParent = stats[above.mount + 1];
  if (!mount || mount.device === mountParent?.device) return true;

  const library = stats[above.library];
  if (!library) return true;
  if (library.inode !== above.libraryInode) {
    const { mark, renumbersInodes } = await markOf(chain[above.library] ?? '');
    const isOtherFolder = above.libraryMark === undefined ? !renumbersInodes : mark !== above.libraryMark;
    if (isOtherFolder) return true;
  }

  const missing = chain.findLast((_, level) => level >= above.named && stats[level] === null);
  return missing !== undefined && isRenamed(missing, source, statReader);
}

/** Whether the missing `folder` has been renamed, so that the source file is now in one of its siblings. */
async function isRenamed(folder: string, source: SourceFile, statReader: FileStatReader): Promise<boolean> {
  const { names, entryStats } = await statReader.list(dirname(folder), siblingsMax);
  for (const name of names.filter((_, index) => entryStats[index]?.type === 'folder')) {
    const path = join(dirname(folder), name, relative(folder, source.absolute));
    const [file, parent] = await statReader.stat([path, dirname(path)]).catch(() => []);
    if (file?.bytes === source.bytes && parent?.inode === source.folderInode) return true;
  }
  return false;
}

/** The `statfs` types of exFAT, FAT and FUSE on Linux. They assign new inode numbers each time they are mounted. */
const renumberingTypes = [0x2011bab0, 0x4d44, 0x65735546];

/**
 * Returns a `mark` that identifies a folder even after its disk has been plugged in again: the disk's size and the
 * folder's creation time. `renumbersInodes` says whether the disk's inode numbers change when that happens.
 */
async function markOf(
  folder: string,
): Promise<{ readonly mark: string | undefined; readonly renumbersInodes: boolean }> {
  const [stats, parent, disk] = await Promise.all([
    stat(toFsPath(folder)),
    stat(toFsPath(dirname(folder))),
    statfs(toFsPath(folder)),
  ]);
  const renumbersInodes = renumberingTypes.includes(disk.type);
  // The root of a disk may report the time at which it was mounted as its creation time.
  const isMountPoint = stats.dev !== parent.dev;
  const birthMs = isMountPoint || (await isBirthTimeFaked()) ? 0 : stats.birthtimeMs;
  return { mark: birthMs > 0 || renumbersInodes ? `${disk.blocks}.${birthMs}` : undefined, renumbersInodes };
}
