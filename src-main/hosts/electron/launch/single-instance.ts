import { lstatSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { app } from 'electron';
import { appBuild } from '../setup/installation.ts';
import { plainLaunch, type AppLaunchOptions, type LaunchRequest } from './launch-options.ts';
import { copyChoices, profilesOf } from './profile.ts';

interface InstanceMessage extends LaunchRequest {
  /** With `isQuit`: the build that wants to take over. */
  readonly successor?: string;
}

const takeoverAttemptsMax = 30;
const takeoverPauseMs = 500;
/** A checkout neither replaces another app, nor is it replaced. */
const checkout = 'checkout';
const build = app.isPackaged ? appBuild : checkout;
const buildFileOf = (profile: string): string => join(profile, 'running-build');

/**
 * Makes this process the only app instance for its home, or passes its request to the running instance and returns
 * false. The request is sent as data, because Chromium reorders the arguments of a second instance.
 */
export function claimInstance(launch: AppLaunchOptions, onRequest: (request: LaunchRequest) => void): boolean {
  const { current, former } = profilesOf(launch);
  // Chromium's lock is a dangling link.
  if (former !== null && lstatSync(join(former, 'SingletonLock'), { throwIfNoEntry: false }) !== undefined) {
    if (!lockProfile(former, launch)) return false;
    app.releaseSingleInstanceLock();
  }
  if (!lockProfile(current, launch)) return false;
  if (former !== null) copyChoices(former, current);
  writeBuild(buildFileOf(current));
  app.on('second-instance', (_event, _argv, _folder, data) => {
    // The data comes from any build of the app that is installed, so it may be incomplete.
    const message = { ...plainLaunch, ...(data as Partial<InstanceMessage> | null) };
    // The same build, started before the file was written, reads it again and repeats its request.
    if (message.successor !== build) onRequest(message);
  });
  return true;
}

/**
 * Selects the profile, to which Electron's lock belongs, and takes that lock.
 *
 * After an update, this process asks the running build to quit and takes its place. `app.relaunch` in the old one would
 * set `NoNewPrivs` on Linux, which tasks inherit and which breaks `sudo`.
 */
function lockProfile(profile: string, launch: AppLaunchOptions): boolean {
  mkdirSync(profile, { recursive: true, mode: 0o700 });
  app.setPath('userData', profile);
  for (let attempt = 0; ; attempt++) {
    const mayTakeOver = app.isPackaged && !launch.isQuit && attempt < takeoverAttemptsMax;
    const takesOver = mayTakeOver && ![build, checkout].includes(readBuild(buildFileOf(profile)));
    const message: InstanceMessage = takesOver ? { ...plainLaunch, isQuit: true, successor: build } : launch;
    if (app.requestSingleInstanceLock(message)) return true;
    if (!takesOver) return false;
    // Blocks, so that Electron does not become ready and open the profile while the other app has it.
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, takeoverPauseMs);
  }
}

/** Empty if the running app has not recorded its build. */
function readBuild(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return '';
  }
}

/** The app must start on a full disk too. */
function writeBuild(file: string): void {
  try {
    writeFileSync(file, build);
  } catch (error) {
    console.warn('the running build could not be recorded:', error);
  }
}
