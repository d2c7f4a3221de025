/** The files by which Linux desktops offer the app. The app writes them, and `skein uninstall` removes them. */
import { existsSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { removeFile } from '../os/single-files.ts';

/** Relative to the user's data folder. Apart from `launcher`, each is named after the file manager that reads it. */
export const menuFiles = {
  launcher: 'applications/net.skein.desktop.desktop',
  thunar: 'Thunar/sendto/net.skein.desktop.desktop',
  dolphin: 'kio/servicemenus/net.skein.desktop.desktop',
  nemo: 'nemo/scripts/Skein',
  nautilus: 'nautilus/scripts/Skein',
} as const;

const marker = '# Written by Skein. Remove this line to keep your own changes.\n';

/** Writes one of the files, or removes it if `content` is null. A file that Skein did not write stays as it is. */
export async function setMenuFile(file: string, content: string | null, env: NodeJS.ProcessEnv): Promise<void> {
  const path = join(env['XDG_DATA_HOME'] || join(homedir(), '.local', 'share'), file);
  const before = existsSync(path) ? await readFile(path, 'utf8') : null;
  if (before !== null && !before.includes(marker)) return;
  if (content === null) return removeFile(path);
  await mkdir(dirname(path), { recursive: true });
  // Most file managers use only executable files.
  if (before !== content + marker) await writeFile(path, content + marker, { mode: 0o755 });
}
