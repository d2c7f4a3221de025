import { mkdir, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { toFsPath } from '../../../os/fs-path.ts';

const ownUmask = process.umask();

/** Creates the missing levels of a job's folder below `known`. Undo leaves them. Throws on file system errors. */
export async function createFolder(path: string, umask = ownUmask, known?: string): Promise<void> {
  if (path === known || path === dirname(path)) return;
  const isThere = async (): Promise<boolean> => (await stat(toFsPath(path)).catch(() => null))?.isDirectory() === true;
  if (await isThere()) return;
  await createFolder(dirname(path), umask, known);
  await mkdir(toFsPath(path), 0o777 & ~umask).catch(async (error: unknown) => {
    if (!(await isThere())) throw error;
  });
}
