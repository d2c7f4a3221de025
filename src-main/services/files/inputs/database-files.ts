import { stat } from 'node:fs/promises';
import { toFsPath } from '../../../os/fs-path.ts';

/** Whether a file has one of the usual names of a database that programs update in place. */
export const isDatabaseName = (path: string): boolean => /\.(db3?|sqlite3?|duckdb)$/i.test(path);

/** Whether an SQLite database lacks commits that are only in its write-ahead log. */
export async function hasCommitsInLog(database: string): Promise<boolean> {
  const log = await stat(toFsPath(`${database}-wal`)).catch(() => null);
  return log !== null && log.size > 0;
}
