/** Repeats what a task has done to the hidden entries of the home in its view, where they are only links, to the entries themselves. */
import { randomBytes } from 'node:crypto';
import { cp, lstat } from 'node:fs/promises';
import { join } from 'node:path';
import { failureError, FailureError, ok, type Result } from '../../../../../../shared/domain/failure.ts';
import { readableName } from '../../../../../../shared/domain/file-name-encoding.ts';
import { msg } from '../../../../../../shared/language/msg.ts';
import { toFsPath } from '../../../../../os/fs-path.ts';
import { moveTree } from '../../../../../os/own-folders.ts';
import { moveIntoSharedFolder, removeFromSharedFolder } from '../../../../../os/shared-folders.ts';
import { removeFile, renameFile } from '../../../../../os/single-files.ts';
import { nullIfNotFound, readFailure } from '../../../../common/file-failure.ts';
import { succeeds } from '../../../../common/succeeds.ts';

/** Paths are relative to the home. */
export interface CacheChanges {
  /** `movedTo` is null if the entry has left the caches, and absent if it was deleted. */
  readonly removed: readonly { readonly path: string; readonly movedTo?: string | null }[];
  /** `local` has the new entry, with all that lies in it. */
  readonly created: readonly { readonly path: string; readonly local: string }[];
}

/**
 * A cache that cannot be kept is made again by a later task. The changes directly in the home are made in the process's
 * `HomeFolder`, which then shares them.
 */
export async function changeMemberCaches(
  { removed, created }: CacheChanges,
  caches: string,
  homeFolder: string,
): Promise<Result<void>> {
  const remove = async (path: string): Promise<void> =>
    path.includes('/') ? removeFromSharedFolder(caches, path) : removeFile(toFsPath(join(homeFolder, path)));
  const add = async (path: string, local: string): Promise<void> =>
    path.includes('/') ? moveIntoSharedFolder(local, caches, path) : moveTree(local, join(homeFolder, path));
  for (const { path } of removed) await succeeds(remove(path));
  for (const { path, local } of created) await succeeds(add(path, local));
  return ok(undefined);
}

/** These are the user's own files, so a change that cannot be made fails the task. */
export async function changeRealHome({ removed, created }: CacheChanges, home: string): Promise<Result<void>> {
  const replaced = new Set(created.map(({ path }) => path));
  try {
    // A task that deletes a link to a folder may not have meant to delete the folder's content.
    for (const { path, movedTo } of removed)
      if (movedTo === null || (await isFolder(join(home, path)))) throw unchanged(join(home, path));
    for (const { path, movedTo } of removed) {
      const from = toFsPath(join(home, path));
      if (typeof movedTo === 'string') await renameFile(from, toFsPath(join(home, movedTo)));
      else if (!replaced.has(path)) await removeFile(from);
    }
    for (const { path, local } of created) await copyInPlace(local, join(home, path));
    return ok(undefined);
  } catch (error) {
    return { ok: false, failure: error instanceof FailureError ? error.failure : readFailure(home, error) };
  }
}

const isFolder = async (path: string): Promise<boolean> =>
  (await lstat(toFsPath(path)).catch(nullIfNotFound(path)))?.isDirectory() === true;

const unchanged = (path: string): FailureError =>
  failureError(
    'precondition-failed',
    msg('run.hiddenEntryUnchanged', { path: readableName(path) }),
    msg('run.hiddenEntryUnchangedHint'),
  );

/** A file is replaced atomically. A folder is merged with one that another task has created meanwhile. */
async function copyInPlace(from: string, to: string): Promise<void> {
  const stats = await lstat(toFsPath(from)).catch(nullIfNotFound(from));
  // The view keeps no pipes and sockets.
  if (stats === null) return;
  const options = { recursive: true, verbatimSymlinks: true, preserveTimestamps: true };
  if (stats.isDirectory()) return cp(from, to, options);
  const temporary = `${to}.${randomBytes(4).toString('hex')}`;
  try {
    await cp(from, temporary, options);
    await renameFile(temporary, to);
  } finally {
    await removeFile(temporary);
  }
}
