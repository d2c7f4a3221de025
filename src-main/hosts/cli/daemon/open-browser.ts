import { spawn } from 'node:child_process';

type Environment = Readonly<Record<string, string | undefined>>;

/** Linux browsers that can show a page in its own window, without tabs or an address bar. */
const appModeBrowsers = ['google-chrome', 'chromium', 'microsoft-edge', 'brave-browser', 'vivaldi'];

/** Whether there is a desktop to show a browser on. */
export const hasDesktop = (env: Environment): boolean =>
  process.platform === 'darwin' || process.platform === 'win32' || Boolean(env['DISPLAY'] ?? env['WAYLAND_DISPLAY']);

/** Opens a page in the system browser. The URL is visible to all users of this machine. Resolves with false on failure. */
export function openInBrowser(page: string, env: Environment): Promise<boolean> {
  if (process.platform === 'darwin') return start('open', [page], env);
  if (process.platform === 'win32') return start('rundll32', ['url.dll,FileProtocolHandler', page], env);
  return start('xdg-open', [page], env);
}

/** Like {@link openInBrowser}, but in a separate app window if an installed browser supports that. */
export async function openInWindow(page: string, env: Environment): Promise<boolean> {
  if (process.platform === 'linux') {
    for (const browser of appModeBrowsers) if (await start(browser, [`--app=${page}`], env)) return true;
  }
  return openInBrowser(page, env);
}

function start(program: string, args: readonly string[], env: Environment): Promise<boolean> {
  const started = spawn(program, args, { stdio: 'ignore', detached: true, env });
  started.unref();
  return new Promise((resolve) => {
    started.once('spawn', () => resolve(true));
    started.once('error', () => resolve(false));
  });
}
