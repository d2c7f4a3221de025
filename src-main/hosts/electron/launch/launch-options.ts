import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { homeFolder } from '../../home-folder.ts';
import { extractNodeFlags, nodeFlags } from '../../node-flags.ts';
import { absolutePath } from '../../working-folder.ts';
import { findInvitationLink } from './deep-link.ts';

/** The action that a launch of the app requests. A second instance sends it to the running one. */
export interface LaunchRequest {
  readonly invitation: string | null;
  /** The files and folders to open, as absolute paths. */
  readonly paths: readonly string[];
  /** `--hidden`: only the tray icon, as at login. */
  readonly isHidden: boolean;
  /** `--quit`: the running instance exits and leaves the node alone. For installers. */
  readonly isQuit: boolean;
}

/** Only shows the window. */
export const plainLaunch: LaunchRequest = { invitation: null, paths: [], isHidden: false, isQuit: false };

export interface AppLaunchOptions extends LaunchRequest {
  readonly home: string;
  /** Whether `home` is this user's home when neither `--home` nor `SKEIN_HOME` is given. */
  readonly isDefaultHome: boolean;
  readonly nodeFlags: readonly string[];
}

/** Unknown flags are ignored: Chromium and the system add their own. In a checkout, the first path is the app's. */
export function parseLaunchOptions(
  args: readonly string[],
  env: NodeJS.ProcessEnv,
  isCheckout = false,
): AppLaunchOptions {
  const flag = { type: 'boolean' } as const;
  const options = { ...nodeFlags, home: { type: 'string' }, hidden: flag, quit: flag } as const;
  const { values, positionals } = parseArgs({ args: [...args], options, strict: false });
  const home = homeFolder(typeof values.home === 'string' ? values.home : undefined, env);
  return {
    home,
    isDefaultHome: home === defaultHome(env),
    nodeFlags: extractNodeFlags(args),
    invitation: findInvitationLink(args),
    paths: positionals.slice(isCheckout ? 1 : 0).flatMap(toPath),
    isHidden: values.hidden === true,
    isQuit: values.quit === true,
  };
}

/** File managers pass paths or URLs. What is no local file is kept, so that the window can name it. */
function toPath(argument: string): string[] {
  if (argument === '' || /^skein:/i.test(argument)) return [];
  try {
    return [absolutePath(/^\w{2,}:\/\//.test(argument) ? fileURLToPath(argument) : argument)];
  } catch {
    return [argument];
  }
}

export const defaultHome = (env: NodeJS.ProcessEnv): string => homeFolder(undefined, { ...env, SKEIN_HOME: undefined });
