import { mkdir, realpath } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { Clock } from '../../../ports/clock.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import { succeeds } from '../../common/succeeds.ts';
import { Workspace } from './workspace.ts';
import { workspaceCacheOf } from '../../../os/workspace-cache.ts';
import { listOwn, moveTree } from '../../../os/own-folders.ts';

/**
 * Chooses the folder for this node's workspaces when it starts. That is `inHome`, unless its path has a space, as the
 * default home on macOS does. Many Makefiles fail in such a path, and a symlink does not help because they resolve it.
 * In that case a cache folder is used, and existing workspaces are moved there.
 */
export async function chooseWorkspacesFolder(inHome: string, store: ContentStore, clock: Clock): Promise<string> {
  const home = await realpath(dirname(inHome));
  const folder = workspaceCacheOf(home);
  if (!/\s/.test(home) || /\s/.test(folder)) return inHome;
  if (!(await succeeds(mkdir(folder, { recursive: true, mode: 0o700 })))) return inHome;

  for (const name of await listOwn(inHome).catch(() => [])) {
    const move = async (): Promise<void> => {
      await moveTree(join(inHome, name), join(folder, name));
      const workspace = await Workspace.open(join(folder, name), store, clock);
      // Installed packages often contain their absolute path, so they must be installed again.
      await workspace?.forgetSetup();
    };
    if (!(await succeeds(move()))) return inHome;
  }
  return folder;
}
