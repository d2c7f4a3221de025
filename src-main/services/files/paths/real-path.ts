import { realpath } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { nameFromBytes } from '../../../../shared/domain/file-name-encoding.ts';
import { toFsPath } from '../../../os/fs-path.ts';

/** Returns the real path; null for a missing path or a dangling or looping symlink. */
export async function realPath(path: string): Promise<string | null> {
  try {
    return nameFromBytes(await realpath(toFsPath(path), { encoding: 'buffer' }));
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT' || code === 'ELOOP' || code === 'ENOTDIR') return null;
    throw error;
  }
}

/** The real path of an absolute path whose last parts need not exist. */
export async function resolveExisting(path: string): Promise<string> {
  const real = await realPath(path);
  if (real !== null || path === dirname(path)) return real ?? path;
  return join(await resolveExisting(dirname(path)), basename(path));
}

/** The real path of a folder, or the given path if that cannot be found. */
export const realFolder = async (folder: string): Promise<string> =>
  (await realPath(folder).catch(() => null)) ?? folder;
