import { BrowserWindow, nativeTheme } from 'electron';
import { pageOrigin } from '../../../shared/contract/desktop-bridge.ts';
import { t } from '../../../shared/language/i18n.ts';
import { showContextMenu } from './app-menu.ts';
import { showMessage } from './dialogs.ts';
import { pagePreferences } from './security.ts';

/** The page's background colours, used for the window so that nothing flashes before the first paint. */
const backgroundDark = '#0f1419';
const backgroundLight = '#f7f8fa';
const crashesPerMinuteMax = 3;

export interface WindowOptions {
  readonly preload: string;
  readonly icon: string;
  readonly mayClose: () => boolean;
  /** Windows is logging out or shutting down. */
  readonly onSessionEnd: () => void;
}

/** The app's only window. A `route` is a route of the page, such as `#/tasks`, or empty to keep the current one. */
export class AppWindow {
  readonly #options: WindowOptions;
  #window: BrowserWindow | null = null;

  constructor(options: WindowOptions) {
    this.#options = options;
  }

  get current(): BrowserWindow | null {
    return this.#window;
  }

  /** Loads the page without showing it. */
  load(route: string): BrowserWindow {
    const isNew = this.#window === null;
    const window = (this.#window ??= this.#create());
    if (isNew || route !== '') navigate(window, route);
    return window;
  }

  show(route: string): void {
    const window = this.load(route);
    if (window.isMinimized()) window.restore();
    window.show();
    window.focus();
  }

  hide(): void {
    this.#window?.hide();
  }

  #create(): BrowserWindow {
    const { preload, icon, mayClose, onSessionEnd } = this.#options;
    const window = new BrowserWindow({
      width: 1_240,
      height: 820,
      minWidth: 380,
      minHeight: 480,
      show: false,
      title: 'Skein',
      icon,
      backgroundColor: nativeTheme.shouldUseDarkColors ? backgroundDark : backgroundLight,
      autoHideMenuBar: true,
      webPreferences: { ...pagePreferences, preload },
    });
    window.on('close', (event) => mayClose() || event.preventDefault());
    window.on('closed', () => (this.#window = null));
    window.on('session-end', onSessionEnd);
    window.webContents.on('context-menu', (_event, details) => showContextMenu(details));
    reloadAfterCrash(window);
    return window;
  }
}

/** All state is in the node, so a reload restores the page. */
function reloadAfterCrash(window: BrowserWindow): void {
  let crashes: readonly number[] = [];
  window.webContents.on('render-process-gone', (_event, { reason }) => {
    if (reason === 'clean-exit' || window.isDestroyed()) return;
    crashes = [...crashes, performance.now()].filter((at) => performance.now() - at < 60_000);
    if (crashes.length <= crashesPerMinuteMax) return navigate(window, '');
    window.destroy();
    const hint = t('desktop.windowClosedHint');
    void showMessage(t('desktop.windowCrashing'), hint, 'error');
  });
}

function navigate(window: BrowserWindow, route: string): void {
  const address = `${pageOrigin}/index.html${route}`;
  window.loadURL(address).catch((error: unknown) => console.error(`${address} could not be shown:`, error));
}
