import type { Stream } from '@libp2p/interface';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { SkeinNode } from '../../src-main/adapters/libp2p/create-node.ts';
import { Libp2pGossip } from '../../src-main/adapters/libp2p/gossip.ts';
import { gossipBytesMax } from '../../src-main/adapters/libp2p/limits.ts';
import { checkBodySize } from '../../src-main/services/topics/post-codec.ts';
import { connectedPair, TestSwarm, until, type TestMember } from './libp2p-swarm.ts';

const frameBytesMax = 64 * 1_024;
let swarm: TestSwarm;
let sender: TestMember;
let receiver: TestMember;
let senderNode: SkeinNode | undefined;

beforeEach(async () => {
  swarm = new TestSwarm();
  const attach = vi.spyOn(Libp2pGossip.prototype, 'attach');
  [sender, receiver] = await connectedPair(swarm);
  senderNode = attach.mock.calls[0]?.[0];
  attach.mockRestore();
  await gossipFlows();
});
afterEach(() => swarm.stop());

/** Publishes in both directions until each member has received a message of `bytes` bytes. */
async function gossipFlows(bytes = 1): Promise<void> {
  const heard = new Set<TestMember | undefined>();
  for (const member of [sender, receiver])
    member?.network.broadcast.subscribe('news', (_from, data) => data.length === bytes && heard.add(member));
  await until(() => {
    for (const member of [sender, receiver]) member?.network.broadcast.publish('news', new Uint8Array(bytes));
    return heard.size === 2;
  }, 'gossip arrives on both sides');
  expect([gossipStream('inbound').status, gossipStream('outbound').status]).toEqual(['open', 'open']);
}

function gossipStream(direction: Stream['direction']): Stream {
  const streams = senderNode?.getConnections().flatMap((connection) => connection.streams);
  const found = streams?.find((stream) => stream.protocol.startsWith('/meshsub/') && stream.direction === direction);
  if (found === undefined) throw new Error('there is no gossip stream');
  return found;
}

test('no frame exceeds 64 KiB, and an oversized message is refused', async () => {
  const send = vi.spyOn(gossipStream('outbound'), 'send');
  for (const bytes of [gossipBytesMax + 1, frameBytesMax])
    sender?.network.broadcast.publish('news', new Uint8Array(bytes));
  await gossipFlows(gossipBytesMax);
  const largest = Math.max(...send.mock.calls.map(([frame]) => frame.byteLength));
  expect(largest).toBeGreaterThan(gossipBytesMax);
  expect(largest).toBeLessThan(frameBytesMax - 512);
  expect(() => checkBodySize('\u0001'.repeat(10_850))).toThrow('65102 bytes');
  expect(() => checkBodySize('語'.repeat(12_000))).not.toThrow();
});

test('gossip resumes after a reset of either stream, and after a frame that is too long', async () => {
  gossipStream('outbound').abort(new Error('reset'));
  await gossipFlows(2);
  gossipStream('inbound').abort(new Error('reset'));
  await gossipFlows(3);
  // A length prefix of 256 MiB.
  gossipStream('outbound').send(Uint8Array.of(0xff, 0xff, 0xff, 0x7f));
  await gossipFlows(4);
});

test('gossip resumes after a reset that arrives while the stream is being opened', async () => {
  const [connection] = senderNode?.getConnections() ?? [];
  if (connection === undefined) throw new Error('there is no connection');
  const newStream = connection.newStream.bind(connection);
  let resets = 0;
  connection.newStream = async (...asked) => {
    const stream = await newStream(...asked);
    if (stream.protocol.startsWith('/meshsub/') && resets++ === 0) stream.abort(new Error('reset'));
    return stream;
  };
  gossipStream('outbound').abort(new Error('reset'));
  await gossipFlows(2);
  expect(resets).toBeGreaterThan(1);
});
