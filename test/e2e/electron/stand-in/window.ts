import { EventEmitter } from 'node:events';
import { isPrevented, requireReady, windows } from './app.ts';
import { record } from './recorded-calls.ts';

/** Stands in for a window. It has no page: tests send the page's requests themselves. */
export class BrowserWindow extends EventEmitter {
  static readonly all = windows as BrowserWindow[];
  static getAllWindows = (): BrowserWindow[] => [...BrowserWindow.all];
  readonly webContents = new EventEmitter();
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
  isDestroyed = (): boolean => !BrowserWindow.all.includes(this);

  /** Returns whether it has closed. */
  close(): boolean {
    if (isPrevented(this, 'close')) return false;
    BrowserWindow.all.splice(BrowserWindow.all.indexOf(this), 1);
    this.emit('closed');
    return true;
  }

  async loadURL(address: string): Promise<void> {
    this.#requireAlive();
    record('load', address);
  }

  #requireAlive(): void {
    if (this.isDestroyed()) throw new TypeError('Object has been destroyed');
  }
}
