import { readFile } from 'node:fs/promises';
import { isAbsolute, join, resolve } from 'node:path';

export type Variables = Readonly<Record<string, string | undefined>>;

/** The folder that `user-dirs.dirs` gives for a purpose, such as `~/Schreibtisch` for `DESKTOP`. Null if it gives none. */
export async function xdgFolder(
  purpose: 'DESKTOP' | 'DOCUMENTS' | 'DOWNLOAD',
  env: Variables,
  home: string,
): Promise<string | null> {
  const config = env['XDG_CONFIG_HOME'] ?? '';
  const file = join(isAbsolute(config) ? config : join(home, '.config'), 'user-dirs.dirs');
  const text = await readFile(file, 'utf8').catch(() => '');
  const line = new RegExp(`^\\s*XDG_${purpose}_DIR="(.*)"\\s*$`, 'm');
  const configured = line.exec(text)?.[1]?.replace(/\\(.)/g, '$1') ?? '';
  const folder = configured.startsWith('$HOME/') ? join(home, configured.slice('$HOME/'.length)) : configured;
  // In `user-dirs.dirs`, the home folder itself means "none".
  return isAbsolute(folder) && resolve(folder) !== resolve(home) ? resolve(folder) : null;
}
