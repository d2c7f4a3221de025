import { readFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { isAbsolute, join, resolve } from 'node:path';

/** Returns the user's downloads folder: `XDG_DOWNLOAD_DIR` from `user-dirs.dirs`, or else `~/Downloads`. */
export async function downloadsFolder(
  env: Readonly<Record<string, string | undefined>> = process.env,
  home = homedir(),
): Promise<string> {
  const fallback = join(home, 'Downloads');
  const config = env['XDG_CONFIG_HOME'] ?? '';
  const file = join(isAbsolute(config) ? config : join(home, '.config'), 'user-dirs.dirs');
  const text = await readFile(file, 'utf8').catch(() => '');
  const configured = /^\s*XDG_DOWNLOAD_DIR="(.*)"\s*$/m.exec(text)?.[1]?.replace(/\\(.)/g, '$1') ?? '';
  const folder = configured.startsWith('$HOME/') ? join(home, configured.slice('$HOME/'.length)) : configured;
  // In `user-dirs.dirs`, the home folder itself means "none".
  return isAbsolute(folder) && resolve(folder) !== resolve(home) ? resolve(folder) : fallback;
}
