import { chmodSync, lstatSync, readdirSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';
import { nameFromBytes } from '../../../../shared/domain/file-name-encoding.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import type { SourceEntry } from '../../../ports/view-source.ts';

export interface SentEntry {
  readonly entry: SourceEntry;
  /** Whether `entry` is the submitter's, and not that of the local copy. */
  readonly isOriginal: boolean;
  /** Whether its mode on the disk was changed, and must be restored. */
  readonly isUnlocked: boolean;
}

/** Reads what was sent ahead, by its path from before the task. */
export class BackingFolder {
  readonly #root: string;
  readonly #originals: ReadonlyMap<string, SourceEntry> | undefined;

  constructor(root: string, originals: ReadonlyMap<string, SourceEntry> | undefined) {
    this.#root = root;
    this.#originals = originals;
  }

  /** The parent of `path` must be a folder that this method has returned, so no link is followed. */
  entry(path: string): SentEntry | null {
    const local = this.#localEntry(path);
    if (local === null) return null;
    // The server must be able to enter and change a folder whatever mode the task sees.
    const isUnlocked = local.type === 'folder' && (local.mode & 0o700) !== 0o700;
    if (isUnlocked) chmodSync(this.#fsPath(path), local.mode | 0o700);
    const original = this.#originals?.get(path);
    const isOriginal = original !== undefined && isCopyOf(original, local);
    return { entry: isOriginal ? original : local, isOriginal, isUnlocked };
  }

  names(path: string): string[] {
    return readdirSync(this.#fsPath(path), 'buffer').map(nameFromBytes);
  }

  #localEntry(path: string): SourceEntry | null {
    const stats = lstatSync(this.#fsPath(path), { bigint: true, throwIfNoEntry: false });
    if (stats === undefined) return null;
    const stat = {
      mode: Number(stats.mode) & 0o7777,
      bytes: Number(stats.size),
      device: stats.dev,
      inode: stats.ino,
      // The copy of a folder may lack subfolders, and 1 tells programs not to rely on the count.
      links: stats.isDirectory() ? 1 : Number(stats.nlink),
      modifiedNs: stats.mtimeNs,
      changedNs: stats.ctimeNs,
      version: '',
    };
    if (stats.isSymbolicLink())
      return { ...stat, type: 'link', target: nameFromBytes(readlinkSync(this.#fsPath(path), 'buffer')) };
    if (stats.isDirectory()) return { ...stat, type: 'folder' };
    return stats.isFile() ? { ...stat, type: 'file' } : null;
  }

  #fsPath(path: string): string | Buffer {
    return toFsPath(join(this.#root, path));
  }
}

function isCopyOf(original: SourceEntry, local: SourceEntry): boolean {
  if (original.type === 'link') return local.type === 'link' && local.target === original.target;
  return original.type === local.type && (local.type === 'folder' || original.bytes === local.bytes);
}
