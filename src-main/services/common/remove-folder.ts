import { chmod, lstat, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { toFsPath } from '../../os/fs-path.ts';
import { listFolderEntries } from './folder-entries.ts';

/** The unit of `stat`'s `blocks` field. */
const blockBytes = 512;

/** Removes a folder recursively, even if a task made parts of it read-only. */
export async function removeTree(folder: string): Promise<void> {
  try {
    await rm(folder, { recursive: true, force: true });
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code !== 'EACCES' && code !== 'EPERM' && code !== 'ENOTEMPTY') throw error;
    await makeWritable(folder);
    await rm(folder, { recursive: true, force: true, maxRetries: 5 });
  }
}

/** Removes a folder as `removeTree` does, and returns the disk space that its files used. */
export async function removeFolder(folder: string): Promise<number> {
  const bytes = await folderDiskUsage(folder);
  await removeTree(folder);
  return bytes;
}

/** The disk space used by a folder's contents, in bytes. */
export async function folderDiskUsage(folder: string): Promise<number> {
  const entries = await listFolderEntries(folder).catch(() => []);
  const found = await Promise.all(entries.map(({ path }) => lstat(toFsPath(join(folder, path))).catch(() => null)));
  const inner = entries.filter(({ isFolder }) => isFolder);
  const sizes = found.map((file) => (file?.blocks ?? 0) * blockBytes);
  for (const { path } of inner) sizes.push(await folderDiskUsage(join(folder, path)));
  return sizes.reduce((sum, size) => sum + size, 0);
}

/**
 * Makes all folders in a tree writable, since only folder permissions block removal. Symlinks are not followed. A
 * failed `rm` keeps deleting for a while, so entries that vanish meanwhile are ignored.
 */
async function makeWritable(folder: string): Promise<void> {
  await chmod(toFsPath(folder), 0o700).catch(unlessGone);
  const entries = await listFolderEntries(folder).catch(unlessGone);
  for (const { path, isFolder } of entries ?? []) if (isFolder) await makeWritable(join(folder, path));
}

function unlessGone(error: NodeJS.ErrnoException): null {
  if (error.code === 'ENOENT') return null;
  throw error;
}
