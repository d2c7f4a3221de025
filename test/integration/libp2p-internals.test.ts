/**
 * Skein relies on private members and undocumented behaviour of libp2p, which the compiler cannot check. These tests
 * fail if an update changes one. The Yamux ping and window updates are covered by libp2p-packets, gossipsub's streams
 * by gossip-streams, the relay server by libp2p-relay, and `sendReset` by simulated-cable.
 */
import { once } from 'node:events';
import { connect } from 'node:net';
import { Readable } from 'node:stream';
import type { PeerId, Stream } from '@libp2p/interface';
import type { QueryEvent } from '@libp2p/kad-dht';
import { peerIdFromString } from '@libp2p/peer-id';
import { CID } from 'multiformats/cid';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { swarmId, type NodeId } from '../../shared/domain/ids.ts';
import { Libp2pByteStream } from '../../src-main/adapters/libp2p/byte-stream.ts';
import { internalsOf, remoteHostOf } from '../../src-main/adapters/libp2p/connections.ts';
import { createNode, type NodeOptions } from '../../src-main/adapters/libp2p/create-node.ts';
import { signDhtRecord } from '../../src-main/adapters/libp2p/dht-record-format.ts';
import { createIdentity } from '../../src-main/adapters/libp2p/identity.ts';
import { Libp2pDht } from '../../src-main/adapters/libp2p/kademlia.ts';
import { byteStreamsPerPeerMax, streamWindowBytesMax, writeStallMs } from '../../src-main/adapters/libp2p/limits.ts';
import { NoiseMessageDecoder } from '../../src-main/adapters/libp2p/optimised-noise.ts';
import { until } from './libp2p-swarm.ts';

afterEach(() => void vi.restoreAllMocks());

async function start(options: Partial<NodeOptions> = {}, members: readonly NodeId[] = []) {
  const identity = await createIdentity();
  const dht = new Libp2pDht(identity, { isMember: () => true, mayPublish: () => true, members: () => members });
  const { records, validators, selectors } = dht;
  const node = await createNode({
    identity,
    swarm: swarmId('ab'.repeat(32)),
    admit: () => true,
    listen: { host: '127.0.0.1', port: 0 },
    topics: [],
    records,
    validators,
    selectors,
    ...options,
  });
  onTestFinished(() => node.stop());
  await node.start();
  dht.attach(node);
  return { id: identity.id, identity, node, dht };
}

async function startPair() {
  const anna = await start();
  const boris = await start();
  return { anna, boris, connection: await anna.node.dial(boris.node.getMultiaddrs()) };
}

test('a direct connection exposes its socket and incoming bytes, which our decoder splits', async () => {
  const { connection } = await startPair();
  const { maConn, muxer } = internalsOf(connection);
  const received = vi.fn();
  const decode = vi.spyOn(NoiseMessageDecoder.prototype, 'decode');
  maConn.addEventListener('message', received);
  await muxer.ping();
  expect(remoteHostOf(connection)).toBe('127.0.0.1');
  expect(received).toHaveBeenCalled();
  expect(decode).toHaveBeenCalled();
});

test('a connection survives the most byte streams, opened before the other side has set it up', async () => {
  const anna = await start();
  const boris = await start();
  const limits = { maxInboundStreams: byteStreamsPerPeerMax, maxOutboundStreams: byteStreamsPerPeerMax };
  const accept = vi.fn();
  await boris.node.handle('/early', accept, limits);
  const connection = await anna.node.dial(boris.node.getMultiaddrs());
  await Promise.all(Array.from({ length: byteStreamsPerPeerMax }, () => connection.newStream('/early', limits)));
  await until(() => accept.mock.calls.length === byteStreamsPerPeerMax, 'all streams have arrived');
  expect(connection.status).toBe('open');
});

test('a relayed connection exposes its stream, and needs no reservation', async () => {
  const anna = await start();
  const boris = await start();
  const relay = await start();
  for (const { node } of [anna, boris]) await node.dial(relay.node.getMultiaddrs());
  await until(() => relay.node.getConnections().length === 2, 'the relay has both connections');
  const connection = await anna.node.services.relay.dialThrough(relay.id, boris.id);
  expect(remoteHostOf(connection)).toBeNull();
  expect(Object.keys(internalsOf(connection).maConn.stream ?? {})).toContain('sendWindowUpdate');
});

test('the TCP listener exposes its server, so that TLS can share the port', async () => {
  const onTls = vi.fn<NonNullable<NodeOptions['onTls']>>((socket) => void socket.destroy());
  const { node } = await start({ onTls });
  const port = Number(node.getMultiaddrs()[0]?.toString().split('/')[4]);
  await once(connect(port, '127.0.0.1').end(Uint8Array.of(22)), 'close');
  expect(onTls).toHaveBeenCalledOnce();
});

test('kad-dht exposes its routing table, tags no peers and stores records in our store', async () => {
  const { anna, boris } = await startPair();
  await until(() => anna.dht.routingTablePeers().length === 1, 'the peer is in the routing table');
  expect(anna.node.services.dht).toHaveProperty('routingTable.closestPeerTagger.running', false);
  const record = signDhtRecord(anna.identity, { name: 'note', sequence: 7, value: Uint8Array.of(1) });
  await Readable.from(anna.node.services.dht.put(anna.dht.keyOf(anna.id, 'note'), record)).toArray();
  expect(boris.dht.records.get(anna.id, 'note')?.sequence).toBe(7);
});

test.each(['reader', 'other holder'])('a read repairs the copy of the %s without renewing it', async (outdated) => {
  const { anna, boris } = await startPair();
  await until(() => anna.dht.routingTablePeers().length === 1, 'the peer is in the routing table');
  const owner = await createIdentity();
  const copy = (sequence: number, ageMs: number) => {
    const record = { name: 'note', sequence, value: Uint8Array.of(sequence) };
    return { ...record, owner: owner.id, bytes: signDhtRecord(owner, record), renewedAt: Date.now() - ageMs };
  };
  const old = copy(1, 47 * 3_600_000);
  const behind = outdated === 'reader' ? anna : boris;
  behind.dht.records.adopt(old);
  (behind === anna ? boris : anna).dht.records.adopt(copy(2, 46 * 3_600_000));
  expect(await anna.dht.get(owner.id, 'note')).toMatchObject({ value: { sequence: 2 } });
  expect(behind.dht.records.get(owner.id, 'note')).toMatchObject({ sequence: 2, renewedAt: old.renewedAt });
});

/** Anna and Boris are connected members of a swarm of `size` machines. */
async function startMembers(size: number) {
  const members = await Promise.all(Array.from({ length: size - 2 }, async () => (await createIdentity()).id));
  const anna = await start({}, members);
  const boris = await start({}, members);
  members.push(anna.id, boris.id);
  await anna.node.dial(boris.node.getMultiaddrs());
  await until(() => [anna, boris].every(({ dht }) => dht.routingTablePeers().length === 1), 'both can route');
  return { anna, boris };
}

test.each([
  [21, 0],
  [22, 1],
])('a put in a swarm of %i machines takes %i lookups', async (size, lookups) => {
  const { anna, boris } = await startMembers(size);
  const lookup = vi.spyOn(anna.node.services.dht, 'put');
  expect(await anna.dht.put('note', Uint8Array.of(1), 7)).toEqual({ ok: true, value: null });
  expect([anna, boris].map(({ dht }) => dht.records.get(anna.id, 'note')?.sequence)).toEqual([7, 7]);
  expect(lookup).toHaveBeenCalledTimes(lookups);
});

test('a put that the only other machine refuses fails', async () => {
  const { anna, boris } = await startMembers(2);
  await boris.dht.records.put({ owner: anna.id, name: 'note', sequence: 8, value: null }, new Uint8Array());
  expect(await anna.dht.put('note', Uint8Array.of(1), 7)).toMatchObject({ failure: { code: 'peer-unreachable' } });
});

test('a read takes a lookup only if the owner has something else than the reader', async () => {
  const { anna, boris } = await startMembers(2);
  // A busy computer must not make the owner seem silent.
  vi.spyOn(AbortSignal, 'timeout').mockImplementation(() => new AbortController().signal);
  const lookup = vi.spyOn(boris.node.services.dht, 'get');
  expect(await boris.dht.get(anna.id, 'note')).toMatchObject({ failure: { code: 'not-found' } });
  await anna.dht.put('note', Uint8Array.of(1), 1);
  expect(await boris.dht.get(anna.id, 'note')).toMatchObject({ value: { sequence: 1 } });
  expect(lookup).not.toHaveBeenCalled();

  for (const name of ['note', 'new']) {
    const missed = { owner: anna.id, name, sequence: 2, value: Uint8Array.of(2) };
    await anna.dht.records.put(missed, signDhtRecord(anna.identity, missed));
    expect(await boris.dht.get(anna.id, name)).toMatchObject({ value: { sequence: 2 } });
  }
  expect(lookup).toHaveBeenCalledTimes(2);
});

test('kad-dht opens its streams through the method that we replace, so it never dials', async () => {
  const { anna, boris } = await startPair();
  await until(() => anna.dht.routingTablePeers().length === 1, 'the peer is in the routing table');
  await anna.node.hangUp(boris.node.peerId);
  const events: QueryEvent[] = await Readable.from(anna.node.services.dht.getClosestPeers(Uint8Array.of(1))).toArray();
  expect(events.flatMap((event) => (event.name === 'QUERY_ERROR' ? event.error.message : []))).toEqual([
    'the peer is not connected',
  ]);
});

test('kad-dht names a provider that has been connected for weeks', async () => {
  const { anna: holder, boris: provider } = await startMembers(2);
  vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 30 * 24 * 3_600_000 });
  onTestFinished(() => void vi.useRealTimers());
  const { providers } = holder.node.services.dht as unknown as {
    providers: { addProvider(cid: CID, peer: PeerId): Promise<void> };
  };
  const cid = CID.parse('bafkqaaa');
  await providers.addProvider(cid, provider.node.peerId);

  const seeker = await start();
  await seeker.node.dial(holder.node.getMultiaddrs());
  await until(() => seeker.dht.routingTablePeers().length === 1, 'the holder is in the routing table');
  const events: QueryEvent[] = await Readable.from(seeker.node.services.dht.findProviders(cid)).toArray();
  const named = events.flatMap((event) => (event.name === 'PROVIDER' ? event.providers : []));
  expect(named.map(({ id }) => String(id))).toEqual([provider.id]);
});

test('the datastore keys of peers and providers are recognised, so only members are stored', async () => {
  const member = (await createIdentity()).id;
  const stranger = (await createIdentity()).id;
  const { node } = await start({ isMember: (id) => id === member });
  const { providers } = node.services.dht as unknown as {
    providers: { addProvider(cid: CID, peer: PeerId): Promise<void>; getProviders(cid: CID): Promise<PeerId[]> };
  };
  const cid = CID.parse('bafkqaaa');
  const peers = [member, stranger].map((id) => peerIdFromString(id));
  for (const peer of peers) {
    await node.peerStore.merge(peer, { protocols: ['/some/1'] });
    await providers.addProvider(cid, peer);
  }
  expect(await Promise.all(peers.map((peer) => node.peerStore.has(peer)))).toEqual([true, false]);
  expect((await providers.getProviders(cid)).map(String)).toEqual([member]);
});

test.each([
  ['the peer reads nothing for too long', 'the peer read nothing', () => vi.advanceTimersByTime(writeStallMs)],
  ['the stream is aborted', 'cancelled', (stream: Stream) => stream.abort(new Error('cancelled'))],
])('a write that waits for a drain fails when %s', async (_when, reason, interrupt) => {
  const { boris, connection } = await startPair();
  await boris.node.handle('/unread/1', (stream) => stream.pause());
  const stream = await connection.newStream('/unread/1');
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  const writing = new Libp2pByteStream(boris.id, stream).write(new Uint8Array(2 * streamWindowBytesMax));
  interrupt(stream);
  vi.useRealTimers();
  await expect(writing).rejects.toThrow(reason);
});
