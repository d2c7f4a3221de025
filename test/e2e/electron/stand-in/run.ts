/** Runs a built app on the Electron stand-in, and executes commands from the test that started it. */
import crypto from 'node:crypto';
import { registerHooks, syncBuiltinESMExports } from 'node:module';
import { dirname, join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { app, becomeReady, isPrevented } from './app.ts';
import { nativeTheme, Notification, openBoxes, powerMonitor } from './electron.ts';
import { Menu, Tray } from './menus.ts';
import { recorded } from './recorded-calls.ts';
import { answerInvoke, session } from './session.ts';
import { BrowserWindow, closeBrowser, refuseInsecure } from './window.ts';

const standIn = new URL('./electron.ts', import.meta.url).href;
registerHooks({
  resolve: (specifier, context, next) =>
    specifier === 'electron' ? { url: standIn, shortCircuit: true } : next(specifier, context),
});

/** A command from the test. */
export interface StandInCommand {
  readonly id: number;
  readonly verb: keyof typeof verbs;
  readonly args: readonly unknown[];
}

const text = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value));
function firstWindow(): BrowserWindow {
  const window = BrowserWindow.all[0];
  if (window === undefined) throw new Error('the program opened no window');
  return window;
}

const verbs = {
  recorded: () => recorded,
  evaluate: async (expression: unknown) => (await firstWindow().page).evaluate(text(expression)),
  title: async () => (await firstWindow().page).title(),
  bodyText: async () => (await firstWindow().page).locator('body').innerText(),
  click: async (selector: unknown) => (await firstWindow().page).click(text(selector)),
  fill: async (selector: unknown, value: unknown) => (await firstWindow().page).fill(text(selector), text(value)),
  screenshot: async (path: unknown) => void (await (await firstWindow().page).screenshot({ path: text(path) })),
  isShown: () => firstWindow().isVisible(),
  preferences: () => firstWindow().options.webPreferences,
  refuses: (preferences: unknown) => {
    try {
      refuseInsecure(preferences as Record<string, unknown>);
      return false;
    } catch {
      return true;
    }
  },
  /** Whether the app prevents the default of a page event. */
  prevents: (event: unknown) =>
    isPrevented(firstWindow().webContents, text(event), { url: 'https://example.org/', isMainFrame: true }),
  rightClick: (details: unknown) => firstWindow().webContents.emit('context-menu', {}, details),
  closeWindow: () => firstWindow().close(),
  choose: async (selector: unknown, label: unknown) =>
    void (await (await firstWindow().page).selectOption(text(selector), { label: text(label) })),
  openWindow: (url: unknown) => firstWindow().webContents.openHandler?.({ url: text(url) }),
  mayRequest: (permission: unknown) =>
    new Promise((resolve) => {
      const details = { isMainFrame: true, requestingUrl: 'app://skein/index.html' };
      session.defaultSession.permissionRequest?.(null, text(permission), resolve, details);
    }),
  mayCheck: (permission: unknown, origin: unknown) =>
    session.defaultSession.permissionCheck?.(null, text(permission), text(origin)),
  mayUseDevice: () => session.defaultSession.devicePermission?.(),
  fetchPage: async (url: unknown) => {
    const response = await session.defaultSession.protocols.get('app')?.(new Request(text(url)));
    return { status: response?.status, policy: response?.headers.get('content-security-policy') };
  },
  /** Sends an IPC request as an arbitrary frame, which the app's own pages would never do. */
  invokeAs: async (channel: unknown, frame: unknown, request: unknown) => {
    const sender = firstWindow().webContents;
    return answerInvoke(text(channel), { sender, senderFrame: frame }, [request]);
  },
  emit: (event: unknown, ...args: unknown[]) => app.emit(text(event), { preventDefault: () => undefined }, ...args),
  clickTray: (button: unknown) => Tray.current?.click(button === 'left' ? 'left' : 'right'),
  pickFromTray(...labels: unknown[]) {
    Tray.current?.click('right');
    Menu.popped?.pick(labels.map(text));
  },
  pickFromMenu: (...labels: unknown[]) => Menu.application?.pick(labels.map(text)),
  boxes: () => openBoxes,
  answer(label: unknown) {
    const box = openBoxes.shift();
    if (box?.buttons.includes(text(label)) !== true) throw new Error(`no message box has the button ${text(label)}`);
    box.answer(box.buttons.indexOf(text(label)));
  },
  async clickNotification() {
    await setImmediate();
    globalThis.gc?.();
    Notification.last?.deref()?.emit('click');
  },
  power: (event: unknown) => powerMonitor.emit(text(event)),
  idleFor: (seconds: unknown) => (powerMonitor.idleSeconds = Number(seconds)),
  quit: () => app.quit(),
};

async function execute(command: StandInCommand): Promise<void> {
  try {
    const verb: (...args: readonly unknown[]) => unknown = verbs[command.verb];
    process.send?.({ id: command.id, value: await verb(...command.args) });
  } catch (error) {
    process.send?.({ id: command.id, error: error instanceof Error ? error.message : String(error) });
  }
}

const end = (code: number): void => {
  // Electron would have exited by now. Playwright rejects whatever the browser was doing, and late events find no window.
  process.on('uncaughtException', (error) => console.error('after the exit:', error));
  void closeBrowser().finally(() => process.exit(code));
  // A browser that is still starting may be slow to close. Playwright kills it when this process exits.
  setTimeout(() => process.exit(code), 10_000);
};
process.on('message', (command) => void execute(command as StandInCommand));
process.on('disconnect', () => end(0));
app.on('stand-in-exit', end);

// Imitate Electron, whose executable is not Node.js and whose BoringSSL has fewer ciphers.
const { STAND_IN_EXECUTABLE: execPath = '', STAND_IN_PLATFORM: platform = process.platform } = process.env;
const appArgs = process.argv.slice(2);
const argv = app.isPackaged ? [execPath, ...appArgs] : [execPath, app.getAppPath(), ...appArgs];
for (const [name, value] of Object.entries({ execPath, platform, argv, resourcesPath: dirname(app.getAppPath()) }))
  Object.defineProperty(process, name, { value });
nativeTheme.shouldUseDarkColorsForSystemIntegratedUI = platform === 'win32';
crypto.createCipheriv = () => {
  throw new Error('the shell must leave cryptography to the node');
};
syncBuiltinESMExports();

await import(pathToFileURL(join(app.getAppPath(), 'out', 'main', 'main.js')).href);
// macOS emits `activate` at launch.
app.emit('activate', {}, false);
becomeReady();
process.send?.({ id: 0, value: 'started' });
