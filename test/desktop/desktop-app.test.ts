import { execFileSync } from 'node:child_process';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { chromium, Computer, installApp } from './test-computer.ts';
import type { StandInApp } from './stand-in-app.ts';

const invitation = 'skein://join/AbCd-1234_xyz';

describe.skipIf(chromium === null)(
  'the built desktop app on the Electron stand-in (Node and Chromium, with the electron module replaced)',
  () => {
    let installation: string;
    let computer: Computer;
    let app: StandInApp;

    beforeAll(async () => {
      installation = await installApp();
      computer = await Computer.create(installation);
      app = await computer.open();
    });
    afterAll(async () => {
      await computer?.dispose();
      await rm(installation, { recursive: true, force: true });
    });

    const soon = { timeout: 60_000 };
    const trayTip = async (): Promise<unknown> => (await app.recorded('tray-tip')).at(-1);
    const body = async (): Promise<string> => String(await app.ask('bodyText').catch(() => ''));

    test('the window shows the pages with data from a real node process, over a message port', async () => {
      await app.until(body, (text) => text.includes('Create a swarm'));
      expect(await app.ask('isShown')).toBe(true);
      expect(await app.recorded('page-error')).toEqual([]);
      expect(await app.recorded('blocked')).toEqual([]);
    });

    test('a clicked invitation fills in the join screen and joins nothing', async () => {
      await app.ask('emit', 'open-url', invitation);
      await app.until(
        () => app.ask('evaluate', 'document.querySelector("textarea")?.value ?? ""'),
        (value) => value === invitation,
      );
      expect(await body()).toContain('Create a swarm');
    });

    test('a call from the page reaches the node process and gets a response', async () => {
      await app.ask('fill', 'input[placeholder="Home"]', 'Test flock');
      await app.ask('click', 'button:has-text("Create a swarm")');
      await app.until(body, (text) => text.includes('Overview') && text.includes('Test flock'));
      await expect.poll(() => app.ask('title'), soon).toBe('Test flock · Skein');
    });

    test('the command line runs a program on the node of the app', async () => {
      expect(await computer.skein('run', '--', 'echo', 'through the helper')).toContain('through the helper');
    });

    test('the page can access only the functions that the preload exposes', async () => {
      expect(await app.ask('evaluate', 'standInExposed')).toEqual(['skein']);
      expect(await app.ask('evaluate', 'Object.keys(window.skein).sort()')).toEqual([
        'installCommand',
        'loginItem',
        'notify',
        'pathsOf',
        'pickFiles',
        'platform',
        'requestPort',
        'saveResult',
        'showFile',
        'speak',
        'startNode',
      ]);
      expect(await app.ask('evaluate', '[typeof require, typeof process, typeof ipcRenderer]')).toEqual([
        'undefined',
        'undefined',
        'undefined',
      ]);
    });

    test('picking files returns paths, and a notification is shown', async () => {
      expect(await app.ask('evaluate', 'window.skein.pickFiles("files")')).toEqual(['/home/someone/picture.png']);
      expect(await app.ask('evaluate', 'window.skein.notify("Done", "All 3 tasks succeeded")')).toBe(true);
      expect(await app.recorded('notification')).toEqual([{ title: 'Done', body: 'All 3 tasks succeeded' }]);
    });

    test('a click on a notification opens its route, also after a garbage collection', async () => {
      await app.ask('evaluate', 'window.skein.notify("Done", "", "#/tasks/1")');
      await app.ask('clickNotification');
      await app.sees('through the helper');
      expect((await app.recorded('load')).at(-1)).toBe('app://skein/index.html#/tasks/1');
    });

    test('a field has a context menu for pasting', async () => {
      await app.ask('rightClick', { isEditable: true, selectionText: '', editFlags: { canPaste: true } });
      expect((await app.recorded('popup')).at(-1)).toEqual(['Cut', 'Copy', 'Paste', 'Select all']);
    });

    test('only files that the user dropped or picked have a path', async () => {
      const call = 'window.skein.pathsOf([new File(["x"], "reel.mov"), "/etc/passwd", { name: "x" }, null])';
      expect(await app.ask('evaluate', call)).toEqual(['/dropped/reel.mov']);
    });

    test.each([
      ['an unknown verb', 'window.skein.pickFiles("everything")'],
      ['a title that is too long', 'window.skein.notify("x".repeat(1000), "")'],
      ['a place outside the page', 'window.skein.notify("a", "", "/../other")'],
      ['a path instead of a ticket', 'window.skein.saveResult("../other", "a")'],
      ['a title that is no text', 'window.skein.notify({}, "")'],
    ])('%s is refused', async (_what, call) => {
      await expect(app.ask('evaluate', call)).rejects.toThrow(/does not offer/);
    });

    test('an unsupported language is refused', async () => {
      const page = { url: 'app://skein/index.html', parent: null };
      const request = { verb: 'speak', language: 'xx', locale: 'xx' };
      await expect(app.ask('invokeAs', 'skein-desktop', page, request)).rejects.toThrow(/speak takes a language/);
    });

    test('a request from a frame inside the page, or from a foreign page, is refused', async () => {
      const request = { verb: 'request-port' };
      const inside = { url: 'app://skein/index.html', parent: {} };
      const foreign = { url: 'https://example.org/', parent: null };
      const lookalike = { url: 'app://skein.example.org/', parent: null };
      for (const frame of [inside, foreign, lookalike, null]) {
        await expect(app.ask('invokeAs', 'skein-desktop', frame, request)).rejects.toThrow(/only the Skein window/);
      }
      expect(await app.recorded('handle')).toEqual(['skein-desktop']);
    });

    test('the page runs sandboxed, isolated and without Node, and a window without that is refused', async () => {
      const preferences = (await app.ask('preferences')) as Record<string, unknown>;
      expect(preferences).toMatchObject({
        sandbox: true,
        contextIsolation: true,
        nodeIntegration: false,
        webSecurity: true,
        webviewTag: false,
      });
      expect(await app.ask('refuses', preferences)).toBe(false);
      expect(await app.ask('refuses', { ...preferences, nodeIntegration: true })).toBe(true);
      expect(await app.ask('refuses', { ...preferences, contextIsolation: false })).toBe(true);
      expect(await app.ask('refuses', { ...preferences, sandbox: false })).toBe(true);
      expect(await app.recorded('sandbox')).toEqual(['enabled']);
    });

    test.each([
      'media',
      'geolocation',
      'notifications',
      'midi',
      'hid',
      'serial',
      'clipboard-read',
      'openExternal',
      'display-capture',
    ])('the permission %s is denied on both request and check', async (permission) => {
      expect(await app.ask('mayRequest', permission)).toBe(false);
      expect(await app.ask('mayCheck', permission, 'app://skein')).toBe(false);
    });

    test('only copying to the clipboard is permitted, and only for the page of the app', async () => {
      expect(await app.ask('mayCheck', 'clipboard-sanitized-write', 'app://skein')).toBe(true);
      expect(await app.ask('mayCheck', 'clipboard-sanitized-write', 'https://example.org')).toBe(false);
      expect(await app.ask('mayUseDevice')).toBe(false);
    });

    test.each(['will-navigate', 'will-redirect', 'will-frame-navigate', 'will-attach-webview'])(
      '%s is prevented',
      async (event) => {
        expect(await app.ask('prevents', event)).toBe(true);
      },
    );

    test('new windows are denied, and no link outside the allowlist is opened', async () => {
      for (const url of [
        'https://example.org/',
        'file:///etc/passwd',
        'javascript:alert(1)',
        'https://github.com.example.org/',
        'http://github.com/',
      ]) {
        expect(await app.ask('openWindow', url)).toEqual({ action: 'deny' });
      }
      expect(await app.ask('boxes')).toEqual([]);
      expect(await app.ask('openWindow', 'https://github.com/libp2p/js-libp2p')).toEqual({ action: 'deny' });
      expect(await app.answer('Open')).toContain('Open github.com in the browser?');
      await app.until(
        () => app.recorded('external'),
        (opened) => opened.length > 0,
      );
      expect(await app.recorded('external')).toEqual(['https://github.com/libp2p/js-libp2p']);
    });

    test('pages have a strict content security policy, and nothing outside their folder is served', async () => {
      const page = (await app.ask('fetchPage', 'app://skein/index.html')) as { status: number; policy: string };
      expect(page.status).toBe(200);
      expect(page.policy).toContain("default-src 'none'");
      expect(page.policy).toContain("connect-src 'none'");
      expect(page.policy).not.toContain('unsafe');
      const outside = [
        '../main/main.js',
        '%2e%2e/main/main.js',
        '..%2fmain%2fmain.js',
        'assets/../../main/main.js',
        '.hidden.js',
        'nothing.html',
        'index.html%00.js',
        '%ff',
      ];
      for (const path of outside)
        expect(((await app.ask('fetchPage', `app://skein/${path}`)) as { status: number }).status).not.toBe(200);
      expect(await app.ask('fetchPage', 'app://other/index.html')).toMatchObject({ status: 400 });
    });

    test('the page cannot open network connections', async () => {
      expect(await app.ask('evaluate', 'fetch("https://example.org/").then(() => "reached", () => "refused")')).toBe(
        'refused',
      );
      expect(await app.ask('evaluate', 'fetch("/index.html").then(() => "reached", () => "refused")')).toBe('refused');
    });

    test('the tray shows the status and has a complete menu', async () => {
      await app.until(
        () => app.recorded('tray-tip'),
        (tips) => String(tips.at(-1)).includes('in Test flock'),
      );
      const menu = JSON.stringify((await app.recorded('tray-menu')).at(-1));
      for (const label of [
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
      ]) {
        expect(menu).toContain(label);
      }
      // The tray polls every few seconds, so it may still show the icon from when a task was running.
      await app.until(
        () => app.recorded('tray-image'),
        (images) => /tray.idle-on-light\.png$/.test(String(images.at(-1))),
      );
    });

    test('the menus use the language chosen in the window', async () => {
      const menus = async (): Promise<string> =>
        JSON.stringify([(await app.recorded('app-menu')).at(-1), (await app.recorded('tray-menu')).at(-1)]);
      const choose = (language: string): unknown => app.ask('choose', 'label:has-text("Sprache") select', language);
      await app.ask('pickFromMenu', 'Skein', 'Settings');
      // The two menus are read one after the other, and the language may change in between.
      const say = (...words: string[]): Promise<string> =>
        app.until(menus, (labels) => words.every((word) => labels.includes(word)));
      await choose('Deutsch');
      try {
        expect(await say('"Bearbeiten"', 'Diesen Rechner pausieren')).toContain('(dieser Rechner): Frei');
        await app.sees('Kommandozeile installieren');
      } finally {
        await choose('English');
        await say('"Edit"', 'Pause this machine');
      }
    });

    test('the browser is opened through a private redirect file, so that the token is not in the process list', async () => {
      const before = (await app.recorded('external')).length;
      await app.ask('pickFromTray', 'Open in the browser');
      const opened = await app.until(
        () => app.recorded('external'),
        (all) => all.length > before,
      );
      const page = String(opened.at(-1));
      expect(page).toMatch(/^file:\/\/\/.*\.html$/);
      expect(await readFile(fileURLToPath(page), 'utf8')).toMatch(/url=http:\/\/127\.0\.0\.1:\d+\/#token=/);
    });

    test('a pause from the tray is stored by the node, so that the window and the next start see it', async () => {
      const paused = 'document.querySelector("footer")?.textContent.includes("Paused") === true';
      await app.ask('pickFromTray', 'Pause this machine', 'Until I resume');
      await expect.poll(() => app.ask('evaluate', paused), soon).toBe(true);
      await app.until(
        () => app.recorded('tray-menu'),
        (menus) => JSON.stringify(menus.at(-1)).includes('Resume'),
      );
      await app.ask('pickFromTray', 'Resume');
      await expect.poll(() => app.ask('evaluate', paused), soon).toBe(false);
    });

    test('the app reports battery power to the node, and the tray shows the machine as unavailable', async () => {
      const accept = (...words: string[]): unknown => computer.skein('accept', 'commands', ...words);
      await accept('--from', 'everyone', '--when', 'on mains');
      await expect.poll(trayTip, soon).toMatch(/; unavailable to others: runs on battery$/);
      await accept('--when', 'always');
    });

    test('the app notifies the node when its user is back', async () => {
      await app.ask('idleFor', 0);
      await computer.skein('accept', 'commands', '--when', 'nobody here');
      await expect.poll(trayTip, soon).toContain('unavailable to others: is in use');
      await computer.skein('accept', 'commands', '--when', 'always');
    });

    test('a second launch shows the window, and forwards only invitations', async () => {
      expect(await computer.launch(['--flag', invitation]).ended()).toBe(0);
      await app.until(
        () => app.recorded('load'),
        (loads) => loads.includes(`app://skein/index.html#/overview?invitation=${encodeURIComponent(invitation)}`),
      );
      await computer.launch(['skein://other/thing', 'skein://join/<script>']).ended();
      expect((await app.recorded('load')).filter((load) => String(load).includes('script'))).toEqual([]);
    });

    test('the switch in Settings adds and removes an autostart entry', async () => {
      const entry = (): Promise<string> => computer.read('.config/autostart/net.skein.desktop.desktop');
      await app.ask('pickFromMenu', 'Skein', 'Settings');
      await app.ask('click', 'label:has-text("Start Skein when I log in") input:enabled');
      expect(await app.until(entry, (text) => text !== '')).toContain(`Exec="${installation}/skein-desktop" --hidden`);
      await app.ask('click', 'label:has-text("Start Skein when I log in") input:enabled:checked');
      await app.until(entry, (text) => text === '');
    });

    test('“Install the command line” links the bundled one, and replaces no other program', async () => {
      const link = join(computer.folder, '.local', 'bin', 'skein');
      await app.ask('click', 'button:has-text("Install the command line")');
      expect(await app.answer('OK')).toContain(`Add ${dirname(link)} to your PATH`);
      const status = execFileSync(link, ['--home', computer.home, 'status'], { env: { PATH: '/usr/bin:/bin' } });
      expect(String(status)).toContain('Test flock');

      await rm(link);
      await writeFile(link, 'mine');
      await app.ask('pickFromMenu', 'Skein', 'Install the command line');
      expect(await app.answer('OK')).toContain('belongs to another installation');
      expect(await readFile(link, 'utf8')).toBe('mine');
    });

    test('closing the window asks once and hides it, and a click on the tray brings it back', async () => {
      await app.ask('closeWindow');
      await app.answer('Keep running');
      expect(await app.ask('isShown')).toBe(false);
      await app.ask('clickTray', 'left');
      expect(await app.ask('isShown')).toBe(true);
      await app.ask('closeWindow');
      expect([await app.ask('isShown'), await app.ask('boxes')]).toEqual([false, []]);
    });
  },
);
