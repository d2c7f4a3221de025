/**
 * Removes stale ignored files from a worker's workspace. A submitter of release 0.8 sends no ignored files with a project, and lists
 * those that were returned to the user and have since changed. Each item of that list is a `Drop`.
 */
import { dirname, join } from 'node:path';
import type { StagedEntry } from '../../../../shared/domain/task.ts';
import type { Drop } from '../../../formats/followed-files.ts';
import { isOwnPath, removeTree } from '../../../os/own-folders.ts';
import type { UserFiles } from '../../../ports/user-files.ts';
import { hasVersion, likelyHash, readPaths } from '../history/read-paths.ts';
import { sanitizePath } from '../manifests/portable-paths.ts';

/**
 * Returns the paths among `drops` that exist in the workspace and differ from the user's version. Files that are `sent`
 * with the job are skipped, because the update of the workspace writes them anyway.
 */
export async function findStalePaths(
  root: string,
  drops: readonly Drop[],
  sent: readonly StagedEntry[],
  files: UserFiles,
): Promise<readonly string[]> {
  const sentFiles = new Set(sent.filter(({ type }) => type !== 'folder').map(({ path }) => path));
  const candidates = drops.filter(({ path }) => !sentFiles.has(path) && isAllowedOnThisPlatform(path));
  const stats = await files.inspect(candidates.map(({ path }) => join(root, path)));
  const present = candidates.filter((_, index) => stats[index] !== null);

  const withVersion = present.filter(({ version }) => version !== undefined);
  const found = await readPaths(
    files,
    withVersion.map(({ path }) => join(root, path)),
    (stat, index) => likelyHash(stat, [withVersion[index]?.version ?? null]),
  );
  const upToDate = new Set(
    withVersion.filter(({ version = null }, index) => found[index] && hasVersion(found[index], version)),
  );
  return present.filter((drop) => !upToDate.has(drop)).map(({ path }) => path);
}

export async function dropPaths(root: string, paths: readonly string[]): Promise<void> {
  for (const path of paths) {
    const absolute = join(root, path);
    // A command may have replaced a parent folder with a symlink that leads out of the workspace.
    if (isOwnPath(dirname(absolute))) await removeTree(absolute);
  }
}

const isAllowedOnThisPlatform = (path: string): boolean => sanitizePath(path, process.platform) === path;
