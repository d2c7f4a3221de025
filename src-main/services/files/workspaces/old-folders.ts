/** Deals with the folders of a workspace that its user's project no longer has. Removing their files would leave the ignored ones behind. */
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
 * Renames those whose letter case the user has changed, and removes whole those that they have deleted. Returns whether it has changed
 * anything. Call it again then, for the folders inside a renamed one.
 */
export async function settleOldFolders(root: string, { wanted, found, before, index }: Comparison): Promise<boolean> {
  const isKept = (path: string): boolean => path === '.' || wanted.get(path)?.type === 'folder';
  const old: string[] = [];
  for (const [path, { type }] of found)
    if (type === 'folder' && !wanted.has(path) && isKept(posix.dirname(path))) old.push(path);
  if (old.length === 0) return false;

  const spellings = new Map<string, string>();
  for (const [path, { type }] of wanted) if (type === 'folder' && !found.has(path)) spellings.set(foldName(path), path);
  // A folder that is ignored was sent only for the files that `--input` named in it.
  const deleted = new Set(old.filter((path) => before.has(path) && !index.isIgnored(path)));
  let hasChanged = false;
  for (const path of old) {
    const spelling = spellings.get(foldName(path));
    if (spelling !== undefined && posix.dirname(spelling) === posix.dirname(path)) {
      respellSync(join(root, path), join(root, spelling));
      spellings.delete(foldName(path));
      hasChanged = true;
    } else if (deleted.has(path) && (await removeTree(join(root, path)))) hasChanged = true;
  }
  return hasChanged;
}
