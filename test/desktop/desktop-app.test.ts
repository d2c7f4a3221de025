/** The window, menus, tray and dialogs of one app. Each test continues where the one before it ended. */
import { readFile, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { Computer, inspectableExecutable } from './computer.ts';
import type { InspectedApp } from './inspected-app.ts';

const invitation = 'skein://join/AbCd-1234_xyz';
let computer: Computer;
let app: InspectedApp;
let page: Page;

beforeAll(async () => {
  computer = await Computer.create();
  app = await computer.open();
  page = await app.page();
});
afterEach(({ task }) => computer.saveIfFailed(task));
afterAll(() => computer.dispose());

const clipboard = (): Promise<string> => computer.desktop.run('xclip', '-out', '-selection', 'clipboard');

test('the window shows the pages with data from a real node process, over a message port', async () => {
  await app.sees('Create a swarm');
  await expect.poll(() => app.isShown()).toBe(true);
  // Blocked requests are logged as errors too.
  expect(await app.inMain(({ pageErrors }) => pageErrors)).toEqual([]);
});

test('a second launch forwards only invitations, which fill in the join screen and join nothing', async () => {
  expect(await computer.launchAgain(['skein://other/thing', 'skein://join/<script>'])).toBe(0);
  expect(await computer.launchAgain(['--flag', invitation])).toBe(0);
  await expect.poll(() => page.locator('textarea').inputValue()).toBe(invitation);
  await app.sees('Create a swarm');
  expect(await app.recorded('loadURL')).toEqual([
    'app://skein/index.html',
    `app://skein/index.html#/overview?invitation=${encodeURIComponent(invitation)}`,
  ]);
});

test('a field has a context menu for pasting', async () => {
  await page.getByPlaceholder('Home').click({ button: 'right' });
  await expect.poll(() => app.labels('context')).toEqual(['Cut', 'Copy', 'Paste', 'Select all']);
  await app.inMain(({ menus }) => menus.context()?.closePopup());
});

test('a call from the page reaches the node process and gets a response', async () => {
  await page.getByPlaceholder('Home').fill('Test flock');
  await app.click('Create a swarm');
  await app.sees('Overview');
  expect((await computer.desktop.window(/Test flock/)).title).toBe('Test flock · Skein');
});

test('the command line runs a program on the node of the app', async () => {
  expect(await computer.skein('run', '--', 'echo', 'through the helper')).toContain('through the helper');
});

test('picking files returns their paths, and the next picker opens in that folder', async () => {
  const picture = join(computer.folder, 'Downloads', 'picture.png');
  await writeFile(picture, '');
  const picked = page.evaluate('window.skein.pickFiles("files")');
  await app.inDialog(['key', 'ctrl+l'], ['type', picture], ['key', 'alt+o']);
  expect(await picked).toEqual([picture]);

  const cancelled = page.evaluate('window.skein.pickFiles("folder")');
  await app.inDialog(['key', 'Escape']);
  expect(await cancelled).toEqual([]);
  expect(await app.recorded('showOpenDialog')).toMatchObject([
    { defaultPath: computer.folder },
    { defaultPath: dirname(picture) },
  ]);
});

test('a notification reaches the desktop, and a click on it opens its route, also after a garbage collection', async () => {
  let bus = '';
  computer.desktop.start(['dbus-monitor', "member='Notify'"]).stdout.on('data', (chunk) => (bus += String(chunk)));
  await expect.poll(() => bus).toContain('NameLost');
  await computer.desktop.run('xdotool', 'windowminimize', (await computer.desktop.window(/Test flock/)).id);
  await expect
    .poll(() => page.evaluate('window.skein.notify("Done", "All 3 tasks succeeded", "#/tasks/1")'))
    .toBe(true);
  await expect.poll(() => bus).toMatch(/"Done"\s+string "All 3 tasks succeeded"/);

  await app.send('HeapProfiler.collectGarbage');
  await app.inMain(({ receivers }) => receivers['show']?.deref()?.emit('click'));
  await app.sees('through the helper');
  await expect.poll(() => page.url()).toBe('app://skein/index.html#/tasks/1');
});

test('the tray shows the status and has a complete menu', async () => {
  await app.traySays('in Test flock');
  expect(await computer.desktop.trayIcons()).toBe(1);
  expect(await app.labels('tray')).toEqual(
    expect.arrayContaining([
      'Open Skein',
      'Submit files…',
      'Pause this machine',
      'Running here',
      'My tasks',
      'Machines',
      'Copy join link',
      'Open in the browser',
      'Settings',
      'Quit',
    ]),
  );
  // The tray polls every few seconds, so it may still show the icon from when a task was running.
  await expect.poll(async () => (await app.recorded('createFromPath')).at(-1)).toMatch(/tray.idle-on-light\.png$/);
  // Electron makes an empty image of a missing file.
  for (const image of new Set(await app.recorded('createFromPath')))
    expect(
      await app.inMain(({ electron }, path) => electron.nativeImage.createFromPath(path).isEmpty(), String(image)),
    ).toBe(false);
});

test('the tray copies a join link and a machine’s address', async () => {
  await app.pick('tray', 'Copy join link');
  await expect.poll(clipboard).toMatch(/^skein:\/\/join\//);
  await app.pick('tray', 'Machines', 'laptop (this machine): Idle');
  await expect.poll(clipboard).toContain('12D3Koo');
  expect(await app.inMain(({ mainErrors }) => mainErrors)).toEqual([]);
});

test('the menus use the language chosen in the window', async () => {
  const labels = async () => [...(await app.labels('application')), ...(await app.labels('tray'))];
  const choose = (label: string) => page.selectOption('label:has-text("Sprache") select', { label });
  await app.pick('application', 'Skein', 'Settings');
  await choose('Deutsch');
  try {
    await expect
      .poll(labels)
      .toEqual(expect.arrayContaining(['Bearbeiten', 'Diesen Rechner pausieren', 'laptop (dieser Rechner): Frei']));
    await app.sees('Kommandozeile installieren');
  } finally {
    await choose('English');
    await expect.poll(labels).toEqual(expect.arrayContaining(['Edit', 'Pause this machine']));
  }
});

test('the browser is opened through a private redirect file, so that the token is not in the process list', async () => {
  await app.pick('tray', 'Open in the browser');
  await expect.poll(() => app.recorded('openExternal')).toEqual([expect.stringMatching(/^file:\/\/\/.*\.html$/)]);
  const [address] = await app.recorded('openExternal');
  expect(await readFile(fileURLToPath(String(address)), 'utf8')).toMatch(/url=http:\/\/127\.0\.0\.1:\d+\/#token=/);
});

test('a pause from the tray is stored by the node, so that the window and the next start see it', async () => {
  const footer = () => page.locator('footer').first().innerText();
  await app.pick('tray', 'Pause this machine', 'Until I resume');
  await expect.poll(footer).toContain('Paused');
  await app.pick('tray', 'Resume');
  await expect.poll(footer).not.toContain('Paused');
});

test('the app reports battery power to the node, and the tray shows the machine as unavailable', async () => {
  await app.inMain(({ electron }) => void (electron.powerMonitor.isOnBatteryPower = () => true));
  await computer.skein('accept', 'commands', '--from', 'everyone', '--when', 'on mains');
  await app.traySays('; unavailable to others: runs on battery');
  await computer.skein('accept', 'commands', '--when', 'always');
});

test('the app notifies the node when its user is back', async () => {
  await computer.skein('accept', 'commands', '--when', 'nobody here');
  await computer.desktop.run('xdotool', 'mousemove_relative', '5', '5');
  await app.traySays('unavailable to others: is in use');
  await computer.skein('accept', 'commands', '--when', 'always');
});

test('the switch in Settings adds and removes an autostart entry', async () => {
  const entry = (): Promise<string> => computer.read('.config/autostart/net.skein.desktop.desktop');
  await app.pick('application', 'Skein', 'Settings');
  await page.click('label:has-text("Start Skein when I log in") input:enabled');
  await expect.poll(entry).toContain(`Exec="${inspectableExecutable}" --hidden`);
  await page.click('label:has-text("Start Skein when I log in") input:enabled:checked');
  await expect.poll(entry).toBe('');
});

test('“Install the command line” links the bundled one, and replaces no other program', async () => {
  const link = join(computer.folder, '.local', 'bin', 'skein');
  await app.click('Install the command line');
  expect(await app.answer('OK')).toContain(`Add ${dirname(link)} to your PATH`);
  expect(await computer.desktop.run(link, 'status')).toContain('Test flock');

  await rm(link);
  await writeFile(link, 'mine');
  await app.pick('application', 'Skein', 'Install the command line');
  expect(await app.answer('OK')).toContain('belongs to another installation');
  expect(await readFile(link, 'utf8')).toBe('mine');
});

test('closing the window asks once and hides it, and a click on the tray or a second launch brings it back', async () => {
  const close = () => computer.desktop.run('wmctrl', '-c', 'Test flock');
  await close();
  await app.answer('Keep running');
  await expect.poll(() => app.isShown()).toBe(false);
  // The panel has only this icon.
  await computer.desktop.run('xdotool', 'mousemove', '24', '14', 'click', '1');
  await expect.poll(() => app.isShown()).toBe(true);
  await close();
  await expect.poll(() => app.isShown()).toBe(false);
  expect(await app.unansweredBoxes()).toEqual([]);
  await computer.launchAgain();
  await expect.poll(() => app.isShown()).toBe(true);
});
