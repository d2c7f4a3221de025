/**
 * Adds Skein to the applications and to the menus of file managers. It claims no file type, because an app that does
 * becomes the default wherever the user has not chosen one, even for folders.
 */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import { app } from 'electron';
import { quoteShellCommand } from '../../../../shared/domain/shell-quote.ts';
import { t } from '../../../../shared/language/i18n.ts';
import { menuFiles, setMenuFile } from '../../desktop-menu-files.ts';
import { escapeValue, execLine, launchLines } from './desktop-entry.ts';
import { appExecutable, appIcon } from './installation.ts';

export async function writeMenuEntries(): Promise<void> {
  // The files of an AppImage exist only while it runs.
  const icon = join(app.getPath('userData'), 'icon.png');
  await writeFile(icon, await readFile(appIcon));
  const contents = entriesFor(appExecutable, escapeValue(icon));
  const packaged = await readFile(join('/usr/share', menuFiles.launcher), 'utf8').catch(() => '');
  for (const name of Object.keys(menuFiles) as (keyof typeof menuFiles)[]) {
    const isNeeded = name === 'launcher' ? !packaged.includes(appExecutable) : isInstalled(name);
    await setMenuFile(menuFiles[name], isNeeded ? contents[name] : null, process.env);
  }
}

/** Electron 41 would use `xdg-settings`, which does nothing on Xfce, and on GNOME can also assign HTML files. */
export async function handleInvitationLinks(): Promise<void> {
  await promisify(execFile)('xdg-mime', ['default', basename(menuFiles.launcher), 'x-scheme-handler/skein']);
}

const isInstalled = (program: string): boolean =>
  (process.env['PATH'] ?? '').split(':').some((folder) => existsSync(join(folder, program)));

function entriesFor(executable: string, icon: string): Record<keyof typeof menuFiles, string> {
  const application = `[Desktop Entry]\nType=Application\nName=Skein\nIcon=${icon}\n${launchLines(executable, '%U')}`;
  const script = `#!/bin/sh\nexec ${quoteShellCommand([executable])} -- "$@"\n`;
  return {
    launcher: `${application}Categories=Network;\nMimeType=x-scheme-handler/skein;\nStartupWMClass=net.skein.desktop\n`,
    thunar: application,
    dolphin: `[Desktop Entry]
Type=Service
MimeType=application/octet-stream;inode/directory;
TryExec=${escapeValue(executable)}
Actions=open;

[Desktop Action open]
Icon=${icon}
Name=${t('desktop.openWith')}
${execLine(executable, '%F')}
`,
    nemo: script,
    nautilus: script,
  };
}
