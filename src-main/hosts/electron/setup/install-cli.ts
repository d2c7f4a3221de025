/** “Install the command line”: makes the bundled `skein` available in terminals. */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, readlink, symlink } from 'node:fs/promises';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { t } from '../../../../shared/language/i18n.ts';
import { headlessPackage } from './installation.ts';
import { removeFile } from '../../../os/single-files.ts';

const run = promisify(execFile);

const linkFolder = (): string => (process.platform === 'darwin' ? '/usr/local/bin' : join(homedir(), '.local', 'bin'));
const isBundledLauncher = (path: string | null): boolean =>
  /\/(resources\/skein|skein-runtime)\/skein$/i.test(path ?? '');

/** Paths go in as arguments, so that none is read as AppleScript or shell code. */
const linkAsAdministrator = `on run {launcher, link, folderPath}
do shell script "mkdir -p " & quoted form of folderPath & " && ln -sfn " & quoted form of launcher & " " & quoted form of link with administrator privileges
end run`;

/**
 * Edits the registry directly, because .NET's setter would permanently expand the %VARIABLES% in the user's Path. The
 * last line only notifies running programs that the environment has changed.
 */
const addToPath = `$ErrorActionPreference = 'Stop'
$key = [Microsoft.Win32.Registry]::CurrentUser.CreateSubKey('Environment')
$folders = @($key.GetValue('Path', '', 'DoNotExpandEnvironmentNames') -split ';' -ne '')
if ($folders -notcontains $env:SKEIN_FOLDER) { $key.SetValue('Path', (($folders + $env:SKEIN_FOLDER) -join ';'), 'ExpandString') }
[Environment]::SetEnvironmentVariable('SKEIN_FOLDER', [NullString]::Value, 'User')`;

/** Returns what the user should do next. `path` is the PATH of the user's shell. */
export async function installCommand(path: string): Promise<string> {
  const { launcher } = await headlessPackage();
  if (launcher === null) throw new Error(t('desktop.cliInCheckout'));
  const ready = t('desktop.cliTryIt');
  if (process.platform === 'win32') {
    const env = { ...process.env, SKEIN_FOLDER: dirname(launcher) };
    await run('powershell.exe', ['-NoProfile', '-NonInteractive', '-Command', addToPath], { env, windowsHide: true });
    return ready;
  }
  const folder = linkFolder();
  await link(launcher, join(folder, 'skein'));
  return path.split(':').includes(folder) ? ready : t('desktop.cliAddToPath', { folder });
}

async function link(launcher: string, path: string): Promise<void> {
  const target = await readlink(path).catch(() => null);
  if (target === launcher) return;
  // A dangling link, or one to another copy of the app, may be replaced.
  if (existsSync(path) && !isBundledLauncher(target)) throw new Error(t('desktop.cliPathTaken', { path }));
  try {
    await mkdir(dirname(path), { recursive: true });
    await removeFile(path);
    await symlink(launcher, path);
  } catch (error) {
    if (process.platform !== 'darwin') throw error;
    await run('/usr/bin/osascript', ['-e', linkAsAdministrator, launcher, path, dirname(path)]);
  }
}

/** Points a link to another copy of the app at this one. It asks for no password, and so may fail on macOS. */
export async function repairCommandLink(): Promise<void> {
  const path = join(linkFolder(), 'skein');
  const target = await readlink(path).catch(() => null);
  const launcher = isBundledLauncher(target) ? (await headlessPackage()).launcher : null;
  if (launcher === null || launcher === target) return;
  await removeFile(path);
  await symlink(launcher, path);
}
