/** The desktop .tar.gz, as an ordinary user unpacks and updates it. */
import { existsSync } from 'node:fs';
import { cp, readlink } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { RunningApp } from '../../scripts/desktop/running-app.ts';
import { installLastRelease } from '../../scripts/install/last-release.ts';
import { runNode } from '../../scripts/tools/run-tool.ts';
import { Computer, installation, onLoopback, packagedExecutable } from './computer.ts';

const packingMsMax = 20 * 60_000;
const loginEntry = '.config/autostart/net.skein.desktop.desktop';
let computer: Computer;

beforeEach(async () => void (computer = await Computer.create()));
afterEach(({ task }) => computer.saveIfFailed(task).finally(() => computer.dispose()));

const sh = (script: string) => computer.desktop.run('sh', '-c', script);
const untilGo = (): string =>
  `touch /.${computer.folder}/started; until [ -e /.${computer.folder}/go ]; do sleep 0.1; done`;

async function buildArchive(): Promise<void> {
  const flags = ['--target', 'tar.gz', '--electron-dist', process.env['SKEIN_TEST_ELECTRON'] ?? ''];
  const { exitCode, output } = await runNode(
    ['scripts/package/package.ts', ...flags, '--output', join(computer.folder, 'Downloads')],
    {
      timeoutMs: packingMsMax,
      environment: { ELECTRON_BUILDER_7ZIP_PATH: '/usr/bin/7za', ELECTRON_BUILDER_COMPRESSION_LEVEL: '1' },
    },
  );
  expect(exitCode, output).toBe(0);
}

async function unpackAndStart(folder: string): Promise<RunningApp> {
  await sh(`mkdir '${folder}' && tar -xzf Downloads/*.tar.gz --strip-components 1 -C '${folder}'`);
  return new RunningApp(computer.desktop, [join(computer.folder, folder, 'skein-desktop'), ...onLoopback]);
}

/** Presses the default button of the app's message box. */
async function confirm(): Promise<void> {
  await computer.desktop.window(/flock/);
  const { id } = await computer.desktop.window(/^Skein$/);
  await computer.desktop.run('xdotool', 'windowactivate', '--sync', id, 'key', 'Return');
}

test(
  'an update into another folder takes over the running job, the login entry and the command',
  { timeout: packingMsMax },
  async () => {
    await buildArchive();
    const old = await unpackAndStart('Skein 1');
    await old.sees('Create a swarm');
    await computer.skein('init', 'flock');
    const page = await old.visit('Settings');
    await page.getByRole('tab', { name: 'App' }).click();
    await page.getByLabel('Start Skein when I log in').click();
    await old.click('Install the command line');
    await confirm();
    await sh('seq 6 >lines');
    const script = `${untilGo()}; echo $0 $(grep NoNewPrivs /proc/self/status) >$0.out`;
    await computer.skein('submit', '--each-line', 'lines', '--output', '*.out', '--', 'sh', '-c', script, '{}');
    await expect.poll(() => existsSync(join(computer.folder, 'started'))).toBe(true);

    await unpackAndStart('Skein 2');
    expect(await old.ended()).toBe(0);
    await confirm();
    await expect.poll(async () => readlink(`/proc/${await computer.nodePid()}/exe`)).toContain('Skein 2');
    await sh(`rm -r 'Skein 1'; touch go; .local/bin/skein wait 1`);
    expect(await sh('cat ?/?.out')).toBe([1, 2, 3, 4, 5, 6].map((line) => `${line} NoNewPrivs: 0\n`).join(''));
    for (const entry of [loginEntry, '.local/share/applications/net.skein.desktop.desktop'])
      expect((await computer.read(entry)).match(/Skein \d/g)).toEqual(['Skein 2', 'Skein 2']);
  },
);

test('where the profile was the home, as on macOS, the app takes over, and copies the choices into a new one', async () => {
  // Another executable counts as another build. Like version 0.6, this one has the profile ~/.config/skein.
  const old = new RunningApp(computer.desktop, [packagedExecutable, ...onLoopback]);
  await old.sees('Create a swarm');
  await (await old.page()).evaluate("localStorage.setItem('skein.theme', 'dark')");
  await old.press('ctrl+plus');
  await expect.poll(() => computer.read('.config/skein/desktop.json')).toMatch(/"zoomLevel":0?\.?[1-9]/);

  const sameFolder = { XDG_DATA_HOME: join(computer.folder, '.config') };
  const app = await computer.open([], sameFolder);
  expect(await old.ended()).toBe(0);
  await app.sees('Create a swarm');
  expect(await (await app.page()).evaluate("localStorage.getItem('skein.theme')")).toBe('dark');
  for (const folder of ['net.skein.desktop', 'skein'])
    expect(await computer.read(`.config/${folder}/desktop.json`)).toMatch(/"zoomLevel":0?\.?[1-9]/);
  expect(await sh('cd .config; ls -d */SingletonLock')).toBe('net.skein.desktop/SingletonLock\n');

  await app.closeWindow();
  expect(await computer.launchAgain([], sameFolder)).toBe(0);
  await app.windowId();
});

test('entries that the user has made stay as they are, and one that starts nothing is shown as off', async () => {
  const launcher = '.local/share/applications/net.skein.desktop.desktop';
  const own = '[Desktop Entry]\nTryExec=/gone/skein-desktop\nExec=nice /gone/skein-desktop --hidden\n';
  await sh(`mkdir -p .config/autostart .local/bin .local/share/applications; ln -s /gone/my-skein .local/bin/skein
    printf '${own}' | tee ${loginEntry} ${launcher}`);
  const app = await computer.open();
  // The last step of the registration writes this.
  await expect.poll(() => computer.read('.config/mimeapps.list')).toContain('skein');
  expect([await computer.read(loginEntry), await computer.read(launcher)]).toEqual([own, own]);
  expect(await sh('readlink .local/bin/skein')).toBe('/gone/my-skein\n');
  expect(await (await app.page()).evaluate('window.skein.loginItem()')).toBe(false);
});

test(
  'while the node of the last release finishes its job, the tray and notifications work',
  { timeout: packingMsMax },
  async () => {
    await cp(installLastRelease(), join(computer.folder, 'release'), { recursive: true });
    const node = join(installation, 'resources/skein/lib/node');
    await computer.desktop.run(node, 'release/out/cli/main.cjs', 'daemon', 'start', ...onLoopback);
    await computer.skein('init', 'flock');
    await computer.skein('submit', '--', 'sh', '-c', `${untilGo()}; echo no $((6*7)) >&2; exit 1`);
    const notifications = await computer.desktop.watchNotifications();
    const app = await computer.open(['--hidden']);
    expect(await app.answer('Later')).toContain('An older version');
    await app.traySays('0 % done; 1 task here');
    await sh('touch go');
    await expect.poll(notifications).toContain('no 42');
  },
);
