/** Runs a built app on the Electron stand-in, and executes commands from the test that started it. */
import { registerHooks } from 'node:module';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { app, becomeReady } from './app.ts';
import { ipcMain, nativeTheme, Notification, openBoxes, powerMonitor } from './electron.ts';
import { Menu, Tray } from './menus.ts';
import { recorded } from './recorded-calls.ts';
import { BrowserWindow } from './window.ts';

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
  isShown: () => BrowserWindow.all.some((window) => window.isVisible()),
  /** Sends a request as the app's page would. */
  request(request: unknown) {
    const senderFrame = { url: 'app://skein/index.html', parent: null };
    return ipcMain.handler({ sender: firstWindow().webContents, senderFrame }, request);
  },
  emit: (event: unknown, ...args: unknown[]) => app.emit(text(event), { preventDefault: () => undefined }, ...args),
  clickTray: (button: unknown) => Tray.current?.click(button === 'left' ? 'left' : 'right'),
  pickFromTray(...labels: unknown[]) {
    Tray.current?.click('right');
    Menu.popped?.pick(labels.map(text));
  },
  clickNotification: () => Notification.latest?.emit('click'),
  boxes: () => openBoxes,
  answer(label: unknown) {
    const box = openBoxes.shift();
    if (box?.buttons.includes(text(label)) !== true) throw new Error(`no message box has the button ${text(label)}`);
    box.answer(box.buttons.indexOf(text(label)));
  },
  power: (event: unknown) => powerMonitor.emit(text(event)),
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

process.on('message', (command) => void execute(command as StandInCommand));
process.on('disconnect', () => process.exit(0));

// Imitate Electron, whose executable is not Node.js.
const { STAND_IN_EXECUTABLE: execPath = '', STAND_IN_PLATFORM: platform = process.platform } = process.env;
const argv = [execPath, ...process.argv.slice(2)];
for (const [name, value] of Object.entries({ execPath, platform, argv, resourcesPath: dirname(app.getAppPath()) }))
  Object.defineProperty(process, name, { value });
nativeTheme.shouldUseDarkColorsForSystemIntegratedUI = platform === 'win32';

await import(pathToFileURL(join(app.getAppPath(), 'out', 'main', 'main.js')).href);
// macOS emits `activate` at launch.
app.emit('activate', {}, false);
becomeReady();
process.send?.({ id: 0, value: 'started' });
