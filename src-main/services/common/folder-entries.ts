import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { nameFromBytes } from '../../../shared/domain/file-name-encoding.ts';
import { toFsPath } from '../../os/fs-path.ts';

export interface FolderEntry {
  /** The path relative to the listed folder. */
  readonly path: string;
  readonly isFolder: boolean;
  readonly isFile: boolean;
}

/** Lists the sub-folder `within` of `folder`; the returned paths are prefixed with `within`. */
export async function listFolderEntries(folder: string, within = ''): Promise<readonly FolderEntry[]> {
  const entries = await readdir(toFsPath(join(folder, within)), { encoding: 'buffer', withFileTypes: true });
  return entries.map((entry) => ({
    path: `${within}${nameFromBytes(entry.name)}`,
    isFolder: entry.isDirectory(),
    isFile: entry.isFile(),
  }));
}
