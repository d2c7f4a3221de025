import { resolve } from 'node:path';
import { app, dialog } from 'electron';
import { declareAppScheme } from './app-protocol.ts';
import { findInvitationLink, linkScheme } from './deep-link.ts';
import { DesktopApp } from './desktop-app.ts';
import { parseLaunchOptions } from './launch-options.ts';
import { wasOpenedAtLogin } from './login-item.ts';
import { hardenAllPages } from './security.ts';
import { claimInstance } from './single-instance.ts';

/** Must match `electron-builder.yml`. */
const appId = 'net.skein.desktop';

/**
 * Registers the app for invitation links and notifications. In a checkout the executable is Electron, which needs the
 * app's path as an argument.
 */
function registerWithSystem(): void {
  if (app.isPackaged) app.setAsDefaultProtocolClient(linkScheme);
  else app.setAsDefaultProtocolClient(linkScheme, process.execPath, [resolve(process.argv[1] ?? '.')]);
  // Windows shows notifications only for apps with an id; installers set the same id on the Start menu entry.
  if (process.platform === 'win32') app.setAppUserModelId(app.isPackaged ? appId : process.execPath);
}

async function run(): Promise<void> {
  const launch = parseLaunchOptions(process.argv.slice(1), process.env);
  let desktop: DesktopApp | null = null;
  if (!claimInstance(launch, (request) => desktop?.handle(request)) || launch.isQuit) return app.exit(0);
  declareAppScheme();
  hardenAllPages(app);
  // `enableSandbox` would undo `--no-sandbox`, without which an AppImage cannot start where user namespaces are
  // restricted.
  if (!app.commandLine.hasSwitch('no-sandbox')) app.enableSandbox();
  registerWithSystem();

  // macOS may send `open-url` and `activate` before the app is ready, when there can be no window yet.
  let { invitation } = launch;
  app.on('open-url', (event, url) => {
    event.preventDefault();
    invitation = findInvitationLink([url]);
    desktop?.handle({ invitation, isHidden: false, isQuit: false });
  });
  app.on('activate', () => desktop?.show(''));
  // Without a listener, Electron quits with its last window.
  app.on('window-all-closed', () => undefined);

  await app.whenReady();
  desktop = new DesktopApp({ ...launch, invitation, isHidden: launch.isHidden || wasOpenedAtLogin() });
}

// Not awaited: Electron becomes ready only after this module has been evaluated.
run().catch((error: unknown) => {
  dialog.showErrorBox('Skein', error instanceof Error ? error.message : String(error));
  app.exit(1);
});
