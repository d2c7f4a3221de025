import { join } from 'node:path';
import { BaseWindow, BrowserWindow, nativeTheme, session } from 'electron';
import { pageOrigin } from '../../../../shared/contract/desktop-bridge.ts';
import { t } from '../../../../shared/language/i18n.ts';
import { askBeforeClosing, showMessage } from '../dialogs.ts';
import type { Preferences } from '../preferences.ts';
import { showContextMenu } from './app-menu.ts';
import { serveApp } from './app-protocol.ts';
import { hardenSession, pagePreferences } from './security.ts';
import { minimumSize } from './window-bounds.ts';
import { boundsOnScreen, trackPlacement } from './window-placement.ts';

/** The page's background colours, used for the window so that nothing flashes before the first paint. */
const backgroundDark = '#0f1419';
const backgroundLight = '#f7f8fa';
const crashesPerMinuteMax = 3;
const noProgress = -1;

export interface WindowOptions {
  /** The folder with the built page and its preload script. */
  readonly built: string;
  readonly icon: string;
  readonly preferences: Preferences;
  readonly isQuitting: () => boolean;
  /** The user has closed the window, and the app goes on. */
  readonly onClosed: () => void;
  /** Windows is logging out or shutting down. */
  readonly onSessionEnd: () => void;
}

/**
 * The app's only window. Closing it destroys its page, unless the page asks to be kept. A `route` is a route of the
 * page, such as `#/tasks`, or empty for the last one.
 */
export class AppWindow {
  readonly #options: WindowOptions;
  /** Never shown, and without a page. Only a window hears that Windows logs out, or can draw progress in the Dock. */
  readonly #anchor = process.platform === 'linux' ? null : new BaseWindow({ show: false, width: 1, height: 1 });
  #window: BrowserWindow | null = null;
  #route = '';
  #isOpen = false;
  #keepsPage = false;
  #isUnsaved = false;
  #hasSession = false;
  #progress = noProgress;
  #crashes: readonly number[] = [];

  constructor(options: WindowOptions) {
    this.#options = options;
    this.#anchor?.on('session-end', options.onSessionEnd);
  }

  get current(): BrowserWindow | null {
    return this.#window;
  }

  get isOnScreen(): boolean {
    return this.#isOpen && this.#window?.isMinimized() === false;
  }

  get isFocused(): boolean {
    return this.isOnScreen && this.#window?.isFocused() === true;
  }

  /** Whether the page holds something that would be lost with it. */
  get keepsPage(): boolean {
    return this.#keepsPage;
  }

  keepPage(on: boolean, isUnsaved: boolean): void {
    this.#keepsPage = on;
    this.#isUnsaved = isUnsaved;
    if (!on && !this.#isOpen) this.#destroy();
  }

  /** Loads the page without showing it. */
  load(route: string): BrowserWindow {
    const isNew = this.#window === null;
    const window = (this.#window ??= this.#create());
    if (isNew || route !== '') navigate(window, route || this.#route);
    return window;
  }

  show(route: string): BrowserWindow {
    const window = this.load(route);
    if (!this.#isOpen && this.#options.preferences.values.isMaximized) window.maximize();
    this.#isOpen = true;
    if (window.isMinimized()) window.restore();
    window.show();
    window.focus();
    window.setProgressBar(this.#progress);
    return window;
  }

  /** Shows progress on the taskbar or in the Dock; null removes it. */
  setProgress(percent: number | null): void {
    const progress = percent === null ? noProgress : percent / 100;
    if (progress !== this.#progress) (this.#window ?? this.#anchor)?.setProgressBar(progress);
    this.#progress = progress;
  }

  #create(): BrowserWindow {
    const { built, icon, preferences, isQuitting, onClosed } = this.#options;
    // A session costs memory, so an app that starts in the tray has none yet.
    if (!this.#hasSession) {
      hardenSession(session.defaultSession);
      serveApp(session.defaultSession, join(built, 'renderer'));
      this.#hasSession = true;
    }
    const window = new BrowserWindow({
      ...boundsOnScreen(preferences.values.bounds),
      minWidth: minimumSize.width,
      minHeight: minimumSize.height,
      show: false,
      title: 'Skein',
      icon,
      backgroundColor: nativeTheme.shouldUseDarkColors ? backgroundDark : backgroundLight,
      webPreferences: { ...pagePreferences, preload: join(built, 'preload', 'preload.cjs') },
    });
    trackPlacement(window, preferences);
    window.on('close', async (event) => {
      if (isQuitting()) return;
      event.preventDefault();
      if (this.#isUnsaved && (await askBeforeClosing()) === 'stay') return;
      this.#isOpen = false;
      if (this.#keepsPage) hide(window);
      else this.#destroy();
      onClosed();
    });
    window.on('closed', () => this.#window === window && (this.#window = null));
    window.webContents.on('context-menu', (_event, details) => showContextMenu(details));
    const rememberRoute = (_event: unknown, address: string): void => void (this.#route = new URL(address).hash);
    window.webContents.on('did-navigate', rememberRoute).on('did-navigate-in-page', rememberRoute);
    window.webContents.on('render-process-gone', (_event, { reason }) => {
      // Navigating within this event would crash the main process too.
      if (reason !== 'clean-exit') setTimeout(() => this.#window === window && this.#recover(window));
    });
    return window;
  }

  /** The swarm's state is in the node, so a reload restores the page. */
  #recover(window: BrowserWindow): void {
    this.#keepsPage = this.#isUnsaved = false;
    if (!this.#isOpen) return this.#destroy();
    this.#crashes = [...this.#crashes, performance.now()].filter((at) => performance.now() - at < 60_000);
    if (this.#crashes.length <= crashesPerMinuteMax) return navigate(window, this.#route);
    window.hide();
    this.#destroy();
    this.#route = '';
    void showMessage(t('desktop.windowCrashing'), t('desktop.windowClosedHint'), 'error');
  }

  /** Unlike closing, this does not wait for a page that hangs. */
  #destroy(): void {
    const window = this.#window;
    // A Linux dock would show the last value for ever.
    if (this.#anchor === null) window?.setProgressBar(noProgress);
    this.#window = null;
    this.#isOpen = false;
    // The caller may be one of the window's own events.
    setTimeout(() => window?.destroy());
  }
}

/** On macOS, hiding a full-screen window would leave a black screen. */
function hide(window: BrowserWindow): void {
  if (process.platform !== 'darwin' || !window.isFullScreen()) return window.hide();
  window.once('leave-full-screen', () => window.hide());
  window.setFullScreen(false);
}

function navigate(window: BrowserWindow, route: string): void {
  const address = `${pageOrigin}/index.html${route}`;
  window.loadURL(address).catch((error: unknown) => console.error('the page could not be shown:', error));
}
