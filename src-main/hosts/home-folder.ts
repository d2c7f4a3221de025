import { homedir } from 'node:os';
import { join } from 'node:path';
import { absolutePath } from './working-folder.ts';

/** The files in a home folder that both the node and the command line use. */
export const homeFiles = {
  /** Records the address of the control socket while the node runs. */
  control: 'control.json',
  /** On Windows, kept open by the node for as long as `control.json` is valid. */
  controlLock: 'control.lock',
  /** The token with which local clients authenticate to the web server, mode 0600. */
  apiToken: 'api-token',
  /** Output of a node that was started in the background. */
  log: 'node.log',
  /** Held by the one node process that runs on this home. */
  lock: 'node.lock',
  /** Records the web server's last port. */
  web: 'web.json',
  /** Records that start at login has been turned on or off. */
  autostart: '.skein-autostart.json',
} as const;

/**
 * The home folder to use: `option`, else `SKEIN_HOME`, else the platform's data folder. `XDG_DATA_HOME` is respected on
 * every platform.
 */
export function homeFolder(
  option: string | undefined,
  env: Readonly<Record<string, string | undefined>>,
  platform: NodeJS.Platform = process.platform,
  userHome: string = homedir(),
): string {
  const chosen = nonEmpty(option) ?? nonEmpty(env['SKEIN_HOME']);
  if (chosen !== undefined) return absolutePath(chosen);
  const xdgData = nonEmpty(env['XDG_DATA_HOME']);
  if (xdgData !== undefined) return absolutePath(join(xdgData, 'skein'));
  if (platform === 'darwin') return join(userHome, 'Library', 'Application Support', 'skein');
  if (platform === 'win32') return join(nonEmpty(env['LOCALAPPDATA']) ?? join(userHome, 'AppData', 'Local'), 'skein');
  return join(userHome, '.local', 'share', 'skein');
}

const nonEmpty = (text: string | undefined): string | undefined =>
  text === undefined || text === '' ? undefined : text;

/**
 * Flags that make the node's program act on a stopped home instead of running, since only it can read what is stored there.
 * It prints a failure as JSON on standard output.
 */
export const homeActions = {
  checkNames: '--check-names',
  checkDeparture: '--check-departure',
  deleteData: '--delete-data',
} as const;

/** Starts the desktop app at login on Linux. Relative to the user's configuration folder. */
export const desktopAutostartEntry = 'autostart/net.skein.desktop.desktop';
