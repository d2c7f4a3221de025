/** Removes from a workspace what its user has changed, deleted or got from elsewhere since it came back. */
import { dirname, join } from 'node:path';
import type { StagedEntry } from '../../../../shared/domain/task.ts';
import type { Drop } from '../../../formats/followed-files.ts';
import { isOwnPath, removeTree } from '../../../os/own-folders.ts';
import type { UserFiles } from '../../../ports/user-files.ts';
import { isAt, likelyHash, readPaths } from '../history/read-paths.ts';
import { sanitizePath } from '../manifests/portable-paths.ts';

/** The files that are `sent` are left to the update. */
export async function findStalePaths(
  root: string,
  drops: readonly Drop[],
  sent: readonly StagedEntry[],
  files: UserFiles,
): Promise<readonly string[]> {
  const sentFiles = new Set(sent.flatMap(({ type, path }) => (type === 'folder' ? [] : path)));
  const open = drops.filter(({ path }) => !sentFiles.has(path) && sanitizePath(path, process.platform) === path);
  const stats = await files.inspect(open.map(({ path }) => join(root, path)));
  const present = open.filter((_, index) => stats[index] !== null);

  const compared = present.filter(({ version }) => version !== undefined);
  const found = await readPaths(
    files,
    compared.map(({ path }) => join(root, path)),
    (stat, index) => likelyHash(stat, [compared[index]?.version ?? null]),
  );
  const current = new Set(compared.filter(({ version = null }, index) => found[index] && isAt(found[index], version)));
  return present.filter((drop) => !current.has(drop)).map(({ path }) => path);
}

/** The files that have come back from elsewhere, and that the user has but this workspace has not. */
export async function findMissingPaths(root: string, drops: readonly Drop[], files: UserFiles): Promise<string[]> {
  const paths = drops
    .filter(({ path, version }) => version !== undefined && sanitizePath(path, process.platform) === path)
    .map(({ path }) => path);
  const stats = await files.inspect(paths.map((path) => join(root, path)));
  return paths.filter((_, index) => stats[index] === null);
}

export async function dropPaths(root: string, paths: readonly string[]): Promise<void> {
  // A command may have left a link anywhere.
  for (const path of paths) if (isOwnPath(dirname(join(root, path)))) await removeTree(join(root, path));
}
