import { chmodSync, lstatSync, readdirSync, readlinkSync } from 'node:fs';
import { join, posix } from 'node:path';
import { failureError } from '../../../../shared/domain/failure.ts';
import { nameFromBytes, readableName } from '../../../../shared/domain/file-name-encoding.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import type { FixedEntry, ViewRequest } from '../../../ports/file-view.ts';
import type { SourceEntry } from '../../../ports/view-source.ts';

export interface SentEntry {
  readonly entry: SourceEntry;
  /** Whether `entry` is the submitter's, and not that of the local copy. */
  readonly isOriginal: boolean;
  /** Whether its mode on the disk was changed, and must be restored. */
  readonly isUnlocked: boolean;
}

type BackingSettings = Pick<ViewRequest, 'backing' | 'taskFolder' | 'fixed' | 'originals'>;

/** Reads what was sent ahead, by its path from before the task. */
export class BackingFolder {
  readonly #settings: BackingSettings;
  readonly #fixed: Map<string, FixedEntry>;
  readonly #fixedNames = new Map<string, string[]>();

  constructor(settings: BackingSettings) {
    this.#settings = settings;
    this.#fixed = new Map(settings.fixed);
    if (settings.taskFolder !== undefined) this.#fixed.set(settings.taskFolder.path, { type: 'folder' });
    // The folders above are added while it is iterated.
    for (const path of this.#fixed.keys()) {
      if (path === '') continue;
      const folder = path.slice(0, Math.max(0, path.lastIndexOf('/')));
      this.#fixedNames.getOrInsert(folder, []).push(posix.basename(path));
      this.#fixed.set(folder, { type: 'folder' });
    }
  }

  localPathOf(path: string): string {
    const { backing, taskFolder } = this.#settings;
    const isInTaskFolder = taskFolder && (taskFolder.path === '' || `${path}/`.startsWith(`${taskFolder.path}/`));
    return isInTaskFolder ? join(taskFolder.local, path.slice(taskFolder.path.length)) : join(backing, path);
  }

  /** For an entry that counts as sent ahead. */
  isOnDisk(path: string): boolean {
    return !this.#fixed.has(path) || this.#localEntry(path) !== null;
  }

  isPinned(path: string): boolean {
    return (this.#fixed.get(path)?.type ?? 'link') !== 'link';
  }

  /** The parent of `path` must be a folder that this method has returned, so no link is followed. */
  entry(path: string): SentEntry | null {
    const local = this.#localEntry(path);
    const fixed = this.#fixed.get(path);
    // A link in the place of a mount point would lead the sandbox's helper to the files of this machine's owner.
    if (this.isPinned(path) && local !== null && local.type !== fixed?.type)
      throw failureError('bad-input', msg('files.nameNotAllowed', { name: readableName(`/${path}`) }));
    if (local === null) return fixed ? { entry: entryOf(fixed), isOriginal: false, isUnlocked: false } : null;
    // The server must be able to enter and change a folder whatever mode the task sees.
    const isUnlocked = local.type === 'folder' && (local.mode & 0o700) !== 0o700;
    if (isUnlocked) chmodSync(this.#fsPath(path), local.mode | 0o700);
    const original = this.#settings.originals?.get(path);
    const isOriginal = original !== undefined && isCopyOf(original, local);
    return { entry: isOriginal ? original : local, isOriginal, isUnlocked };
  }

  names(path: string): string[] {
    const onDisk = this.isOnDisk(path) ? readdirSync(this.#fsPath(path), 'buffer').map(nameFromBytes) : [];
    return [...onDisk, ...(this.#fixedNames.get(path) ?? [])];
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
    return toFsPath(this.localPathOf(path));
  }
}

function entryOf(fixed: FixedEntry): SourceEntry {
  const bytes = fixed.type === 'link' ? Buffer.byteLength(toFsPath(fixed.target)) : 0;
  const mode = fixed.type === 'link' ? 0o777 : 0o755;
  return { ...fixed, mode, bytes, device: 0n, inode: 0n, links: 1, modifiedNs: 0n, changedNs: 0n, version: '' };
}

function isCopyOf(original: SourceEntry, local: SourceEntry): boolean {
  if (original.type === 'link') return local.type === 'link' && local.target === original.target;
  return original.type === local.type && (local.type === 'folder' || original.bytes === local.bytes);
}
