/** SQLite keeps a database's latest changes beside it while it is open, and after a crash. The files then only make sense together. */
import { existsSync } from 'node:fs';
import { toFsPath } from '../../../os/fs-path.ts';
import { readHead } from '../../../os/own-layout.ts';

const companions = ['-wal', '-shm', '-journal'];

/** Whether `path` is such a database, or one of its companions. */
export function isOpenDatabase(path: string): boolean {
  const suffix = companions.find((each) => path.endsWith(each));
  if (suffix !== undefined) return hasSqliteHeader(path.slice(0, -suffix.length));
  return companions.some((each) => existsSync(toFsPath(path + each))) && hasSqliteHeader(path);
}

function hasSqliteHeader(path: string): boolean {
  try {
    return readHead(path).startsWith('SQLite format 3\0');
  } catch {
    return false;
  }
}
