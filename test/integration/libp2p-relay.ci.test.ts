import { randomBytes } from 'node:crypto';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { wallTime } from '../../shared/domain/ids.ts';
import type { Libp2pFrames } from '../../src-main/adapters/libp2p/frame-transport.ts';
import type { BulkConnection } from '../../src-main/ports/bulk-connections.ts';
import { must, TestSwarm, until, type TestMember } from './libp2p-swarm.ts';

const never = new AbortController().signal;
const firewalled = new Set<TestMember>();
let swarm: TestSwarm;
beforeEach(() => void (swarm = new TestSwarm()));
afterEach(() => swarm.stop());

/** Refuses the member's incoming TCP connections for as long as it is in `firewalled`. */
function addFirewall(member: TestMember): void {
  const through = member.cable.wrapUpgrader.bind(member.cable);
  firewalled.add(member);
  member.cable.wrapUpgrader = (upgrader) => ({
    ...through(upgrader),
    upgradeInbound: (connection, options) =>
      firewalled.has(member) ? Promise.reject(new Error('firewall')) : upgrader.upgradeInbound(connection, options),
  });
}

/** A fully connected swarm whose first members are behind firewalls. */
async function start(behindFirewalls: number, open: number): Promise<[TestMember, TestMember, ...TestMember[]]> {
  const identities = await swarm.identities(behindFirewalls + open);
  const membership = swarm.createMembership(identities);
  for (const identity of identities) await swarm.add(identity, membership);
  const { members } = swarm;
  members.slice(0, behindFirewalls).forEach(addFirewall);
  for (const { network } of members) must(await network.start());
  const address = members.at(-1)?.network.addresses()[0] ?? '';
  for (const { network } of members.slice(0, -1)) must(await network.connect(address));
  await until(
    () => members.every(({ network }) => network.peers().every(({ connected }) => connected)),
    'all are connected',
    50_000,
  );
  return members as [TestMember, TestMember];
}

const linkOf = (from: TestMember, to: TestMember) => from.network.peers().find(({ id }) => id === to.identity.id);
const connectionOf = (from: TestMember, to: TestMember) =>
  (from.network.transport as Libp2pFrames).connectionTo(to.identity.id);

const blockBytes = 1_024 * 1_024;

function openEcho(from: TestMember, to: TestMember, service: string, signal = never): Promise<BulkConnection> {
  to.network.bulk.handle(service, async (line) => {
    for (const block = Buffer.alloc(blockBytes); ;) {
      await line.read(block);
      await line.write(block);
    }
  });
  return from.network.bulk.open(to.identity.id, service, signal);
}

async function echoes(line: BulkConnection): Promise<boolean> {
  const sent = randomBytes(blockBytes);
  const received = Buffer.alloc(blockBytes);
  await line.write(sent);
  await line.read(received);
  return received.equals(sent);
}

async function bufferedBytes(): Promise<number> {
  setFlagsFromString('--expose-gc');
  // Collect several times, because buffers are freed only after the garbage collection that finds them unreachable.
  for (let round = 0; round < 3; round++) await nextTurn(runInNewContext('gc()'));
  return process.memoryUsage().arrayBuffers;
}

async function untilFramesAndGossipArrive(from: TestMember, to: TestMember): Promise<void> {
  const arrived = new Set<string>();
  const mark = randomBytes(8).fill(8, 0, 1);
  to.network.transport.onFrame((_peer, frame) => mark.equals(frame) && arrived.add('frame'));
  to.network.broadcast.subscribe('news', (_peer, bytes) => mark.equals(bytes) && arrived.add('gossip'));
  to.network.reports.subscribe('news', (peer, bytes) => {
    if (peer === from.identity.id && mark.equals(bytes)) arrived.add('report');
  });
  await until(() => {
    from.network.reports.publish('news', mark);
    from.network.transport.send(to.identity.id, mark);
    from.network.broadcast.publish('news', mark);
    return arrived.size === 3;
  }, 'a frame, a report and a broadcast arrive');
}

test('members behind firewalls communicate through a relay, which sets no limits and does not accumulate buffers', async () => {
  const [anna, boris, relay] = await start(2, 1);
  expect([linkOf(anna, boris)?.via, linkOf(boris, anna)?.via]).toEqual([relay?.identity.id, relay?.identity.id]);
  expect(connectionOf(anna, boris)?.limits).toBeUndefined();
  expect(await anna.network.isPortReachable(boris.identity.id)).toBe(false);
  await untilFramesAndGossipArrive(anna, boris);
  const opening = new AbortController();
  const line = await openEcho(anna, boris, 'echo', opening.signal);
  opening.abort();
  const before = await bufferedBytes();
  for (let block = 0; block < 24; block++) expect(await echoes(line)).toBe(true);
  expect((await bufferedBytes()) - before).toBeLessThan(16 * blockBytes);
});

test('a direct path takes over without a disconnect, and only resumable connections are closed for it', async () => {
  const [anna, boris] = await start(2, 1);
  const circuit = connectionOf(anna, boris);
  const forward = await openEcho(anna, boris, 'echo');
  const transfer = await openEcho(anna, boris, 'resumable');
  const events: boolean[] = [];
  for (const { network } of [anna, boris]) network.transport.onPeer((_peer, connected) => events.push(connected));
  firewalled.delete(boris);
  await until(() => linkOf(anna, boris)?.via === null && linkOf(boris, anna)?.via === null, 'the path is direct');
  await expect(echoes(transfer)).rejects.toMatchObject({ failure: { code: 'peer-unreachable' } });
  expect((await openEcho(anna, boris, 'resumable')).constructor.name).toBe('TlsBulkConnection');
  expect(await echoes(forward)).toBe(true);
  forward.close();
  await until(() => circuit?.status !== 'open', 'the unused circuit is closed');
  await untilFramesAndGossipArrive(anna, boris);
  await untilFramesAndGossipArrive(boris, anna);
  expect(events).toEqual([]);
});

test('another member takes over when the relay stops', async () => {
  const [anna, boris, ...relays] = await start(2, 2);
  const via = linkOf(anna, boris)?.via;
  await relays.find(({ identity }) => identity.id === via)?.network.stop();
  const other = relays.find(({ identity }) => identity.id !== via);
  await until(() => linkOf(anna, boris)?.via === other?.identity.id, 'the other member relays');
  expect(await echoes(await openEcho(anna, boris, 'echo'))).toBe(true);
  await untilFramesAndGossipArrive(anna, boris);
});

test('a removed member stops acting as a relay', async () => {
  const [anna, boris, relay = anna] = await start(2, 1);
  const line = await openEcho(anna, boris, 'echo');
  must(anna.membership.revoke(anna.identity, { member: relay.identity.id, reason: 'sold', now: wallTime(9_000) }));
  await until(() => anna.network.transport.connected().length === 0, 'the circuit is gone');
  await expect(echoes(line)).rejects.toMatchObject({ failure: { code: 'peer-unreachable' } });
});
