/**
 * Renames that never overwrite a file which another program has just saved. Node has no API for them, so they use
 * system calls directly.
 */
import { linkSync, lstatSync } from 'node:fs';
import { toNamespacedPath } from 'node:path';
import { toFsPath } from '../../../os/fs-path.ts';
import { AT_FDCWD, RENAME_EXCHANGE, RENAME_NOREPLACE, sharedLibc, toCPath } from '../../../os/libc.ts';
import { removeFileSync, renameFileSync } from '../../../os/single-files.ts';
import { win32 } from '../../../windows/win32.ts';

const renameWithFlags = (from: string, to: string, flags: number): boolean =>
  sharedLibc()?.renameat2(AT_FDCWD, toCPath(from), AT_FDCWD, toCPath(to), flags) === 0;

/** Swaps two files atomically. Returns false, with nothing changed, if that fails. Only some Linux file systems support it. */
export const exchange = (one: string, other: string): boolean => renameWithFlags(one, other, RENAME_EXCHANGE);

/** Renames a file or link. Returns false, with nothing changed, if `to` exists. With `mayLink`, a crash may leave both names. */
export function renameIfFree(from: string, to: string, { mayLink = false } = {}): boolean {
  if (renameWithFlags(from, to, RENAME_NOREPLACE)) return true;
  if (win32()?.MoveFileExW(toNamespacedPath(from), toNamespacedPath(to), 0)) return true;
  if (mayLink && renameByLink(from, to)) return true;
  // The calls above do not report why they failed. On a disk that supports none of them, a check before the rename is the best there is.
  if (lstatSync(toFsPath(to), { throwIfNoEntry: false }) !== undefined) return false;
  renameFileSync(toFsPath(from), toFsPath(to));
  return true;
}

/** Renames by linking the new name and deleting the old one. Unlike a rename, a hard link never replaces a file. */
function renameByLink(from: string, to: string): boolean {
  // Windows could delete neither name of a file that is open, and macOS would link the target of a symbolic link.
  if (process.platform === 'win32' || !lstatSync(toFsPath(from)).isFile()) return false;
  try {
    linkSync(toFsPath(from), toFsPath(to));
  } catch {
    return false;
  }
  try {
    removeFileSync(toFsPath(from));
    return true;
  } catch (error) {
    removeFileSync(toFsPath(to));
    throw error;
  }
}
