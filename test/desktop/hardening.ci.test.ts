/** The guards of the main process, tried with requests that the app's own page cannot make. The machine has only loopback. */
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { Computer } from './computer.ts';
import type { InspectedApp } from './inspected-app.ts';

const ownPage = 'app://skein/index.html';
const foreignPage = 'https://foreign.invalid/';
let computer: Computer;
let app: InspectedApp;

beforeAll(async () => {
  computer = await Computer.create();
  app = await computer.open();
  await app.sees('Create a swarm');
});
afterEach(({ task }) => computer.saveIfFailed(task));
afterAll(() => computer.dispose());

const invokeAs = (frame: object | null, request: object) =>
  app.inMain(
    ({ handler, contents }, senderFrame, input) => handler('handle')({ sender: contents(), senderFrame }, input),
    frame,
    request,
  );

const mayCheck = (permission: string, origin: string) =>
  app.inMain(({ handler }, ...args) => handler('setPermissionCheckHandler')(null, ...args), permission, origin);

const mayRequest = (permission: string) =>
  app.inMain(
    ({ handler }, name, details) =>
      new Promise((decide) => handler('setPermissionRequestHandler')(null, name, decide, details)),
    permission,
    { isMainFrame: true, requestingUrl: ownPage },
  );

const fetchPage = (address: string) =>
  app.inMain(async ({ electron }, url) => {
    const { status, headers } = await electron.net.fetch(url);
    return { status, policy: headers.get('content-security-policy') };
  }, address);

test('an unsupported language is refused', async () => {
  const request = { verb: 'speak', language: 'xx' };
  await expect(invokeAs({ url: ownPage, parent: null }, request)).rejects.toThrow(/speak takes a language/);
});

test('a request from a frame inside the page, or from a foreign page, is refused', async () => {
  const inside = { url: ownPage, parent: {} };
  const foreign = { url: foreignPage, parent: null };
  const lookalike = { url: 'app://skein.invalid/', parent: null };
  for (const frame of [inside, foreign, lookalike, null])
    await expect(invokeAs(frame, { verb: 'request-port' })).rejects.toThrow(/only the Skein window/);
  // Electron's own channels are named in capitals.
  const channels = (await app.recorded('handle')).filter((name) => /[a-z]/.test(String(name)));
  expect(channels).toEqual(['skein-desktop']);
});

test('the page runs sandboxed, isolated and without Node', async () => {
  const preferences = await app.inMain(({ contents }) =>
    Reflect.get(contents(), 'getLastWebPreferences').call(contents()),
  );
  expect(preferences).toMatchObject({
    sandbox: true,
    contextIsolation: true,
    nodeIntegration: false,
    webSecurity: true,
    webviewTag: false,
  });
  expect(await app.recorded('enableSandbox')).toHaveLength(1);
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
  expect(await mayRequest(permission)).toBe(false);
  expect(await mayCheck(permission, 'app://skein')).toBe(false);
});

test('only copying to the clipboard is permitted, and only for the page of the app', async () => {
  expect(await mayCheck('clipboard-sanitized-write', 'app://skein')).toBe(true);
  expect(await mayCheck('clipboard-sanitized-write', foreignPage)).toBe(false);
  expect(await app.inMain(({ handler }) => handler('setDevicePermissionHandler')())).toBe(false);
});

test.each(['will-navigate', 'will-redirect', 'will-frame-navigate', 'will-attach-webview'])(
  '%s is prevented',
  async (event) => {
    const isPrevented = await app.inMain(
      ({ contents }, name, url) => {
        let prevented = false;
        contents().emit(name, { url, isMainFrame: true, preventDefault: () => (prevented = true) });
        return prevented;
      },
      event,
      foreignPage,
    );
    expect(isPrevented).toBe(true);
  },
);

test('new windows are denied, and no link outside the allowlist is opened', async () => {
  const page = await app.page();
  const allowed = 'https://github.com/libp2p/js-libp2p';
  const others = [
    foreignPage,
    `file://${computer.folder}`,
    'javascript:alert(1)',
    'https://github.com.invalid/',
    'http://github.com/',
  ];
  for (const url of [...others, allowed]) expect(await page.evaluate(`window.open('${url}')`)).toBeNull();
  expect(await app.answer('Open')).toBe(`Open github.com in the browser? ${allowed}`);
  await expect.poll(() => app.recorded('openExternal')).toEqual([allowed]);
  expect(await app.unansweredBoxes()).toEqual([]);
});

test('pages have a strict content security policy, and nothing outside their folder is served', async () => {
  const { status, policy } = await fetchPage(ownPage);
  expect(status).toBe(200);
  expect(policy).toContain("default-src 'none'");
  expect(policy).toContain("connect-src 'none'");
  expect(policy).not.toContain('unsafe');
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
  for (const path of outside) expect((await fetchPage(`app://skein/${path}`)).status, path).not.toBe(200);
  expect(await fetchPage('app://other/index.html')).toMatchObject({ status: 400 });
});
