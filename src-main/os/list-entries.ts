/**
 * Lists folders with the types that `lstat` would report. Windows lists every reparse point as a link, also the ordinary files and
 * folders that OneDrive and other cloud services keep.
 */
import type { Dirent } from 'node:fs';
import { lstat, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { nameFromBytes } from '../../shared/domain/file-name-encoding.ts';
import { toFsPath } from './fs-path.ts';

type EntryType = Pick<Dirent, 'isDirectory' | 'isFile' | 'isSymbolicLink'>;

export interface ListedEntry {
  readonly name: string;
  readonly isFolder: boolean;
  readonly isFile: boolean;
  readonly isLink: boolean;
}

/** Throws as `readdir` does. */
export async function listEntries(folder: string): Promise<readonly ListedEntry[]> {
  const listed = await readdir(toFsPath(folder), { encoding: 'buffer', withFileTypes: true });
  return Promise.all(listed.map((entry) => describeListed(folder, nameFromBytes(entry.name), entry)));
}

/** Describes one entry of a listing of `folder`. */
export async function describeListed(folder: string, name: string, listed: EntryType): Promise<ListedEntry> {
  const isDoubtful = process.platform === 'win32' && listed.isSymbolicLink();
  const type = isDoubtful ? await lstat(toFsPath(join(folder, name))).catch(() => listed) : listed;
  return { name, isFolder: type.isDirectory(), isFile: type.isFile(), isLink: type.isSymbolicLink() };
}
