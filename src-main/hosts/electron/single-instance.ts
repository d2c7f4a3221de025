import { createHash } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { app } from 'electron';
import { appBuild, appExecutable } from './installation.ts';
import type { AppLaunchOptions, LaunchRequest } from './launch-options.ts';

interface InstanceMessage extends LaunchRequest {
  readonly build: string;
  readonly executable: string;
}

/**
 * Makes this process the only app instance for its home, or passes its request to the running instance and returns
 * false. The request is sent as data, because Chromium reorders the arguments of a second instance.
 */
export function claimInstance(launch: AppLaunchOptions, onRequest: (request: LaunchRequest) => void): boolean {
  // Electron's lock belongs to the profile folder. The default home keeps the profile that released versions used.
  if (!launch.isDefaultHome) {
    const profile = join(
      app.getPath('userData'),
      'profiles',
      createHash('sha256').update(launch.home).digest('hex').slice(0, 16),
    );
    mkdirSync(profile, { recursive: true, mode: 0o700 });
    app.setPath('userData', profile);
  }
  const own: InstanceMessage = { ...launch, build: appBuild, executable: appExecutable };
  if (!app.requestSingleInstanceLock(own)) return false;
  app.on('second-instance', (_event, _argv, _folder, data) => {
    // Released versions send no data.
    const other = { invitation: null, isHidden: false, isQuit: false, ...(data as Partial<InstanceMessage> | null) };
    const { build = appBuild, executable = appExecutable, invitation } = other;
    if (other.isQuit || build === appBuild || !app.isPackaged) return onRequest(other);
    // Another version was installed while this one ran, and the user has just started it.
    const args = [`--home=${launch.home}`, ...launch.nodeFlags, ...(invitation === null ? [] : [invitation])];
    app.relaunch({ execPath: executable, args });
    onRequest({ ...other, isQuit: true });
  });
  return true;
}
