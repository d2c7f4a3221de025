/** Resolves the paths and glob patterns that a user gives to the files on this disk, including names that are not valid UTF-8. */
import { glob, lstat, open, readdir } from 'node:fs/promises';
import { isAbsolute, join, relative, resolve, sep } from 'node:path';
import { hasRawBytes, nameFromBytes } from '../../../../shared/domain/file-name-encoding.ts';
import { compareText } from '../../../../shared/domain/ids.ts';
import { lossyName, toFsPath } from '../../../os/fs-path.ts';
import { succeeds } from '../../common/succeeds.ts';
import { composed, decomposed } from '../../../os/composed-names.ts';
import { windowsGlob } from './windows-glob.ts';

/** U+FFFD, which a decoder substitutes for bytes that are not valid UTF-8. */
const replacementChar = '\uFFFD';

/** Returns `path` relative to `cwd`, with `/` separators; null if it is `cwd` itself or outside it. */
export function pathWithin(cwd: string, path: string): string | null {
  const inside = relative(cwd, resolve(cwd, path));
  if (inside === '' || isAbsolute(inside) || inside === '..' || inside.startsWith(`..${sep}`)) return null;
  return inside.split(sep).join('/');
}

/**
 * Returns the absolute paths that a pattern matches, sorted. An existing name wins over glob syntax: `photo[1].jpg` is
 * first tried as a file.
 */
export async function expandPathPattern(pattern: string, cwd: string, matchesMax: number): Promise<readonly string[]> {
  const literalMatches = await resolveLossyPath(resolve(cwd, pattern));
  return literalMatches.length > 0 ? literalMatches : (await globMatches(pattern, cwd, matchesMax)).sort(compareText);
}

/** Filters absolute paths while a glob is expanded. */
interface GlobFilter {
  readonly keep: (path: string) => boolean;
  readonly skipsFolder: (path: string) => boolean;
}

/** Returns the absolute paths that a glob matches, unsorted. Stops once there are more than `matchesMax`. */
export async function globMatches(
  pattern: string,
  cwd: string,
  matchesMax: number,
  filter?: GlobFilter,
): Promise<string[]> {
  const found = new Set<string>();
  await using folder = hasRawBytes(cwd) ? await open(toFsPath(cwd)) : null;
  // `glob` needs a `cwd` that is valid UTF-8; on Linux, an open folder has such a path under /proc.
  const from = folder === null ? cwd : `/proc/self/fd/${folder.fd}`;
  // Node also passes the bare names of entries at any depth, so only a path with a separator can be judged.
  const exclude = (path: string): boolean => path.includes(sep) && filter?.skipsFolder(resolve(cwd, path)) === true;
  const spellings = [...new Set([pattern, composed(pattern), decomposed(pattern)])].map(lossyName);
  const matched = new Set<string>();
  const expand = process.platform === 'win32' ? windowsGlob : glob;
  for await (const match of expand(spellings, { cwd: from, exclude })) {
    if (matched.has(composed(match))) continue;
    matched.add(composed(match));
    const path = resolve(cwd, match);
    const resolvedPaths = match.includes(replacementChar) ? await resolveLossyPath(path) : [path];
    for (const resolved of resolvedPaths) if (filter?.keep(resolved) ?? true) found.add(resolved);
    if (found.size > matchesMax) break;
  }
  return [...found];
}

/**
 * Returns the existing paths that `path` may stand for. Shells and `glob` replace the invalid bytes of non-UTF-8 names,
 * so every name that decodes to the same text matches.
 */
export async function resolveLossyPath(path: string): Promise<readonly string[]> {
  if (await exists(path)) return [path];
  if (!path.includes(replacementChar)) return [];
  let found = [resolve('/')];
  for (const part of path.split(sep).filter((name) => name !== '')) {
    const next = await Promise.all(found.map((folder) => namesLike(folder, part)));
    found = next.flat();
  }
  const existing = await Promise.all(found.map(exists));
  return found.filter((_, index) => existing[index] === true);
}

const exists = (path: string): Promise<boolean> => succeeds(lstat(toFsPath(path)));

async function namesLike(folder: string, part: string): Promise<readonly string[]> {
  if (!part.includes(replacementChar)) return [join(folder, part)];
  const names = await readdir(toFsPath(folder), { encoding: 'buffer' }).catch(() => []);
  return names
    .map(nameFromBytes)
    .filter((name) => lossyName(name) === part)
    .map((name) => join(folder, name));
}

/**
 * Assigns paths in the task's folder to files from outside the submission's folder: each gets its own name, plus as
 * many parent folders as are needed to distinguish it from the others and from `taken`.
 */
export function nameOutsidePaths(paths: readonly string[], taken: ReadonlySet<string>): ReadonlyMap<string, string> {
  const named = new Map<string, string>();
  let unnamed = paths.map((path) => ({
    path,
    parts: path.split(sep).filter((part) => part !== '' && !part.endsWith(':')),
  }));
  for (let depth = 1; unnamed.length > 0; depth++) {
    const byName = Map.groupBy(unnamed, ({ parts }) => parts.slice(-depth).join('/'));
    unnamed = [];
    for (const [name, rivals] of byName) {
      const isUnique = rivals.length === 1 && !taken.has(name.split('/')[0] ?? name);
      for (const rival of rivals) {
        if (isUnique || rival.parts.length <= depth) named.set(rival.path, name);
        else unnamed.push(rival);
      }
    }
  }
  return named;
}
