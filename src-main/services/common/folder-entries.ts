import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { FailureError } from '../../../shared/domain/failure.ts';
import { nameFromBytes } from '../../../shared/domain/file-name-encoding.ts';
import { toFsPath } from '../../os/fs-path.ts';
import { readFailure } from './file-failure.ts';

export interface FolderEntry {
  /** The path relative to the listed folder. */
  readonly path: string;
  readonly isFolder: boolean;
  readonly isFile: boolean;
}

/**
 * Lists one of Skein's own folders. These are created on first use, so a missing one is empty. Throws a FailureError on
 * disk errors.
 */
export function listStateFolder(folder: string): Promise<readonly string[]> {
  return readdir(folder).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return [];
    throw new FailureError(readFailure(folder, error), { cause: error });
  });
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

/**
 * Lists a folder recursively, each folder before its contents. Unlike Node's `recursive` option, this handles non-UTF-8
 * names and never follows symlinks, which could form a cycle or lead to the whole disk.
 */
export async function* walkFolder(folder: string, within = ''): AsyncGenerator<FolderEntry> {
  for (const entry of await listFolderEntries(folder, within)) {
    yield entry;
    if (entry.isFolder) yield* walkFolder(folder, `${entry.path}/`);
  }
}
