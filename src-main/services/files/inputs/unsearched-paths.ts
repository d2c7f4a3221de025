import { readdir, stat } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { nameFromBytes } from '../../../../shared/domain/file-name-encoding.ts';
import { systemFolders } from '../../../../shared/domain/system-folders.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import { compileGlobMatcher } from '../paths/glob-matcher.ts';
import { pathWithin } from '../paths/path-matching.ts';
import { realFolder } from '../paths/real-path.ts';
import { Exclusions, type ExclusionOptions } from './exclusions.ts';
import { parseGlob } from './input-patterns.ts';
import { isSystemFile } from '../../../../shared/domain/system-files.ts';

/** What systems and tools leave among a user's files. */
export const litter = [
  ...systemFolders,
  ...['._*', '.AppleDouble', '.localized', '.Spotlight-V100', '.fseventsd', '.TemporaryItems'],
  ...['.DocumentRevisions-V100', '.Trash*', '.thumbnails', '.@__thumb', '.snapshot*', '.zfs', '.stfolder'],
  ...['.git', '.gitignore', '.hg', '.svn', '.skein*', 'lost+found', 'System?Volume?Information'],
];
/** A hidden or linked folder with more subfolders than this is named without searching it to the end. */
const listingsMax = 200;

interface Entry {
  /** From the folder in which the wildcards begin. */
  readonly names: readonly string[];
  readonly isFolder: boolean;
  readonly isHiddenOrLinked: boolean;
}

/**
 * What a glob passes over although it may match: hidden files, and hidden, linked or unreadable folders, which end in `/`.
 * `taken` has the real paths of the selected files. Throws a FailureError for an unreadable ignore file.
 */
export async function findUnsearchedPaths(
  pattern: string,
  taken: ReadonlySet<string>,
  { cwd, exclude = [], gitignore }: ExclusionOptions & { readonly cwd: string },
): Promise<readonly string[]> {
  if (!pattern.includes('*')) return [];
  const { glob, start } = parseGlob(pattern);
  const root = resolve(cwd, start);
  const rest = glob.slice(start.length);
  const matches = compileGlobMatcher(rest);
  const depthMax = rest.includes('**') ? Infinity : rest.split('/').length;
  const base = pathWithin(cwd, root) === null ? root : cwd;
  const exclusions = new Exclusions(base, { exclude: [...litter, ...exclude], gitignore });

  /** Null if the folder cannot be read. */
  async function list(folder: readonly string[]): Promise<readonly Entry[] | null> {
    const options = { withFileTypes: true, encoding: 'buffer' } as const;
    const listed = await readdir(toFsPath(join(root, ...folder)), options).catch(() => null);
    const entries: Entry[] = [];
    for (const entry of listed ?? []) {
      const name = nameFromBytes(entry.name);
      const names = [...folder, name];
      const path = join(root, ...folder, name);
      const target = entry.isSymbolicLink() ? await stat(toFsPath(path)).catch(() => entry) : entry;
      const isFolder = target.isDirectory();
      if (
        (isFolder ? names.length < depthMax : target.isFile() && !isSystemFile(name)) &&
        exclusions.excludedBy(path, isFolder) === null
      )
        entries.push({ names, isFolder, isHiddenOrLinked: name.startsWith('.') || (isFolder && target !== entry) });
    }
    return listed && entries;
  }

  async function mayHaveMatch({ names, isFolder }: Entry, visited: Set<string>): Promise<boolean> {
    if (!isFolder && !matches(names.map((name) => name.replace(/^\.+/, '')).join('/'))) return false;
    const real = await realFolder(join(root, ...names));
    if (!isFolder) return !taken.has(real);
    if (visited.has(real)) return false;
    const entries = visited.add(real).size > listingsMax ? null : await list(names);
    for (const entry of entries ?? []) if (await mayHaveMatch(entry, visited)) return true;
    return entries === null;
  }

  const found: Entry[] = [];
  const realRoot = await realFolder(root);
  async function search(entries: readonly Entry[]): Promise<void> {
    for (const entry of entries)
      if (entry.isHiddenOrLinked) {
        if (await mayHaveMatch(entry, new Set([realRoot]))) found.push(entry);
      } else if (entry.isFolder) {
        const below = await list(entry.names);
        if (below === null) found.push(entry);
        else await search(below);
      }
  }
  await search((await list([])) ?? []);
  return found.map(({ names, isFolder }) => start + names.join('/') + (isFolder ? '/' : '')).sort();
}
