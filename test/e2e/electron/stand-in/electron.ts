/**
 * A fake of the main process's `electron` module, for what `test/desktop` cannot run: the branches for macOS and
 * Windows, and behaviour of Electron after version 41. It rejects what Electron's source rejects.
 */
import { EventEmitter } from 'node:events';
import { requireReady } from './app.ts';
import { record } from './recorded-calls.ts';
import { BrowserWindow } from './window.ts';

export { app } from './app.ts';
export { Menu, nativeImage, Tray } from './menus.ts';
export { BaseWindow, BrowserWindow } from './window.ts';

// The app imports these, but what it does with them is the same on every system.
const ignore = (): void => undefined;
export const MessageChannelMain = null;
export const shell = null;
const display = () => ({ workArea: { x: 0, y: 0, width: 1_440, height: 900 } });
export const screen = Object.assign(new EventEmitter(), { getPrimaryDisplay: display, getDisplayMatching: display });
export const protocol = { registerSchemesAsPrivileged: ignore };
export const session = {
  defaultSession: {
    on: ignore,
    protocol: { handle: ignore },
    webRequest: { onBeforeRequest: ignore },
    setPermissionRequestHandler: ignore,
    setPermissionCheckHandler: ignore,
    setDevicePermissionHandler: ignore,
    setBluetoothPairingHandler: ignore,
  },
};

/** As for an unsigned app on macOS, from Electron 42 on. */
export class Notification extends EventEmitter {
  static latest: Notification | null = null;
  readonly #body: string;

  constructor({ body }: { body: string }) {
    super();
    this.#body = body;
  }

  /** The first call creates Electron's presenter, which asks macOS for permission: see `notification_presenter_mac.mm`. */
  static isSupported(): boolean {
    requireReady('Notification');
    record('notification-permission', 'asked');
    return true;
  }

  show(): void {
    Notification.latest = this;
    record('notification', this.#body);
    this.emit('failed');
  }

  close(): void {
    record('notification-closed', this.#body);
  }
}

type Handler = (event: unknown, request: unknown) => unknown;
export const ipcMain = {
  handler: ignore as Handler,
  handle: (_channel: string, handler: Handler): void => void (ipcMain.handler = handler),
};
export const powerMonitor = Object.assign(new EventEmitter(), {
  getSystemIdleTime: () => Number(process.env['STAND_IN_IDLE_SECONDS'] ?? 600),
  isOnBatteryPower: () => true,
}).on('newListener', () => requireReady('powerMonitor'));
export const nativeTheme = Object.assign(new EventEmitter(), {
  shouldUseDarkColors: false,
  shouldUseDarkColorsForSystemIntegratedUI: false,
});
/** From Electron 44 on, this returns a promise. */
export const clipboard = { writeText: () => Promise.reject(new Error('the clipboard is busy')) };

export interface MessageBox {
  readonly message: string;
  readonly detail?: string;
  readonly buttons: readonly string[];
}

/** Message boxes stay open until a test answers them. */
export const openBoxes: (MessageBox & { readonly answer: (response: number) => void })[] = [];

export const dialog = {
  showMessageBox(...args: [MessageBox] | [BrowserWindow, MessageBox]) {
    requireReady('dialog');
    const box = args.length === 2 ? args[1] : args[0];
    if (args.length === 2 && !args[0].isVisible()) throw new Error('the parent of a message box is hidden');
    if (args.length === 1 && BrowserWindow.all.some((window) => window.isVisible()))
      throw new Error('on macOS a message box without a parent would block the open window');
    return new Promise((resolve) => openBoxes.push({ ...box, answer: (response) => resolve({ response }) }));
  },
  async showOpenDialog(_parent: BrowserWindow, { defaultPath }: { defaultPath?: string }) {
    record('picker-folder', defaultPath);
    return { canceled: false, filePaths: ['/home/someone/picture.png'] };
  },
  showErrorBox: (title: string, content: string) => console.error(`${title}: ${content}`),
};
