import { app, dialog } from 'electron';
import { declareAppScheme } from './window/app-protocol.ts';
import { findInvitationLink } from './launch/deep-link.ts';
import { DesktopApp } from './desktop-app.ts';
import { parseLaunchOptions, plainLaunch, type LaunchRequest } from './launch/launch-options.ts';
import { relaunchIfTooLong } from './launch/long-arguments.ts';
import { appId } from './setup/installation.ts';
import { registerInstallation } from './setup/register-installation.ts';
import { wasOpenedAtLogin } from './setup/login-item.ts';
import { hardenAllPages } from './window/security.ts';
import { claimInstance } from './launch/single-instance.ts';

async function run(): Promise<void> {
  // The terminal or the pipe that started the app may close long before it does.
  for (const stream of [process.stdout, process.stderr]) stream.on('error', () => undefined);
  const launch = parseLaunchOptions(process.argv.slice(1), process.env, !app.isPackaged);
  let desktop: DesktopApp | null = null;
  // Requests may arrive before the app is ready, when there can be no window yet.
  const early: LaunchRequest[] = [];
  const handle = (request: LaunchRequest): void =>
    void (desktop === null ? early.push(request) : desktop.handle(request));
  if (relaunchIfTooLong(launch) || !claimInstance(launch, handle) || launch.isQuit) return app.exit(0);
  declareAppScheme();
  hardenAllPages(app);
  // `enableSandbox` would undo `--no-sandbox`, without which an AppImage cannot start where user namespaces are
  // restricted.
  if (!app.commandLine.hasSwitch('no-sandbox')) app.enableSandbox();
  // Windows shows notifications only for apps with an id; installers set the same id on the Start menu entry.
  if (process.platform === 'win32') app.setAppUserModelId(app.isPackaged ? appId : process.execPath);

  // macOS passes links and files as events.
  app.on('open-url', (event, url) => {
    event.preventDefault();
    handle({ ...plainLaunch, invitation: findInvitationLink([url]) });
  });
  app.on('open-file', (event, path) => {
    event.preventDefault();
    handle({ ...plainLaunch, paths: [path] });
  });
  app.on('activate', () => desktop?.show(''));
  // Without a listener, Electron quits with its last window.
  app.on('window-all-closed', () => undefined);

  await app.whenReady();
  desktop = new DesktopApp({ ...launch, isHidden: launch.isHidden || wasOpenedAtLogin() });
  for (const request of early) desktop.handle(request);
  await registerInstallation(launch);
}

// Not awaited: Electron becomes ready only after this module has been evaluated.
run().catch((error: unknown) => {
  dialog.showErrorBox('Skein', error instanceof Error ? error.message : String(error));
  app.exit(1);
});
