/** Decides at which paths a sandbox may show a task's folder. They come from another machine. */
import { posix } from 'node:path';
import { isWithin } from './sandbox-tool-mounts.ts';

const pathsMax = 8;
/** Linux's limits, with room for the prefix under which bubblewrap builds its root. */
const pathBytesMax = 3_000;
const nameBytesMax = 255;
const scratch = '/tmp';

const isPlainPath = (path: string): boolean =>
  path.startsWith('/') &&
  !path.endsWith('/') &&
  posix.normalize(path) === path &&
  path.isWellFormed() &&
  !path.includes('\0') &&
  Buffer.byteLength(path) <= pathBytesMax &&
  path.split('/').every((name) => Buffer.byteLength(name) <= nameBytesMax);

const overlaps = (one: string, other: string): boolean => isWithin(one, other) || isWithin(other, one);

/**
 * Those of `wanted` that neither cover nor lie in any of the `occupied` paths, or each other. The first is the task's own path,
 * without which the others are of no use.
 */
export function freePathsAmong(wanted: readonly string[], occupied: readonly string[]): readonly string[] {
  const free: string[] = [];
  for (const path of wanted.slice(0, pathsMax)) {
    const isFree = isPlainPath(path) && path !== scratch && ![...occupied, ...free].some((it) => overlaps(path, it));
    if (isFree) free.push(path);
    else if (free.length === 0) break;
  }
  return free;
}

/** The folders directly in `/tmp` or `/var/tmp` that lead to these paths. They must be read-only, or a write to `..` would vanish. */
export const parentsInScratch = (paths: readonly string[]): readonly string[] => [
  ...new Set(paths.flatMap((path) => /^(?:\/var)?\/tmp\/[^/]+(?=\/)/.exec(path) ?? [])),
];
