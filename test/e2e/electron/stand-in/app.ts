/** Stands in for `app`: see `shell/browser/browser.cc` and `api/electron_api_app.cc` in Electron. */
import { EventEmitter } from 'node:events';
import { readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { record } from './recorded-calls.ts';

const appPath = process.env['STAND_IN_APP'] ?? '';
const appData = join(
  homedir(),
  process.env['STAND_IN_PLATFORM'] === 'darwin' ? 'Library/Application Support' : '.config',
);
const paths: Record<string, string> = { appData, userData: join(appData, 'skein') };
const ready = Promise.withResolvers<void>();
let isReady = false;
let isQuitting = false;
let opensAtLogin = false;

export const windows: { close(): boolean }[] = [];

/** Emits an event; true if a listener prevented its default. */
export function isPrevented(emitter: EventEmitter, name: string): boolean {
  let wasPrevented = false;
  emitter.emit(name, { preventDefault: () => void (wasPrevented = true) });
  return wasPrevented;
}

export function requireReady(what: string, wanted = true): void {
  if (isReady !== wanted) throw new Error(`${what} can only be used ${wanted ? 'after' : 'before'} app is ready`);
}

export function requirePlatform(what: string, ...platforms: readonly string[]): void {
  if (!platforms.includes(process.platform)) throw new Error(`${what} does not exist on ${process.platform}`);
}

export function becomeReady(): void {
  isReady = true;
  ready.resolve();
}

export const app = Object.assign(new EventEmitter(), {
  isPackaged: true,
  commandLine: { hasSwitch: () => false },
  whenReady: () => ready.promise,
  requestSingleInstanceLock: () => true,
  enableSandbox: () => undefined,
  setAsDefaultProtocolClient: () => true,
  setAppUserModelId: () => requirePlatform('app.setAppUserModelId', 'win32'),
  setAboutPanelOptions: () => undefined,
  dock:
    process.env['STAND_IN_PLATFORM'] === 'darwin'
      ? { setBadge: (text: string) => record('badge', text), bounce: () => 0 }
      : undefined,
  getAppPath: () => appPath,
  getVersion: () => (JSON.parse(readFileSync(join(appPath, 'package.json'), 'utf8')) as { version: string }).version,
  getPath: (name: string) => paths[name] ?? homedir(),
  setPath: (name: string, path: string) => record(name, (paths[name] = path)),
  getPreferredSystemLanguages: () => ['en-GB'],
  isInApplicationsFolder() {
    requirePlatform('app.isInApplicationsFolder', 'darwin');
    return true;
  },
  setLoginItemSettings(settings: { openAtLogin: boolean }) {
    requirePlatform('app.setLoginItemSettings', 'darwin', 'win32');
    opensAtLogin = settings.openAtLogin;
    record('login-item', settings);
  },
  /** On Windows `openAtLogin` sees only the default name, and `path` ends at its first space outside quotes. */
  getLoginItemSettings({ path = process.execPath } = {}) {
    requirePlatform('app.getLoginItemSettings', 'darwin', 'win32');
    if (process.platform === 'darwin') return { openAtLogin: opensAtLogin, wasOpenedAtLogin: false };
    const program = /^"([^"]*)"/.exec(path)?.[1] ?? path.split(' ')[0];
    return { openAtLogin: false, executableWillLaunchAtLogin: opensAtLogin && program === process.execPath };
  },
  /** A window that refuses to close cancels the quit. */
  quit() {
    if (isQuitting) return;
    isQuitting = !isPrevented(app, 'before-quit') && [...windows].every((window) => window.close());
    if (isQuitting) app.exit(0);
  },
  exit: (code: number): void => process.exit(code),
});
