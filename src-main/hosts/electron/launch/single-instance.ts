import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { app } from 'electron';
import { appBuild } from '../setup/installation.ts';
import { plainLaunch, type AppLaunchOptions, type LaunchRequest } from './launch-options.ts';

interface InstanceMessage extends LaunchRequest {
  /** With `isQuit`: the build that wants to take over. */
  readonly successor?: string;
}

const takeoverAttemptsMax = 30;
const takeoverPauseMs = 500;
/** A checkout neither replaces another app, nor is it replaced. */
const checkout = 'checkout';

/**
 * Makes this process the only app instance for its home, or passes its request to the running instance and returns
 * false. The request is sent as data, because Chromium reorders the arguments of a second instance.
 *
 * After an update, this process asks the running build to quit and takes its place. `app.relaunch` in the old one would
 * set `NoNewPrivs` on Linux, which tasks inherit and which breaks `sudo`.
 */
export function claimInstance(launch: AppLaunchOptions, onRequest: (request: LaunchRequest) => void): boolean {
  const buildFile = join(selectProfile(launch), 'running-build');
  const build = app.isPackaged ? appBuild : checkout;
  for (let attempt = 0; ; attempt++) {
    const mayTakeOver = app.isPackaged && !launch.isQuit && attempt < takeoverAttemptsMax;
    const takesOver = mayTakeOver && ![build, checkout].includes(readBuild(buildFile));
    const message: InstanceMessage = takesOver ? { ...plainLaunch, isQuit: true, successor: build } : launch;
    if (app.requestSingleInstanceLock(message)) break;
    if (!takesOver) return false;
    // Blocks, so that Electron does not become ready and open the profile while the other app has it.
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, takeoverPauseMs);
  }
  writeBuild(buildFile, build);
  // An older version, started next, would not replace the file.
  app.on('quit', () => writeBuild(buildFile, ''));
  app.on('second-instance', (_event, _argv, _folder, data) => {
    // Released versions send no data, or fewer fields.
    const message = { ...plainLaunch, ...(data as Partial<InstanceMessage> | null) };
    // The same build, started before the file was written, reads it again and repeats its request.
    if (message.successor !== build) onRequest(message);
  });
  return true;
}

/** Electron's lock belongs to the profile folder. The default home keeps the profile that released versions used. */
function selectProfile({ home, isDefaultHome }: AppLaunchOptions): string {
  if (isDefaultHome) return app.getPath('userData');
  const profile = join(
    app.getPath('userData'),
    'profiles',
    createHash('sha256').update(home).digest('hex').slice(0, 16),
  );
  mkdirSync(profile, { recursive: true, mode: 0o700 });
  app.setPath('userData', profile);
  return profile;
}

/** Empty for Skein 0.5 and older. */
function readBuild(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return '';
  }
}

/** The app must start on a full disk too. */
function writeBuild(file: string, build: string): void {
  try {
    writeFileSync(file, build);
  } catch (error) {
    console.warn('the running build could not be recorded:', error);
  }
}
