import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { Libp2pGossip } from '../../src-main/adapters/libp2p/gossip.ts';
import { gossipBytesMax } from '../../src-main/adapters/libp2p/limits.ts';
import { must, TestSwarm, until, type TestMember } from './libp2p-swarm.ts';

interface Rpc {
  readonly messages: readonly unknown[];
  readonly control?: { readonly ihave?: readonly unknown[] };
}

interface Pubsub {
  getTopics(): string[];
  getSubscribers(topic: string): unknown[];
  unsubscribe(topic: string): void;
  heartbeat(): Promise<void>;
  sendRpc(peer: string, rpc: Rpc): boolean;
}

interface Machine extends TestMember {
  readonly pubsub: Pubsub;
  readonly heard: string[];
  /** The members at which this one's gossip does not arrive, although they seem connected. */
  readonly misses: Set<string>;
  readonly announcedTo: Set<string>;
}

let swarm: TestSwarm;
beforeEach(() => void (swarm = new TestSwarm()));
afterEach(async () => {
  vi.useRealTimers();
  vi.restoreAllMocks();
  await swarm.stop();
});

async function startMachine(member: TestMember): Promise<Machine> {
  const heard: string[] = [];
  const hear = (_from: unknown, bytes: Uint8Array): void => void heard.push(Buffer.from(bytes).toString().trim());
  member.network.broadcast.subscribe('news', hear, { passOn: true });
  member.network.broadcast.subscribe('load', hear);
  const attach = vi.spyOn(Libp2pGossip.prototype, 'attach');
  must(await member.network.start());
  const pubsub = attach.mock.lastCall?.[0].services.pubsub as unknown as Pubsub;
  const machine = { ...member, pubsub, heard, misses: new Set<string>(), announcedTo: new Set<string>() };
  const send = pubsub.sendRpc.bind(pubsub);
  pubsub.sendRpc = (peer, rpc) => {
    if ((rpc.control?.ihave?.length ?? 0) > 0) machine.announcedTo.add(peer);
    return machine.misses.has(peer) || send(peer, rpc);
  };
  return machine;
}

/** Fully connected machines, in the order of their ids. */
async function start(count: number): Promise<[Machine, Machine, Machine, ...Machine[]]> {
  const identities = await swarm.identities(count);
  const membership = swarm.createMembership(identities);
  const machines: Machine[] = [];
  for (const identity of identities) {
    const machine = await startMachine(await swarm.add(identity, membership));
    for (const { network } of machines) must(await machine.network.connect(network.addresses()[0] ?? ''));
    machines.push(machine);
  }
  const knowsAll = ({ pubsub }: Machine): boolean =>
    pubsub.getTopics().every((topic) => pubsub.getSubscribers(topic).length === count - 1);
  await until(() => machines.every(knowsAll), 'all know of all subscriptions', 30_000);
  return machines as [Machine, Machine, Machine];
}

const publish = ({ network }: Machine, topic: string, text: string, bytes = 0): void =>
  network.broadcast.publish(topic, Buffer.from(text.padEnd(bytes)));

test('a message that reached one member reaches all, once, although its publisher is gone; a report does not', async () => {
  const [publisher, reached, ...others] = await start(7);
  for (const { identity } of others) publisher.misses.add(identity.id);
  publish(publisher, 'load', 'report');
  publish(publisher, 'news', 'post');
  await until(() => reached.heard.length === 2, 'one member has both');
  await publisher.network.stop();
  await until(() => others.every(({ heard }) => heard.length > 0), 'all have the post');
  await until(() => others.every(({ announcedTo }) => announcedTo.size > 0), 'all have announced it');
  expect(others.map(({ heard }) => heard)).toEqual(others.map(() => ['post']));
});

test.each([
  ['more bytes', 40, gossipBytesMax],
  ['more messages', 1_200, 0],
])('a burst of %s than fit in a frame is passed on', async (_what, count, bytes) => {
  const [publisher, , missed] = await start(3);
  publisher.misses.add(missed.identity.id);
  const texts = Array.from({ length: count }, (_, at) => String(at));
  for (const text of texts) publish(publisher, 'news', text, bytes);
  await until(() => missed.heard.length >= count, 'all arrive', 30_000);
  expect(missed.heard.toSorted()).toEqual(texts.toSorted());
});

test('passing on goes on beyond the ten announcements that gossipsub allows per heartbeat', async () => {
  const [publisher, , missed] = await start(3);
  publisher.misses.add(missed.identity.id);
  for (let sent = 1; sent <= 12; sent++) {
    publish(publisher, 'news', String(sent));
    await until(() => missed.heard.length === sent, `post ${String(sent)} arrives`);
  }
  expect(missed.heard).toHaveLength(12);
});

test('a member that does not say that it takes announcements gets none', async () => {
  const [publisher, reached, older, ...others] = await start(4);
  const marker = older.pubsub.getTopics().find((topic) => topic.endsWith('skein/ihave/1')) ?? '';
  older.pubsub.unsubscribe(marker);
  await until(() => reached.pubsub.getSubscribers(marker).length === 2, 'that is known');
  publish(publisher, 'news', 'post');
  await until(() => reached.announcedTo.size > 0 && older.heard.length > 0, 'the post is announced');
  expect([...reached.announcedTo]).toEqual(others.map(({ identity }) => identity.id));
});

test('a report starts no fast heartbeat, and that of a post ends by itself', async () => {
  const [publisher, reached] = await start(3);
  const heartbeat = vi.spyOn(reached.pubsub, 'heartbeat');
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  const heartbeatsAfter = async (topic: string): Promise<number> => {
    const arrived = new Promise((resolve) => reached.network.broadcast.subscribe(topic, resolve));
    publish(publisher, topic, 'text');
    await arrived;
    heartbeat.mockClear();
    vi.advanceTimersByTime(1_400);
    return heartbeat.mock.calls.length;
  };
  expect(await heartbeatsAfter('load')).toBe(0);
  expect(await heartbeatsAfter('news')).toBe(2);
});
