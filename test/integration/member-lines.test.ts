import { createHash, randomBytes } from 'node:crypto';
import { connect, type Socket } from 'node:net';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { Line } from '../../src-main/ports/lines.ts';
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

/** Answers each question, a number of bytes, with so many bytes and their hash. */
async function answer(line: Line): Promise<void> {
  const question = Buffer.alloc(4);
  for (;;) {
    await line.read(question);
    const bytes = randomBytes(question.readUInt32BE());
    await line.write(bytes);
    await line.write(createHash('sha256').update(bytes).digest());
  }
}

async function ask(line: Line, count: number): Promise<void> {
  const question = Buffer.alloc(4);
  question.writeUInt32BE(count);
  await line.write(question);
  const bytes = Buffer.alloc(count);
  const hash = Buffer.alloc(32);
  await line.read(bytes);
  await line.read(hash);
  expect(createHash('sha256').update(bytes).digest('hex')).toBe(hash.toString('hex'));
}

test('a line brings all bytes to whoever reads, however slowly', async () => {
  second.network.lines.handle('answers', answer);
  const line = await first.network.lines.open(second.identity.id, 'answers', never);
  expect(line.constructor.name).toBe('TlsLine');
  for (const count of [0, 1, 70_000, 5_000_000, 3]) await ask(line, count);
  // Asked ahead: what comes meanwhile waits at the other end.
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

test('a limit for the opening does not end the line', async () => {
  second.network.lines.handle('answers', answer);
  const opening = new AbortController();
  const line = await first.network.lines.open(second.identity.id, 'answers', opening.signal);
  opening.abort();
  await ask(line, 70_000);
  line.close();
});

test('a line breaks when its peer is lost, although its own socket is told nothing', async () => {
  second.network.lines.handle('answers', answer);
  const line = await first.network.lines.open(second.identity.id, 'answers', never);
  await ask(line, 1);
  Object.assign(second.network.lines, { keepOnly: () => undefined });
  second.cable.pull(1);
  await expect(line.read(Buffer.alloc(1))).rejects.toMatchObject({ failure: { code: 'peer-unreachable' } });
});

test('where no line of its own can be had, the connection that is there serves', async () => {
  second.network.lines.handle('answers', answer);
  Object.assign(second.network.lines, { accept: (socket: Socket) => void socket.destroy() });
  const line = await first.network.lines.open(second.identity.id, 'answers', never);
  expect(line.constructor.name).toBe('StreamLine');
  for (const count of [0, 1, 70_000, 1_000_000]) await ask(line, count);
  line.close();
});

test('whoever has no key gets no line, and the port goes on serving members', async () => {
  const port = Number(/\/tcp\/(\d+)/.exec(second.network.addresses()[0] ?? '')?.[1]);
  const stranger = connect(port, '127.0.0.1');
  // The beginning of a handshake, and then nonsense.
  stranger.write(Buffer.from([22, 3, 1, 0, 5, 1, 2, 3, 4, 5]));
  await new Promise((resolve) => stranger.once('close', resolve).resume());
  second.network.lines.handle('answers', answer);
  const line = await first.network.lines.open(second.identity.id, 'answers', never);
  await ask(line, 10);
  line.close();
});
