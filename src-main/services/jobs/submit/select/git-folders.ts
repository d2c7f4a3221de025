/** Selects a project's `.git` folders when `--input` asks for them, in a form that works on a worker. */
import { readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { toFsPath } from '../../../../os/fs-path.ts';
import type { ContentStore } from '../../../../ports/content-store.ts';
import { type SelectedEntry, type SelectedFile, toEntries } from '../../../files/inputs/folder-walk.ts';
import { gitFoldersOf } from '../../../files/inputs/ignore-rules.ts';
import { scanTree } from '../../../files/workspaces/scan-tree.ts';
import { generatedFile } from './handed-files.ts';

/** The paths in a git folder that belong to other work trees, or only point to them. */
const ofOtherWorkTrees = /^(modules|worktrees|commondir|gitdir|locked)(\/|$)/;
/** The paths of which each linked work tree has its own version, according to gitrepository-layout(5). */
const perWorkTree =
  /^([A-Z_]+$|index$|config\.worktree$|logs\/HEAD$|info\/sparse-checkout$|rebase-|sequencer|refs\/(bisect|worktree|rewritten))/;

/**
 * Returns a self-contained `.git` folder for each of these paths below `root`. In a submodule or a linked work tree, `.git` is only a
 * file that points elsewhere on this machine. Throws a FailureError.
 */
export async function selectGitFolders(
  root: string,
  dotGits: readonly string[],
  store: ContentStore,
): Promise<readonly SelectedEntry[]> {
  const list = async (folder: string, skips: readonly RegExp[]): Promise<SelectedEntry[]> => {
    const override = (path: string): boolean => !skips.some((pattern) => pattern.test(path));
    const { found } = await scanTree(folder, {
      statReader: store.statReader,
      ignore: { exclude: [], git: [] },
      override,
    });
    return toEntries(folder, found);
  };
  const selected = new Map<string, SelectedEntry>();
  for (const dotGit of dotGits) {
    const { own, common } = gitFoldersOf(dirname(join(root, dotGit)));
    const entries = [
      ...(own === common ? [] : await list(common, [ofOtherWorkTrees, perWorkTree])),
      ...(await list(own, [ofOtherWorkTrees])),
    ];
    for (const entry of entries) {
      const path = `${dotGit}/${entry.path}`;
      const isConfig = entry.type === 'file' && /^config(\.worktree)?$/.test(entry.path);
      selected.set(path, { ...(isConfig ? await withoutWorkTreePath(entry) : entry), path });
    }
  }
  return [...selected.values()];
}

/** Removes `worktree` and `bare = true` from a git config, because they describe the layout on this machine. */
async function withoutWorkTreePath(config: SelectedFile): Promise<SelectedFile> {
  const original = await readFile(toFsPath(config.absolute), 'latin1');
  const text = original.replace(/^\s*(worktree\s*=.*|bare\s*=\s*true\s*)$/gim, '');
  if (text === original) return config;
  return { ...generatedFile(config.path, Buffer.from(text, 'latin1')), mode: config.mode };
}
