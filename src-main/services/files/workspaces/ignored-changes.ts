/**
 * Finds the ignored files that a command has written in a workspace. They are not returned, so the submitter is told
 * about them: one of them may be an output that the user expects, or the only copy of a file that the command has
 * moved.
 */
import { existsSync } from 'node:fs';
import { join, posix } from 'node:path';
import type { SizeAndTime } from '../../../../shared/domain/file-stamp.ts';
import type { FileStat, TreeReader } from '../../../ports/file-stats.ts';
import type { Mirrored } from './mirrored.ts';
import { isBytecode } from '../paths/relative-paths.ts';
import type { TreeScan } from './tree-index.ts';

/** Unless its depth is `all`, a search examines at most this many entries in one ignored folder, and in total. */
const entriesPerFolderMax = 2_000;
const entriesMax = 10_000;
const foldersPerListing = 32;

export interface IgnoredChangeOptions {
  readonly statReader: TreeReader;
  /** When the command started, on the file system's clock. */
  readonly since: number;
  /** Whether a file may be an input that the command has moved. See `movedAmong`. */
  readonly isMoved: (file: SizeAndTime) => boolean;
  readonly isReturned: (path: string) => boolean;
  /**
   * How hard to look. `all` misses nothing. `outputs` skips caches, and gives up on large folders. `quick`
   * also skips the folders whose list of entries is unchanged.
   */
  readonly depth: 'all' | 'outputs' | 'quick';
}

/** Both lists name only topmost ignored paths, such as `build` for `build/lib/a.o`. */
export interface IgnoredChanges {
  /** The paths at or below which a file was written. */
  readonly written: readonly { readonly path: string; readonly isCache: boolean }[];
  /** The folders that were too large to search to the end. */
  readonly unchecked: readonly string[];
}

export async function findIgnoredChanges(
  root: string,
  ignored: TreeScan['ignored'],
  options: IgnoredChangeOptions,
): Promise<IgnoredChanges> {
  const { since, depth } = options;
  const search = new WrittenFileSearch(root, options);
  const isCacheByWrittenPath = new Map<string, boolean>();
  const unchecked = new Set<string>();
  const isCacheByFolder = new Map<string, boolean>();
  const isCache = (folder: string): boolean => {
    const hasCacheTag =
      isCacheByFolder.get(folder) ?? (folder !== '.' && existsSync(join(root, folder, 'CACHEDIR.TAG')));
    isCacheByFolder.set(folder, hasCacheTag);
    return hasCacheTag;
  };

  for (const [path, stat] of ignored) {
    const parent = posix.dirname(path);
    const reportedPath = isSelfIgnored(parent, ignored) ? parent : path;
    if (isCacheByWrittenPath.has(reportedPath)) continue;
    if (stat.type !== 'folder') {
      if (search.isWritten(path, stat))
        isCacheByWrittenPath.set(reportedPath, reportedPath !== path && isCache(reportedPath));
      continue;
    }

    if (depth === 'quick' && stat.changedMs < since) continue;
    if (depth !== 'all' && isCache(reportedPath)) continue;
    const outcome = await search.searchFolder(path, stat).catch(() => 'written');
    if (outcome === 'written') isCacheByWrittenPath.set(reportedPath, isCache(reportedPath));
    else if (outcome === 'unknown') unchecked.add(reportedPath);
  }

  return {
    written: [...isCacheByWrittenPath].map(([path, isCached]) => ({ path, isCache: isCached })),
    unchecked: [...unchecked].filter((path) => !isCacheByWrittenPath.has(path)),
  };
}

/** Searches ignored folders for a file that the command has written. All folders share one budget of entries. */
class WrittenFileSearch {
  readonly #root: string;
  readonly #options: IgnoredChangeOptions;
  #entriesLeft = entriesMax;

  constructor(root: string, options: IgnoredChangeOptions) {
    this.#root = root;
    this.#options = options;
  }

  isWritten(path: string, stat: FileStat): boolean {
    const { since, isMoved, isReturned } = this.#options;
    return stat.type !== 'folder' && (stat.changedMs >= since || isMoved(stat)) && !isReturned(path);
  }

  /**
   * Stops at the first written file. Returns `unknown` if the budget runs out. Commands tend to write where they have
   * written before, so the most recently changed folders are searched first.
   */
  async searchFolder(path: string, stat: FileStat): Promise<'written' | 'unchanged' | 'unknown'> {
    const { statReader, depth } = this.#options;
    let entriesLeft = depth === 'all' ? Infinity : Math.min(entriesPerFolderMax, this.#entriesLeft);
    const pendingFolders = [{ path, stat }];
    while (pendingFolders.length > 0) {
      if (entriesLeft <= 0) return 'unknown';
      if (depth !== 'all') pendingFolders.sort((one, other) => one.stat.changedMs - other.stat.changedMs);
      const folders = pendingFolders.splice(-foldersPerListing);
      const paths = folders.map((folder) => join(this.#root, folder.path));
      const listings = await statReader.listAll(paths, entriesLeft + 1);
      for (const [index, { names, entryStats }] of listings.entries()) {
        entriesLeft -= names.length;
        this.#entriesLeft -= names.length;
        for (const [nameIndex, name] of names.entries()) {
          const entryPath = `${folders[index]?.path}/${name}`;
          const found = entryStats[nameIndex];
          if (!found || isBytecode(entryPath)) continue;
          if (found.type === 'folder') pendingFolders.push({ path: entryPath, stat: found });
          else if (this.isWritten(entryPath, found)) return 'written';
        }
      }
    }
    return entriesLeft < 0 ? 'unknown' : 'unchanged';
  }
}

/**
 * Whether a folder has a `.gitignore` that ignores itself. Caches such as `.pytest_cache` have one that ignores
 * everything.
 */
export const isSelfIgnored = (folder: string, ignored: TreeScan['ignored']): boolean =>
  folder !== '.' && ignored.has(`${folder}/.gitignore`);

/**
 * Returns a test for whether a file may be one of the `deleted` inputs at a new path. It compares size and modification
 * time, because renaming a folder does not change the ctimes of its files.
 */
export function movedAmong(deleted: readonly string[], mirrored: Mirrored): IgnoredChangeOptions['isMoved'] {
  const keyOf = ({ bytes, modifiedMs }: SizeAndTime): string => `${bytes} ${modifiedMs}`;
  const deletedInputs = deleted.map((path) => mirrored.get(path)).filter((input) => input !== undefined);
  const keys = new Set(deletedInputs.map(({ stamp }) => keyOf(stamp)));
  return (file) => keys.size > 0 && keys.has(keyOf(file));
}
