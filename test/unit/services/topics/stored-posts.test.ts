import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { NodeId, SwarmId } from '../../../../shared/domain/ids.ts';
import type { TopicOrder } from '../../../../shared/domain/topic-order.ts';
import { systemClock } from '../../../../src-main/adapters/system/system-clock.ts';
import type { PeerRpc } from '../../../../src-main/services/common/peer-rpc.ts';
import { PostNumbers } from '../../../../src-main/services/topics/post-numbers.ts';
import { Subscription, type SubscriptionRequest } from '../../../../src-main/services/topics/subscription.ts';
import { Topics } from '../../../../src-main/services/topics/topics.ts';
import { waitFor } from '../../../wait-for.ts';
import { createSigner } from '../../swarm/signers.ts';
import { LocalReplica, ManualClock, settled, silentLogger } from '../fakes.ts';
import { MemoryLog } from '../memory-log.ts';
import { StreamSwitch } from '../paired-streams.ts';

let clock: ManualClock, network: StreamSwitch, ending: AbortController, ada: Machine, ben: Machine;
let machines: Machine[];

class Machine {
  readonly signer = createSigner();
  log = new MemoryLog();
  topics!: Topics;
  rpc!: PeerRpc;
  isCutOff = false;
  #hear: (from: NodeId, bytes: Uint8Array) => void = () => undefined;
  #runs = 0;

  /** A machine that was running loses power first. */
  async boot(swarm = 'garden'): Promise<void> {
    const { signer } = this;
    const others = () => (this.isCutOff ? [] : machines.filter((other) => other !== this && !other.isCutOff));
    this.log = new MemoryLog(this.log.text);
    if (this.#runs > 0) void this.topics.stop();
    this.rpc = network.rpcOf(signer.id);
    this.topics = new Topics({
      signer,
      swarm: swarm as SwarmId,
      source: `${signer.id}#1.${++this.#runs}`,
      clock,
      log: this.log,
      broadcast: {
        publish: (_topic, bytes) => others().forEach((other) => other.#hear(signer.id, bytes)),
        subscribe: (_topic, hear) => void (this.#hear = hear),
      },
      rpc: this.rpc,
      replica: new LocalReplica(),
      logger: silentLogger,
      connected: () => others().map((other) => other.signer.id),
      roleOf: () => 'worker',
      changed: () => undefined,
    });
    await this.topics.restore();
    this.topics.start();
  }

  publish(body: string, topic = 'news', order: TopicOrder = 'sender'): Promise<number> {
    return this.topics.publish(topic, body, order, { signal: ending.signal });
  }

  /** Returns an array that gets the body of each post, and the number of those that were missed. */
  listen(topic = 'news', more: Partial<SubscriptionRequest> = {}): (string | number)[] {
    const heard: (string | number)[] = [];
    const subscription = new Subscription({ topic, sinceMs: 0, from: 1, ...more }, systemClock);
    this.topics.subscribe(subscription);
    void (async () => {
      for await (const batch of subscription.read(ending.signal))
        for (const [, item] of batch)
          heard.push(typeof item === 'number' ? item : item.type === 'post' ? item.body : item.count);
    })();
    return heard;
  }
}

async function pass(ms: number): Promise<void> {
  for (let passed = 0; passed < ms; passed += 100) await clock.advance(100).then(settled);
}

const hears = (heard: unknown, expected: unknown) =>
  waitFor(async () => {
    await pass(500);
    expect(heard).toEqual(expected);
  });

const numbered = (count: number): string[] => Array.from({ length: count }, (_, at) => String(at));

beforeEach(async () => {
  clock = new ManualClock();
  network = new StreamSwitch();
  ending = new AbortController();
  // A subscriber is only told of missed posts from after it has started.
  clock.moveWall(Date.now());
  ada = new Machine();
  ben = new Machine();
  machines = [ada, ben];
  await Promise.all([ada.boot(), ben.boot()]);
  await pass(1_000);
});
afterEach(async () => {
  ending.abort();
  await Promise.all(machines.map(({ topics }) => topics.stop()));
});

test.each([
  ['sender', ['one']],
  ['causal', ['one']],
  ['sender', []],
] as const)('a %s post that was accepted before a power cut arrives in its place, after %j', async (order, before) => {
  const heard = ben.listen();
  for (const body of before) await ada.publish(body, 'news', order);
  ada.isCutOff = true;
  await ada.publish('two', 'news', order);
  await ada.boot();
  ada.isCutOff = false;
  await ada.publish('three', 'news', order);
  await hears(heard, [...before, 'two', 'three']);
  expect(ben.topics.histories.get('news')?.items.at(-1)).toMatchObject({ order });
});

test('a stored post is fetched soon after its publisher is back, although no other follows', async () => {
  const heard = ben.listen();
  await pass(70_000);
  ada.isCutOff = true;
  await ada.publish('two');
  await ada.boot();
  ada.isCutOff = false;
  await pass(7_000);
  expect(heard).toEqual(['two']);
});

test('with a member connected, the first post is written at once, the next share a write within 200 ms, and an idle machine writes nothing', async () => {
  for (const body of numbered(20)) await ada.publish(body);
  await ada.publish('not stored', 'news', 'none');
  expect(ada.log.writes).toBe(1);
  await pass(200);
  expect(ada.log.writes).toBe(2);
  await Promise.all([ada.boot(), ben.boot()]);
  await hears(ben.listen(), numbered(20));
  await pass(70_000);
  expect([ada.log.writes, ben.log.writes]).toEqual([0, 0]);
});

test('publishing waits for a disk that has fallen behind', async () => {
  const heard = ben.listen();
  const disk = Promise.withResolvers<undefined>();
  ada.log.disk = () => disk.promise;
  await ada.publish('one');
  await pass(200);
  let isAccepted = false;
  const second = ada.publish('two').then(() => (isAccepted = true));
  await hears(heard, ['one', 'two']);
  expect(isAccepted).toBe(false);
  disk.resolve(undefined);
  await second;
  expect(ada.log.text).toContain('"two"');
});

test('after a slow write, publishing waits for the next one', async () => {
  ada.log.disk = () => new Promise((resolve) => clock.setTimer(150, resolve));
  await ada.publish('one');
  await pass(1_000);
  const stored = ada.publish('two').then(() => ada.log.text);
  await pass(1_000);
  expect(await stored).toContain('"two"');
});

test('a failed write is reported to a publisher that is alone, and repeated', async () => {
  ada.log.disk = () => Promise.reject(new Error('no space'));
  ada.isCutOff = true;
  await expect(ada.publish('one')).rejects.toMatchObject({ failure: { code: 'unknown-outcome' } });
  ada.log.disk = () => Promise.resolve();
  await pass(1_000);
  await ada.boot();
  await hears(ada.listen(), ['one']);
});

test('posts beyond the limit are reported, also those of an earlier run, and the file stays bounded', async () => {
  const heard = ben.listen();
  ada.isCutOff = true;
  for (const body of ['one', 'two']) await ada.publish(body);
  await ada.boot();
  const bodies = numbered(700).map((body) => body.padEnd(12_000));
  for (const body of bodies) await ada.publish(body);
  expect(ada.log.text.length).toBeLessThan(7_000_000);
  await ada.boot();
  ada.isCutOff = false;
  await hears(heard, [1, 'two', 612, ...bodies.slice(612)]);
});

test('a subscriber that resumes is told of posts that have left the history, although their publisher is silent', async () => {
  for (const body of ['one', 'two', 'three']) await ada.publish(body);
  await hears(ben.listen(), ['one', 'two', 'three']);
  await Promise.all(numbered(1_000).map((body) => ben.publish(body)));
  await hears(ben.listen('news', { cursor: { [`${ada.signer.id}#1.1`]: 1 } }), [2, ...numbered(1_000)]);
});

test('after all machines were off, a reply still follows its question', async () => {
  await ben.publish('question', 'news', 'causal');
  await hears(ada.listen(), ['question']);
  await ada.publish('reply', 'news', 'causal');
  await pass(200);
  await Promise.all([ada.boot(), ben.boot()]);
  await hears(ada.listen(), ['question', 'reply']);
});

test('a damaged line is skipped, and so is the file of another swarm', async () => {
  ada.isCutOff = true;
  await ada.publish('one');
  ada.log.text += '{"topic":"ne';
  await ada.publish('two');
  await ada.boot();
  await hears(ada.listen(), ['one', 'two']);
  await ada.boot('orchard');
  expect(ada.topics.histories.size).toBe(0);
});

test('a topic that was evicted goes on with the next number', async () => {
  const heard = ben.listen();
  await ada.publish('one');
  for (const name of numbered(200)) await ada.publish('filler', name);
  expect(ada.topics.histories.has('news')).toBe(false);
  expect(await ada.publish('two')).toBe(2);
  await hears(heard, ['one', 'two']);
});

test('no number is used again even when the topic is forgotten', () => {
  const numbers = new PostNumbers();
  numbers.take('busy', 500);
  for (const name of numbered(100_001)) numbers.take(name, 1);
  expect([numbers.take('0', 1), numbers.take('busy', 1)]).toEqual([2, 501]);
});

test('a family may have more topics than a machine retains', async () => {
  const heard = ben.listen('home/', { prefix: true });
  await ada.publish('outside', 'homework');
  for (const name of numbered(250)) await ada.publish(name, `home/${name}`);
  ada.isCutOff = true;
  await ada.publish('again', 'home/0');
  ada.isCutOff = false;
  await hears(heard, [...numbered(250), 'again']);
  expect(ben.topics.histories.size).toBe(200);
});

test.each([
  ['is still running', false],
  ['has restarted', true],
])(
  'a family that was away gets the last post of 250 topics, and the count of others, if the publisher %s',
  async (_how, restarts) => {
    const heard = ben.listen('home/', { prefix: true });
    ada.isCutOff = true;
    await pass(6_000);
    for (const body of ['dropped', 'dropped too']) await ada.publish(body, 'home/0');
    for (const name of numbered(250)) await ada.publish(name, `home/${name}`);
    if (restarts) await ada.boot();
    ada.isCutOff = false;
    await waitFor(async () => {
      await pass(500);
      expect(heard.toSorted()).toEqual([2, ...numbered(250)].toSorted());
    });
  },
);

test.each([
  ['heard', false],
  ['fetched', true],
])('while the publisher is off, a family gets its 250 topics from a member that has %s them', async (_how, fetches) => {
  const cleo = new Machine();
  machines.push(cleo);
  await cleo.boot();
  const heard = ben.listen('home/', { prefix: true });
  ben.isCutOff = true;
  await pass(6_000);
  cleo.isCutOff = fetches;
  for (const body of ['dropped', 'dropped too']) await ada.publish(body, 'home/0');
  for (const name of numbered(250)) await ada.publish(name, `home/${name}`);
  cleo.isCutOff = false;
  await waitFor(() => pass(500).then(() => expect(cleo.topics.histories.size).toBe(200)));
  ada.isCutOff = true;
  ben.isCutOff = false;
  await waitFor(() => pass(500).then(() => expect(heard.toSorted()).toEqual([2, ...numbered(250)].toSorted())));
});

test('posts for which there is no room are fetched once, and again when a family resumes', async () => {
  ada.isCutOff = true;
  for (const name of numbered(250)) await ada.publish(name, `home/${name}`);
  await ben.boot();
  ada.isCutOff = false;
  await waitFor(() => pass(500).then(() => expect(ben.topics.histories.size).toBe(200)));
  const asked = vi.spyOn(ben.rpc, 'ask');
  await waitFor(() => pass(500).then(() => expect(asked).toHaveResolved()));
  expect(asked).toHaveLastResolvedWith({ posts: [] });
  const heard = ben.listen('home/', { prefix: true, cursor: {} });
  await waitFor(() => pass(500).then(() => expect(heard.toSorted()).toEqual(numbered(250).toSorted())));
});

test('a family that resumes on a restarted publisher is told of the topics that have left the history', async () => {
  ada.isCutOff = true;
  for (const name of numbered(250)) await ada.publish(name, `home/${name}`);
  await ada.boot();
  const heard = ada.listen('home/', { prefix: true, cursor: {} });
  await hears(heard, [...numbered(50).map(() => 1), ...numbered(250).slice(50)]);
});

test('a subscriber that starts with its machine gets no old posts, unless it asks for them', async () => {
  clock.moveWall(-3_600_000);
  await ada.publish('open the door');
  await pass(1_000);
  clock.moveWall(3_600_000);
  await Promise.all([ada.boot(), ben.boot()]);
  const live = { from: undefined };
  const plain = ben.listen('news', live);
  const family = ben.listen('ne', { ...live, prefix: true });
  const since = ben.listen('news', { ...live, sinceMs: 7_200_000 });
  await ada.publish('close it');
  await hears(
    { plain, family, since },
    { plain: ['close it'], family: ['close it'], since: ['open the door', 'close it'] },
  );
});

test('a post that left its publisher but not its disk never follows a newer one', async () => {
  await ada.publish('one');
  await pass(1_000);
  const onDisk = ada.log.text;
  const there = ben.listen();
  await ada.publish('two');
  await pass(1_000);
  ada.log = new MemoryLog(onDisk);
  await ada.boot();
  const here = ada.listen();
  await ada.publish('three');
  await hears({ here, there }, { here: ['one', 'three', 1], there: ['one', 'two', 'three'] });
});

test.each([
  ['many posts', numbered(4_001)],
  ['large posts', numbered(1_400).map((body) => body.padEnd(12_000))],
])('%s do not pile up until the first catch-up, and earlier ones are fetched or reported', async (_what, bodies) => {
  for (const topic of ['quiet', 'busy']) await ada.publish('earlier', topic);
  await ben.boot();
  const quiet = ben.listen('quiet');
  const busy = ben.listen('busy');
  await ada.publish('later', 'quiet');
  await Promise.all(bodies.map((body) => ada.publish(body, 'busy')));
  // The clock stands still, so Ben has not begun to catch up.
  await settled();
  expect(ben.topics.histories.get('busy')?.totals).toEqual({ received: bodies.length, missed: 1 });
  await hears({ quiet, busy }, { quiet: ['earlier', 'later'], busy: [1, ...bodies] });
});
