/** Opening files with Skein, and from it. Each test continues where the one before it ended. */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { Computer } from './computer.ts';
import type { InspectedApp } from './inspected-app.ts';

let computer: Computer;
let app: InspectedApp;

const sh = (script: string) => computer.desktop.run('sh', '-c', script);
const defaults = () =>
  sh('for type in inode/directory image/jpeg video/mp4 text/html; do xdg-mime query default $type; done');
const selection = async () => (await app.page()).locator('.chosen .names strong').innerText();
let defaultsBefore: string;

beforeAll(async () => {
  computer = await Computer.create();
  await sh(`mkdir Holiday bin; echo 'PATH=$HOME/bin:$PATH' >.profile
    printf '#!/bin/sh\necho Blender 4.2.0\n' >bin/blender; chmod +x bin/blender
    for name in a 'b #2' c Holiday/d; do convert rose: "$name.jpg"; done`);
  defaultsBefore = await defaults();
  app = await computer.open(['--name', 'laptop', 'a.jpg']);
});
afterEach(({ task }) => computer.saveIfFailed(task));
afterAll(() => computer.dispose());

test('a file in the arguments waits for a swarm, and then gets its recipes', async () => {
  await app.sees('Your files wait');
  await computer.skein('init', 'flock');
  await expect.poll(selection).toBe('a.jpg');
  await app.sees('Runs on laptop');
});

test('a second launch adds to the selection on the screen, and names what it cannot open', async () => {
  await computer.launchAgain([pathToFileURL(join(computer.folder, 'b #2.jpg')).href, 'gone.jpg']);
  await expect.poll(selection).toBe('a.jpg and b #2.jpg');
  await app.sees(`could not open ${computer.folder}/gone.jpg`);
});

test('files replace a selection that was left, closed or is old', async () => {
  const page = await app.visit('Locks');
  await computer.launchAgain(['Holiday']);
  await expect.poll(selection).toBe('Holiday');
  await app.closeWindow();
  await computer.launchAgain(['c.jpg']);
  await expect.poll(selection).toBe('c.jpg');
  await page.evaluate('{ const { now } = Date; Date.now = () => now() + 3_600_000; }');
  await computer.launchAgain(['a.jpg']);
  await expect.poll(selection).toBe('a.jpg');
});

test('a thousand files arrive, and nothing has started by itself', async () => {
  const names = Array.from({ length: 1_000 }, (_, at) => join(computer.folder, `Holiday/A day at the sea ${at}.txt`));
  await computer.desktop.run('touch', ...names);
  await app.visit('Locks');
  await computer.launchAgain(names);
  await expect.poll(selection).toMatch(/ 99\d (more|others)/);
  expect(await app.labels('tray')).toContain('Nothing run from here yet');
});

test('the file manager offers Skein, which is the default only for its own links', async () => {
  await app.visit('Locks');
  const entry = await computer.read('.local/share/Thunar/sendto/net.skein.desktop.desktop');
  await sh(`${/^Exec=(.*) %U$/m.exec(entry)?.[1]} c.jpg`);
  await expect.poll(selection).toBe('c.jpg');
  expect(await defaults()).toBe(defaultsBefore);
  expect(await computer.read('.config/mimeapps.list')).toMatch(
    /^\s*\[Default Applications\]\nx-scheme-handler\/skein=net.skein.desktop.desktop\n$/,
  );
});

test('the start page offers no download of a program that is installed', async () => {
  await app.click('Clear selection');
  await app.sees('Blender');
  await (await app.page()).locator('.choice [aria-busy]').first().waitFor({ state: 'detached' });
  expect(await (await app.page()).getByRole('link', { name: /Blender/ }).count()).toBe(0);
});

test('a result is opened; one that was deleted says so', async () => {
  const job = await computer.skein('submit', '--output', 'n.txt', '--', 'sh', '-c', 'seq 3 >n.txt');
  await (await app.page()).evaluate(`location.hash = "#/tasks/${job.trim()}?tab=results"`);
  await app.click('Open n.txt');
  await expect.poll(() => app.recorded('openPath')).toEqual([join(computer.folder, 'n.txt')]);
  await sh('rm n.txt');
  await app.click('Open n.txt');
  await app.sees('The file has been moved or deleted.');
});

test('the results of a read-only folder go where the user says, and the card remembers its choices', async () => {
  await sh('mkdir Card Small; cp a.jpg Card; chmod 555 Card');
  await computer.launchAgain(['Card']);
  const card = (await app.page()).getByRole('form', { name: 'Shrink photos' });
  await card.getByLabel('Save the results in', { exact: true }).fill(join(computer.folder, 'Small'));
  await card.getByLabel('Format').selectOption('jpg');
  await card.getByRole('button', { name: 'Run', exact: true }).click();
  await expect.poll(() => sh('ls Small')).toBe('a-small.jpg\n');
  await computer.launchAgain(['c.jpg']);
  expect(await card.getByLabel('Format').inputValue()).toBe('jpg');
});

test('a received picture is opened, a script is only shown, and a name with # opens its folder', async () => {
  const desk = await computer.startDesk();
  await desk('join', /skein:\S+/.exec(await computer.skein('invite', '--yes'))?.[0] ?? '');
  const page = await app.page();
  const receive = async (path: string, name = path) => {
    await Promise.all([desk('send', 'laptop', '--wait', path), app.click('Accept')]);
    const banner = page.getByRole('region', { name: `${name} from desk` });
    await banner.getByRole('button', { name: 'Show in folder' }).click();
    return banner.getByRole('button', { name: /^Open/ });
  };
  const last = async (method: string) => (await app.recorded(method)).at(-1);
  const open = await receive('b #2.jpg');
  await expect.poll(() => last('openPath')).toMatch(/Downloads[^#]*$/);
  await open.click();
  await expect.poll(() => last('openPath')).toMatch(/Downloads.*b #2\.jpg$/);
  expect(await (await receive('bin/blender', 'blender')).count()).toBe(0);
  await expect.poll(() => last('showItemInFolder')).toMatch(/Downloads.*blender$/);
});
