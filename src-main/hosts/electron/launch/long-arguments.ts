/**
 * On Linux and macOS, Electron 41 cuts what a second instance sends at 32 KiB. That includes all its arguments, so a few
 * hundred files are too many. The app then starts again, with the paths in a file.
 */
import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { app } from 'electron';
import { removeFileSync } from '../../../os/single-files.ts';
import { appExecutable } from '../setup/installation.ts';
import type { AppLaunchOptions } from './launch-options.ts';
import { defaultProfile } from './profile.ts';

const bytesMax = 6_000;
const folder = join(defaultProfile, 'path-lists');

/** Returns true if another process has taken over the launch. */
export function relaunchIfTooLong({ paths, home, nodeFlags }: AppLaunchOptions): boolean {
  const list = JSON.stringify(paths);
  if (process.platform === 'win32' || !app.isPackaged || Buffer.byteLength(list) <= bytesMax) return false;
  const file = join(folder, randomUUID());
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  writeFileSync(file, list);
  const switches = app.commandLine.hasSwitch('no-sandbox') ? ['--no-sandbox'] : [];
  spawn(appExecutable, [...switches, `--home=${home}`, ...nodeFlags, file], {
    detached: true,
    stdio: 'ignore',
  }).unref();
  return true;
}

/** Replaces such a list by its paths, and deletes it. */
export function expandPathList(path: string): readonly string[] {
  if (dirname(path) !== folder) return [path];
  const paths = JSON.parse(readFileSync(path, 'utf8')) as string[];
  removeFileSync(path);
  return paths;
}
