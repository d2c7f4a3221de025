/**
 * Before a project is submitted, compares the ignored files that tasks have returned with the files that are in the
 * user's folder now. `followed-files.ts` turns the differences into drops for the workspaces.
 */
import { join } from 'node:path';
import { formatStamp } from '../../../../shared/domain/file-stamp.ts';
import type { FollowedFile } from '../../../formats/followed-files.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import type { FileStat } from '../../../ports/file-stats.ts';
import { hasVersion, readPaths } from '../history/read-paths.ts';
import { statEach } from '../paths/existence.ts';
import { parentsOf } from '../paths/relative-paths.ts';

export interface Review {
  /** The files whose record changes. Those with `isNew` need a drop. */
  readonly updates: readonly FollowedFile[];
  /** The files that the user has changed, now or earlier. */
  readonly changed: readonly string[];
}

/**
 * `isInProject` is true for paths that no rule ignores. Such files no longer need to be followed, because they are sent
 * with every job.
 */
export async function reviewFollowed(
  root: string,
  records: ReadonlyMap<string, FollowedFile>,
  isInProject: (path: string) => boolean,
  store: ContentStore,
): Promise<Review> {
  const updates = new Map<string, FollowedFile>();
  const followed: FollowedFile[] = [];
  for (const file of records.values()) {
    if (file.version === undefined) continue;
    const mayBeIgnoredInWorkspace = file.version.type === 'folder' || file.isOutput === true;
    if (isInProject(file.path) && !mayBeIgnoredInWorkspace)
      updates.set(file.path, { path: file.path, serial: file.serial });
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
      const updated = await compareWithDisk(root, file, stat, store);
      if (updated !== file || updated.isNew === true) updates.set(file.path, updated);
      if (updated.isChanged === true) changed.push(file.path);
    }
  }

  const parents = [...parentsOf(deleted)];
  const parentStats = await statAll(parents);
  const missing = new Set([...deleted, ...parents.filter((_, index) => !parentStats[index])]);
  // One drop removes a deleted folder with all its contents, so the paths inside it need none.
  for (const path of missing) {
    const isInMissingFolder = path.includes('/') && missing.has(path.slice(0, path.lastIndexOf('/')));
    updates.set(path, isInMissingFolder ? { path } : { path, isNew: true });
  }
  return { updates: [...updates.values()], changed };
}

/** Returns the updated record of a followed file, or `file` itself if its stat is unchanged. */
async function compareWithDisk(
  root: string,
  file: FollowedFile,
  stat: FileStat,
  store: ContentStore,
): Promise<FollowedFile> {
  const { path, version = null } = file;
  const stamp = formatStamp(stat, 'contents');
  if (stamp === file.stamp) return file;

  const hasOtherSize = version?.type === 'file' && version.bytes !== stat.bytes;
  const [found] = hasOtherSize ? [] : await readPaths(store.userFiles, [join(root, path)]);
  const isChanged = found === undefined || !hasVersion(found, version);
  // A change of only the file's metadata, such as a tag or a time, needs no drop.
  const isNew = file.isNew === true || isChanged || file.isChanged === true;
  // A file that was written a moment ago can change again without a new stamp, so the next review must read it again.
  const mustReadAgain = found?.stat?.isRacy === true && !isChanged;
  return { ...file, stamp: mustReadAgain ? undefined : stamp, isChanged, isNew };
}
