/** The app in the tray. Each test continues where the one before it ended. */
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { Computer } from './computer.ts';
import type { InspectedApp } from './inspected-app.ts';

let computer: Computer;
let app: InspectedApp;
let notifications: () => string;

beforeAll(async () => {
  computer = await Computer.create();
  notifications = await computer.desktop.watchNotifications();
  await computer.startSwarm('--slots', '1');
  app = await computer.open(['--hidden']);
});
afterEach(({ task }) => computer.saveIfFailed(task));
afterAll(() => computer.dispose());

const fail = (name: string) => computer.skein('submit', '--name', name, '--', 'false');

test('a hidden start draws no page', async () => {
  await app.traySays('in flock');
  expect(await app.pageCount()).toBe(0);
});

test('the tray shows progress without changing its menu, which would close it', async () => {
  await computer.desktop.run('sh', '-c', 'printf "%s\n" a b c d >lines; touch turn');
  // The tasks may run in any order. The first one that ends after `all` was made fails.
  const script = `cd /.${computer.folder}; until [ -e all ] || rm turn 2>/dev/null; do sleep 0.1; done
    if [ -e all ] && mkdir failed 2>/dev/null; then echo '<b>disk</b> & more' >&2; exit 3; fi`;
  const options = ['--name', 'letters', '--each-line', 'lines', '--only-named', '--on', 'laptop'];
  await computer.skein('submit', ...options, '--', 'sh', '-c', script, '{}');
  await app.traySays('25 % done; 1 task here');
  const menus = () => app.inMain(({ calls }) => calls['setContextMenu']?.length);
  const before = await menus();
  await computer.desktop.run('touch', 'turn');
  await app.traySays('50 % done');
  expect((await app.recorded('createFromPath')).at(-1)).toMatch(/progress-4-tile\.png$/);
  expect(await menus()).toBe(before);
});

test('a click on the tray opens the window, with progress for the taskbar; closing asks nothing and ends the page', async () => {
  // The panel has only this icon.
  await computer.desktop.run('xdotool', 'mousemove', '24', '14', 'click', '1');
  await app.sees('2/4');
  expect((await app.recorded('setProgressBar')).at(-1)).toBe(0.5);
  await app.closeWindow();
  await expect.poll(() => app.pageCount()).toBe(0);
  await expect.poll(notifications).toContain('beside the clock');
  expect(await app.unansweredBoxes()).toEqual([]);
});

test('a notification says what failed and why, and a click leads there, also after a garbage collection', async () => {
  await computer.desktop.run('touch', 'all');
  await expect.poll(notifications).toMatch(/\b[a-d] could not be processed\.\n&lt;b&gt;disk&lt;\/b&gt; &amp; more/);
  expect(notifications()).toContain('1 of 4 tasks failed: “letters”');
  await app.send('HeapProfiler.collectGarbage');
  await app.inMain(({ receivers }) => receivers['show']?.deref()?.emit('click'));
  await app.sees('1 failed');
  expect((await app.page()).url()).toBe('app://skein/index.html#/tasks/1');
});

test('unsent input keeps the page, and the shortcuts work after reopening', async () => {
  const page = await app.page();
  await page.evaluate('location.hash = "#/tasks/new"');
  const command = page.getByRole('textbox', { name: /^Command/ });
  await command.fill('half a thought');
  await app.closeWindow();
  await computer.launchAgain();
  expect(await command.inputValue()).toBe('half a thought');
  await command.fill('');
  await app.press('ctrl+comma');
  await app.sees('Run work from');
  await app.closeWindow();
  await expect.poll(() => app.pageCount()).toBe(0);
});

test('a wait for a lock keeps the page until its notification is out', async () => {
  const desk = await computer.startDesk();
  await desk('join', /skein:\S+/.exec(await computer.skein('invite', '--yes'))?.[0] ?? '');
  const token = (await desk('lock', 'hold', 'printer', '--until-released')).trim();
  await computer.launchAgain();
  await (await app.page()).evaluate('location.hash = "#/locks/printer"');
  await app.click(/^Wait/);
  await app.sees('You are number 1');
  await app.closeWindow();
  await desk('lock', 'release', 'printer', '--token', token);
  await expect.poll(notifications).toContain('“printer” is yours.');
  await expect.poll(() => app.pageCount()).toBe(0);
});

test('a notification service that hangs does not freeze the app, and gets the notification later', async () => {
  const question = ['--dest=org.freedesktop.DBus', '/', 'org.freedesktop.DBus.GetConnectionUnixProcessID'];
  const reply = await computer.desktop.run(
    'dbus-send',
    '--print-reply',
    ...question,
    'string:org.freedesktop.Notifications',
  );
  const service = Number(/uint32 (\d+)/.exec(reply)?.[1]);
  process.kill(service, 'SIGSTOP');
  await fail('while it hangs');
  await expect.poll(() => app.labels('tray')).toContain('while it hangs: failed');
  await computer.skein('pause');
  await app.pick('tray', 'Resume');
  expect(notifications()).not.toContain('while it hangs');
  process.kill(service, 'SIGCONT');
  await expect.poll(notifications).toContain('Failed: “while it hangs”');
});

test('the choices that Skein 0.5 kept in the page apply without one', async () => {
  await computer.launchAgain();
  await (await app.page()).evaluate(`localStorage['skein.language'] = 'de'; localStorage['skein.silent'] = 'jobs'`);
  await computer.launchAgain(['--quit']);
  await app.ended();
  await computer.desktop.run('rm', '.config/skein/desktop.json');
  app = await computer.open(['--hidden']);
  await app.traySays('Aufgaben hier');
  await expect.poll(() => app.pageCount()).toBe(0);

  await fail('muted');
  await expect.poll(async () => (await app.labels('tray')).join()).toContain('muted: gescheitert');
  await computer.skein('--home', 'desk', 'send', 'laptop', '--wait', '--text', 'Lunch?');
  await expect.poll(notifications).toContain('desk schickt');
  expect(await app.labels('tray')).toContain('Etwas wartet auf dich …');
  expect(notifications()).not.toContain('muted');
  expect(await app.inMain(({ mainErrors }) => mainErrors)).toEqual([]);
});
