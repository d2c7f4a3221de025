/** Expands globs on Windows, where Node's `glob` takes the folders of OneDrive for links and does not enter them. */
import { lstat, stat } from 'node:fs/promises';
import { join, matchesGlob, parse, resolve } from 'node:path';
import { listEntries, type ListedEntry } from '../../../os/list-entries.ts';
import { succeeds } from '../../common/succeeds.ts';
import { expandBraces } from './glob-matcher.ts';

interface GlobOptions {
  readonly cwd: string;
  /** Whether a folder that a wildcard has matched is left out. */
  readonly exclude: (path: string) => boolean;
}

const wildcardSyntax = /[*?[{]|[!@+]\(/;

/** Yields the matches, possibly more than once. As in Node's `glob`, wildcards skip hidden names and enter no links. */
export async function* windowsGlob(patterns: readonly string[], { cwd, exclude }: GlobOptions): AsyncGenerator<string> {
  const list = (folder: string): Promise<readonly ListedEntry[]> => listEntries(resolve(cwd, folder)).catch(() => []);
  const isFolder = async (path: string): Promise<boolean> =>
    (await stat(resolve(cwd, path)).catch(() => null))?.isDirectory() === true;

  /** The matches of `segments` below `path`. `listing` has its entries if they are known. */
  async function* below(
    path: string,
    segments: readonly string[],
    listing?: readonly ListedEntry[],
  ): AsyncGenerator<string> {
    const [segment, ...rest] = segments;
    if (segment === undefined) {
      if (await succeeds(lstat(resolve(cwd, path)))) yield path;
    } else if (segment === '' || segment === '.' || segment === '..') {
      if (await isFolder(path)) yield* below(join(path, segment), rest);
    } else if (segment === '**') {
      if (await isFolder(path)) yield* atAnyDepth(path, rest);
    } else if (listing === undefined && !wildcardSyntax.test(segment)) {
      yield* below(join(path, segment), rest);
    } else {
      for (const entry of listing ?? (await list(path))) {
        if (!matchesGlob(entry.name, segment)) continue;
        const child = join(path, entry.name);
        if (rest.length === 0) yield child;
        else if (entry.isFolder && !exclude(child)) yield* below(child, rest);
      }
    }
  }

  /** The matches of `segments` below `folder` and below each of its subfolders. */
  async function* atAnyDepth(folder: string, segments: readonly string[]): AsyncGenerator<string> {
    const listing = await list(folder);
    yield* below(folder, segments, listing);
    for (const entry of listing) {
      if (entry.name.startsWith('.')) continue;
      const child = join(folder, entry.name);
      if (entry.isFolder && !exclude(child)) yield* atAnyDepth(child, segments);
      else if (!entry.isFolder && segments.length === 0) yield child;
    }
  }

  for (const pattern of patterns.flatMap(expandBraces)) {
    const { root } = parse(pattern);
    yield* below(root || '.', pattern.slice(root.length).split(/[\\/]+/));
  }
}
