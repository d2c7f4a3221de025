import { Socket } from 'node:net';
import { createLibp2p } from 'libp2p';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { Libp2pByteStreams } from '../../src-main/adapters/libp2p/byte-streams.ts';
import { baseLibp2pConfig } from '../../src-main/adapters/libp2p/create-node.ts';
import { ping } from '../../src-main/adapters/libp2p/liveness.ts';
import { connectedPair, TestSwarm, until } from './libp2p-swarm.ts';

let swarm: TestSwarm;
beforeEach(() => {
  swarm = new TestSwarm();
});
afterEach(async () => {
  vi.restoreAllMocks();
  await swarm.stop();
});

test('a small frame costs one socket write, and its reply one more', async () => {
  const [first, second] = await connectedPair(swarm);
  let answers = 0;
  const frame = Buffer.alloc(200, 8);
  second.network.transport.onFrame((from) => second.network.transport.send(from, frame));
  first.network.transport.onFrame(() => {
    answers += 1;
  });
  const written = vi.spyOn(Socket.prototype, 'write');
  const frames = 200;
  for (let sent = 1; sent <= frames; sent++) {
    first.network.transport.send(second.identity.id, frame);
    await until(() => answers === sent, 'the answer arrives');
  }
  // The margin covers the gossip and DHT lookups of a new swarm, which take far less than one write per frame.
  expect(written.mock.calls.length).toBeLessThan(2 * frames + frames / 2);
});

test('a broadcast costs one socket write per machine, and no reply', async () => {
  const [first, second] = await connectedPair(swarm);
  let heard = 0;
  second.network.broadcast.subscribe('news', () => {
    heard += 1;
  });
  let said = 0;
  const say = (): void => first.network.broadcast.publish('news', Buffer.from(`number ${String(said++)}`));
  // Messages are not delivered until the publisher has learned of the subscription.
  await until(() => {
    say();
    return heard > 0;
  }, 'the first arrives');
  const written = vi.spyOn(Socket.prototype, 'write');
  const messages = 200;
  for (let sent = 1; sent <= messages; sent++) {
    const before = heard;
    say();
    await until(() => heard > before, 'the message arrives');
  }
  expect(written.mock.calls.length).toBeLessThan(1.5 * messages);
});

test('a liveness ping does not open a stream', async () => {
  const listen = { host: '127.0.0.1', port: 0 };
  const [asker, asked] = await Promise.all([
    createLibp2p(baseLibp2pConfig({ listen })),
    createLibp2p(baseLibp2pConfig({ listen })),
  ]);
  try {
    const connection = await asker.dial(asked.getMultiaddrs());
    const opened = vi.spyOn(connection, 'newStream');
    await ping(connection, new AbortController().signal);
    expect(opened).not.toHaveBeenCalled();
    expect(connection.status).toBe('open');
  } finally {
    await Promise.all([asker.stop(), asked.stop()]);
  }
});

test('both ends track whether a stream exchange is in progress, however it ends', async () => {
  const [first, second] = await connectedPair(swarm);
  const isUnderWay = () => [
    (first.network.streams as Libp2pByteStreams).isInExchange(second.identity.id),
    (second.network.streams as Libp2pByteStreams).isInExchange(first.identity.id),
  ];
  second.network.streams.handle('echo', async (stream) => {
    for await (const chunk of stream.chunks) await stream.write(chunk);
  });
  for (const ending of ['closeWrite', 'abort'] as const) {
    const stream = await first.network.streams.open(second.identity.id, 'echo');
    await until(() => !isUnderWay().includes(false), 'both count it');
    await stream[ending]('enough');
    await until(() => !isUnderWay().includes(true), 'neither counts it');
  }
  await expect(
    first.network.streams.open(second.identity.id, 'echo', { signal: AbortSignal.abort() }),
  ).rejects.toThrow();
  await until(() => !isUnderWay().includes(true), 'one that never began does not count');
});
