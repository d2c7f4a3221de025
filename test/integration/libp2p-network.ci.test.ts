import { createHash, randomBytes } from 'node:crypto';
import { getEventListeners, once } from 'node:events';
import { connect, createServer, Socket, type AddressInfo } from 'node:net';
import { pipeline } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { identify } from '@libp2p/identify';
import { multiaddr } from '@multiformats/multiaddr';
import { createLibp2p } from 'libp2p';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { wallTime } from '../../shared/domain/ids.ts';
import { english } from '../../shared/language/message.ts';
import { baseLibp2pConfig } from '../../src-main/adapters/libp2p/create-node.ts';
import { addressDialTimeoutMs } from '../../src-main/adapters/libp2p/limits.ts';
import { frameBytesMax } from '../../src-main/core/machine/limits.ts';
import { must, quiet, TestSwarm, until } from './libp2p-swarm.ts';
import type { TestMember } from './libp2p-swarm.ts';

let swarm: TestSwarm;
beforeEach(() => {
  swarm = new TestSwarm();
});
afterEach(async () => {
  await swarm.stop();
});

/** Starts a swarm of `count` machines, gives the others only the first one's address, and waits until all are connected. */
async function startConnected(count: number): Promise<readonly [TestMember, TestMember, ...TestMember[]]> {
  const identities = await swarm.identities(count);
  const set = swarm.createMembership(identities);
  for (const identity of identities) await swarm.add(identity, set);
  for (const { network } of swarm.members) must(await network.start());
  const [first, second, ...rest] = swarm.members;
  if (first === undefined || second === undefined) throw new Error('two machines at least');
  for (const { network } of [second, ...rest]) must(await network.connect(first.network.addresses()[0] ?? ''));
  await until(
    () => swarm.members.every(({ network }) => network.transport.connected().length === count - 1),
    'all are connected',
  );
  return [first, second, ...rest];
}

test('three machines find each other through the address of one', async () => {
  const [first, second] = await startConnected(3);
  expect(first.network.peers().map(({ id, connected }) => [id, connected])).toEqual(
    swarm.members.slice(1).map(({ identity }) => [identity.id, true]),
  );
  expect(must(await first.network.ping(second.identity.id))).toBeGreaterThanOrEqual(0);
});

test('frames arrive intact and in order in both directions', async () => {
  const [first, second] = await startConnected(2);
  const received: number[][] = [[], []];
  const lengths: number[] = [];
  second.network.transport.onFrame((_from, frame) => {
    received[0]?.push(Buffer.from(frame).readUInt32BE(1));
    lengths.push(frame.length);
  });
  first.network.transport.onFrame((_from, frame) => received[1]?.push(Buffer.from(frame).readUInt32BE(1)));
  const numbers = Array.from({ length: 5_000 }, (_, index) => index);
  for (const number of numbers) {
    // One large frame among small ones must be neither truncated nor reordered.
    const frame = Buffer.alloc(number === 2_500 ? 3 * 1_024 * 1_024 : 64, 8);
    frame.writeUInt32BE(number, 1);
    first.network.transport.send(second.identity.id, frame);
    second.network.transport.send(first.identity.id, frame.subarray(0, 64));
  }
  await until(() => received.every((list) => list.length === numbers.length), 'all frames arrive');
  expect(received).toEqual([numbers, numbers]);
  expect(lengths[2_500]).toBe(3 * 1_024 * 1_024);
});

test('a frame that is too long or has no recipient is dropped and counted', async () => {
  const [first, second] = await startConnected(2);
  first.network.transport.send(second.identity.id, Buffer.alloc(frameBytesMax + 1));
  first.network.transport.send(first.identity.id, Buffer.alloc(1));
  expect(first.network.counters()).toMatchObject({ framesDropped: 2, framesSent: 0 });
});

test('a slow reader applies backpressure to the writer, and all bytes arrive unchanged', async () => {
  const [first, second] = await startConnected(2);
  const hash = createHash('sha256');
  let release: () => void = () => undefined;
  const released = new Promise<void>((resolve) => {
    release = resolve;
  });
  second.network.streams.handle('store', async (stream) => {
    await released;
    for await (const chunk of stream.chunks) hash.update(chunk);
    await stream.write(Buffer.from(hash.digest('hex')));
  });
  const piece = randomBytes(64 * 1_024);
  const pieces = 800;
  const expected = createHash('sha256');
  const stream = await first.network.streams.open(second.identity.id, 'store');
  let written = 0;
  const writing = (async () => {
    for (; written < pieces; written += 1) {
      expected.update(piece);
      await stream.write(piece);
    }
    await stream.closeWrite();
  })();
  let before = -1;
  await until(() => {
    const still = before === written && written > 0;
    before = written;
    return still;
  }, 'the writer waits');
  // The reader's buffer plus one flow-control window hold far less than this.
  expect(written).toBeLessThan(pieces / 10);
  release();
  await writing;
  let answer = '';
  for await (const chunk of stream.chunks) answer += Buffer.from(chunk).toString();
  expect(answer).toBe(expected.digest('hex'));
});

test('a reader that is always slower than the writer receives all bytes', async () => {
  const [first, second] = await startConnected(2);
  const bytes = 12 * 1_024 * 1_024;
  second.network.streams.handle('pour', (stream) => stream.write(Buffer.alloc(bytes)));
  const stream = await first.network.streams.open(second.identity.id, 'pour');
  let taken = 0;
  for await (const chunk of stream.chunks) {
    taken += chunk.length;
    await new Promise((resolve) => setTimeout(resolve, 2));
  }
  expect(taken).toBe(bytes);
});

test('an abort signal cancels open streams, and closed streams leave no listener on it', async () => {
  const [first, second] = await startConnected(2);
  second.network.streams.handle('echo', async (stream) => {
    for await (const chunk of stream.chunks) await stream.write(chunk);
  });
  const stopping = new AbortController();
  const open = () => first.network.streams.open(second.identity.id, 'echo', { signal: stopping.signal });
  for (let count = 0; count < 5; count++) {
    const stream = await open();
    await stream.closeWrite();
    await buffer(stream.chunks);
  }
  (await open()).abort('enough');
  await expect.poll(() => getEventListeners(stopping.signal, 'abort')).toHaveLength(0);
  const reading = buffer((await open()).chunks);
  stopping.abort();
  await expect(reading).rejects.toThrow('cancelled');
});

test('an unknown service and an unreachable machine fail with peer-unreachable', async () => {
  const [first, second] = await startConnected(2);
  const stream = await first.network.streams.open(second.identity.id, 'nothing-here');
  await expect(stream.chunks[Symbol.asyncIterator]().next()).rejects.toMatchObject({
    failure: { code: 'peer-unreachable' },
  });
  await expect(first.network.streams.open(first.identity.id, 'nothing-here')).rejects.toMatchObject({
    failure: { code: 'peer-unreachable' },
  });
});

test('a stopped machine is detected without waiting for a ping to time out, and reconnected when it restarts', async () => {
  const [first, second] = await startConnected(2);
  const seen: boolean[] = [];
  first.network.transport.onPeer((_peer, connected) => seen.push(connected));
  const logged = vi.spyOn(quiet, 'info');
  onTestFinished(() => logged.mockRestore());
  await second.network.stop();
  await until(() => seen.includes(false), 'the loss is noticed');
  expect(logged.mock.calls.map(([message]) => message)).not.toContain('connection ended: no answer');
  must(await second.network.start());
  await until(() => seen.at(-1) === true, 'the return is noticed');
  expect(seen).toEqual([false, true]);
});

test('a non-member is refused before any protocol runs', async () => {
  const [first] = await startConnected(2);
  const stranger = await createLibp2p({
    ...baseLibp2pConfig(),
    services: { identify: identify({ protocolPrefix: 'skein' }) },
  });
  try {
    const connection = await stranger.dial(multiaddr(first.network.addresses()[0] ?? '')).catch(() => null);
    if (connection !== null) await expect(connection.newStream('/skein/bytes/1')).rejects.toThrow();
    await until(() => first.network.counters().strangersRefused > 0, 'the refusal is counted');
    expect(first.network.transport.connected()).toHaveLength(1);
  } finally {
    await stranger.stop();
  }
});

test('a revoked machine is disconnected everywhere', async () => {
  const [first, second, third] = await startConnected(3);
  must(
    first.membership.revoke(first.identity, { member: second.identity.id, reason: 'retired', now: wallTime(9_000) }),
  );
  await until(() => third?.membership.isMember(second.identity.id) === false, 'the revocation spreads');
  await until(() => second.network.transport.connected().length === 0, 'it is disconnected');
  expect(first.network.transport.connected()).toEqual([third?.identity.id]);
});

test('a broadcast reaches the others with the id of its publisher', async () => {
  const [first, second, third] = await startConnected(3);
  const heard: string[] = [];
  for (const network of [second.network, third?.network]) {
    network?.broadcast.subscribe('news', (from, bytes) => {
      if (from === first.identity.id) heard.push(Buffer.from(bytes).toString());
    });
  }
  // Subscriptions propagate asynchronously and a broadcast may be lost, so publish until it is received.
  const timer = setInterval(() => {
    first.network.broadcast.publish('news', Buffer.from('hello'));
  }, 100);
  await until(() => heard.length >= 2, 'both hear it').finally(() => {
    clearInterval(timer);
  });
  expect(heard).toContain('hello');
});

test('the DHT returns the closest members and the newest record', async () => {
  const [first, , third] = await startConnected(3);
  const closest = await first.network.dht.closestPeers(Buffer.from('key'));
  expect(closest.peers.map(({ id }) => id).sort()).toEqual(swarm.members.map(({ identity }) => identity.id).sort());
  expect(closest.peers.map(({ commonBits }) => commonBits)).toEqual(
    closest.peers.map(({ commonBits }) => commonBits).sort((left, right) => right - left),
  );
  must(await first.network.dht.put('note', Buffer.from('old'), 1));
  must(await first.network.dht.put('note', Buffer.from('new'), 2));
  const found = must(
    (await third?.network.dht.get(first.identity.id, 'note')) ?? {
      ok: false,
      failure: { code: 'internal', message: 'no third machine' },
    },
  );
  expect({ ...found, value: Buffer.from(found.value).toString() }).toEqual({ value: 'new', sequence: 2 });
});

test('a requested port that is in use is named in the failure', async () => {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const address = server.address();
  const port = typeof address === 'object' && address !== null ? address.port : 0;
  const identities = await swarm.identities(1);
  const { network } = await swarm.add(identities[0], swarm.createMembership(identities), { port });
  const started = await network.start();
  await new Promise((resolve) => server.close(resolve));
  expect(started).toMatchObject({ ok: false, failure: { code: 'port-in-use' } });
  expect(english(started.ok ? '' : started.failure.message)).toBe(
    `Another program is using port ${port} on 127.0.0.1.`,
  );
});

test('incoming connections that are silent or send late do not delay stopping', async () => {
  const identities = await swarm.identities(1);
  const { network } = await swarm.add(identities[0], swarm.createMembership(identities));
  must(await network.start());
  const port = Number(/\/tcp\/(\d+)/.exec(network.addresses()[0] ?? '')?.[1]);
  // Neither silence nor a handshake times out, so a stop that waited for them would hang.
  const timeout = vi.spyOn(Socket.prototype, 'setTimeout').mockReturnThis();
  vi.spyOn(AbortSignal, 'timeout').mockImplementation(() => new AbortController().signal);
  onTestFinished(() => void vi.restoreAllMocks());
  const strangers = Array.from({ length: 20 }, () => connect(port, '127.0.0.1').on('error', () => undefined));
  await Promise.all(strangers.map((stranger) => once(stranger, 'connect')));
  await expect.poll(() => timeout.mock.calls.length).toBeGreaterThan(0);
  const ended = network.stop();
  for (const stranger of strangers.slice(10)) stranger.write('late');
  for (const stranger of strangers) stranger.resume();
  await ended;
  await expect.poll(() => strangers.filter(({ closed }) => !closed).length).toBe(0);
});

test('a listen address that this machine does not have is named in the failure', async () => {
  const identities = await swarm.identities(1);
  const { network } = await swarm.add(identities[0], swarm.createMembership(identities), { listenHost: '192.0.2.1' });
  expect(english(await network.start())).toMatchObject({
    ok: false,
    failure: { code: 'bad-input', message: 'This machine has no address 192.0.2.1.' },
  });
});

test('a restart listens on the port of the last run', async () => {
  const identities = await swarm.identities(1);
  const { network } = await swarm.add(identities[0], swarm.createMembership(identities));
  must(await network.start());
  const before = network.addresses();
  await network.stop();
  must(await network.start());
  expect(network.addresses()).toEqual(before);
});

test('a member of a large swarm waits for the handshake of a busy machine', async () => {
  const identities = await swarm.identities(20);
  const set = swarm.createMembership(identities);
  for (const identity of identities.slice(0, 2)) await swarm.add(identity, set);
  for (const { network } of swarm.members) must(await network.start());
  const [first, busy] = swarm.members as [TestMember, TestMember];
  const address = busy.network.addresses()[0] ?? '';
  const port = Number(address.split('/')[4]);
  const slow = createServer((socket) => {
    socket.on('error', () => undefined);
    setTimeout(
      () => socket.destroyed || pipeline(socket, connect(port, '127.0.0.1'), socket, () => undefined),
      addressDialTimeoutMs + 100,
    );
  });
  onTestFinished(() => void slow.close());
  await once(slow.listen(0, '127.0.0.1'), 'listening');
  const slowAddress = address.replace(`/${port}/`, `/${(slow.address() as AddressInfo).port}/`);
  expect(await first.network.connect(slowAddress)).toMatchObject({ ok: true });
});
