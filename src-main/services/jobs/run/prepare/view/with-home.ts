import { readFileSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { thisOwner, toolVariables } from '../../../../../os/installed-tools.ts';
import type { FolderMount, HomeUse, ProcessRequest } from '../../../../../ports/process-runner.ts';
import { baseEnvironment } from '../../attempt/task-environment.ts';
import { accountsFile } from '../home/task-home.ts';

const xdgFolders = {
  XDG_CACHE_HOME: '.cache',
  XDG_CONFIG_HOME: '.config',
  XDG_DATA_HOME: '.local/share',
  XDG_STATE_HOME: '.local/state',
};

/**
 * Makes `home`, which is in a view, the process's home, unless the job has set its own. Without `use`, it would have had the real
 * one. `files` is a folder for what the process needs besides.
 */
export function withHome(
  request: ProcessRequest,
  home: string,
  use: HomeUse | undefined,
  files: string,
): ProcessRequest {
  if (request.env['HOME'] !== (use?.shownAt ?? baseEnvironment['HOME'])) return request;
  if (use === undefined) return { ...request, env: { ...realCacheVariables(), ...request.env, HOME: home } };

  const withAccount = (mount: FolderMount): FolderMount => {
    if (mount.path !== accountsFile || /[:\n]/.test(home)) return mount;
    const accounts = readFileSync(mount.folder, 'utf8').replace(`:${use.shownAt}:`, () => `:${home}:`);
    writeFileSync(join(files, 'passwd'), accounts);
    return { ...mount, folder: join(files, 'passwd') };
  };
  return { ...request, mounts: (request.mounts ?? []).map(withAccount), env: { ...request.env, HOME: home } };
}

/** Programs record these paths in the user's own caches, where that of a view would lead nowhere afterwards. */
function realCacheVariables(): Record<string, string> {
  const home = homedir();
  const xdg = Object.entries(xdgFolders).map(([name, path]) => [name, join(home, path)] as const);
  return { ...toolVariables(thisOwner(), home), ...Object.fromEntries(xdg) };
}
