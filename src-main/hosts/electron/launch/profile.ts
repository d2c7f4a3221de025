/** Electron's profile: the app's preferences, the page's storage, caches and the lock of the running instance. */
import { createHash } from 'node:crypto';
import { cpSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import { app } from 'electron';
import { appId } from '../setup/installation.ts';
import { defaultHome, type AppLaunchOptions } from './launch-options.ts';

/** Read before a home selects its own profile. */
const electronsChoice = app.getPath('userData');
const isHome = process.platform === 'darwin' || electronsChoice === defaultHome(process.env);

/** The profile of the default home. It is never a home itself, or resetting the app would delete the machine's key. */
export const defaultProfile = isHome ? join(app.getPath('appData'), appId) : electronsChoice;

/** A home's profile, and where Skein 0.6 and older had it, if that was elsewhere. */
export function profilesOf({ home, isDefaultHome }: AppLaunchOptions): { current: string; former: string | null } {
  const below = isDefaultHome ? [] : ['profiles', createHash('sha256').update(home).digest('hex').slice(0, 16)];
  return { current: join(defaultProfile, ...below), former: isHome ? join(electronsChoice, ...below) : null };
}

/** Copies the user's choices unless the profile has its own. Call it before Electron is ready. */
export function copyChoices(from: string, into: string): void {
  for (const name of ['desktop.json', 'Local Storage']) {
    if (!existsSync(join(from, name)) || existsSync(join(into, name))) continue;
    try {
      cpSync(join(from, name), join(into, name), { recursive: true });
    } catch (error) {
      console.warn(`${name} could not be copied from the former profile:`, error);
    }
  }
}
