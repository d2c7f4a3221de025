/**
 * A step of `updateMirror` that handles the folders of a workspace which the user's project no longer has. Removing
 * only their mirrored files would leave the ignored files in them behind.
 */
import { join, posix } from 'node:path';
import type { StagedEntry } from '../../../../shared/domain/task.ts';
import { removeTree } from '../../../os/own-folders.ts';
import { respellSync } from '../../../os/single-files.ts';
import { foldName } from '../manifests/portable-paths.ts';
import type { Mirrored } from './mirrored.ts';
import type { TreeIndex, TreeScan } from './tree-index.ts';

interface Comparison {
  readonly wanted: ReadonlyMap<string, StagedEntry>;
  readonly found: TreeScan['found'];
  readonly before: Mirrored;
  readonly index: TreeIndex;
}

/**
 * Renames the folders whose letter case the user has changed, and removes the folders that the user has deleted, with
 * all their contents. Returns whether it has changed anything. In that case, scan and call it again for the folders
 * inside a renamed one.
 */
export async function settleOldFolders(root: string, { wanted, found, before, index }: Comparison): Promise<boolean> {
  const isWantedFolder = (path: string): boolean => path === '.' || wanted.get(path)?.type === 'folder';
  const oldFolders: string[] = [];
  for (const [path, { type }] of found)
    if (type === 'folder' && !wanted.has(path) && isWantedFolder(posix.dirname(path))) oldFolders.push(path);
  if (oldFolders.length === 0) return false;

  const newFoldersByFoldedPath = new Map<string, string>();
  for (const [path, { type }] of wanted)
    if (type === 'folder' && !found.has(path)) newFoldersByFoldedPath.set(foldName(path), path);
  // An ignored folder was sent only for the files that `--input` named in it, so its absence does not mean that it was
  // deleted.
  const deleted = new Set(
    oldFolders.filter((path) => before.has(path) && (index.verdictOn(path)?.excludedBy ?? null) === null),
  );

  let hasChanged = false;
  for (const path of oldFolders) {
    const newPath = newFoldersByFoldedPath.get(foldName(path));
    if (newPath !== undefined && posix.dirname(newPath) === posix.dirname(path)) {
      respellSync(join(root, path), join(root, newPath));
      newFoldersByFoldedPath.delete(foldName(path));
      hasChanged = true;
    } else if (deleted.has(path)) {
      const isRemoved = await removeTree(join(root, path));
      if (isRemoved) hasChanged = true;
    }
  }
  return hasChanged;
}
