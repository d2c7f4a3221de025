import { existsSync, realpathSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve, sep } from 'node:path';
import type { AutostartOutcome } from '../../../../shared/domain/autostart.ts';
import { readAutostartChoice, writeAutostartChoice } from '../../autostart-choice.ts';
import { homeFolder } from '../../home-folder.ts';
import { createAutostart, ifOtherHome, needsLinger } from './autostart.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/**
 * Turns start at login on for a home that has got a schedule. It changes nothing that the user has set, here or in the
 * system. Throws a FailureError if the system refuses.
 */
export async function ensureAutostart(
  home: string,
  env: Environment,
  flags: readonly string[],
): Promise<AutostartOutcome> {
  const choice = await readAutostartChoice(home);
  if (choice === 'app') return { type: 'already-on' };
  const { file } = createAutostart(home, env);
  const isTemporaryProfile = file !== null && isTemporary(file);
  // The entry would outlive the home.
  if (isTemporary(home) && !isTemporaryProfile) return { type: 'temporary-home' };
  const service = createAutostart(home, isTemporaryProfile ? withoutAccountManager(env, dirname(file)) : env, flags);
  const isOn = service.isOn();
  // The entries of the Debian package and of the desktop app name no home.
  const registered = service.registeredHome() ?? homeFolder(undefined, { ...env, SKEIN_HOME: undefined });
  const hasEntry = (isOn || (file !== null && existsSync(file))) && existsSync(registered);
  const other = hasEntry ? await ifOtherHome(registered, home) : null;
  if (isOn && other !== null) return { type: 'other-home', home: other };
  if (isOn && hasEntry) return { type: 'already-on' };
  if (hasEntry || choice !== null) return { type: 'turned-off' };
  await service.turnOn();
  await writeAutostartChoice(home, 'service');
  return { type: 'turned-on', needsLinger: needsLinger() };
}

/** The service manager of the user's account does not read the units of a temporary profile, so it must not be reached. */
const withoutAccountManager = (env: Environment, folder: string): Environment => ({
  ...env,
  XDG_RUNTIME_DIR: folder,
  DBUS_SESSION_BUS_ADDRESS: undefined,
});

function isTemporary(path: string): boolean {
  const folders = [tmpdir(), ...(process.platform === 'win32' ? [] : ['/tmp'])].filter((folder) => existsSync(folder));
  return folders
    .flatMap((folder) => [folder, realpathSync.native(folder)])
    .some((folder) => resolve(path).startsWith(join(folder, sep)));
}
