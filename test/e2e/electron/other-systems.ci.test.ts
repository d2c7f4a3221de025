/** The desktop app's branches for macOS, Windows and newer Electron, on the stand-in. `test/desktop` tests all else on real Electron. */
import { mkdir, readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { Computer, installApp, onLoopback } from './test-computer.ts';

describe.runIf(process.platform === 'linux')('the desktop app', () => {
  let installation: string;
  let computer: Computer;

  beforeAll(async () => void (installation = await installApp()));
  afterAll(() => rm(installation, { recursive: true, force: true }));
  beforeEach(async () => void (computer = await Computer.create(installation)));
  afterEach(() => computer.dispose());

  const startHeadless = async (...flags: string[]): Promise<number | null> => {
    await computer.skein('daemon', 'start', ...onLoopback, ...flags);
    await computer.skein('init', 'flock');
    return computer.nodePid();
  };

  test('as on Electron 44 and later: a clipboard that rejects is reported', async () => {
    await startHeadless();
    const app = await computer.open('linux');
    await app.traySays('in flock');
    await app.ask('pickFromTray', 'Copy join link');
    expect(await app.answer('OK')).toContain('the clipboard is busy');
  });

  test('as on macOS: the first start asks for permission to notify, and takes its choices out of the home', async () => {
    const [home, profile] = ['skein', 'net.skein.desktop'].map((name) =>
      join(computer.folder, 'Library/Application Support', name),
    );
    await mkdir(home!, { recursive: true });
    await writeFile(join(home!, 'desktop.json'), '{"language":"de"}');
    const app = await computer.open('darwin');
    await app.traySays('Schwarm');
    expect([await app.recorded('notification-permission'), await app.recorded('userData')]).toEqual([
      ['asked'],
      [profile],
    ]);
    expect(await readdir(home!)).toEqual(['desktop.json']);
  });

  test('as on macOS: a clicked invitation arrives as an event, and opens the join screen', async () => {
    const invitation = 'skein://join/AbCd-1234_xyz';
    const app = await computer.open('darwin');
    await app.traySays('No swarm yet');
    await app.ask('emit', 'open-url', invitation);
    expect(await app.recorded('load')).toContain(
      `app://skein/index.html#/overview?invitation=${encodeURIComponent(invitation)}`,
    );
  });

  test('as on macOS: a file that is dropped on the Dock opens the window, and waits for its page', async () => {
    const app = await computer.open('darwin', ['--hidden']);
    await app.traySays('No swarm yet');
    await app.ask('emit', 'open-file', computer.folder);
    expect(await app.ask('request', { verb: 'take-opened' })).toMatchObject({
      entries: [{ path: computer.folder, isFolder: true }],
    });
  });

  test('as on macOS: without a window, the Dock shows progress and counts the notifications that fail', async () => {
    await startHeadless();
    const app = await computer.open('darwin', ['--hidden']);
    await computer.skein(
      'submit',
      '--',
      'sh',
      '-c',
      `echo 40 >"$SKEIN_PROGRESS"; until [ -e '/.${computer.folder}/go' ]; do sleep 0.1; done; exit 1`,
    );
    await app.traySays('40 % done');
    expect((await app.recorded('progress')).at(-1)).toBe(0.4);
    await writeFile(join(computer.folder, 'go'), '');
    await app.until(
      () => app.recorded('badge'),
      (badges) => badges.length > 0,
    );
    await app.ask('emit', 'browser-window-focus');
    expect([await app.recorded('badge'), (await app.recorded('progress')).at(-1)]).toEqual([['1', ''], -1]);
  });

  test('as on macOS: the tray opens the window, the Dock asks before quitting, and logging out does not', async () => {
    await startHeadless();
    const app = await computer.open('darwin', ['--hidden']);
    await app.traySays('in flock');
    await app.ask('clickTray', 'left');
    expect([await app.ask('isShown'), await app.recorded('popup')]).toEqual([true, []]);
    await app.ask('pickFromTray', 'Settings');
    expect((await app.recorded('load')).at(-1)).toMatch(/#\/settings$/);
    for (const on of [true, false]) expect(await app.ask('request', { verb: 'login-item', on })).toBe(on);
    await app.ask('quit');
    await app.answer('Cancel');
    expect(await app.recorded('login-item')).toMatchObject([{ openAtLogin: true }, { openAtLogin: false }]);
    await app.ask('power', 'shutdown');
    await app.ask('quit').catch(() => null);
    expect(await app.ended(), app.output).toBe(0);
  });

  test('as on macOS: pickers reopen in the last folder, and the app stays while the node that it started works', async () => {
    const app = await computer.open('darwin');
    await app.traySays('No swarm yet');
    for (const kind of ['files', 'folder']) await app.ask('request', { verb: 'pick-files', kind });
    expect(await app.recorded('picker-folder')).toEqual([computer.folder, '/home/someone']);
    await computer.skein('init', 'flock');
    await app.ask('quit');
    expect(await app.answer('Keep working')).toContain('stays in the menu bar');
    await app.until(
      () => app.ask('isShown'),
      (isShown) => isShown === false,
    );
    await app.ask('quit');
    await app.answer('Stop and quit');
    expect([await app.ended(), await computer.nodePid()]).toEqual([0, null]);
  });

  test('as on Windows: the login item is found under a path with a space, and the swarm is notified of sleep', async () => {
    await startHeadless('--name', 'laptop');
    const other = (...args: string[]): Promise<string> => computer.skeinAt(join(computer.folder, 'other'), ...args);
    await other('daemon', 'start', '--name', 'desk', ...onLoopback);
    await other('join', /skein:\S+/.exec(await computer.skein('invite', '--yes'))?.[0] ?? '');
    const app = await computer.open('win32', ['--home', computer.home]);
    await app.traySays('in flock');
    expect(await app.ask('request', { verb: 'login-item', on: true })).toBe(true);
    expect(String((await app.recorded('tray-image')).at(-1))).toMatch(/on-dark\.ico$/);

    const peers = (): Promise<string> => other('peer', 'list');
    const pid = (await computer.nodePid()) ?? NaN;
    // The sleep notice travels with the load report, which a machine that has just joined may not receive yet.
    await app.until(peers, (list) => /^laptop .* \d+ %/m.test(list));
    await app.ask('power', 'suspend');
    // Receipt of the sleep notice cannot be observed, so wait for a pause that is sent after it.
    await app.ask('pickFromTray', 'Pause this machine', 'Until I resume');
    await app.until(peers, (list) => /^laptop .*(paused|no tasks)/m.test(list));
    process.kill(pid, 'SIGSTOP');
    await app.until(peers, (list) => /^laptop .*sleep/m.test(list)).finally(() => process.kill(pid, 'SIGCONT'));
  });
});
