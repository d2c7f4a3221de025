import { type BigIntStats, chmodSync, lstatSync, readdirSync, statfsSync } from 'node:fs';
import { statfs } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import type { FileFingerprints, FileToStore } from '../../../ports/content-store.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import { emptyFolderSync } from '../../../os/own-folders.ts';

/** Linux updates file timestamps in ticks of at most 10 ms. */
export const tickMs = 11;

/**
 * ext2 to ext4, XFS and Btrfs, by their numbers in Linux's `magic.h`. On these no process can write to a file, even
 * through a memory mapping, without changing its ctime. On tmpfs it can.
 */
const reliableFileSystems = new Set([0xef53, 0x58465342, 0x9123683e]);

/**
 * Combines a file's inode number and ctime. The ctime alone is not enough: files written in the same tick share it, and
 * keep it when their parent folders are swapped.
 */
export const changeMarkOf = ({ ino, ctimeNs }: BigIntStats): bigint => (ino << 64n) | ctimeNs;

export const hasReliableCtime = (path: string): boolean => isReliable(statfsSync(toFsPath(path)).type);

const isReliable = (system: number): boolean => process.platform === 'linux' && reliableFileSystems.has(system);

/**
 * How long after a change to this file a further change may get the same timestamp. FAT has a resolution of two
 * seconds.
 */
export const timestampResolutionMs = async (path: string): Promise<number> =>
  isReliable((await statfs(toFsPath(path))).type) ? tickMs : 2_500;

/** Waits until a further change to the file would give it a new timestamp. */
export async function untilChangesShow({ absolute, changedMs }: FileToStore): Promise<void> {
  const leftMs = (await timestampResolutionMs(absolute)) - Math.abs(Date.now() - changedMs);
  if (leftMs > 0) await sleep(leftMs);
}

/** Blocks for one tick, so that every later write gets a later timestamp than all earlier writes. */
export function waitForNextTick(): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, tickMs);
}

/** Computed once, because reading the umask briefly clears it. */
const defaultFolderMode = 0o777 & ~process.umask();

/** Checks that a task's folder is still a directory, and makes it private (0700) again. */
export function resetTaskFolderMode(folder: string): void {
  const found = lstatSync(toFsPath(folder));
  if (!found.isDirectory()) throw new Error(`${folder} is no longer a folder`);
  if ((found.mode & 0o7777) !== 0o700) chmodSync(toFsPath(folder), 0o700);
}

/**
 * Deletes everything except the files that still match their marks and the folders above them. Returns the marks of
 * those files.
 */
export function removeChangedFiles(root: string, marks: FileFingerprints): FileFingerprints {
  const unchanged = new Map<string, bigint>();
  const isUnchanged = (path: string): boolean => {
    const mark = marks.get(path);
    if (mark !== undefined && changeMarkOf(lstatSync(toFsPath(`${root}/${path}`), { bigint: true })) === mark)
      unchanged.set(path, mark);
    return unchanged.has(path);
  };
  resetTaskFolderMode(root);
  // Showing that a folder is Skein's costs more than seeing that it is empty.
  if (readdirSync(toFsPath(root)).length > 0) emptyFolderSync(root, isUnchanged, defaultFolderMode);
  return unchanged;
}
