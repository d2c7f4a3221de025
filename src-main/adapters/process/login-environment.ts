import { stat } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { definedVariables } from '../../../shared/domain/job-variables.ts';
import type { Clock } from '../../ports/clock.ts';
import type { LoginEnvironment } from '../../ports/login-environment.ts';
import { storedVariable } from '../../windows/stored-path.ts';
import { loginShellVariables } from './login-shell.ts';

/** A start-up file that hangs must not hold up a job for long. */
const shellTimeoutMs = 5_000;
/** A shell that has given no variables may only have been too slow, and is tried again after this time. */
const retryAfterMs = 60_000;

const startupFilesInHome = [
  ...['.profile', '.bash_profile', '.bash_login', '.bashrc', '.kshrc', '.cshrc', '.tcshrc', '.login'],
  ...['.zshenv', '.zprofile', '.zshrc', '.zlogin', '.config/zsh/.zshrc'],
  ...['.config/fish/config.fish', '.config/fish/conf.d', '.config/fish/fish_variables'],
];
const systemStartupFiles = ['/etc/profile', '/etc/profile.d', '/etc/bash.bashrc', '/etc/zsh', '/etc/zprofile'];

/** Changes with the usual start-up files. A variable that another file has changed counts as set for the command, and travels. */
async function startupFilesVersion(): Promise<string> {
  const paths = [...startupFilesInHome.map((name) => join(homedir(), name)), ...systemStartupFiles];
  const found = await Promise.all(paths.map((path) => stat(path).catch(() => null)));
  return found.map((file) => file?.ctimeMs).join();
}

/** The shell gets only what login(1) would set, because the node may have been started with the very variables that a job needs. */
function freshShellVariables(): Promise<Record<string, string>> {
  const { HOME, USER, LOGNAME, SHELL, SSH_AUTH_SOCK } = process.env;
  const PATH = '/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin';
  return loginShellVariables({ HOME, USER, LOGNAME, SHELL, SSH_AUTH_SOCK, PATH }, shellTimeoutMs);
}

/** The registry is read by name, so this lacks what was added after the node had started. */
const storedVariables = (): Record<string, string> =>
  definedVariables(Object.fromEntries(Object.keys(process.env).map((name) => [name, storedVariable(name)])));

/** Start-up files may take a second and have side effects, so they run again only after they have changed. */
export function systemLoginEnvironment(
  clock: Pick<Clock, 'now'>,
  readShell = freshShellVariables,
  readVersion = startupFilesVersion,
): LoginEnvironment {
  if (process.platform === 'win32') return { read: async () => storedVariable, all: async () => storedVariables() };
  let known: Record<string, string> | null = null;
  let last: { readonly version: string; readonly done: Promise<void> } | undefined;
  let retryAt = Infinity;
  const refresh = async (): Promise<void> => {
    retryAt = Infinity;
    const variables = await readShell();
    if (Object.keys(variables).length > 0) known = variables;
    else retryAt = clock.now() + retryAfterMs;
  };
  const current = async (): Promise<Record<string, string> | null> => {
    const version = await readVersion();
    if (last?.version !== version) last = { version, done: refresh() };
    // No job waits for a shell that has already hung once.
    else if (clock.now() > retryAt) void refresh();
    await last.done;
    return known;
  };
  return {
    async read() {
      const variables = await current();
      return variables && ((name) => variables[name]);
    },
    all: async () => (await current()) ?? {},
  };
}
