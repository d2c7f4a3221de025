import { createHash, randomBytes } from 'node:crypto';
import { connect, type Socket } from 'node:net';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { BulkConnection } from '../../src-main/ports/bulk-connections.ts';
import { connectedPair, TestSwarm, type TestMember } from './libp2p-swarm.ts';

const never = new AbortController().signal;
let swarm: TestSwarm;
let first: TestMember;
let second: TestMember;
beforeEach(async () => {
  swarm = new TestSwarm();
  [first, second] = await connectedPair(swarm);
});
afterEach(() => swarm.stop());

/** Answers each request, a byte count, with that many random bytes followed by their SHA-256 hash. */
async function serveRandomBytes(line: BulkConnection): Promise<void> {
  const question = Buffer.alloc(4);
  for (;;) {
    await line.read(question);
    const bytes = randomBytes(question.readUInt32BE());
    await line.write(bytes);
    await line.write(createHash('sha256').update(bytes).digest());
  }
}

async function requestRandomBytes(line: BulkConnection, count: number): Promise<void> {
  const question = Buffer.alloc(4);
  question.writeUInt32BE(count);
  await line.write(question);
  const bytes = Buffer.alloc(count);
  const hash = Buffer.alloc(32);
  await line.read(bytes);
  await line.read(hash);
  expect(createHash('sha256').update(bytes).digest('hex')).toBe(hash.toString('hex'));
}

test('a bulk connection delivers all bytes, however slow the reader is', async () => {
  second.network.bulk.handle('answers', serveRandomBytes);
  const line = await first.network.bulk.open(second.identity.id, 'answers', never);
  expect(line.constructor.name).toBe('TlsBulkConnection');
  for (const count of [0, 1, 70_000, 5_000_000, 3]) await requestRandomBytes(line, count);
  // Request well before reading: until the read starts, the data must wait at the sender.
  const question = Buffer.alloc(4);
  question.writeUInt32BE(20_000_000);
  await line.write(question);
  await new Promise((resolve) => setTimeout(resolve, 50));
  const bytes = Buffer.alloc(20_000_000 + 32);
  await line.read(bytes);
  expect(createHash('sha256').update(bytes.subarray(0, -32)).digest()).toEqual(Buffer.from(bytes.subarray(-32)));
  line.close();
  await expect(line.read(Buffer.alloc(1))).rejects.toMatchObject({ failure: { code: 'peer-unreachable' } });
});

test('aborting the open signal does not close an established connection', async () => {
  second.network.bulk.handle('answers', serveRandomBytes);
  const opening = new AbortController();
  const line = await first.network.bulk.open(second.identity.id, 'answers', opening.signal);
  opening.abort();
  await requestRandomBytes(line, 70_000);
  line.close();
});

test('a bulk connection fails when its peer is lost, even if its own socket gets no error', async () => {
  second.network.bulk.handle('answers', serveRandomBytes);
  const line = await first.network.bulk.open(second.identity.id, 'answers', never);
  await requestRandomBytes(line, 1);
  Object.assign(second.network.bulk, { keepOnly: () => undefined });
  second.cable.pull(1);
  await expect(line.read(Buffer.alloc(1))).rejects.toMatchObject({ failure: { code: 'peer-unreachable' } });
});

test('a stream on the existing libp2p connection is used when no dedicated connection can be opened', async () => {
  second.network.bulk.handle('answers', serveRandomBytes);
  Object.assign(second.network.bulk, { accept: (socket: Socket) => void socket.destroy() });
  const line = await first.network.bulk.open(second.identity.id, 'answers', never);
  expect(line.constructor.name).toBe('StreamBulkConnection');
  for (const count of [0, 1, 70_000, 1_000_000]) await requestRandomBytes(line, count);
  line.close();
});

test('a client without a key gets no connection, and the port keeps serving members', async () => {
  const port = Number(/\/tcp\/(\d+)/.exec(second.network.addresses()[0] ?? '')?.[1]);
  const stranger = connect(port, '127.0.0.1');
  // The start of a TLS handshake, followed by garbage.
  stranger.write(Buffer.from([22, 3, 1, 0, 5, 1, 2, 3, 4, 5]));
  await new Promise((resolve) => stranger.once('close', resolve).resume());
  second.network.bulk.handle('answers', serveRandomBytes);
  const line = await first.network.bulk.open(second.identity.id, 'answers', never);
  await requestRandomBytes(line, 10);
  line.close();
});
