/**
 * Detects SQLite databases that are open, or were when their program crashed. SQLite then keeps the latest changes in companion files,
 * and replacing or deleting only one of the files would corrupt the database.
 */
import { existsSync } from 'node:fs';
import { toFsPath } from '../../../os/fs-path.ts';
import { readHead } from '../../../os/own-layout.ts';

const companions = ['-wal', '-shm', '-journal'];

/** Whether `path` is an open database, or one of its companion files. */
export function isOpenDatabase(path: string): boolean {
  const suffix = companions.find((companion) => path.endsWith(companion));
  if (suffix !== undefined) return hasSqliteHeader(path.slice(0, -suffix.length));
  return companions.some((companion) => existsSync(toFsPath(path + companion))) && hasSqliteHeader(path);
}

function hasSqliteHeader(path: string): boolean {
  try {
    return readHead(path).startsWith('SQLite format 3\0');
  } catch {
    return false;
  }
}
