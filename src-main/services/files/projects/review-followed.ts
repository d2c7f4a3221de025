/** Compares the files that have come back into a project with what the user has there now. */
import { join } from 'node:path';
import { formatStamp } from '../../../../shared/domain/file-stamp.ts';
import type { FollowedFile } from '../../../formats/followed-files.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import type { FileStat } from '../../../ports/file-stats.ts';
import { isAt, readPaths } from '../history/read-paths.ts';
import { statEach } from '../paths/existence.ts';
import { parentsOf } from '../paths/relative-paths.ts';

export interface Review {
  /** The files whose record changes. Those with `isNew` need a drop. */
  readonly updates: readonly FollowedFile[];
  /** The files that the user has changed, now or earlier. */
  readonly changed: readonly string[];
}

/** `isInProject` tells the paths that no rule ignores. Every update of a workspace takes care of those. */
export async function reviewFollowed(
  root: string,
  known: ReadonlyMap<string, FollowedFile>,
  isInProject: (path: string) => boolean,
  store: ContentStore,
): Promise<Review> {
  const updates = new Map<string, FollowedFile>();
  const followed: FollowedFile[] = [];
  for (const file of known.values()) {
    if (file.version === undefined) continue;
    const mayBeIgnoredThere = file.version.type === 'folder' || file.isOutput === true;
    if (isInProject(file.path) && !mayBeIgnoredThere) updates.set(file.path, { path: file.path, serial: file.serial });
    else followed.push(file);
  }

  const statAll = (paths: readonly string[]) =>
    statEach(
      store.statReader,
      paths.map((path) => join(root, path)),
    );
  const stats = await statAll(followed.map(({ path }) => path));
  const deleted: string[] = [];
  const changed: string[] = [];
  for (const [index, file] of followed.entries()) {
    const stat = stats[index];
    if (!stat) deleted.push(file.path);
    else if (file.version?.type !== 'folder') {
      const now = await compare(root, file, stat, store);
      if (now !== file || now.isNew === true) updates.set(file.path, now);
      if (now.isChanged === true) changed.push(file.path);
    }
  }

  const parents = [...parentsOf(deleted)];
  const parentStats = await statAll(parents);
  const missing = new Set([...deleted, ...parents.filter((_, index) => !parentStats[index])]);
  // A deleted folder goes whole, which covers all that was in it.
  for (const path of missing) {
    const isInMissingFolder = path.includes('/') && missing.has(path.slice(0, path.lastIndexOf('/')));
    updates.set(path, isInMissingFolder ? { path } : { path, isNew: true });
  }
  return { updates: [...updates.values()], changed };
}

/** Returns `file` itself if nothing has happened to it. */
async function compare(root: string, file: FollowedFile, stat: FileStat, store: ContentStore): Promise<FollowedFile> {
  const { path, version = null } = file;
  const stamp = formatStamp(stat, 'contents');
  if (stamp === file.stamp) return file;
  const hasOtherSize = version?.type === 'file' && version.bytes !== stat.bytes;
  const [found] = hasOtherSize ? [] : await readPaths(store.userFiles, [join(root, path)]);
  const isChanged = found === undefined || !isAt(found, version);
  // A new tag or time alone is no reason to drop anything.
  const isNew = file.isNew === true || isChanged || file.isChanged === true;
  return { ...file, stamp: found?.stat?.isRacy === true && !isChanged ? undefined : stamp, isChanged, isNew };
}
