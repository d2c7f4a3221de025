/** The window on a laptop’s screen, on a desktop without a tray. Each test continues where the one before it ended. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { Computer } from './computer.ts';
import type { InspectedApp } from './inspected-app.ts';

let computer: Computer;
let app: InspectedApp;

beforeAll(async () => {
  computer = await Computer.create('laptop', undefined, { screen: '1366x768', hasTray: false });
  await computer.startSwarm();
  app = await computer.open();
});
afterEach(({ task }) => computer.saveIfFailed(task));
afterAll(() => computer.dispose());

async function bounds() {
  const info = await computer.desktop.run('xwininfo', '-id', await app.windowId());
  const read = (name: string): number => Number(new RegExp(`${name}: +(\\S+)`).exec(info)?.[1]);
  return {
    x: read('Absolute upper-left X'),
    y: read('Absolute upper-left Y'),
    width: read('Width'),
    height: read('Height'),
  };
}

async function fitsScreen(): Promise<boolean> {
  const { x, y, width, height } = await bounds();
  return x >= 0 && y > 0 && x + width <= 1_366 && y + height <= 768;
}

const zoom = () => app.inMain(({ contents }) => contents().getZoomLevel());

async function restart(preferences?: string): Promise<void> {
  await computer.launchAgain(['--quit']);
  await app.ended();
  if (preferences !== undefined) await writeFile(join(computer.folder, '.config/skein/desktop.json'), preferences);
  app = await computer.open();
  await app.sees('Overview');
}

test('the first window fits the screen', async () => {
  await app.sees('Overview');
  expect(await fitsScreen()).toBe(true);
});

test('it remembers its place, size and zoom', async () => {
  await computer.desktop.run('wmctrl', '-ir', await app.windowId(), '-e', '0,150,90,1100,600');
  await app.press('ctrl+equal', 'ctrl+plus', 'ctrl+KP_Add', 'ctrl+minus');
  await expect.poll(zoom).toBe(1);
  const placed = await bounds();
  expect(placed).toMatchObject({ width: 1_100, height: 600 });
  await restart();
  await app.visit('Locks');
  expect([await bounds(), await zoom()]).toEqual([placed, 1]);
});

test('a maximised window comes back maximised', async () => {
  await computer.desktop.run('wmctrl', '-ir', await app.windowId(), '-b', 'add,maximized_vert,maximized_horz');
  await expect.poll(bounds).toMatchObject({ width: 1_366 });
  await restart();
  await expect.poll(bounds).toMatchObject({ width: 1_366 });
});

test.each([
  ['a screen that is gone', '{"bounds":{"x":3000,"y":-900,"width":2500,"height":1400}}'],
  ['damaged preferences', '{"bounds":{"x'],
])('it fits after %s', async (_what, preferences) => {
  await restart(preferences);
  expect(await fitsScreen()).toBe(true);
});

test('after a crash the page comes back where it was', async () => {
  await app.visit('Locks');
  const renderer = () => app.inMain(({ contents }) => contents().getOSProcessId());
  for (let crash = 0; crash < 2; crash++) {
    const crashed = await renderer();
    process.kill(crashed, 'SIGKILL');
    await expect.poll(async () => [0, crashed].includes(await renderer())).toBe(false);
    const heading = () =>
      app.inMain(({ contents }) => contents().executeJavaScript('document.querySelector("h1")?.innerText'));
    await expect.poll(heading).toBe('Locks');
  }
});

test('without a tray, closing says how to find the app, and it can be opened and quit', async () => {
  const notifications = await computer.desktop.watchNotifications();
  await app.closeWindow();
  await expect.poll(notifications).toContain('Start Skein again to see its window');
  await computer.launchAgain();
  await computer.desktop.window(/flock/);
  await app.press('ctrl+q');
  await app.answer('Stop and quit');
  expect([await app.ended(), await computer.nodePid()]).toEqual([0, null]);
});
