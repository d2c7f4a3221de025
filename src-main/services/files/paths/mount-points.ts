import { stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { toFsPath } from '../../../os/fs-path.ts';
import { nullIfOutOfReach } from '../../common/file-failure.ts';
import { statIfPresent } from './existence.ts';

/** Throws a FailureError if the path itself cannot be read. Windows may allow that and deny its parent. */
export async function isMountPoint(path: string): Promise<boolean> {
  const [own, above] = await Promise.all([
    statIfPresent(path),
    stat(toFsPath(dirname(path))).catch(nullIfOutOfReach(dirname(path))),
  ]);
  return own !== null && own.dev !== above?.dev;
}

/** Where the disk of a folder, which need not exist yet, is mounted; undefined for the root. Skips unreadable levels. */
export async function mountPointOf(folder: string): Promise<string | undefined> {
  for (let path = folder; path !== dirname(path); path = dirname(path))
    if (await isMountPoint(path).catch(() => false)) return path;
  return undefined;
}
