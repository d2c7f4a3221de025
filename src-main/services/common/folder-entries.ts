import { join } from 'node:path';
import { listEntries } from '../../os/list-entries.ts';

export interface FolderEntry {
  /** The path relative to the listed folder. */
  readonly path: string;
  readonly isFolder: boolean;
  readonly isFile: boolean;
}

/** Lists the sub-folder `within` of `folder`; the returned paths are prefixed with `within`. */
export async function listFolderEntries(folder: string, within = ''): Promise<readonly FolderEntry[]> {
  const entries = await listEntries(join(folder, within));
  return entries.map(({ name, isFolder, isFile }) => ({ path: `${within}${name}`, isFolder, isFile }));
}
