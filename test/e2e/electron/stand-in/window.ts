import { EventEmitter } from 'node:events';
import { readFileSync } from 'node:fs';
import { chromium, type Browser, type Page, type Request as PageRequest, type Route } from 'playwright-core';
import { encodePortPayload, decodePortPayload, type PortPayload, type StandInPort } from './message-ports.ts';
import { app, isPrevented, requireReady, windows } from './app.ts';
import { record } from './recorded-calls.ts';
import { answerInvoke, session } from './session.ts';

/** Plain Chromium has no `app://` scheme, so the UI is served from this origin, which the app sees as `app://skein`. */
const standInOrigin = 'https://skein.stand-in';
const appOrigin = 'app://skein';
const appAddress = (address: string): string => address.replace(standInOrigin, appOrigin);

let browser: Promise<Browser> | null = null;
const launch = (): Promise<Browser> =>
  (browser ??= chromium.launch({
    executablePath: process.env['SKEIN_CHROMIUM'] ?? '/usr/bin/chromium',
    // Leave signals to the app under test.
    ...{ handleSIGTERM: false, handleSIGINT: false, handleSIGHUP: false },
    args: [
      // Electron turns this on: `renderer_client_base.cc`.
      '--enable-blink-features=MessagePortCloseEvent',
      '--no-sandbox',
      '--disable-gpu',
      '--disable-background-networking',
      '--disable-component-update',
      '--no-first-run',
    ],
  }));

export async function closeBrowser(): Promise<void> {
  await (await browser)?.close();
}

interface WindowOptions {
  readonly width?: number;
  readonly height?: number;
  readonly webPreferences?: Readonly<Record<string, unknown>> & { readonly preload?: string };
}

/** Rejects insecure preferences that Electron would allow. */
export function refuseInsecure(preferences: Readonly<Record<string, unknown>>): void {
  const wanted = {
    sandbox: true,
    contextIsolation: true,
    nodeIntegration: false,
    webSecurity: true,
    webviewTag: false,
  };
  for (const [name, value] of Object.entries(wanted)) {
    if (preferences[name] !== value)
      throw new Error(`stand-in: insecure webPreferences: ${name} must be ${String(value)}`);
  }
}

class WebContents extends EventEmitter {
  readonly #window: BrowserWindow;
  readonly session = session.defaultSession;
  readonly mainFrame = { url: `${appOrigin}/index.html`, parent: null };
  openHandler: ((details: { url: string }) => { action: string }) | null = null;
  #portCount = 0;
  readonly ports = new Map<number, StandInPort>();

  constructor(window: BrowserWindow) {
    super();
    this.#window = window;
  }

  setWindowOpenHandler(handler: (details: { url: string }) => { action: string }): void {
    this.openHandler = handler;
  }

  postMessage(channel: string, message: unknown, ports: readonly StandInPort[] = []): void {
    const numbers = ports.map((port) => {
      const number = ++this.#portCount;
      this.ports.set(number, port);
      port.raw.on('message', (data: unknown) => this.#window.sendToPage('port', number, encodePortPayload(data)));
      port.raw.on('close', () => this.#window.sendToPage('close', number, null));
      return number;
    });
    this.#window.sendToPage('message', channel, { message, ports: numbers });
  }
}

/** Stands in for a window: a page of a real Chromium, without Electron's isolated world. */
export class BrowserWindow extends EventEmitter {
  static readonly all = windows as BrowserWindow[];
  static getAllWindows = (): BrowserWindow[] => [...BrowserWindow.all];
  readonly options: WindowOptions;
  readonly webContents: WebContents;
  readonly page: Promise<Page>;
  #isShown = false;
  /** The number of loads in progress that the app started itself. Electron emits no `will-navigate` for these. */
  #ownLoads = 0;

  constructor(options: WindowOptions) {
    super();
    requireReady('BrowserWindow');
    refuseInsecure(options.webPreferences ?? {});
    this.options = options;
    this.webContents = new WebContents(this);
    this.page = this.#open();
    BrowserWindow.all.push(this);
    app.emit('web-contents-created', {}, this.webContents);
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
  restore(): void {}
  isVisible = (): boolean => this.#isShown;
  isMinimized = (): boolean => false;
  isDestroyed = (): boolean => !BrowserWindow.all.includes(this);
  isFocused = (): boolean => false;

  /** Returns whether it has closed. */
  close(): boolean {
    if (!isPrevented(this, 'close')) this.destroy();
    return this.isDestroyed();
  }

  destroy(): void {
    BrowserWindow.all.splice(BrowserWindow.all.indexOf(this), 1);
    this.emit('closed');
  }

  async loadURL(address: string): Promise<void> {
    this.#requireAlive();
    record('load', address);
    const page = await this.page;
    this.#ownLoads += 1;
    await page
      .goto(address.replace(appOrigin, standInOrigin), { waitUntil: 'commit' })
      .finally(() => (this.#ownLoads -= 1));
  }

  #requireAlive(): void {
    if (this.isDestroyed()) throw new TypeError('Object has been destroyed');
  }

  /** As `ElectronNavigationThrottle` does for every navigation that the page starts, reloads included. */
  #isNavigationPrevented(request: PageRequest): boolean {
    if (!request.isNavigationRequest() || this.#ownLoads > 0) return false;
    const details = { url: appAddress(request.url()), isMainFrame: request.frame().parentFrame() === null };
    const events = details.isMainFrame ? ['will-frame-navigate', 'will-navigate'] : ['will-frame-navigate'];
    return events.some((event) => isPrevented(this.webContents, event, details));
  }

  /** Sends a message to the in-page part of the preload stand-in. */
  sendToPage(kind: string, name: string | number, content: unknown): void {
    this.page
      .then((page) =>
        page.evaluate(
          ([what, which, whole]) =>
            (window as never as { standInTell: (...all: unknown[]) => void }).standInTell(what, which, whole),
          [kind, name, content] as const,
        ),
      )
      .catch((error: unknown) => record('lost', String(error)));
  }

  async #open(): Promise<Page> {
    const page = await (
      await launch()
    ).newPage({
      locale: app.getPreferredSystemLanguages()[0] ?? '',
      viewport: { width: this.options.width ?? 800, height: this.options.height ?? 600 },
    });
    page.on('pageerror', (error) => record('page-error', error.message));
    page.on('console', (message) => {
      if (message.type() === 'error') record('console-error', message.text());
    });
    await page.route('**/*', (route) =>
      this.#isNavigationPrevented(route.request()) ? route.fulfill({ status: 204 }) : serve(route),
    );
    await page.exposeBinding('standInInvoke', ({ frame }, channel: string, args: unknown[]) => {
      const senderFrame = { url: appAddress(frame.url()), parent: frame.parentFrame() };
      return answerInvoke(channel, { sender: this.webContents, senderFrame }, args);
    });
    await page.exposeBinding('standInPort', (_source, number: number, data: PortPayload | null) => {
      const port = this.webContents.ports.get(number);
      if (data === null) port?.close();
      else port?.postMessage(decodePortPayload(data));
    });
    await page.addInitScript({ content: preloadScript(this.options.webPreferences?.preload ?? '') });
    return page;
  }
}

/** Passes each request of the page through the session's filter, then to the protocol handler that the app registered. */
async function serve(route: Route): Promise<void> {
  const url = appAddress(route.request().url());
  const { filter, protocols } = session.defaultSession;
  const cancelled =
    filter === null
      ? false
      : await new Promise<boolean>((resolve) => filter({ url }, ({ cancel }) => resolve(cancel === true)));
  const handler = protocols.get('app');
  if (cancelled || handler === undefined || !url.startsWith('app:')) {
    record('blocked', url);
    await route.abort('blockedbyclient');
    return;
  }
  const response = await handler({ method: route.request().method(), url } as Request);
  await route.fulfill({
    status: response.status,
    headers: Object.fromEntries(response.headers),
    body: Buffer.from(await response.arrayBuffer()),
  });
}

/** Returns the real built preload script, wrapped with an in-page implementation of what it needs from `electron`. */
function preloadScript(file: string): string {
  return `(() => {
  const invoke = window.standInInvoke, toPort = window.standInPort, listeners = new Map(), ports = new Map();
  delete window.standInInvoke; delete window.standInPort;
  const uncarry = (carried) => 'text' in carried ? carried.text : Uint8Array.from(atob(carried.base64), (letter) => letter.charCodeAt(0));
  const carry = async (data) => typeof data === 'string' ? { text: data } : { base64: btoa(String.fromCharCode(...new Uint8Array(data.buffer ?? data))) };
  const adopt = (number) => {
    const { port1, port2 } = new MessageChannel();
    ports.set(number, port1);
    port1.onmessage = async ({ data }) => toPort(number, await carry(data));
    port1.addEventListener('close', () => toPort(number, null));
    return port2;
  };
  Object.defineProperty(window, 'standInTell', { value: (kind, name, content) => {
    if (kind === 'port') ports.get(name)?.postMessage(uncarry(content));
    else if (kind === 'close') { ports.get(name)?.close(); ports.delete(name); }
    else for (const listener of listeners.get(name) ?? []) listener({ ports: content.ports.map(adopt) }, content.message);
  } });
  const exposed = [];
  Object.defineProperty(window, 'standInExposed', { value: exposed });
  const electron = {
    contextBridge: { exposeInMainWorld: (name, value) => { exposed.push(name); Object.defineProperty(window, name, { value: Object.freeze(value) }); } },
    webUtils: { getPathForFile: (file) => '/dropped/' + file.name },
    ipcRenderer: { invoke: (channel, ...args) => invoke(channel, args), on: (channel, listener) => listeners.set(channel, [...(listeners.get(channel) ?? []), listener]) },
  };
  const require = (name) => { if (name === 'electron') return electron; throw new Error('a sandboxed preload cannot require ' + name); };
  (function (require, module, exports, process) {${readFileSync(file, 'utf8')}\n})(require, { exports: {} }, {}, { platform: ${JSON.stringify(process.platform)} });
})()`;
}
