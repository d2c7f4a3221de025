/**
 * Removes stale ignored files from a worker's workspace. Ignored files are not sent with a project, so the submitter
 * lists those that were returned to the user and have since been changed, deleted or returned by another workspace.
 * Each item of that list is a `Drop`; see `projects/followed-files.ts`.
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

/** Returns the files that this workspace lacks, although another workspace has returned them to the user. */
export async function findMissingPaths(root: string, drops: readonly Drop[], files: UserFiles): Promise<string[]> {
  const paths = drops
    .filter(({ path, version }) => version !== undefined && isAllowedOnThisPlatform(path))
    .map(({ path }) => path);
  const stats = await files.inspect(paths.map((path) => join(root, path)));
  return paths.filter((_, index) => stats[index] === null);
}

export async function dropPaths(root: string, paths: readonly string[]): Promise<void> {
  for (const path of paths) {
    const absolute = join(root, path);
    // A command may have replaced a parent folder with a symlink that leads out of the workspace.
    if (isOwnPath(dirname(absolute))) await removeTree(absolute);
  }
}

const isAllowedOnThisPlatform = (path: string): boolean => sanitizePath(path, process.platform) === path;
