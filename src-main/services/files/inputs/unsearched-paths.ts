/**
 * Finds the paths that a glob has skipped silently, so that the user can be warned that some files are not among the
 * inputs.
 */
import { stat } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { systemFolders } from '../../../../shared/domain/system-folders.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import { listEntries } from '../../../os/list-entries.ts';
import { compileGlobMatcher } from '../paths/glob-matcher.ts';
import { pathWithin } from '../paths/path-matching.ts';
import { realFolder } from '../paths/real-path.ts';
import { Exclusions, type ExclusionOptions } from './exclusions.ts';
import { parseGlob } from './input-patterns.ts';
import { isSystemFile } from '../../../../shared/domain/system-files.ts';

/**
 * Patterns for the metadata that operating systems and tools leave among a user's files. Skipping it needs no warning.
 */
export const metadataPatterns = [
  ...systemFolders,
  ...['._*', '.AppleDouble', '.localized', '.Spotlight-V100', '.fseventsd', '.TemporaryItems'],
  ...['.DocumentRevisions-V100', '.Trash*', '.thumbnails', '.@__thumb', '.snapshot*', '.zfs', '.stfolder'],
  ...['.git', '.gitignore', '.hg', '.svn', '.skein*', 'lost+found', 'System?Volume?Information'],
];
/** A hidden or linked folder with more subfolders than this is reported without being searched to the end. */
const listingsMax = 200;

interface Entry {
  /** The components of the entry's path, relative to the folder in which the wildcards begin. */
  readonly names: readonly string[];
  readonly isFolder: boolean;
  readonly isHiddenOrLinked: boolean;
}

/**
 * Returns the paths that a glob skips although they may match: hidden files, and hidden, linked or unreadable folders.
 * Folders end in `/`. `selectedRealPaths` holds the files that are selected already. Throws a FailureError for an
 * unreadable ignore file.
 */
export async function findUnsearchedPaths(
  pattern: string,
  selectedRealPaths: ReadonlySet<string>,
  { cwd, exclude = [], gitignore }: ExclusionOptions & { readonly cwd: string },
): Promise<readonly string[]> {
  if (!pattern.includes('*')) return [];
  const { glob, start } = parseGlob(pattern);
  const root = resolve(cwd, start);
  const wildcardPart = glob.slice(start.length);
  const matches = compileGlobMatcher(wildcardPart);
  const depthMax = wildcardPart.includes('**') ? Infinity : wildcardPart.split('/').length;
  const base = pathWithin(cwd, root) === null ? root : cwd;
  const exclusions = new Exclusions(base, { exclude: [...metadataPatterns, ...exclude], gitignore });

  /** Null if the folder cannot be read. */
  async function list(folder: readonly string[]): Promise<readonly Entry[] | null> {
    const listed = await listEntries(join(root, ...folder)).catch(() => null);
    if (listed === null) return null;

    const entries: Entry[] = [];
    for (const entry of listed) {
      const { name } = entry;
      const names = [...folder, name];
      const path = join(root, ...folder, name);
      const target = entry.isLink ? await stat(toFsPath(path)).catch(() => null) : null;
      const isFolder = target?.isDirectory() ?? entry.isFolder;
      const isFile = target?.isFile() ?? entry.isFile;
      const isCandidate = isFolder ? names.length < depthMax : isFile && !isSystemFile(name);
      if (!isCandidate || exclusions.excludedBy(path, isFolder) !== null) continue;
      const isLinkedFolder = isFolder && entry.isLink;
      entries.push({ names, isFolder, isHiddenOrLinked: name.startsWith('.') || isLinkedFolder });
    }
    return entries;
  }

  async function mayHaveMatch({ names, isFolder }: Entry, visited: Set<string>): Promise<boolean> {
    if (!isFolder) {
      const unhiddenPath = names.map((name) => name.replace(/^\.+/, '')).join('/');
      return matches(unhiddenPath) && !selectedRealPaths.has(await realFolder(join(root, ...names)));
    }

    const real = await realFolder(join(root, ...names));
    if (visited.has(real)) return false;
    visited.add(real);
    const entries = visited.size > listingsMax ? null : await list(names);
    // A folder that is too large or unreadable may contain anything.
    if (entries === null) return true;
    for (const entry of entries) if (await mayHaveMatch(entry, visited)) return true;
    return false;
  }

  const skipped: Entry[] = [];
  const realRoot = await realFolder(root);
  async function search(entries: readonly Entry[]): Promise<void> {
    for (const entry of entries)
      if (entry.isHiddenOrLinked) {
        if (await mayHaveMatch(entry, new Set([realRoot]))) skipped.push(entry);
      } else if (entry.isFolder) {
        const below = await list(entry.names);
        if (below === null) skipped.push(entry);
        else await search(below);
      }
  }
  await search((await list([])) ?? []);
  return skipped.map(({ names, isFolder }) => start + names.join('/') + (isFolder ? '/' : '')).sort();
}
