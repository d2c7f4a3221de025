/** SQLite keeps a database's latest changes beside it while it is open, and after a crash. The files then only make sense together. */
import { lstat } from 'node:fs/promises';
import { toFsPath } from '../../../os/fs-path.ts';
import { readHead } from '../../../os/own-layout.ts';
import { succeeds } from '../../common/succeeds.ts';

const companions = ['-wal', '-shm', '-journal'];

/** Whether `path` is such a database, or one of its companions. */
export async function isOpenDatabase(path: string): Promise<boolean> {
  const suffix = companions.find((each) => path.endsWith(each));
  const others = suffix === undefined ? companions.map((each) => path + each) : [path.slice(0, -suffix.length)];
  for (const other of others)
    if (await succeeds(lstat(toFsPath(other)))) return hasSqliteHeader(suffix === undefined ? path : other);
  return false;
}

function hasSqliteHeader(path: string): boolean {
  try {
    return readHead(path).startsWith('SQLite format 3\0');
  } catch {
    return false;
  }
}
