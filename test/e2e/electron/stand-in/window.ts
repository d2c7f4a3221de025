import { EventEmitter } from 'node:events';
import { isPrevented, requireReady, windows } from './app.ts';
import { record } from './recorded-calls.ts';

export class BaseWindow extends EventEmitter {
  setProgressBar = (progress: number): void => record('progress', progress);
}

/** Stands in for a window. It has no page: tests send the page's requests themselves. */
export class BrowserWindow extends BaseWindow {
  static readonly all = windows as BrowserWindow[];
  static getAllWindows = (): BrowserWindow[] => [...BrowserWindow.all];
  readonly webContents = Object.assign(new EventEmitter(), { send: () => undefined });
  #isShown = false;

  constructor() {
    super();
    requireReady('BrowserWindow');
    BrowserWindow.all.push(this);
  }

  show(): void {
    this.#requireAlive();
    this.#isShown = true;
  }
  hide(): void {
    this.#requireAlive();
    this.#isShown = false;
  }
  focus(): void {}
  isVisible = (): boolean => this.#isShown;
  isMinimized = (): boolean => false;
  isMaximized = (): boolean => false;
  isFullScreen = (): boolean => false;
  isFocused = (): boolean => false;
  getBounds = () => ({ x: 0, y: 0, width: 800, height: 600 });
  isDestroyed = (): boolean => !BrowserWindow.all.includes(this);

  /** Returns whether it has closed. */
  close(): boolean {
    if (isPrevented(this, 'close')) return false;
    this.destroy();
    return true;
  }

  destroy(): void {
    BrowserWindow.all.splice(BrowserWindow.all.indexOf(this), 1);
    this.emit('closed');
  }

  async loadURL(address: string): Promise<void> {
    this.#requireAlive();
    record('load', address);
  }

  #requireAlive(): void {
    if (this.isDestroyed()) throw new TypeError('Object has been destroyed');
  }
}
