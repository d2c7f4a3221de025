import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { createServer, get, type IncomingMessage, type Server } from 'node:http';
import { connect, createServer as createTcpServer, type AddressInfo } from 'node:net';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import { failureOf } from '../../shared/contract/client.ts';
import { connect as connectClient, type Skein } from '../../src-main/hosts/client/main.ts';
import { findSystemTool } from '../../scripts/tools/system-tools.ts';
import { LocalSwarm } from '../../scripts/swarm/local-swarm.ts';
import { launcher } from '../launcher.ts';
import { until, type NodeProcess } from '../../scripts/swarm/node-process.ts';

const waitMs = 20_000;
let swarm: LocalSwarm;
let ends: (() => unknown)[] = [];

beforeAll(async () => {
  swarm = await LocalSwarm.found({ name: 'workshop', machines: ['ada', 'ben', 'cleo'] });
}, 90_000);
afterEach(async () => {
  for (const end of ends) await end();
  ends = [];
});
afterAll(() => swarm.dispose(), 30_000);

const nodeAt = (at: number): NodeProcess => {
  const node = swarm.nodes[at];
  if (node === undefined) throw new Error(`there is no machine ${at}`);
  return node;
};

function skein(node: NodeProcess, ...args: string[]): ChildProcessWithoutNullStreams {
  const child = spawn(process.execPath, [launcher, ...args], { env: { ...process.env, SKEIN_HOME: node.home } });
  ends.push(() => child.exitCode ?? child.signalCode ?? (child.kill('SIGINT') && once(child, 'exit')));
  return child;
}

async function call(node: NodeProcess, input: string | Buffer, ...args: string[]): Promise<[number, string, string]> {
  const child = skein(node, 'call', ...args);
  child.stdin.end(input);
  const [exit, out, error] = await Promise.all([once(child, 'exit'), text(child.stdout), text(child.stderr)]);
  return [Number(exit[0]), out, error];
}

/** Registers a service until the test ends or the returned function is called. */
async function offer(node: NodeProcess, name: string, port: number, more: object = {}): Promise<() => Promise<void>> {
  const leaving = new AbortController();
  const frames = await node.api.services.offer({ name, target: { port }, ...more }, { signal: leaving.signal });
  const end = async (): Promise<void> => {
    leaving.abort();
    await frames.return?.().catch(() => undefined);
  };
  ends.push(end);
  const first = await frames.next();
  expect(first.value).toMatchObject({ isOffered: true });
  return end;
}

async function listening(server: Server | ReturnType<typeof createTcpServer>): Promise<number> {
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  ends.push(() => server.close());
  return (server.address() as AddressInfo).port;
}

const answering = (answer: string): Promise<number> =>
  listening(createServer((request, response) => void request.resume().on('end', () => response.end(answer))));

const instanceMachines = async (node: NodeProcess, name: string): Promise<string[]> =>
  (await node.api.services.list()).view.services
    .filter((service) => service.name === name)
    .flatMap(({ instances }) => instances.map((instance) => instance.node.name));

const waitForInstances = (name: string, machines: readonly string[]): Promise<true> =>
  until(`${name} to be at ${machines.join()}`, waitMs, async () =>
    (await instanceMachines(nodeAt(0), name)).toSorted().join() === machines.join() ? true : null,
  );

it('a command answers calls of other machines: any bytes, its exit code, and what it is asked for', async () => {
  skein(nodeAt(1), 'serve', 'Shell', '--', 'sh', '-c', 'cat; exit ${SKEIN_CALL_PATH#/}');
  await waitForInstances('shell', ['ben']);
  expect(await call(nodeAt(0), 'straße', 'shell', '0')).toEqual([0, 'straße', '']);
  expect(await call(nodeAt(2), 'out', 'SHELL', '/7')).toEqual([7, 'out', '']);
  const large = randomBytes(3_000_000).toString('hex');
  expect(await call(nodeAt(0), large, 'shell', '3')).toEqual([3, large, '']);
}, 60_000);

it('a call that nobody waits for any more ends its program', async () => {
  const path = join(nodeAt(1).home, 'ended');
  skein(nodeAt(1), 'serve', 'slow', '--', 'sh', '-c', `trap 'echo > ${path}; exit' TERM; sleep 60 & wait`);
  await waitForInstances('slow', ['ben']);
  const [code, , said] = await call(nodeAt(0), '', 'slow', '--timeout', '500ms');
  expect([code, said]).toEqual([
    8,
    expect.stringMatching(/^skein: No answer came within 0\.5 s\.\n.*check the outcome.*\n$/),
  ]);
  await until('the program to end', waitMs, () =>
    readFile(path).then(
      () => true as const,
      () => null,
    ),
  );
}, 60_000);

it('fails over to the other instance when a server is gone', async () => {
  const gone = createServer((_request, response) => response.end('ben'));
  await offer(nodeAt(1), 'who', await listening(gone), { group: 'replicas' });
  await offer(nodeAt(2), 'who', await answering('cleo'), { group: 'replicas' });
  await waitForInstances('who', ['ben', 'cleo']);
  const answers = new Set<string>();
  for (let at = 0; at < 4; at++) answers.add((await call(nodeAt(0), '', 'who', '--policy', 'round-robin'))[1]);
  expect([...answers].toSorted()).toEqual(['ben', 'cleo']);
  gone.close();
  gone.closeAllConnections();
  await until('the registry to hear of it', waitMs, async () => {
    expect(await call(nodeAt(0), '', 'who')).toEqual([0, 'cleo', '']);
    return (await instanceMachines(nodeAt(0), 'who')).join() === 'cleo' ? true : null;
  });
}, 90_000);

it('never mixes different servers of one name, and a forwarded port stays with its own', async () => {
  const { services } = nodeAt(0).api;
  const withdrawBen = await offer(nodeAt(1), 'db', await answering('ben'));
  await waitForInstances('db', ['ben']);
  const leaving = new AbortController();
  ends.push(() => leaving.abort());
  const first = await (await services.forward({ name: 'db' }, { signal: leaving.signal })).next();
  const address = `http://127.0.0.1:${first.done !== true && first.value.type === 'listening' ? first.value.port : 0}/`;
  const throughPort = async () => text((await once(get(address, { agent: false }), 'response'))[0]);

  await offer(nodeAt(2), 'db', await answering('cleo'));
  await waitForInstances('db', ['ben', 'cleo']);
  const refusal = 'Different programs are offered as “db”, on ben, cleo.';
  await expect(services.forward({ name: 'db' })).rejects.toThrow(refusal);
  await expect(services.call({ name: 'db' })).rejects.toThrow(refusal);
  const client = await clientOf(nodeAt(0));
  await expect(client.call('db')).rejects.toThrow(refusal);
  expect(await (await client.call('db', { on: 'cleo' })).text()).toBe('cleo');
  expect((await services.call({ name: 'db', on: 'ben' })).text).toBe('ben');
  expect(await Promise.all(Array.from({ length: 10 }, throughPort))).toEqual(Array(10).fill('ben'));

  await withdrawBen();
  await waitForInstances('db', ['cleo']);
  await expect(throughPort()).rejects.toMatchObject({ code: 'ECONNRESET' });
}, 60_000);

it('accepts calls only from the callers that the owner listed', async () => {
  await offer(nodeAt(1), 'diary', await answering('dear'), { callers: ['cleo'] });
  await waitForInstances('diary', ['ben']);
  expect(await call(nodeAt(2), '', 'diary')).toEqual([0, 'dear', '']);
  expect(await call(nodeAt(0), '', 'diary')).toEqual([
    7,
    '',
    'skein: The owner of that machine does not let this one call the service.\n',
  ]);
}, 60_000);

it('a forwarded port reaches any TCP server, with data intact in both directions', async () => {
  const server = createTcpServer({ allowHalfOpen: true }, (socket) => {
    const parts: Buffer[] = [];
    socket.on('data', (part: Buffer) => parts.push(part));
    socket.on('end', () => socket.end(Buffer.concat(parts).reverse()));
  });
  await offer(nodeAt(1), 'mirror', await listening(server), { speaks: 'tcp' });
  await waitForInstances('mirror', ['ben']);
  expect((await call(nodeAt(0), '', 'mirror'))[2]).toContain('skein forward mirror');
  const leaving = new AbortController();
  const news = await nodeAt(0).api.services.forward({ name: 'mirror' }, { signal: leaving.signal });
  ends.push(() => leaving.abort());
  const { port } = (await news.next()).value as { readonly port: number };
  const sent = randomBytes(20_000_000);
  const socket = connect({ port, host: '127.0.0.1', allowHalfOpen: true });
  socket.end(sent);
  const parts: Buffer[] = [];
  for await (const part of socket as AsyncIterable<Buffer>) parts.push(part);
  expect(Buffer.concat(parts).equals(Buffer.from(sent).reverse())).toBe(true);
  expect((await news.next()).value).toMatchObject({ type: 'connected', machine: 'ben' });
}, 60_000);

it('a service is unavailable while its health check fails, and calls over the web port need the token', async () => {
  let status = 500;
  const seen: IncomingMessage['headers'][] = [];
  const server = createServer((request, response) => {
    seen.push(request.headers);
    response.writeHead(status).end('well');
  });
  const port = await listening(server);
  const leaving = new AbortController();
  ends.push(() => leaving.abort());
  const wish = { name: 'checked', target: { port }, checkPath: '/health' };
  const frames = await nodeAt(1).api.services.offer(wish, { signal: leaving.signal });
  expect((await frames.next()).value).toMatchObject({
    isOffered: false,
    reason: 'The program answered its health check with 500.',
  });
  expect(await nodeAt(0).api.services.forward({ name: 'no one' }).catch(failureOf)).toMatchObject({
    code: 'bad-input',
  });
  status = 204;
  expect((await frames.next()).value).toMatchObject({ isOffered: true });
  await waitForInstances('checked', ['ben']);
  status = 200;
  const token = (await readFile(join(nodeAt(0).home, 'api-token'), 'utf8')).trim();
  const url = new URL('/api/call/checked/x?y=1', nodeAt(0).address);
  expect((await fetch(url)).status).toBe(401);
  const answer = await fetch(url, { method: 'POST', body: 'hi', headers: { authorization: `Bearer ${token}` } });
  expect([answer.status, await answer.text()]).toEqual([200, 'well']);
  expect(seen.at(-1)?.authorization).toBeUndefined();
}, 60_000);

async function overHttp(path: string, body: object = {}): Promise<Response> {
  const token = (await readFile(join(nodeAt(0).home, 'api-token'), 'utf8')).trim();
  const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
  return fetch(new URL(path, nodeAt(0).address), { method: 'POST', headers, body: JSON.stringify(body) });
}

async function forwarded(name: string): Promise<string> {
  const leaving = new AbortController();
  ends.push(() => leaving.abort());
  const news = await nodeAt(0).api.services.forward({ name }, { signal: leaving.signal });
  return `http://127.0.0.1:${((await news.next()).value as { readonly port: number }).port}`;
}

async function clientOf(node: NodeProcess): Promise<Skein> {
  const client = await connectClient({ home: node.home });
  ends.push(() => client.close());
  return client;
}

it('calls to a busy command are queued, whichever client they come from', async () => {
  // `mkdir` fails while another run is in progress, which detects overlapping runs.
  const script = 'mkdir "$0" || exit 9; sleep 0.2; rmdir "$0"; printf %s "$SKEIN_CALL_PATH"';
  skein(nodeAt(1), 'serve', 'single', '--slots', '1', '--', 'sh', '-c', script, join(nodeAt(1).home, 'running'));
  await waitForInstances('single', ['ben']);
  const client = await clientOf(nodeAt(0));
  const origin = await forwarded('single');
  const answers = await Promise.all([
    call(nodeAt(0), '', 'single', '/a ü').then(([, out]) => out),
    client.call('single', { path: '/b ü' }).then((answer) => answer.text()),
    overHttp('/api/call/single/c').then((answer) => answer.text()),
    fetch(`${origin}/d`).then((answer) => answer.text()),
  ]);
  expect(answers).toEqual(['/a%20%C3%BC', '/b%20%C3%BC', '/c', '/d']);
}, 60_000);

it('a call prefers a free instance, and waits when all are busy', async () => {
  const started: string[] = [];
  const finish = Promise.withResolvers<void>();
  for (const node of [nodeAt(1), nodeAt(2)]) {
    const handler = async (): Promise<Response> => {
      started.push(node.name);
      await finish.promise;
      return new Response('done');
    };
    await (await clientOf(node)).offer('pair', handler, { slots: 1 });
  }
  await waitForInstances('pair', ['ben', 'cleo']);
  const client = await clientOf(nodeAt(0));
  const calls = [client.call('pair', { policy: 'nearest' }), client.call('pair', { policy: 'nearest' })];
  await expect.poll(() => started.toSorted(), { timeout: waitMs }).toEqual(['ben', 'cleo']);
  calls.push(client.call('pair'));
  await expect(client.call('pair', { timeoutMs: 300 })).rejects.toMatchObject({ code: 'timed-out' });
  finish.resolve();
  expect((await Promise.all(calls)).map(({ status }) => status)).toEqual([200, 200, 200]);
}, 60_000);

it('output streams before the command exits, and a later failure is an error for every kind of client', async () => {
  // Each run fails only when its caller has seen the first line and removed the file.
  const script = 'f="$0$SKEIN_CALL_PATH"; : >"$f"; echo first; while [ -e "$f" ]; do sleep 0.05; done; exit 3';
  const { home } = nodeAt(1);
  skein(nodeAt(1), 'serve', 'late', '--', 'sh', '-c', script, home);
  await waitForInstances('late', ['ben']);
  const client = await clientOf(nodeAt(0));
  const origin = await forwarded('late');
  const ways = {
    library: () => client.call('late', { path: '/library' }),
    http: () => overHttp('/api/call/late/http'),
    port: () => fetch(`${origin}/port`),
  };
  for (const [name, ask] of Object.entries(ways)) {
    const reader = (await ask()).body?.getReader();
    expect(Buffer.from((await reader?.read())?.value as Uint8Array).toString()).toBe('first\n');
    const failed = expect(reader?.read(), name).rejects.toThrow();
    await Promise.all([rm(join(home, name)), failed]);
  }

  const child = skein(nodeAt(0), 'call', 'late', '/cli');
  await once(child.stdout, 'data');
  expect((await Promise.all([once(child, 'exit'), rm(join(home, 'cli'))]))[0]).toEqual([3, null]);

  if (findSystemTool('python3') === null) return;
  const python = `
import os, sys, skein
try:
    for part in skein.Skein(sys.argv[1]).stream("late", path="/py"):
        os.remove(sys.argv[2])
except skein.SkeinError as error:
    print(error.code, end="")`;
  const cwd = fileURLToPath(new URL('../../examples/python', import.meta.url));
  const running = spawn('python3', ['-B', '-c', python, nodeAt(0).home, join(home, 'py')], { cwd });
  expect(await text(running.stdout)).toBe('unknown-outcome');
}, 60_000);

it('a command whose call without input is cut off does not run again, and no client invites a retry', async () => {
  const ledger = join(swarm.folder, 'paid');
  // Each run kills its `skein serve`, whose process id it reads from a file.
  const script = `const [, ledger, pidFile] = process.argv;
    fs.appendFileSync(ledger, 'paid\\n');
    process.kill(Number(fs.readFileSync(pidFile)), 'SIGKILL');`;
  for (const node of [nodeAt(1), nodeAt(2)]) {
    const pidFile = join(swarm.folder, `${node.name}.serve`);
    const { pid } = skein(
      node,
      'serve',
      'pay',
      '--group',
      'tills',
      '--',
      process.execPath,
      '-e',
      script,
      ledger,
      pidFile,
    );
    await writeFile(pidFile, String(pid));
  }
  await waitForInstances('pay', ['ben', 'cleo']);
  const [code, , error] = await call(nodeAt(0), '', '-n', 'pay', '--json');
  expect([code, JSON.parse(error)]).toMatchObject([1, { error: { code: 'UNKNOWN_OUTCOME', retryable: false } }]);
  expect(await readFile(ledger, 'utf8')).toBe('paid\n');
  await expect((await clientOf(nodeAt(0))).call('pay')).rejects.toMatchObject({ code: 'unknown-outcome' });
  expect(await readFile(ledger, 'utf8')).toBe('paid\npaid\n');
}, 60_000);

it.each([
  ['unsaid', { group: 'pair' }, 1],
  ['server', { group: 'pair', isCommand: false }, 2],
])(
  'a GET that is cut off is repeated only if the offer says that it is no command: %s',
  async (name, terms, runs) => {
    let received = 0;
    const server = createServer((request) => {
      received += 1;
      request.socket.destroy();
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    ends.push(() => void server.close());
    for (const node of [nodeAt(1), nodeAt(2)]) await offer(node, name, (server.address() as AddressInfo).port, terms);
    await waitForInstances(name, ['ben', 'cleo']);
    await expect((await clientOf(nodeAt(0))).call(name)).rejects.toMatchObject({ code: 'unknown-outcome' });
    expect(received).toBe(runs);
  },
  60_000,
);

const hasIpv6 = Object.values(networkInterfaces()).some((all) => all?.some(({ address }) => address === '::1'));

it.skipIf(!hasIpv6)(
  'reaches a server on ::1, and the same port when it has moved to 127.0.0.1',
  async () => {
    const serverOn = async (host: string, port: number): Promise<Server> => {
      // Closing with the request's body unread would reset the connection, which can discard the response.
      const server = createServer(
        (request, response) =>
          void request.resume().on('end', () => response.setHeader('connection', 'close').end(host)),
      );
      ends.push(() => server.close());
      await once(server.listen(port, host), 'listening');
      return server;
    };
    const first = await serverOn('::1', 0);
    const { port } = first.address() as AddressInfo;
    await offer(nodeAt(1), 'vite', port);
    await waitForInstances('vite', ['ben']);
    expect(await (await overHttp('/api/call/vite')).text()).toBe('::1');
    first.close();
    await serverOn('127.0.0.1', port);
    expect(await (await overHttp('/api/call/vite')).text()).toBe('127.0.0.1');
  },
  60_000,
);

it('refusals over HTTP have 4xx statuses, also for subscriptions', async () => {
  await nodeAt(1).api.locks.acquire({ name: 'door' });
  const taken = await answering('');
  const refusals = [
    ['/api/v1/tasks/show', { selector: '999' }, 404],
    ['/api/rpc/tasks/show', { json: { selector: '999' } }, 404],
    ['/api/v1/kv/compareAndSet', { key: 'none', expected: 'a', value: 'b' }, 409],
    ['/api/v1/locks/acquire', { name: 'door', waitMs: 100 }, 423],
    ['/api/v1/services/forward', { name: 'any', port: taken }, 409],
    ['/api/call/%zz', {}, 404],
  ] as const;
  for (const [path, body, status] of refusals) expect((await overHttp(path, body)).status, path).toBe(status);
}, 60_000);
