import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Duplex } from 'node:stream';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { WebSocketServer } from 'ws';
import { localSockets } from '../../../src-main/adapters/system/local-sockets.ts';
import type { ServiceLine } from '../../../src-main/api/services.ts';
import { CallSlots } from '../../../src-main/hosts/call-slots.ts';
import type { Answering } from '../../../src-main/hosts/client/answering.ts';
import { openTrunk, type CallTrunk } from '../../../src-main/hosts/client/call-trunk.ts';
import { answerByHttp } from '../../../src-main/hosts/client/http-answer.ts';
import { answerTrunk } from '../../../src-main/hosts/client/trunk-answer.ts';
import { CallerTrunks } from '../../../src-main/hosts/node/caller-trunks.ts';
import { LineAgent } from '../../../src-main/hosts/node/line-agent.ts';
import { ProgramTrunks } from '../../../src-main/hosts/node/program-trunks.ts';
import { headersIn, linesOf, packHead, unpackHead } from '../../../src-main/hosts/trunk.ts';

interface Program {
  readonly name: string;
  readonly isRepeatable: boolean;
  readonly port: number;
  /** Ends it as a crash would. */
  readonly kill: () => void;
  /** What the balancer was told of its calls. */
  readonly told: (boolean | null)[];
}

let folder: string;
let programs: Program[];
let ends: (() => unknown)[];
let trunk: CallTrunk;
/** How many calls the node has looked for programs for. */
let routed = 0;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'skein-trunk-'));
  [programs, ends] = [[], []];
  const agent = new LineAgent();
  const calls = (): ServiceLine[] => {
    routed += 1;
    return programs.map(lineTo);
  };
  const node = new CallerTrunks({ calls, agent, programs: new ProgramTrunks(agent) });
  const control = createServer().on('upgrade', (_request, socket, head) => node.serve(socket, head));
  control.listen(join(folder, 'socket'));
  await once(control, 'listening');
  await writeFile(join(folder, 'control.json'), JSON.stringify({ path: join(folder, 'socket') }));
  const opened = await openTrunk(folder);
  if (opened === null) throw new Error('the node knows no trunks');
  trunk = opened;
  ends.push(
    () => node.end()(),
    () => control.close(),
    () => agent.destroy(),
  );
});

afterEach(async () => {
  for (const end of ends) end();
  await rm(folder, { recursive: true });
});

const lineTo = ({ name, isRepeatable, port, told }: Program): ServiceLine => ({
  ...{ instance: name, machine: name, speaks: 'http', isRepeatable, reason: '', isOnlyOne: programs.length === 1 },
  open: () => localSockets.connect({ port }, 1_000),
  end: (succeeded) => void told.push(succeeded),
});

async function start(
  name: string,
  handler: Answering['handler'],
  { slots = 1_000, isRepeatable = false } = {},
): Promise<Program> {
  const answering: Answering = { handler, onError: () => undefined, slots: new CallSlots(slots) };
  const sockets = new Set<Duplex>();
  const server: Server = createServer((incoming, outgoing) => void answerByHttp(incoming, outgoing, answering))
    .on('connect', (_request, socket, head) => answerTrunk(socket, head, answering))
    .on('connection', (socket) => sockets.add(socket));
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const kill = (): void => {
    server.close();
    for (const socket of sockets) socket.destroy();
  };
  ends.push(kill);
  const program = { name, isRepeatable, kill, port: (server.address() as AddressInfo).port, told: [] };
  programs.push(program);
  return program;
}

interface Call {
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal;
}

async function ask(body: string, { method = 'POST', headers = {}, signal }: Call = {}): Promise<Response> {
  const head = packHead(['echo', method, '/', ...linesOf(Object.entries(headers))]);
  const { payload, streamed } = await trunk.ask({ service: 'echo', head, body: Buffer.from(body), signal });
  const { lines, body: whole } = unpackHead(payload);
  return new Response(streamed ?? whole, { status: Number(lines[0]), headers: [...headersIn(lines, 2)] });
}

const answerTo = async (...call: Parameters<typeof ask>): Promise<string> => (await ask(...call)).text();

/** Only requests by HTTP say how their connection goes on. */
const isByTrunk = (request: Request): boolean => !request.headers.has('connection');

/** Calls until they come to the programs by trunk. */
const untilByTrunk = (): Promise<void> =>
  vi.waitFor(async () => {
    const answers = await Promise.all(programs.map(() => ask('', { method: 'GET' })));
    expect(answers.every(({ headers }) => headers.get('x-trunk') === 'true')).toBe(true);
  });

const echo: Answering['handler'] = async (request) =>
  new Response(await request.text(), { headers: { 'x-trunk': String(isByTrunk(request)) } });

it('goes by HTTP until the program has a trunk, then many at once, each with its own answer', async () => {
  const { told } = await start('ben', echo);
  const first = await ask('one');
  expect([await first.text(), first.headers.get('x-trunk')]).toEqual(['one', 'false']);
  await untilByTrunk();
  const texts = Array.from({ length: 500 }, (_, at) => `${at}`.repeat(at));
  const answers = await Promise.all(texts.map((text) => ask(text)));
  expect(await Promise.all(answers.map((answer) => answer.text()))).toEqual(texts);
  expect(answers.every(({ headers }) => headers.get('x-trunk') === 'true')).toBe(true);
  expect(told.length).toBeGreaterThan(500);
  expect(told).not.toContain(false);
});

it('goes on to the next program when one is busy, and waits its turn when all are', async () => {
  const held = Promise.withResolvers<Response>();
  const started: string[] = [];
  const slow: Answering['handler'] = async (request) => {
    if (request.method === 'GET') return echo(request);
    started.push(await request.text());
    return started.length === 1 ? held.promise : new Response('in turn');
  };
  const busy = await start('ben', slow, { slots: 1 });
  await untilByTrunk();
  const before = routed;
  const first = answerTo('first');
  await vi.waitFor(() => expect(started).toEqual(['first']));
  const second = answerTo('second');
  await vi.waitFor(() => expect(routed).toBe(before + 2));
  await start('cleo', echo);
  expect(await answerTo('third')).toBe('third');
  expect(busy.told.at(-1)).toBeNull();
  held.resolve(new Response('late'));
  expect([await first, await second]).toEqual(['late', 'in turn']);
});

it('does not wait for the end of a refusal', async () => {
  const { promise: left, resolve: leave } = Promise.withResolvers<void>();
  const endless = () =>
    new ReadableStream({ start: (body) => body.enqueue(Buffer.from('busy')), cancel: () => leave() });
  const ben = await start('ben', async (request) =>
    request.method === 'GET' ? echo(request) : new Response(endless(), { status: 503 }),
  );
  await untilByTrunk();
  await start('cleo', echo);
  const before = ben.told.length;
  expect(await answerTo('mine')).toBe('mine');
  await left;
  expect(ben.told.slice(before)).toEqual([false]);
});

it('goes on where a program dies only with what may be done twice', async () => {
  const asked: string[] = [];
  const dying: Answering['handler'] = async (request) => {
    if (request.headers.has('x-die') === false) return echo(request);
    asked.push(await request.text());
    return new Promise(() => undefined);
  };
  const ben = await start('ben', dying);
  await untilByTrunk();
  await start('cleo', echo);
  const headers = { 'x-die': '1' };
  const [careful, read] = [answerTo('order', { headers }), answerTo('', { headers, method: 'GET' })];
  await vi.waitFor(() => expect(asked.length).toBe(2));
  ben.kill();
  await expect(careful).rejects.toMatchObject({ code: 'peer-unreachable' });
  expect(await read).toBe('');
  expect(ben.told.slice(-2)).toEqual([false, false]);
});

it('an answer of any length comes whole, no faster than it is read', async () => {
  const part = Buffer.alloc(100_000, 'x');
  let made = 0;
  await start('ben', async (request) => {
    if (request.method === 'GET') return echo(request);
    const pull = (controller: ReadableStreamDefaultController<Uint8Array>): void => {
      if (made === 100) controller.close();
      else controller.enqueue(part);
      made += 1;
    };
    return new Response(new ReadableStream({ pull }));
  });
  await untilByTrunk();
  const answer = await ask('');
  const isStill = async (): Promise<void> => {
    const before = made;
    await answerTo('', { method: 'GET' });
    expect([before > 0, made]).toEqual([true, before]);
  };
  await vi.waitFor(isStill);
  expect(made).toBeLessThan(20);
  expect((await answer.arrayBuffer()).byteLength).toBe(100 * part.length);
});

it.each(['trunk', 'HTTP'])(
  'by %s, a call ends when its caller leaves or its time is over, and its program hears of it',
  async (way) => {
    let left = 0;
    await start('ben', async (request) => {
      if (request.method === 'GET') return echo(request);
      await new Promise((resolve) => request.signal.addEventListener('abort', resolve));
      left += 1;
      return new Response();
    });
    if (way === 'trunk') await untilByTrunk();
    await expect(ask('', { headers: { 'skein-timeout-ms': '30' } })).rejects.toMatchObject({ code: 'timed-out' });
    await vi.waitFor(() => expect(left).toBe(1));
    // A deadline beyond the range of one timer must not end the call before its caller leaves.
    const headers = { 'skein-timeout-ms': String(2 ** 33) };
    await expect(ask('', { headers, signal: AbortSignal.timeout(30) })).rejects.toHaveProperty('name', 'TimeoutError');
    await vi.waitFor(() => expect(left).toBe(2));
  },
);

it('an answer that breaks off is no whole one', async () => {
  await start('ben', async (request) => {
    if (request.method === 'GET') return echo(request);
    let parts = 0;
    const pull = async (controller: ReadableStreamDefaultController<Uint8Array>): Promise<void> => {
      if (parts++ === 1) throw new Error('mine');
      controller.enqueue(Buffer.from('a part'));
      await new Promise((resolve) => setImmediate(resolve));
    };
    return new Response(new ReadableStream({ pull }));
  });
  await untilByTrunk();
  await expect(answerTo('')).rejects.toMatchObject({ code: 'unknown-outcome' });
});

it('a node of an earlier version, which takes WebSockets only, has no trunk', async () => {
  const sockets = new WebSocketServer({ noServer: true });
  const earlier = createServer().on('upgrade', (request, socket, head) =>
    sockets.handleUpgrade(request, socket, head, () => undefined),
  );
  earlier.listen(join(folder, 'earlier'));
  await once(earlier, 'listening');
  ends.push(() => earlier.close());
  await writeFile(join(folder, 'control.json'), JSON.stringify({ path: join(folder, 'earlier') }));
  expect(await openTrunk(folder)).toBeNull();
});
