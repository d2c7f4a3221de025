/**
 * Tests how the desktop app starts, finds, updates and detaches from its node. Runs on the Electron stand-in, not on
 * real Electron.
 */
import { execFileSync } from 'node:child_process';
import { chmod, cp, mkdir, readdir, readlink, rename, rm, symlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { isProcessAlive } from '../../../src-main/hosts/process-alive.ts';
import { chromium, Computer, installApp, onLoopback, root } from './test-computer.ts';
import type { StandInApp } from './stand-in-app.ts';

describe.skipIf(chromium === null || process.platform !== 'linux')('the desktop app and its node', () => {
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
  const nextNode = async (app: StandInApp, before: number | null): Promise<number | null> =>
    app.until(
      () => computer.nodePid(),
      (pid) => pid !== null && pid !== before,
    );
  /** Replaces a file the way installers do, by renaming a new file over the old one. */
  const replaceFile = async (path: string): Promise<void> => {
    await cp(join(installation, path), join(installation, `${path}.new`));
    await rename(join(installation, `${path}.new`), join(installation, path));
  };

  test('it joins a headless node and runs its jobs on the bundled Node; no guarded process survives a killed node', async () => {
    const other = (...args: string[]): Promise<string> => computer.skeinAt(join(computer.folder, 'other'), ...args);
    await other('daemon', 'start', '--name', 'desk', ...onLoopback);
    await other('init', 'flock');
    await mkdir(join(computer.folder, 'brew'));
    await writeFile(join(computer.folder, 'brew', 'greet'), '#!/bin/sh\necho "hello $1"\n', { mode: 0o755 });
    await writeFile(join(computer.folder, '.profile'), 'echo Welcome\nexport PATH="$HOME/brew:$PATH"\n');

    const app = await computer.open(['--name', 'laptop', /skein:\S+/.exec(await other('invite', '--yes'))?.[0] ?? '']);
    await app.sees('The link is complete');
    await app.ask('click', 'button:text-is("Join")');
    await app.traySays('in flock');
    await computer.skein('accept', 'commands', '--from', 'everyone');
    const pid = await computer.nodePid();
    expect(await readlink(`/proc/${pid}/exe`)).toBe(join(installation, 'resources', 'skein', 'lib', 'node'));
    // This executable is only on the PATH of the login shell.
    expect(await other('run', '--on', 'laptop', '--', 'greet', 'desk')).toBe('hello desk\n');

    const script = `setsid sleep 600 & echo $$ $! >${computer.folder}/pids; wait`;
    await other('submit', '--on', 'laptop', '--lock', 'printer', '--once', '--', 'sh', '-c', script);
    const pids = await app.until(
      () => computer.read('pids'),
      (text) => text.endsWith('\n'),
    );
    // Suspend the app so that it cannot start a new node, which would clean up the processes.
    app.signal('SIGSTOP');
    process.kill(pid ?? NaN, 'SIGKILL');
    const alive = async (): Promise<number[]> => pids.split(' ').map(Number).filter(isProcessAlive);
    await app.until(alive, (left) => left.length === 0).finally(() => app.signal('SIGCONT'));

    await nextNode(app, pid);
    await app.traySays('in flock');
    expect(await app.recorded('tray-tip')).toContain('Skein is restarting after a crash');
    await other('run', '--name', 'after the crash', '--', 'true');
    await app.ask('pickFromTray', 'Open Skein');
    await app.ask('evaluate', 'location.hash = "#/tasks"');
    await app.sees('after the crash');
  });

  test('it attaches to a running node, and asks on quitting whether to keep working in the background', async () => {
    const pid = await startHeadless();
    await computer.skein('submit', '--', 'sleep', '600');
    const app = await computer.open();
    await app.traySays('1 task here');
    await app.ask('pickFromTray', 'Quit');
    expect(await app.answer('Cancel')).toContain('Keep working in the background? 1 task is running here.');
    await app.ask('pickFromMenu', 'Skein', 'Quit Skein');
    await app.answer('Keep working');
    expect(await app.ended(), app.output).toBe(0);
    expect(await computer.nodePid()).toBe(pid);

    const again = await computer.open();
    await again.traySays('1 task here');
    await again.ask('pickFromTray', 'Quit');
    await again.answer('Stop and quit');
    expect(await again.ended()).toBe(0);
    expect(await computer.nodePid()).toBeNull();
  });

  test('SIGTERM and --quit exit the app without a prompt, and its node keeps running', async () => {
    expect(await computer.launch(['--quit']).ended()).toBe(0);
    expect(await computer.nodePid()).toBeNull();
    for (const end of [(app: StandInApp) => app.signal('SIGTERM'), () => computer.launch(['--quit'])]) {
      const app = await computer.open(['--hidden']);
      await app.traySays('No swarm yet');
      expect(await app.ask('isShown')).toBe(false);
      end(app);
      expect(await app.ended(), app.output).toBe(0);
      expect(await computer.nodePid()).not.toBeNull();
    }
  });

  test('a node that was stopped on purpose stays stopped until the user starts it, with its flags', async () => {
    await startHeadless('--slots', '7');
    const app = await computer.open();
    await app.sees('flock');
    await computer.skein('daemon', 'stop');
    await app.traySays('Skein is stopped');
    await sleep(2_500);
    expect(await computer.nodePid()).toBeNull();
    await app.ask('pickFromTray', 'Start Skein');
    await app.traySays('in flock');
    expect(await computer.skein('status')).toContain('0 of 7 here');

    await computer.skein('daemon', 'stop');
    await app.traySays('Skein is stopped');
    await app.ask('click', 'button:has-text("Try now")');
    await app.traySays('in flock');
  });

  test('each home has its own app instance, also from a checkout and with a relative --home', async () => {
    const checkout = join(computer.folder, 'checkout');
    await cp(join(installation, 'resources', 'app'), checkout, { recursive: true });
    await symlink(join(root, 'scripts'), join(checkout, 'scripts'));
    const first = await computer.open();
    const second = await computer.open(['--home', 'second'], {
      STAND_IN_APP: checkout,
      PATH: `${dirname(process.execPath)}:/usr/bin:/bin`,
    });
    await Promise.all([first.sees('Create a swarm'), second.sees('Create a swarm')]);
    expect(await computer.nodePid(join(computer.folder, 'second'))).not.toBeNull();
    expect(await second.recorded('default-protocol')).toEqual([
      ['skein', join(installation, 'skein-desktop'), [checkout]],
    ]);
    expect(await computer.launch([], { SKEIN_HOME: join(computer.folder, 'second') }).ended()).toBe(0);

    // The app quits without a prompt when its node is not in a swarm.
    await first.ask('pickFromTray', 'Quit');
    expect(await first.ended()).toBe(0);
    expect(await computer.nodePid()).toBeNull();
  });

  test('after an update the old app hands over, and the new one restarts the node: immediately if idle, otherwise after a prompt', async () => {
    const pid = await startHeadless();
    const old = await computer.open();
    await old.traySays('in flock');
    for (const path of ['skein-desktop', 'resources/skein/lib/out/node/main.js']) await replaceFile(path);
    await computer.launch().ended();
    expect(await old.ended()).toBe(0);
    expect(old.output).toContain(`relaunch {"execPath":"${installation}/skein-desktop"`);

    const updated = await computer.open();
    const restarted = await nextNode(updated, pid);
    await updated.close();

    await computer.skein('submit', '--', 'sleep', '600');
    await replaceFile('resources/skein/lib/out/node/main.js');
    const busy = await computer.open();
    expect(await busy.answer('Restart')).toContain('1 task is running here');
    await nextNode(busy, restarted);
  });

  test('from an AppImage the node runs from a copy that outlives the mount', async () => {
    const image = join(computer.folder, 'Skein.AppImage');
    await writeFile(image, '');
    const env = { APPIMAGE: image, APPDIR: installation, LD_LIBRARY_PATH: `${installation}/usr/lib` };
    const app = await computer.open([], env);
    await app.traySays('No swarm yet');
    const pid = await computer.nodePid();
    expect(await readlink(`/proc/${pid}/exe`)).toBe(join(dirname(computer.home), 'skein-runtime', 'lib', 'node'));
    expect(String(execFileSync('cat', [`/proc/${pid}/environ`]))).not.toContain(`${installation}/usr`);
  });

  test('a node that cannot start reports why, and can be retried', async () => {
    await writeFile(computer.home, 'a file where the home belongs');
    const app = await computer.open();
    await app.traySays('Skein is not running');
    await rm(computer.home);
    expect(await app.answer('Try again')).toContain('cannot write to the home folder');
    await app.sees('Create a swarm');
  });

  test('a home of the first release opens, in the language of the system', async () => {
    execFileSync('tar', ['-xzf', join(root, 'test/fixtures/home-format-1.tar.gz'), '-C', computer.folder]);
    await rename(join(computer.folder, 'home'), computer.home);
    await chmod(computer.home, 0o755);
    const app = await computer.open([], { STAND_IN_LOCALE: 'de-AT' });
    await app.traySays('0 Aufgaben hier, 0 in first');
    await app.ask('pickFromTray', 'Meine Aufträge', 'lines: gelungen');
    await expect.poll(() => app.ask('bodyText'), { timeout: 60_000 }).toContain('two words');
  });

  test('as on macOS: the tray opens the window, the Dock asks before quitting, and logging out does not', async () => {
    await startHeadless();
    const app = await computer.open(['--hidden'], { STAND_IN_PLATFORM: 'darwin' });
    await app.traySays('in flock');
    await app.ask('clickTray', 'left');
    expect([await app.ask('isShown'), await app.recorded('popup')]).toEqual([true, []]);
    await app.ask('pickFromTray', 'Settings');
    await app.ask('click', 'label:has-text("Start Skein when I log in") input');
    await app.ask('click', 'label:has-text("Start Skein when I log in") input:enabled:checked');
    await app.ask('quit');
    await app.answer('Cancel');
    expect(await app.recorded('login-item')).toMatchObject([{ openAtLogin: true }, { openAtLogin: false }]);
    await app.ask('power', 'shutdown');
    await app.ask('quit').catch(() => null);
    expect(await app.ended(), app.output).toBe(0);
  });

  test('as on macOS: pickers reopen in the last folder, and the app stays while the node that it started works', async () => {
    const app = await computer.open([], { STAND_IN_PLATFORM: 'darwin' });
    await app.sees('Create a swarm');
    for (const kind of ['files', 'folder']) await app.ask('evaluate', `window.skein.pickFiles("${kind}")`);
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

  test('a result on another machine is saved where the user says, and a failure replaces nothing', async () => {
    await startHeadless('--name', 'laptop');
    const other = (...args: string[]): Promise<string> => computer.skeinAt(join(computer.folder, 'other'), ...args);
    await other('daemon', 'start', '--name', 'desk', ...onLoopback);
    await other('join', /skein:\S+/.exec(await computer.skein('invite', '--yes'))?.[0] ?? '');
    const downloads = join(computer.folder, 'Downloads');
    const [app] = await Promise.all([
      computer.open(),
      mkdir(downloads),
      other('run', '--on', 'desk', '--output', 'n.txt', '--', 'sh', '-c', 'seq 400000 > n.txt'),
    ]);
    await app.sees('flock');
    await app.ask('evaluate', 'location.hash = "#/tasks/1?tab=results"');
    await app.ask('click', '[aria-label="Download n.txt"]');
    await app.ask('click', 'button:has-text("Download all")');
    await app.until(
      () => app.recorded('shown'),
      (paths) => paths.length === 2,
    );

    const saveForged = (name: string) =>
      app.ask('evaluate', `window.skein.saveResult("a.${'b'.repeat(43)}", "${name}")`);
    await saveForged('cancel.txt');
    const failing = saveForged('../n.txt');
    expect(await app.answer('OK')).toMatch(/^n\.txt could not be saved/);
    await failing;
    expect(await readdir(downloads)).toEqual(['job-1.zip', 'n.txt']);
    expect(await computer.read('Downloads/n.txt')).toBe(await computer.read('n.txt'));
  });

  test('as on Windows: the login item is found under a path with a space, and the swarm is notified of sleep', async () => {
    await startHeadless('--name', 'laptop');
    const other = (...args: string[]): Promise<string> => computer.skeinAt(join(computer.folder, 'other'), ...args);
    await other('daemon', 'start', '--name', 'desk', ...onLoopback);
    await other('join', /skein:\S+/.exec(await computer.skein('invite', '--yes'))?.[0] ?? '');
    const app = await computer.open(['--home', computer.home], { STAND_IN_PLATFORM: 'win32' });
    await Promise.all([app.sees('flock'), app.traySays('in flock')]);
    expect(await app.ask('evaluate', 'window.skein.loginItem(true)')).toBe(true);
    expect(String((await app.recorded('tray-image')).at(-1))).toMatch(/on-dark\.ico$/);

    const peers = (): Promise<string> => other('peer', 'list');
    const pid = (await computer.nodePid()) ?? NaN;
    await app.ask('power', 'suspend');
    // The pause is sent after the sleep notice, so once the other machine shows the pause it has received both.
    await app.ask('pickFromTray', 'Pause this machine', 'Until I resume');
    await app.until(peers, (list) => /^laptop .*(paused|no tasks)/m.test(list));
    process.kill(pid, 'SIGSTOP');
    await app.until(peers, (list) => /^laptop .*sleep/m.test(list)).finally(() => process.kill(pid, 'SIGCONT'));
  });
});
