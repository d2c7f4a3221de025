import { createHmac } from 'node:crypto';
import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { request, type IncomingHttpHeaders } from 'node:http';
import { createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { RPCLink } from '@orpc/client/websocket';
import { WebSocket } from 'ws';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { SessionResponse } from '../../../shared/contract/browser-auth.ts';
import { failureError } from '../../../shared/domain/failure.ts';
import { createSkeinClient } from '../../../shared/contract/client.ts';
import { BrowserSessions } from '../../../src-main/hosts/node/browser-sessions.ts';
import { startNodeHost, readApiToken, type NodeHost } from '../../../src-main/hosts/node/node-host.ts';
import { fakeServices, framed, overview, stayOpen } from '../../unit/api/fake-services.ts';
import { failingInEnglish } from '../../unit/failing-in-english.ts';

let home: string;
let host: NodeHost;
let token: string;
let left: Promise<void>;
const taken: unknown[] = [];
const silent = () => undefined;
const log = { debug: silent, info: silent, warn: silent, error: silent };

beforeAll(async () => {
  home = await mkdtemp(join(tmpdir(), 'skein-web-'));
  const uiFolder = join(home, 'ui');
  await mkdir(join(uiFolder, 'assets'), { recursive: true });
  await writeFile(join(uiFolder, 'index.html'), '<!doctype html><title>Skein</title>');
  await writeFile(join(uiFolder, 'assets', 'app-1a2b.js'), 'export {};');
  await symlink(join(home, 'api-token'), join(uiFolder, 'linked.txt'));
  const gone = Promise.withResolvers<void>();
  left = gone.promise;
  const services = fakeServices({
    swarm: { watch: (call) => stayOpen([framed(overview)], call, () => gone.resolve()) },
  });
  host = await startNodeHost({
    home,
    services,
    webPort: 0,
    uiFolder,
    requestStop: silent,
    log,
    takeUpload: async (part, bytes) => {
      if (part.path === '..') throw failureError('bad-input', 'not there');
      taken.push([part, await text(bytes)]);
    },
  });
  token = await readApiToken(home);
});
afterAll(async () => {
  await host.stop();
  await rm(home, { recursive: true, force: true });
});

interface HttpReply {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
}

/** Sends a request with node:http, because fetch restricts the Host and Origin headers. */
function sendRequest(
  path: string,
  options: { method?: string; headers?: Record<string, string>; body?: string } = {},
): Promise<HttpReply> {
  return new Promise((resolve, reject) => {
    const asked = request(
      {
        host: '127.0.0.1',
        port: host.web.port,
        path,
        method: options.method ?? 'GET',
        headers: { host: `127.0.0.1:${host.web.port}`, ...options.headers },
      },
      (response) => {
        let text = '';
        response.setEncoding('utf8');
        response.on('data', (part: string) => (text += part));
        response.on('end', () => resolve({ status: response.statusCode ?? 0, headers: response.headers, text }));
      },
    );
    asked.on('error', reject);
    asked.end(options.body);
  });
}

const bearer = () => ({ authorization: `Bearer ${token}`, 'content-type': 'application/json' });
const tokenOf = (address: string): string => new URL(address).hash.replace('#token=', '');
const signIn = (oneTime: string): Promise<HttpReply> =>
  sendRequest('/api/session', {
    method: 'POST',
    headers: { origin: host.web.origin, 'content-type': 'application/json' },
    body: JSON.stringify({ token: oneTime }),
  });

/** Signs in and returns the credential that a page presents to the current run of the node. */
async function signInForProof(): Promise<string> {
  const { pass } = JSON.parse((await signIn(tokenOf(host.web.newAddress()))).text) as SessionResponse;
  if (pass === undefined) throw new Error('there is no pass');
  return proofFor(pass, await runOf());
}

const proofFor = (pass: { name: string; secret: string }, run: string): string =>
  `${pass.name}.${createHmac('sha256', pass.secret).update(run).digest('hex')}`;

const runOf = async (): Promise<string> =>
  (JSON.parse((await sendRequest('/api/session')).text) as SessionResponse).run;

/** Returns the HTTP status of a WebSocket upgrade: 101 if it is accepted. */
function upgradeStatus(headers: Record<string, string>, path = '/api/ws', pass?: string): Promise<number> {
  return new Promise((resolve) => {
    const protocols = pass === undefined ? [] : ['skein', `skein.pass.${pass}`];
    const socket = new WebSocket(`ws://127.0.0.1:${host.web.port}${path}`, protocols, { headers });
    socket.on('open', () => {
      expect(socket.protocol).toBe(pass === undefined ? '' : 'skein');
      socket.terminate();
      resolve(101);
    });
    socket.on('unexpected-response', (asked, response) => {
      asked.destroy();
      resolve(response.statusCode ?? 0);
    });
    socket.on('error', silent);
  });
}

describe('uploads', () => {
  const body = 'straße';
  const put = (headers: Record<string, string>, path = 'trip/a b.txt'): Promise<HttpReply> =>
    sendRequest(`/api/upload?${new URLSearchParams({ upload: 'u', path, offset: '7', modifiedMs: '9' })}`, {
      method: 'PUT',
      headers,
      body,
    });

  it('are accepted only from signed-in pages', async () => {
    const authorization = `Skein-Pass ${await signInForProof()}`;
    expect((await put({})).status).toBe(401);
    expect((await put({ authorization: `${authorization}0` })).status).toBe(401);
    expect((await put({ authorization, origin: 'http://elsewhere.example' })).status).toBe(403);
    expect(taken).toEqual([]);
    expect((await put({ authorization })).status).toBe(200);
    expect(taken).toEqual([[{ upload: 'u', path: 'trip/a b.txt', offset: 7, modifiedMs: 9 }, body]]);
    const refused = await put({ authorization }, '..');
    expect([refused.status, refused.text]).toEqual([400, expect.stringContaining('not there')]);
  });
});

describe('static files', () => {
  it('are served with a content security policy that allows no external resources', async () => {
    const { status, headers, text } = await sendRequest('/');
    expect([status, text]).toEqual([200, '<!doctype html><title>Skein</title>']);
    expect(headers['content-security-policy']).toContain("default-src 'none'");
    expect(headers['content-security-policy']).not.toContain('unsafe');
    expect(headers['x-content-type-options']).toBe('nosniff');
    expect(headers['referrer-policy']).toBe('no-referrer');
  });

  it('are cached as immutable when their names contain their hash', async () => {
    expect((await sendRequest('/assets/app-1a2b.js')).headers['cache-control']).toContain('immutable');
    expect((await sendRequest('/')).headers['cache-control']).toBe('no-cache');
  });

  it('fall back to index.html for routes of the app', async () => {
    expect((await sendRequest('/tasks/81')).text).toContain('<title>Skein</title>');
  });

  it.each([
    '/../api-token',
    '/%2e%2e/api-token',
    '/..%2fapi-token',
    '/assets/..%5c..%5capi-token',
    '/.hidden',
    '/%00',
    '/%zz',
    '/linked.txt',
    '/missing.js',
  ])('never come from outside the folder: %s', async (path) => {
    const { status, text } = await sendRequest(path);
    expect(status).toBe(404);
    expect(text).not.toContain(token);
  });
});

describe('access control', () => {
  it.each(['evil.example', 'evil.example:80', '127.0.0.1', '127.0.0.1:1'])(
    'refuses the host name “%s”',
    async (name) => {
      const { status, text } = await sendRequest('/', { headers: { host: name } });
      expect(status).toBe(403);
      expect(text).not.toContain('<title>');
    },
  );

  it('accepts the host name localhost', async () => {
    expect((await sendRequest('/', { headers: { host: `localhost:${host.web.port}` } })).status).toBe(200);
  });

  it('refuses requests from other origins, even with a valid token', async () => {
    const { status } = await sendRequest('/api/v1/swarm/overview', {
      method: 'POST',
      headers: { ...bearer(), origin: 'http://evil.example' },
    });
    expect(status).toBe(403);
  });

  it.each([
    ['no token', {}],
    ['a wrong token', { authorization: 'Bearer wrong' }],
    ['another scheme', { authorization: 'Basic abc' }],
  ])('refuses scripts with %s', async (_what, headers) => {
    const { status, text } = await sendRequest('/api/v1/swarm/overview', { method: 'POST', headers });
    expect(status).toBe(401);
    expect(JSON.parse(text)).toMatchObject({
      error: { code: 'not-authorised', hint: expect.stringContaining('api-token') },
    });
  });

  it('does not accept a browser pass for the script API', async () => {
    const headers = { authorization: `Skein-Pass ${await signInForProof()}` };
    expect((await sendRequest('/api/v1/swarm/overview', { method: 'POST', headers })).status).toBe(401);
  });
});

describe('signing in', () => {
  it('works once for each address', async () => {
    const oneTime = tokenOf(host.web.newAddress());
    const first = await signIn(oneTime);
    expect(first.status).toBe(200);
    expect(JSON.parse(first.text)).toMatchObject({ signedIn: true, pass: { secret: expect.any(String) } });
    // No cookie may be set, because browsers send cookies to every port of a host.
    expect(first.headers['set-cookie']).toBeUndefined();
    expect((await signIn(oneTime)).status).toBe(401);
  });

  it.each(['', 'wrong', 'x'.repeat(5_000)])('refuses the token “%.10s”', async (wrong) => {
    const { status, text } = await signIn(wrong);
    expect(status).toBe(401);
    expect(text).not.toContain('pass');
  });

  it('reports whether the caller is signed in', async () => {
    const signedIn = async (headers: Record<string, string>): Promise<boolean> =>
      (JSON.parse((await sendRequest('/api/session', { headers })).text) as SessionResponse).signedIn;
    const shown = await signInForProof();
    expect(await signedIn({ authorization: `Skein-Pass ${shown}` })).toBe(true);
    expect(await signedIn({ authorization: `Skein-Pass 9${shown}` })).toBe(false);
    expect(await signedIn({ authorization: `Skein-Pass ${shown}0` })).toBe(false);
    expect(await signedIn({ authorization: 'Skein-Pass ' })).toBe(false);
    expect(await signedIn({})).toBe(false);
  });

  it('is undone by deleting the session, which clears the storage of the browser', async () => {
    const { headers, text } = await sendRequest('/api/session', { method: 'DELETE' });
    expect([headers['clear-site-data'], JSON.parse(text)]).toMatchObject(['"storage"', { signedIn: false }]);
  });

  it('lasts a week, and each proof is valid for one port and one run of the node', () => {
    let now = 1_000;
    const wall = (): number => now;
    const [first, next, elsewhere] = [4_711, 4_711, 4_712].map((port) => new BrowserSessions('home', port, wall));
    if (first === undefined || next === undefined || elsewhere === undefined) throw new Error('there are three');
    const pass = first.exchange(first.issueToken());
    if (pass === null) throw new Error('there is no pass');
    expect(first.isSignedIn(proofFor(pass, first.run))).toBe(true);
    expect(next.isSignedIn(proofFor(pass, next.run))).toBe(true);
    expect(next.isSignedIn(proofFor(pass, first.run))).toBe(false);
    expect(elsewhere.isSignedIn(proofFor(pass, elsewhere.run))).toBe(false);
    now += 7 * 86_400_000;
    expect(first.isSignedIn(proofFor(pass, first.run))).toBe(false);
  });
});

describe('the WebSocket', () => {
  it('accepts the page of the app with its pass, and scripts with the token', async () => {
    expect(await upgradeStatus({ origin: host.web.origin }, '/api/ws', await signInForProof())).toBe(101);
    expect(await upgradeStatus(bearer())).toBe(101);
  });

  it('refuses all other clients', async () => {
    const pass = await signInForProof();
    const own = { origin: host.web.origin };
    expect(await upgradeStatus(own)).toBe(401);
    expect(await upgradeStatus(own, '/api/ws', `${pass}0`)).toBe(401);
    expect(await upgradeStatus({}, '/api/ws', pass)).toBe(401);
    expect(await upgradeStatus({ origin: 'http://evil.example' }, '/api/ws', pass)).toBe(403);
    expect(await upgradeStatus({ ...own, host: 'evil.example' }, '/api/ws', pass)).toBe(403);
    expect(await upgradeStatus(bearer(), '/other')).toBe(404);
  });

  it('carries calls and live views, and notifies the source when the subscriber disconnects', async () => {
    const socket = new WebSocket(`ws://127.0.0.1:${host.web.port}/api/ws`, { headers: bearer() });
    const client = createSkeinClient(new RPCLink({ websocket: socket as unknown as globalThis.WebSocket }));
    expect((await client.swarm.overview()).view.state).toBe('healthy');
    const frames = await client.swarm.watch();
    expect(await frames.next()).toMatchObject({ value: { sequence: 1 } });
    socket.terminate();
    await left;
  });
});

describe('plain HTTP', () => {
  it('serves JSON under /api/v1, and an OpenAPI description', async () => {
    const { status, text } = await sendRequest('/api/v1/swarm/overview', { method: 'POST', headers: bearer() });
    expect([status, JSON.parse(text)]).toMatchObject([200, { view: { swarm: { name: 'workshop' } } }]);
    const described = JSON.parse((await sendRequest('/api/openapi.json', { headers: bearer() })).text);
    expect(Object.keys(described.paths)).toContain('/tasks/submit');
    expect((await sendRequest('/api/openapi.json')).status).toBe(200);
  });

  it('gives every operation a summary from its comment in the contract', async () => {
    const { paths } = JSON.parse((await sendRequest('/api/openapi.json')).text);
    expect(Object.keys(paths).filter((path) => !paths[path].post.summary)).toEqual([]);
    expect(paths['/kv/delete'].post).toMatchObject({ summary: 'Deletes a key.', tags: ['kv'] });
  });

  it('accepts the scheme of the token in any letter case, but not the token itself', async () => {
    const statusWith = async (authorization: string) =>
      (await sendRequest('/api/v1/swarm/overview', { method: 'POST', headers: { authorization } })).status;
    const headers = [`bearer ${token}`, `BEARER  ${token}`, `Bearer ${token.toUpperCase()}`, `Basic ${token}`];
    expect(await Promise.all(headers.map(statusWith))).toEqual([200, 200, 401, 401]);
  });

  it('names the field of an invalid input', async () => {
    const { status, text } = await sendRequest('/api/v1/swarm/create', {
      method: 'POST',
      headers: bearer(),
      body: '{"name":""}',
    });
    expect(status).toBe(400);
    const issues = [expect.objectContaining({ path: ['name'] })];
    expect(JSON.parse(text).data).toMatchObject({ code: 'bad-input', message: 'name: must not be empty', issues });
  });

  it('refuses a body that is too long', async () => {
    const body = JSON.stringify({ name: 'x'.repeat(33 * 1_024 * 1_024) });
    const { status } = await sendRequest('/api/v1/swarm/create', {
      method: 'POST',
      headers: { ...bearer(), 'content-length': String(body.length) },
      body,
    }).catch(() => ({ status: 413 }));
    expect(status).toBe(413);
  });

  it('returns 404 for unknown paths', async () => {
    expect((await sendRequest('/api/nothing')).status).toBe(404);
    expect((await sendRequest('/api/v1/nothing', { method: 'POST', headers: bearer() })).status).toBe(404);
  });
});

describe('the port', () => {
  it('is named in the error when it is in use', async () => {
    const other = createServer();
    await new Promise<void>((resolve) => other.listen(0, '127.0.0.1', () => resolve()));
    const { port } = other.address() as AddressInfo;
    const second = await mkdtemp(join(tmpdir(), 'skein-web-'));
    await expect(
      failingInEnglish(
        startNodeHost({
          home: second,
          services: fakeServices(),
          webPort: port,
          uiFolder: null,
          requestStop: silent,
          log,
        }),
      ),
    ).rejects.toMatchObject({
      failure: { code: 'port-in-use', message: expect.stringContaining(String(port)) },
    });
    other.close();
    await rm(second, { recursive: true, force: true });
  });

  it('stays the same across restarts', async () => {
    const second = await mkdtemp(join(tmpdir(), 'skein-web-'));
    const options = { home: second, services: fakeServices(), webPort: null, uiFolder: null, requestStop: silent, log };
    const first = await startNodeHost(options);
    await first.stop();
    const again = await startNodeHost(options);
    expect(again.web.port).toBe(first.web.port);
    await again.stop();
    await rm(second, { recursive: true, force: true });
  });
});
