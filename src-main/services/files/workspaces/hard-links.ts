/**
 * Links a workspace's files as the user's are linked. A write to one name of a file changes all its names, so a link that only one
 * side has would give a command another result than it has locally.
 */
import { randomUUID } from 'node:crypto';
import { link } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { StagedEntry } from '../../../../shared/domain/task.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import { renameFile } from '../../../os/single-files.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import type { FileStat } from '../../../ports/file-stats.ts';
import { succeeds } from '../../common/succeeds.ts';
import { findHardLinks } from '../inputs/hard-links.ts';
import type { MirroredEntry } from './mirrored.ts';

export const linkGroupOf = (entry: StagedEntry | undefined): string | undefined =>
  entry?.type === 'file' ? entry.linkGroup : undefined;

/** The found files that share their inode with a path to which the user's file is not linked. They must be written anew. */
export async function findWrongLinks(
  root: string,
  found: ReadonlyMap<string, FileStat>,
  wanted: ReadonlyMap<string, StagedEntry>,
  { userFiles }: ContentStore,
): Promise<ReadonlySet<string>> {
  const groups = await findHardLinks(found, (path) => join(root, path), userFiles);
  const isWanted = (paths: readonly string[]): boolean => {
    const linkGroups = new Set(paths.map((path) => linkGroupOf(wanted.get(path))));
    return linkGroups.size === 1 && !linkGroups.has(undefined);
  };
  return new Set(groups.filter((paths) => !isWanted(paths)).flat());
}

/** Links the files of each link group, and updates their stamps in `mirrored`. On a disk without hard links they stay copies. */
export async function restoreLinks(
  root: string,
  mirrored: Map<string, MirroredEntry>,
  { statReader }: ContentStore,
): Promise<void> {
  const linked = mirrored.values().filter(({ entry }) => linkGroupOf(entry) !== undefined);
  for (const group of Map.groupBy(linked, ({ entry }) => linkGroupOf(entry)).values()) {
    // A file may have been given a later time so that a build notices it, and must not lose that.
    const newest = group.reduce((one, other) => (other.stamp.modifiedMs > one.stamp.modifiedMs ? other : one));
    const separate = group.filter(({ stamp }) => stamp.inode !== newest.stamp.inode);
    if (separate.length === 0) continue;
    for (const { entry } of separate) await replaceByLink(join(root, entry.path), join(root, newest.entry.path));

    const stamps = await statReader.stat(group.map(({ entry }) => join(root, entry.path)));
    for (const [index, { entry }] of group.entries()) {
      const stamp = stamps[index];
      if (stamp) mirrored.set(entry.path, { entry, stamp });
    }
  }
}

async function replaceByLink(path: string, source: string): Promise<void> {
  const temporary = toFsPath(join(dirname(path), `.skein-${randomUUID()}`));
  if (await succeeds(link(toFsPath(source), temporary))) await renameFile(temporary, toFsPath(path));
}
