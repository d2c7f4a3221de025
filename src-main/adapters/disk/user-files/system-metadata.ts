/**
 * Passes a file's tags and access list on to another file on macOS and Windows, where `Attributes` does not hold them.
 * It blocks, and so runs in the file worker.
 */
import { closeSync, openSync } from 'node:fs';
import { dirname } from 'node:path';
import { toFsPath } from '../../../os/fs-path.ts';
import { toCPath } from '../../../os/libc.ts';
import { COPYFILE_ACL, COPYFILE_XATTR, DELETE_OK, type LibSystem, libSystem } from '../../../os/libsystem.ts';
import { hasFinderTags, hasOwnAccessListOnMac } from '../../../os/mac-metadata.ts';
import { copyAccessList, hasOwnAccessList, isDeleteDenied } from '../../../windows/access-control.ts';
import { copyFileAttributes, listStreams, readStream, writeStream } from '../../../windows/file-metadata.ts';
import { win32, type Win32 } from '../../../windows/win32.ts';
import { errorCode, isDiskFull, metadataLostError } from '../disk-failure.ts';
import { inspectPath } from './inspect-paths.ts';

/**
 * Later `sources` take precedence as a whole: nothing is merged, because macOS first clears the target's attributes.
 *
 * Throws if `to` lacks something that a source in its own folder has. That is the file which it replaces, and which proves that the
 * disk can store it. Undo copies may be on any disk, and get what fits there. The files are compared because the calls do not tell:
 * fcopyfile(3) succeeds if the access list is refused, and fails for attributes that only the system may set.
 */
export function copySystemMetadata(sources: readonly string[], to: string): void {
  if (process.platform !== 'darwin' && process.platform !== 'win32') return;
  const files = sources.filter(isFile);
  const from = files.at(-1);
  if (from === undefined || from === to || !isFile(to)) return;
  const sibling = files.findLast((file) => dirname(file) === dirname(to));
  if (process.platform === 'darwin') copyOnMac(from, sibling, to);
  else copyOnWindows(from, sibling, to);
}

/**
 * Whether macOS or Windows forbids deleting a file. Skein might then be unable to delete a hard link to it, or a file with
 * its access list.
 */
export function isUndeletable(path: string): boolean {
  try {
    libSystem()?.access(toCPath(path), DELETE_OK);
    return isDeleteDenied(path);
  } catch (error) {
    return ['EACCES', 'EPERM'].includes(errorCode(error));
  }
}

const isFile = (path: string): boolean => inspectPath(path)?.type === 'file';

/** Leaves out the file's flags: only root may set the one that shares and FAT disks report, and a locked copy could not be deleted. */
function copyOnMac(from: string, sibling: string | undefined, to: string): void {
  const mac = libSystem();
  if (mac !== null) {
    // One call for each part, because fcopyfile(3) stops at the first that fails.
    copyPart(mac, COPYFILE_XATTR, from, to);
    const listFrom = sibling ?? from;
    if (!isUndeletable(listFrom)) copyPart(mac, COPYFILE_ACL, listFrom, to);
  }
  if (sibling === from) requireKept(hasFinderTags, sibling, to);
  if (sibling !== undefined) requireKept(hasOwnAccessListOnMac, sibling, to);
}

function copyPart(mac: LibSystem, part: number, from: string, to: string): void {
  unlessRefused(() => {
    using files = new DisposableStack();
    const open = (path: string): number => files.adopt(openSync(toFsPath(path), 'r'), closeSync);
    mac.fcopyfile(open(from), open(to), null, part);
  });
}

function copyOnWindows(from: string, sibling: string | undefined, to: string): void {
  const windows = win32();
  if (windows !== null) {
    const hasAllStreams = copyStreams(windows, from, to);
    if (!hasAllStreams && sibling === from) throw metadataLostError(sibling);
  }
  // On Windows an access list includes what the file has inherited from its folder, so it fits no other folder, such as the undo store.
  if (sibling === undefined) return;
  if (windows !== null) copyFileAttributes(windows, sibling, to);
  if (!isUndeletable(sibling)) copyAccessList(sibling, to);
  requireKept(hasOwnAccessList, sibling, to);
}

/** Returns whether `to` has got all streams, apart from those that this user may not even read. */
function copyStreams(windows: Win32, from: string, to: string): boolean {
  const copied = listStreams(windows, from).filter((name) => {
    const content = unlessRefused(() => readStream(from, name));
    if (content !== undefined) unlessRefused(() => writeStream(to, name, content));
    return content !== undefined;
  });
  return copied.length === 0 || new Set(copied).isSubsetOf(new Set(listStreams(windows, to)));
}

/** Compares only whether there is any: a share may translate an access list, and add entries for the file's owner. */
function requireKept(hasMetadata: (path: string) => boolean, from: string, to: string): void {
  if (hasMetadata(from) && !hasMetadata(to)) throw metadataLostError(from);
}

/** Disks refuse metadata with all kinds of errors, so only those of a full or failing disk are thrown. */
function unlessRefused<Value>(attempt: () => Value): Value | undefined {
  try {
    return attempt();
  } catch (error) {
    if (isDiskFull(error) || errorCode(error) === 'EIO') throw error;
    return undefined;
  }
}
