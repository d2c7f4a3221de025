import { stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { toFsPath } from '../../../os/fs-path.ts';
import { nullIfOutOfReach } from '../../common/file-failure.ts';
import { statIfPresent } from './existence.ts';

/** Whether a disk is mounted at a path. Throws a FailureError if the path cannot be read; its parent may be unreadable, as on Windows. */
export async function isMountPoint(path: string): Promise<boolean> {
  const [pathStats, parentStats] = await Promise.all([
    statIfPresent(path),
    stat(toFsPath(dirname(path))).catch(nullIfOutOfReach(dirname(path))),
  ]);
  return pathStats !== null && pathStats.dev !== parentStats?.dev;
}

/** Where the disk of a folder, which need not exist yet, is mounted; undefined for the root. Skips unreadable levels. */
export async function mountPointOf(folder: string): Promise<string | undefined> {
  for (let path = folder; path !== dirname(path); path = dirname(path))
    if (await isMountPoint(path).catch(() => false)) return path;
  return undefined;
}
