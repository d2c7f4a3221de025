import { glob, lstat, open, readdir } from 'node:fs/promises';
import { isAbsolute, join, relative, resolve, sep } from 'node:path';
import { hasRawBytes, nameFromBytes } from '../../../shared/domain/file-names.ts';
import { compareText } from '../../../shared/domain/ids.ts';
import { lossyName, systemPath } from '../../system-path.ts';
import { succeeds } from '../common/succeeds.ts';

/** What a decoder puts where bytes are no text. */
const lost = '\uFFFD';

/** `path` relative to `cwd` with `/`; null when it is `cwd` itself or lies outside. */
export function pathWithin(cwd: string, path: string): string | null {
  const inside = relative(cwd, resolve(cwd, path));
  if (inside === '' || isAbsolute(inside) || inside === '..' || inside.startsWith(`..${sep}`)) return null;
  return inside.split(sep).join('/');
}

/** Absolute paths that a pattern names, sorted. A name that exists is itself: `photo[1].jpg` is a file before it is a pattern. */
export async function matchesOf(pattern: string, cwd: string, most: number): Promise<readonly string[]> {
  const itself = await spelledOut(resolve(cwd, pattern));
  return itself.length > 0 ? itself : (await globMatches(pattern, cwd, most)).sort(compareText);
}

/** Decides about absolute paths while a glob is expanded. */
interface GlobFilter {
  readonly keep: (path: string) => boolean;
  readonly skipsFolder: (path: string) => boolean;
}

/** Absolute paths that a glob matches, unsorted. Stops once there are more than `most`. */
export async function globMatches(pattern: string, cwd: string, most: number, filter?: GlobFilter): Promise<string[]> {
  const found = new Set<string>();
  await using folder = hasRawBytes(cwd) ? await open(systemPath(cwd)) : null;
  // Patterns are read against text alone; on Linux an open folder has a name that is some.
  const from = folder === null ? cwd : `/proc/self/fd/${folder.fd}`;
  // Node also passes the bare names of entries at any depth, so only a path with a separator can be judged.
  const exclude = (path: string): boolean => path.includes(sep) && filter?.skipsFolder(resolve(cwd, path)) === true;
  for await (const match of glob(lossyName(pattern), { cwd: from, exclude })) {
    const path = resolve(cwd, match);
    for (const spelled of match.includes(lost) ? await spelledOut(path) : [path])
      if (filter?.keep(spelled) ?? true) found.add(spelled);
    if (found.size > most) break;
  }
  return [...found];
}

/**
 * The paths that exist for a path as text. Shells and `glob` hand over names that are no UTF-8 with their bytes lost: all
 * that look like it are meant.
 */
export async function spelledOut(path: string): Promise<readonly string[]> {
  if (await exists(path)) return [path];
  if (!path.includes(lost)) return [];
  let found = [resolve('/')];
  for (const part of path.split(sep).filter((name) => name !== '')) {
    const next = await Promise.all(found.map((folder) => namesLike(folder, part)));
    found = next.flat();
  }
  const there = await Promise.all(found.map(exists));
  return found.filter((_, at) => there[at] === true);
}

const exists = (path: string): Promise<boolean> => succeeds(lstat(systemPath(path)));

async function namesLike(folder: string, part: string): Promise<readonly string[]> {
  if (!part.includes(lost)) return [join(folder, part)];
  const names = await readdir(systemPath(folder), { encoding: 'buffer' }).catch(() => []);
  return names
    .map(nameFromBytes)
    .filter((name) => lossyName(name) === part)
    .map((name) => join(folder, name));
}

/**
 * Where files from outside of the folder of a submission lie in that of a task: under their own name, with as many of the
 * folders above it as tell them apart from each other and from what is `taken`.
 */
export function namesOutside(paths: readonly string[], taken: ReadonlySet<string>): ReadonlyMap<string, string> {
  const named = new Map<string, string>();
  let open = paths.map((path) => ({
    path,
    parts: path.split(sep).filter((part) => part !== '' && !part.endsWith(':')),
  }));
  for (let depth = 1; open.length > 0; depth++) {
    const wanted = Map.groupBy(open, ({ parts }) => parts.slice(-depth).join('/'));
    open = [];
    for (const [name, rivals] of wanted) {
      const free = rivals.length === 1 && !taken.has(name.split('/')[0] ?? name);
      for (const rival of rivals) {
        if (free || rival.parts.length <= depth) named.set(rival.path, name);
        else open.push(rival);
      }
    }
  }
  return named;
}
