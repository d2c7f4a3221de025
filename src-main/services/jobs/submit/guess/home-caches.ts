/** Tells the user's paths in the home's hidden folders from those that a command means as a worker's cache. */
import { dirname, join } from 'node:path';
import { statIfPresent } from '../../../files/paths/existence.ts';
import { pathWithin } from '../../../files/paths/path-matching.ts';

/**
 * A worker keeps the hidden entries of a task's home as caches. One that exists here would give another result there, and a new
 * file in one of the user's folders is a result, except in `.cache`.
 */
export async function isWorkersCache(path: string, home: string): Promise<boolean> {
  if (pathWithin(home, path)?.startsWith('.') !== true) return false;
  const mayBeResult = dirname(path) !== home && pathWithin(join(home, '.cache'), path) === null;
  return (await statIfPresent(mayBeResult ? dirname(path) : path).catch(() => null)) === null;
}
