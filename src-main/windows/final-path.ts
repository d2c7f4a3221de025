import { handleOf, win32 } from './win32.ts';

/** The longest path that Windows has, in UTF-16 units. */
const pathUnitsMax = 32_768;

/**
 * The path at which an open file is now, behind all links and junctions, as `realpath` would spell it. Null on other systems, and
 * if it cannot be found out.
 */
export function finalPathOf(descriptor: number): string | null {
  const api = win32();
  const handle = api && handleOf(descriptor);
  if (api === null || handle === null) return null;
  const path = Buffer.allocUnsafe(2 * pathUnitsMax);
  const units = api.GetFinalPathNameByHandleW(handle, path, pathUnitsMax, 0);
  if (units === 0 || units >= pathUnitsMax) return null;
  return path
    .toString('utf16le', 0, 2 * units)
    .replace(/^\\\\\?\\UNC\\/, '\\\\')
    .replace(/^\\\\\?\\/, '');
}
