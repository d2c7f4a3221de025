import { mkdir, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { toFsPath } from '../../../os/fs-path.ts';

const processUmask = process.umask();

/**
 * Creates a job's results folder and its missing parents, but never `existingAncestor` or a folder above it: if that has vanished, its
 * disk may be unplugged. This is not logged, so undo leaves these folders. Throws on file system errors.
 */
export async function createFolder(path: string, umask = processUmask, existingAncestor?: string): Promise<void> {
  if (path === existingAncestor || path === dirname(path)) return;
  const isFolder = async (): Promise<boolean> => (await stat(toFsPath(path)).catch(() => null))?.isDirectory() === true;
  if (await isFolder()) return;
  await createFolder(dirname(path), umask, existingAncestor);
  await mkdir(toFsPath(path), 0o777 & ~umask).catch(async (error: unknown) => {
    if (!(await isFolder())) throw error;
  });
}
