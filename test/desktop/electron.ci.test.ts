/** What the page can and cannot do, on the app exactly as it is packed. */
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { Computer, onLoopback } from './computer.ts';
import type { RunningApp } from '../../scripts/desktop/running-app.ts';

let computer: Computer;
let app: RunningApp;
let page: Page;

beforeAll(async () => {
  computer = await Computer.create();
  app = computer.openPackaged([...onLoopback, '--inspect=0'], { ELECTRON_RUN_AS_NODE: '1' });
  page = await app.page();
});
afterEach(({ task }) => computer.saveIfFailed(task));
afterAll(() => computer.dispose());

test('the window shows the pages with data from the node process', async () => {
  await page.getByRole('button', { name: 'Create a swarm' }).waitFor();
  expect(await page.evaluate('location.origin')).toBe('app://skein');
});

test('the fuses make the app ignore ELECTRON_RUN_AS_NODE and --inspect', async () => {
  await expect.poll(() => app.isShown()).toBe(true);
  expect(app.output).not.toContain('Debugger listening');
});

test('the process of the page is in Chromium’s sandbox', async () => {
  const session = await page.context().browser()?.newBrowserCDPSession();
  const renderer = (await session?.send('SystemInfo.getProcessInfo'))?.processInfo.find(
    ({ type }) => type === 'renderer',
  );
  const confinement = async (pid?: number) => {
    const status = await readFile(`/proc/${pid}/status`, 'utf8');
    return {
      filters: Number(/^Seccomp_filters:(.*)/m.exec(status)?.[1]),
      namespaces: Number(/^NSpid:(.*)/m.exec(status)?.[1]?.split('\t').length),
    };
  };
  const [inner, outer] = await Promise.all([confinement(renderer?.id), confinement(app.pid)]);
  expect(inner.filters).toBeGreaterThan(outer.filters);
  expect(inner.namespaces).toBeGreaterThan(outer.namespaces);
});

test('the page has no Node, and only the functions that the preload exposes', async () => {
  expect(await page.evaluate('[typeof require, typeof process, typeof ipcRenderer]')).toEqual(
    Array(3).fill('undefined'),
  );
  // A new frame has the browser's own globals and no others.
  const added = await page.evaluate(() => {
    const frame = document.body.appendChild(document.createElement('iframe'));
    const builtIn = Object.keys(frame.contentWindow ?? {});
    frame.remove();
    return Object.keys(window).filter((name) => !builtIn.includes(name) && !/^__(svelte|zod)/.test(name));
  });
  expect(added).toEqual(['skein']);
  expect(await page.evaluate('Object.keys(window.skein).sort()')).toEqual([
    'installCommand',
    'keepPage',
    'loginItem',
    'mute',
    'notify',
    'onOpened',
    'pathsOf',
    'pickFiles',
    'platform',
    'requestPort',
    'saveResult',
    'saveText',
    'showFile',
    'speak',
    'startNode',
  ]);
});

// The journey drops a real folder, which has one.
test('a file that the user did not drop or pick has no path', async () => {
  expect(
    await page.evaluate('window.skein.pathsOf([new File(["x"], "reel.mov"), "/etc/passwd", { name: "x" }, null])'),
  ).toEqual([]);
});

test.each([
  ['an unknown verb', 'window.skein.pickFiles("everything")'],
  ['a title that is too long', 'window.skein.notify("x".repeat(1000), "")'],
  ['a place outside the page', 'window.skein.notify("a", "", "/../other")'],
  ['a path instead of a ticket', 'window.skein.saveResult("../other", "a")'],
  ['a path as the name of a text', 'window.skein.saveText("a", "../a.txt")'],
  ['a title that is no text', 'window.skein.notify({}, "")'],
])('%s is refused', async (_what, call) => {
  await expect(page.evaluate(call)).rejects.toThrow(/does not offer/);
});

test.each(['geolocation', 'camera', 'microphone', 'notifications', 'midi', 'clipboard-read'])(
  'the permission %s is denied',
  async (name) => {
    expect(await page.evaluate(`navigator.permissions.query({ name: '${name}' }).then(({ state }) => state)`)).toBe(
      'denied',
    );
  },
);

test('the page cannot navigate away, open a window or reach a server that other programs reach', async () => {
  const requested: unknown[] = [];
  await using server = createServer((request, response) => {
    requested.push(request.url);
    response.writeHead(200, { 'access-control-allow-origin': '*', connection: 'close' }).end('reached');
  });
  const path = join(computer.folder, 'server');
  await once(server.listen({ path, writableAll: true }), 'listening');
  computer.desktop.start(['socat', 'TCP-LISTEN:8080,bind=127.0.0.1,fork', `UNIX-CONNECT:${path}`]);
  const origin = 'http://localhost:8080';
  const curl = () => computer.desktop.run('curl', '--silent', `${origin}/control`);
  await expect.poll(curl).toBe('reached');

  const fetched = (url: string) => page.evaluate(`fetch('${url}').then(() => 'reached', () => 'refused')`);
  expect(await fetched(`${origin}/fetch`)).toBe('refused');
  expect(await fetched('/index.html')).toBe('refused');
  expect(await page.evaluate(`window.open('${origin}/window')`)).toBeNull();

  const before = page.url();
  const session = await page.context().newCDPSession(page);
  await session.send('Page.enable');
  const settled = new Promise((resolve) => session.once('Page.frameStoppedLoading', resolve));
  await page.evaluate(`location.href = '${origin}/navigation'`);
  await settled;
  expect(await page.evaluate('location.href')).toBe(before);
  expect(page.context().pages()).toHaveLength(1);
  await curl();
  expect(requested).toEqual(['/control', '/control']);
});
