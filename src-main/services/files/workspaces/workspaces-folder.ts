import { mkdir, realpath } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { Clock } from '../../../ports/clock.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import { succeeds } from '../../common/succeeds.ts';
import { Workspace } from './workspace.ts';
import { workspaceCacheOf } from '../../../os/workspace-cache.ts';
import { listOwn, moveTree } from '../../../os/own-folders.ts';

/**
 * Returns the folder for workspaces: `inHome`, unless its path has a space, as the default home on macOS does. Many Makefiles fail
 * in such a path, and a link does not help because they resolve it. Existing workspaces move along.
 */
export async function chooseWorkspacesFolder(inHome: string, store: ContentStore, clock: Clock): Promise<string> {
  const home = await realpath(dirname(inHome));
  const folder = workspaceCacheOf(home);
  if (!/\s/.test(home) || /\s/.test(folder)) return inHome;
  if (!(await succeeds(mkdir(folder, { recursive: true, mode: 0o700 })))) return inHome;
  for (const name of await listOwn(inHome).catch(() => [])) {
    // Installed packages often hold their absolute path.
    const move = async (): Promise<void> => {
      await moveTree(join(inHome, name), join(folder, name));
      await (await Workspace.open(join(folder, name), store, clock))?.forgetSetup();
    };
    if (!(await succeeds(move()))) return inHome;
  }
  return folder;
}
