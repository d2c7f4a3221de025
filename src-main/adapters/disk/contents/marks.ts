import { type BigIntStats, chmodSync, lstatSync, readdirSync, rmdirSync, statfsSync, unlinkSync } from 'node:fs';
import { statfs } from 'node:fs/promises';
import { nameFromBytes } from '../../../../shared/domain/file-names.ts';
import type { Marks } from '../../../ports/content-store.ts';
import { systemPath } from '../../../system-path.ts';

/** Linux counts the time of files in ticks of at most 10 ms. */
const tickMs = 11;

/**
 * ext2 to ext4, XFS and Btrfs, by the numbers of Linux's `magic.h`: with them no program can write to a file, or to its
 * memory, and leave the date of its last change as it was. On tmpfs it can.
 */
const tellingSystems = new Set([0xef53, 0x58465342, 0x9123683e]);

/**
 * Its number and the date of its last change. Files that were written in the same tick have the same date, and keep it when the
 * folders that they are in change places.
 */
export const markOf = ({ ino, ctimeNs }: BigIntStats): bigint => (ino << 64n) | ctimeNs;

export const tellsChanges = (folder: string): boolean => isTelling(statfsSync(folder).type);

const isTelling = (system: number): boolean => process.platform === 'linux' && tellingSystems.has(system);

/** For how long after a change of this file another one may have the same date. FAT counts in twos of seconds. */
export const sameDateMs = async (path: string): Promise<number> =>
  isTelling((await statfs(systemPath(path))).type) ? tickMs : 2_500;

/** So that whatever is written from now on has a later date than what was written before. */
export function waitForNextTick(): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, tickMs);
}

/** Asked once: for that moment the process has no mask. */
const usualMode = 0o777 & ~process.umask();

/** Makes sure that the folder of a task is one still, and closed to others as it was. */
export function takeBack(folder: string): void {
  const found = lstatSync(systemPath(folder));
  if (!found.isDirectory()) throw new Error(`${folder} is no folder any more`);
  if ((found.mode & 0o7777) !== 0o700) chmodSync(systemPath(folder), 0o700);
}

/** Removes all but files that are as they were marked, and the folders above them. Answers their marks. */
export function strip(root: string, marks: Marks): Marks {
  const kept = new Map<string, bigint>();
  const stripFolder = (folder: string, within: string): boolean => {
    // As new: the program may have forbidden to change it.
    if (within !== '') chmodSync(systemPath(folder), usualMode);
    let isEmpty = true;
    for (const entry of readdirSync(systemPath(folder), { encoding: 'buffer', withFileTypes: true })) {
      const path = `${within}${nameFromBytes(entry.name)}`;
      const place = systemPath(`${root}/${path}`);
      if (entry.isDirectory()) {
        if (stripFolder(`${root}/${path}`, `${path}/`)) isEmpty = false;
        else rmdirSync(place);
        continue;
      }
      const mark = marks.get(path);
      if (mark !== undefined && markOf(lstatSync(place, { bigint: true })) === mark) {
        kept.set(path, mark);
        isEmpty = false;
      } else unlinkSync(place);
    }
    return !isEmpty;
  };
  takeBack(root);
  stripFolder(root, '');
  return kept;
}
