import type * as Electron from 'electron';

export type Probe = ReturnType<typeof installProbe>;

/**
 * Runs in the main process before the app's first line, so it must use nothing from outside itself. It records what
 * the app passes to Electron, which still does the work. Only the browser and the file manager are not started.
 */
export function installProbe(electron: typeof Electron) {
  const { app, dialog, ipcMain, shell, BrowserWindow, Menu, nativeImage, Notification, Tray } = electron;
  const calls: Record<string, unknown[][]> = {};
  /** Weak, because the app itself has to keep its notifications alive. */
  const receivers: Record<string, WeakRef<NodeJS.EventEmitter>> = {};

  function record(owner: object, method: string, callsThrough = true): void {
    const original = Reflect.get(owner, method) as (...args: unknown[]) => unknown;
    const made: unknown[][] = (calls[method] = []);
    Object.defineProperty(owner, method, {
      value(this: never, ...args: unknown[]) {
        made.push(args.filter((arg) => !(arg instanceof BrowserWindow)));
        receivers[method] = new WeakRef(this);
        return callsThrough ? original.apply(this, args) : Promise.resolve('');
      },
    });
  }

  for (const method of ['showMessageBox', 'showOpenDialog', 'showSaveDialog']) record(dialog, method);
  for (const method of ['openExternal', 'openPath', 'showItemInFolder']) record(shell, method, false);
  for (const method of ['setToolTip', 'setContextMenu']) record(Tray.prototype, method);
  for (const method of ['enableSandbox', 'setAsDefaultProtocolClient', 'setAboutPanelOptions']) record(app, method);
  record(nativeImage, 'createFromPath');
  record(Notification.prototype, 'show');
  record(Menu.prototype, 'popup');
  for (const method of ['loadURL', 'setProgressBar']) record(BrowserWindow.prototype, method);
  record(ipcMain, 'handle');
  app.once('session-created', (session) => {
    for (const kind of ['PermissionRequest', 'PermissionCheck', 'DevicePermission'])
      record(session, `set${kind}Handler`);
  });
  const mainErrors: string[] = [];
  process.on('unhandledRejection', (error) => mainErrors.push(String(error)));
  const pageErrors: string[] = [];
  app.on('web-contents-created', (_event, contents) => {
    contents.on('console-message', ({ level, message }) => level === 'error' && pageErrors.push(message));
  });

  return {
    electron,
    calls,
    receivers,
    mainErrors,
    pageErrors,
    contents: () => BrowserWindow.getAllWindows()[0]?.webContents as Electron.WebContents,
    /** The function that the app last registered with this method. */
    handler: (method: string) => calls[method]?.at(-1)?.at(-1) as (...args: unknown[]) => unknown,
    menus: {
      application: () => Menu.getApplicationMenu(),
      tray: () => calls['setContextMenu']?.at(-1)?.[0] as Electron.Menu | undefined,
      context: () => receivers['popup']?.deref() as Electron.Menu | undefined,
    },
  };
}
