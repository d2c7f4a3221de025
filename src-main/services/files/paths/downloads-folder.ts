import { homedir } from 'node:os';
import { join } from 'node:path';
import { xdgFolder, type Variables } from './xdg-folders.ts';

/** Returns the user's downloads folder: `XDG_DOWNLOAD_DIR` from `user-dirs.dirs`, or else `~/Downloads`. */
export const downloadsFolder = async (env: Variables = process.env, home = homedir()): Promise<string> =>
  (await xdgFolder('DOWNLOAD', env, home)) ?? join(home, 'Downloads');
