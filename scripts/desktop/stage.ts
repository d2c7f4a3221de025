/** What the scripts that take pictures share: emulated machines, and a pointer that moves like a hand. */
import { join } from 'node:path';
import type { Locator } from 'playwright-core';
import type { Network } from '../lan/network.ts';
import { Desktop } from './desktop.ts';
import { RunningApp } from './running-app.ts';

export const pictures = join(import.meta.dirname, '../../docs/screenshots');

export const run = (desktop: Desktop, line: string): Promise<string> => desktop.run('sh', '-c', line);

/** Machines in one network, on which the packaged app is installed. */
export interface Stage {
  readonly installation: string;
  readonly network: Network;
  readonly cleanUp: AsyncDisposableStack;
}

export async function addMachine({ network, cleanUp }: Stage, name: string): Promise<Desktop> {
  const options = { screen: '1200x760', hasTray: false, user: 'me' };
  const desktop = await Desktop.logIn(name, (await network.addHost()).namespace, options);
  return cleanUp.adopt(desktop, () => desktop.dispose());
}

/** Opens the app in a maximised window. */
export async function openApp({ installation }: Stage, desktop: Desktop): Promise<RunningApp> {
  const app = new RunningApp(desktop, [join(installation, 'skein-desktop'), '--slots', '1']);
  await run(desktop, `wmctrl -ir ${await app.windowId()} -b add,maximized_vert,maximized_horz`);
  return app;
}

/** Moves the pointer as a hand would. */
export async function glide(desktop: Desktop, x: number, y: number): Promise<void> {
  const [fromX = 0, fromY = 0] = (await run(desktop, 'xdotool getmouselocation')).match(/\d+/g)?.map(Number) ?? [];
  const shares = Array.from({ length: 12 }, (_, at) => Math.sin(((at + 1) * Math.PI) / 24));
  const moves = shares.map(
    (share) => `mousemove ${Math.round(fromX + share * (x - fromX))} ${Math.round(fromY + share * (y - fromY))}`,
  );
  await run(desktop, `xdotool ${moves.join(' sleep 0.04 ')} sleep 0.2`);
}

/** The window is maximised, so its page ends at the bottom of the screen. */
export async function clickWithMouse(desktop: Desktop, button: Locator): Promise<void> {
  await button.scrollIntoViewIfNeeded();
  const box = await button.boundingBox();
  if (box === null) throw new Error('the button is not on the screen');
  const top = Number(await button.page().evaluate('screen.height - innerHeight'));
  await glide(desktop, box.x + box.width / 2, top + box.y + box.height / 2);
  await run(desktop, 'xdotool click 1');
}
