import { shell, type App, type BrowserWindow, type Event, type Session, type WebContents } from 'electron';
import { pageOrigin } from '../../../../shared/contract/desktop-bridge.ts';
import { askBeforeOpening } from '../dialogs.ts';

/** Sites that a link in the window may open in the user's browser, after confirmation. */
const externalHosts: ReadonlySet<string> = new Set([
  'github.com',
  'www.blender.org',
  'www.electronjs.org',
  'libp2p.io',
  'docs.libp2p.io',
]);

/** The page's only permission: writing text to the clipboard when the user presses Copy. It cannot read the clipboard. */
const grantedPermission = 'clipboard-sanitized-write';

/** The web preferences of every window. Tests check the first three against the built app. */
export const pagePreferences = {
  sandbox: true,
  contextIsolation: true,
  nodeIntegration: false,
  nodeIntegrationInSubFrames: false,
  nodeIntegrationInWorker: false,
  webSecurity: true,
  allowRunningInsecureContent: false,
  experimentalFeatures: false,
  webviewTag: false,
  navigateOnDragDrop: false,
  spellcheck: false,
} as const;

/**
 * Denies everything that the app's pages do not need: permissions, devices, downloads and all requests that leave the
 * app.
 */
export function hardenSession(session: Session): void {
  session.setPermissionRequestHandler((_contents, permission, decide, details) => {
    decide(permission === grantedPermission && details.isMainFrame && isAppUrl(details.requestingUrl));
  });
  session.setPermissionCheckHandler(
    (_contents, permission, origin) => permission === grantedPermission && isAppUrl(`${origin}/`),
  );
  session.setDevicePermissionHandler(() => false);
  session.setBluetoothPairingHandler((_details, answer) => answer({ confirmed: false }));
  session.on('will-download', (event) => event.preventDefault());
  session.webRequest.onBeforeRequest((details, answer) => answer({ cancel: !mayLoad(details.url) }));
}

/** Hardens every page that is ever created, including any that a library might open. */
export function hardenAllPages(app: App): void {
  app.on('web-contents-created', (_event, contents) => hardenPage(contents));
}

function hardenPage(contents: WebContents): void {
  // `location.reload()`, by which the page changes its language, counts as a navigation.
  const stayInApp = (details: Event<{ url: string; isMainFrame: boolean }>): void => {
    if (!details.isMainFrame || !isAppUrl(details.url)) details.preventDefault();
  };
  contents.on('will-navigate', stayInApp);
  contents.on('will-frame-navigate', stayInApp);
  contents.on('will-redirect', (details) => details.preventDefault());
  contents.on('will-attach-webview', (event) => event.preventDefault());
  contents.setWindowOpenHandler(({ url }) => {
    confirmAndOpenExternal(url).catch((error: unknown) => console.error('a link could not be opened:', error));
    return { action: 'deny' };
  });
}

/** Opens an allowlisted or loopback URL in the browser if the user confirms. Returns whether it was opened. */
export async function confirmAndOpenExternal(address: string): Promise<boolean> {
  // Loopback URLs are local ports that forward to a service.
  const url = isLoopbackAddress(address) ? new URL(address) : parseAllowedExternalUrl(address);
  if (url === null || (await askBeforeOpening(url)) !== 'open') return false;
  await shell.openExternal(url.href);
  return true;
}

/** Returns the URL if it uses https, has no credentials and points to an allowlisted site; otherwise null. */
export function parseAllowedExternalUrl(address: string): URL | null {
  if (!URL.canParse(address)) return null;
  const url = new URL(address);
  const isPlain = url.protocol === 'https:' && url.username === '' && url.password === '' && url.port === '';
  return isPlain && externalHosts.has(url.hostname) ? url : null;
}

/** Whether the URL is plain http to 127.0.0.1, without credentials. */
export function isLoopbackAddress(address: string): boolean {
  if (!URL.canParse(address)) return false;
  const url = new URL(address);
  return url.protocol === 'http:' && url.hostname === '127.0.0.1' && url.username === '' && url.password === '';
}

/** Whether an IPC event comes from the top frame of the app's window while it shows the app's own page. */
export function isOwnTopFrame(
  event: {
    readonly sender: WebContents;
    readonly senderFrame: { readonly url: string; readonly parent: unknown } | null;
  },
  window: BrowserWindow | null,
): boolean {
  const frame = event.senderFrame;
  if (window === null || window.isDestroyed() || frame === null) return false;
  return event.sender === window.webContents && frame.parent === null && isAppUrl(frame.url);
}

const isAppUrl = (address: string): boolean => address.startsWith(`${pageOrigin}/`);

const mayLoad = (address: string): boolean =>
  isAppUrl(address) || address.startsWith('data:image/') || address.startsWith('devtools:');
