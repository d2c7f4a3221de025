/** Finds the ignored files that a command has written in a workspace, and that stay there. */
import { existsSync } from 'node:fs';
import { join, posix } from 'node:path';
import type { SizeAndTime } from '../../../../shared/domain/file-stamp.ts';
import type { FileStat, TreeReader } from '../../../ports/file-stats.ts';
import { isBytecode } from '../task-folders/unselected-changes.ts';
import { isPackageFolder } from './installed-files.ts';
import type { Mirrored } from './mirrored.ts';
import { isInGitFolder } from '../paths/relative-paths.ts';
import type { TreeScan } from './tree-index.ts';

/** A search looks at this many entries of one ignored folder, and of all together, unless it has to be complete. */
const entriesPerFolderMax = 2_000;
const entriesMax = 10_000;
const foldersPerListing = 32;

export interface IgnoredChangeOptions {
  readonly statReader: TreeReader;
  /** When the command started, on the file system's clock. */
  readonly since: number;
  readonly isMoved: (file: SizeAndTime) => boolean;
  readonly isReturned: (path: string) => boolean;
  /**
   * How hard to look. `all` misses nothing. `outputs` skips packages, caches and git's own files, and gives up on large folders. `quick`
   * also skips the folders whose list of entries is unchanged.
   */
  readonly depth: 'all' | 'outputs' | 'quick';
}

/** These are among the topmost ignored paths. */
export interface IgnoredChanges {
  /** Those at or below which a file was written. */
  readonly written: readonly { readonly path: string; readonly isCache: boolean }[];
  /** The folders that are too large to tell. */
  readonly unchecked: readonly string[];
}

export async function findIgnoredChanges(
  root: string,
  ignored: TreeScan['ignored'],
  options: IgnoredChangeOptions,
): Promise<IgnoredChanges> {
  const { since, depth } = options;
  const search = new Search(root, options);
  const written = new Map<string, boolean>();
  const unchecked = new Set<string>();
  const caches = new Map<string, boolean>();
  const isCache = (folder: string): boolean => {
    const known = caches.get(folder) ?? (folder !== '.' && existsSync(join(root, folder, 'CACHEDIR.TAG')));
    caches.set(folder, known);
    return known;
  };
  for (const [path, stat] of ignored) {
    const top = isSelfIgnored(posix.dirname(path), ignored) ? posix.dirname(path) : path;
    if (written.has(top) || isBytecode(path)) continue;
    if (stat.type !== 'folder') {
      if (search.isWritten(path, stat)) written.set(top, top !== path && isCache(top));
      continue;
    }
    if (depth === 'quick' && stat.changedMs < since) continue;
    if (depth !== 'all' && (isInGitFolder(path) || isPackageFolder(root, top) || isCache(top))) continue;
    const outcome = await search.below(path, stat).catch(() => 'written');
    if (outcome === 'written') written.set(top, isCache(top));
    else if (outcome === 'unknown') unchecked.add(top);
  }
  return {
    written: [...written].map(([path, isCached]) => ({ path, isCache: isCached })),
    unchecked: [...unchecked].filter((path) => !written.has(path)),
  };
}

class Search {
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

  /** Commands tend to write where they have written before, so the folders with the latest changes come first. */
  async below(path: string, stat: FileStat): Promise<'written' | 'unchanged' | 'unknown'> {
    const { statReader, depth } = this.#options;
    let entriesLeft = depth === 'all' ? Infinity : Math.min(entriesPerFolderMax, this.#entriesLeft);
    const waiting = [{ path, stat }];
    while (waiting.length > 0) {
      if (entriesLeft <= 0) return 'unknown';
      if (depth !== 'all') waiting.sort((one, other) => one.stat.changedMs - other.stat.changedMs);
      const folders = waiting.splice(-foldersPerListing);
      const paths = folders.map((folder) => join(this.#root, folder.path));
      const listings = await statReader.listAll(paths, entriesLeft + 1);
      for (const [index, { names, founds }] of listings.entries()) {
        entriesLeft -= names.length;
        this.#entriesLeft -= names.length;
        for (const [at, name] of names.entries()) {
          const entry = `${folders[index]?.path}/${name}`;
          const found = founds[at];
          if (!found || isBytecode(entry)) continue;
          if (found.type === 'folder') waiting.push({ path: entry, stat: found });
          else if (this.isWritten(entry, found)) return 'written';
        }
      }
    }
    return entriesLeft < 0 ? 'unknown' : 'unchanged';
  }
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
