import { parseArgs } from 'node:util';
import { homeFolder } from '../home-folder.ts';
import { extractNodeFlags } from '../node-flags.ts';
import { findInvitationLink } from './deep-link.ts';

/** The action that a launch of the app requests. A second instance sends it to the running one. */
export interface LaunchRequest {
  readonly invitation: string | null;
  /** `--hidden`: only the tray icon, as at login. */
  readonly isHidden: boolean;
  /** `--quit`: the running instance exits and leaves the node alone. For installers. */
  readonly isQuit: boolean;
}

export interface AppLaunchOptions extends LaunchRequest {
  readonly home: string;
  /** Whether `home` is this user's home when neither `--home` nor `SKEIN_HOME` is given. */
  readonly isDefaultHome: boolean;
  readonly nodeFlags: readonly string[];
}

/** Unknown arguments are ignored: Chromium and the system add their own. */
export function parseLaunchOptions(args: readonly string[], env: NodeJS.ProcessEnv): AppLaunchOptions {
  const flag = { type: 'boolean' } as const;
  const options = { home: { type: 'string' }, hidden: flag, quit: flag } as const;
  const { values } = parseArgs({ args: [...args], options, strict: false });
  const home = homeFolder(typeof values.home === 'string' ? values.home : undefined, env);
  return {
    home,
    isDefaultHome: home === defaultHome(env),
    nodeFlags: extractNodeFlags(args),
    invitation: findInvitationLink(args),
    isHidden: values.hidden === true,
    isQuit: values.quit === true,
  };
}

export const defaultHome = (env: NodeJS.ProcessEnv): string => homeFolder(undefined, { ...env, SKEIN_HOME: undefined });
