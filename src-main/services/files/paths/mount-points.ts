import { stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { toFsPath } from '../../../os/fs-path.ts';

export async function isMountPoint(path: string): Promise<boolean> {
  const [own, above] = await Promise.all(
    [path, dirname(path)].map((each) => stat(toFsPath(each)).catch(() => undefined)),
  );
  return own !== undefined && own.dev !== above?.dev;
}

/** Where the disk of a folder, which need not exist yet, is mounted; undefined for the root. */
export async function mountPointOf(folder: string): Promise<string | undefined> {
  for (let path = folder; path !== dirname(path); path = dirname(path)) if (await isMountPoint(path)) return path;
  return undefined;
}
