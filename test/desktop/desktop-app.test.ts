/** The window, menus, tray and dialogs of one app. Each test continues where the one before it ended. */
import { appendFile, readFile, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import type { Policy } from '../../shared/contract/peers.ts';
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

test('the tray shows the status and has a complete menu', async () => {
  await app.traySays('in Test flock');
  expect(await computer.desktop.trayIcons()).toBe(1);
  expect(await app.labels('tray')).toEqual(
    expect.arrayContaining([
      'Open Skein',
      'Run a job on files…',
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
  await expect.poll(async () => (await app.recorded('createFromPath')).at(-1)).toMatch(/tray.idle-tile\.png$/);
  // Electron makes an empty image of a missing file.
  for (const image of new Set(await app.recorded('createFromPath')))
    expect(
      await app.inMain(({ electron }, path) => electron.nativeImage.createFromPath(path).isEmpty(), String(image)),
    ).toBe(false);
});

test('the tray copies a join link and a machine’s address', async () => {
  await app.pick('tray', 'Copy join link');
  await expect.poll(clipboard).toMatch(/^skein:\/\/join\//);
  await app.pick('tray', 'Machines', 'laptop (this machine): Online');
  await expect.poll(clipboard).toContain('12D3Koo');
  expect(await app.inMain(({ mainErrors }) => mainErrors)).toEqual([]);
});

test('the menus use the language chosen in the window', async () => {
  const labels = async () => [...(await app.labels('application')), ...(await app.labels('tray'))];
  const choose = (label: string) => page.selectOption('label:has-text("Sprache") select', { label });
  await app.pick('application', 'Skein', 'Settings');
  await page.waitForURL(/settings$/);
  await page.getByRole('tab', { name: 'App' }).click();
  await choose('Deutsch');
  try {
    await expect
      .poll(labels)
      .toEqual(expect.arrayContaining(['Bearbeiten', 'Diesen Rechner pausieren', 'laptop (dieser Rechner): Online']));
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
  await page.waitForURL(/settings$/);
  await page.getByRole('tab', { name: 'App' }).click();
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

test('About has the version and an icon that the desktop can read', async () => {
  const { applicationVersion, iconPath } = (await app.recorded('setAboutPanelOptions')).at(-1) as Record<
    string,
    string
  >;
  expect(await computer.skein('--version')).toContain(applicationVersion);
  expect(await computer.desktop.run('identify', String(iconPath))).toContain('PNG 256x256');
});

test('an invitation that is clicked inside a swarm says what to do', async () => {
  await computer.launchAgain([invitation]);
  await app.sees('This machine is already in “Test flock”');
  await app.click('Leave in Settings…');
  await expect.poll(() => page.locator(':focus').innerText()).toBe('Leave the swarm');
});

const answerDialog = (name: string) => page.getByRole('dialog').getByRole('button', { name }).click();

async function openStorage(): Promise<void> {
  page = await app.visit('Settings');
  await page.getByRole('tab', { name: 'Storage' }).click();
}

test('a restriction applies at once, and everyone is let in only after a question', async () => {
  const accepted = async () => JSON.stringify(JSON.parse(await computer.skein('accept', '--json')));
  await app.visit('Settings');
  await page.getByLabel('Nobody else').check();
  await expect.poll(accepted).toContain('"from":"nobody"');
  await app.sees('Saved.');

  await page.getByLabel('Everyone in the swarm').check();
  await app.sees('Run work from everyone?');
  expect(await accepted()).toContain('"from":"nobody"');
  await answerDialog('Allow');
  await expect.poll(accepted).toContain('"from":"everyone"');
});

test('unsaved changes are never dropped without a question', async () => {
  const limit = async () => (JSON.parse(await computer.skein('accept', '--json')) as Policy).keepBytes ?? null;
  await openStorage();
  await app.click('My own');
  await app.pick('tray', 'Run a job on files…');
  await answerDialog('Discard');
  await app.sees('Shrink photos');

  await openStorage();
  await app.click('My own');
  await page.getByLabel('Limit in GiB').fill('7');
  await page.getByRole('tab', { name: 'Sharing' }).click();
  await answerDialog('Keep editing');
  await computer.desktop.run('wmctrl', '-c', 'Test flock');
  expect(await app.answer('Keep editing')).toContain('Your settings are not saved');
  await app.visit('Locks');
  expect(await limit()).toBeNull();
  await answerDialog('Save');
  await page.waitForURL(/locks$/);
  expect(await limit()).toBe(7 * 1_024 ** 3);
});

test('“Close without saving” discards the changes', async () => {
  await openStorage();
  await page.getByLabel('Limit in GiB').fill('9');
  await computer.desktop.run('wmctrl', '-c', 'Test flock');
  await app.answer('Close without saving');
  await expect.poll(() => app.pageCount()).toBe(0);
  await app.pick('tray', 'Open Skein');
  await openStorage();
  expect(await page.getByLabel('Limit in GiB').inputValue()).toBe('7');
  await app.visit('Locks');
});

test('another page starts at its top', async () => {
  await app.inMain(({ contents }) => contents().setZoomLevel(4));
  await page.getByRole('main').evaluate((main) => main.scrollTo(0, 200));
  await page.evaluate('location.hash = "#/settings"');
  await app.sees('Run work from');
  expect(await page.getByRole('main').evaluate((main) => main.scrollTop)).toBe(0);
});

test('error output of a task that succeeds is shown as ordinary text', async () => {
  const job = await computer.skein('submit', '--', 'sh', '-c', 'echo frame=$((6*7)) >&2');
  await page.evaluate(`location.hash = "#/tasks/${job.trim()}?tab=output"`);
  expect(await page.locator('.line', { hasText: 'frame=42' }).innerText()).toMatch(/^1\s+frame=42\s*$/);
});

test('diagnostics have versions, findings and the log, but no secrets, also without a node', async () => {
  const link = /skein:\S+/.exec(await computer.skein('invite', '--yes'))?.[0] ?? '';
  await computer.skein('run', '--env', 'KEY=private-value', '--', 'echo', 'private-word');
  const quoting = { level: 40, msg: 'a hook failed', reason: `spawn private-hook ${link} ENOENT` };
  await appendFile(join(computer.home, 'node.log'), `${JSON.stringify(quoting)}\nError: private-crash\n`);
  const token = (await computer.read('.local/share/skein/api-token')).trim();
  const save = async (name: string): Promise<string> => {
    await app.pick('application', 'Help', 'Save diagnostics…');
    await app.inDialog(['key', 'ctrl+a'], ['type', name], ['key', 'alt+s']);
    await expect
      .poll(() => computer.read(`Downloads/${name}`))
      .toContain('"a hook failed","reason":"(withheld) ENOENT"');
    return computer.read(`Downloads/${name}`);
  };
  const report = await save('report.txt');
  expect(report).toMatch(/Electron \d+.*laptop \(12D3.*doctor\n\[(good|notice|bad)\]/s);
  for (const secret of ['private-', link.slice(13, 60), token]) expect(report).not.toContain(secret);
  await computer.skein('daemon', 'stop');
  await app.traySays('Skein is stopped');
  expect(await save('stopped.txt')).toContain('“stopped”');
});
