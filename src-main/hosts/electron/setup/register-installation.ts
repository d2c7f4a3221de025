import { resolve } from 'node:path';
import { app } from 'electron';
import { linkScheme } from '../launch/deep-link.ts';
import type { AppLaunchOptions } from '../launch/launch-options.ts';
import { repairCommandLink } from './install-cli.ts';
import { handleInvitationLinks, writeMenuEntries } from './linux-menus.ts';
import { loginItem, repairAutostartEntry } from './login-item.ts';

/**
 * Makes the system start this copy of the app, which may be an update in another folder. On Windows the installer does
 * that. No failure here keeps the app from running.
 */
export async function registerInstallation({ home, isDefaultHome }: AppLaunchOptions): Promise<void> {
  const steps: Partial<Record<NodeJS.Platform, readonly (() => Promise<void>)[]>> = {
    linux: [repairAutostartEntry, repairCommandLink, writeMenuEntries, handleInvitationLinks],
    darwin: [repairCommandLink],
  };
  if (app.isPackaged && isDefaultHome)
    for (const step of steps[process.platform] ?? [])
      await step().catch((error: unknown) => console.warn(`${step.name} failed:`, error));
  // Reading the login item records its state for the node.
  if (app.isPackaged && isDefaultHome) await loginItem(home).isOn();
  // In a checkout the executable is Electron, which needs the app's path as an argument.
  if (!app.isPackaged) app.setAsDefaultProtocolClient(linkScheme, process.execPath, [resolve(process.argv[1] ?? '.')]);
  else if (process.platform !== 'linux') app.setAsDefaultProtocolClient(linkScheme);
}
