import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { wallTime, type NodeId, type SwarmId } from '../../../../shared/domain/ids.ts';
import {
  decodePosts,
  encodePost,
  parseSignedPosts,
  signPosts,
} from '../../../../src-main/services/topics/post-codec.ts';
import { Topics, type TopicsOptions } from '../../../../src-main/services/topics/topics.ts';
import type { Signer } from '../../../../src-main/swarm/signature.ts';
import { failingInEnglish } from '../../failing-in-english.ts';
import { createSigner } from '../../swarm/signers.ts';
import { LocalReplica, ManualClock, silentLogger } from '../fakes.ts';
import { MemoryLog } from '../memory-log.ts';
import { StreamSwitch } from '../paired-streams.ts';
import { waitFor } from '../../../wait-for.ts';

const swarm = 'garden' as SwarmId;
const never = new AbortController().signal;

const signedPost = () => {
  const signer = createSigner();
  const unsigned = {
    sender: signer.id,
    source: `${signer.id}#1`,
    number: 1,
    at: wallTime(5),
    after: {},
    body: 'tea at four',
  };
  return signPosts(signer, swarm, 'news', unsigned)[0] ?? expect.unreachable('a post');
};

test('a signed post round-trips through its encoding', () => {
  const addressed = signedPost();
  expect(decodePosts(swarm, encodePost(addressed))).toEqual([addressed]);
});

test('a tampered post is rejected', () => {
  const { topic, post } = signedPost();
  const stranger = createSigner().id;
  const flat = { topic, ...post };
  expect(parseSignedPosts(swarm, flat)).not.toEqual([]);
  const forged = [
    { ...flat, body: 'tea at five' },
    { ...flat, topic: 'other' },
    { ...flat, number: 2 },
    { ...flat, body: [flat.body, 'and cake'] },
    { ...flat, at: 6 },
    { ...flat, after: { [`${stranger}#1`]: 1 } },
    { ...flat, source: `${stranger}#1` },
    { ...flat, signature: '' },
  ];
  for (const each of forged) expect(parseSignedPosts(swarm, each)).toEqual([]);
  expect(parseSignedPosts('other' as SwarmId, flat)).toEqual([]);
});

describe('among machines', () => {
  const ada = createSigner();
  const ben = createSigner();
  const guest = createSigner();
  const roleOf: TopicsOptions['roleOf'] = (node) => (node === guest.id ? 'observer' : 'worker');
  const clock = new ManualClock();
  const network = new StreamSwitch();
  let hearers: ((from: NodeId, bytes: Uint8Array) => void)[];
  let running: Topics[];

  beforeEach(() => {
    hearers = [];
    running = [];
  });
  afterEach(() => Promise.all(running.map((topics) => topics.stop())));

  async function machine(signer: Signer, more: Partial<TopicsOptions> = {}): Promise<Topics> {
    const topics = new Topics({
      signer,
      swarm,
      source: `${signer.id}#1`,
      clock,
      roleOf,
      logger: silentLogger,
      broadcast: {
        publish: (_topic, bytes) => hearers.forEach((hear) => hear(signer.id, bytes)),
        subscribe: (_topic, hear) => void hearers.push(hear),
      },
      log: new MemoryLog(),
      rpc: network.rpcOf(signer.id),
      replica: new LocalReplica(),
      connected: () => [],
      changed: () => undefined,
      ...more,
    });
    running.push(topics);
    topics.start();
    // Waits until the machine has polled for earlier posts.
    await clock.advance(500);
    return topics;
  }

  const receivedBodies = (topics: Topics): readonly string[] =>
    (topics.histories.get('news')?.items ?? []).flatMap((item) => (item.type === 'post' ? item.body : []));

  test.each(['none', 'sender', 'causal', 'total'] as const)(
    'an observer cannot publish with the order %s',
    async (order) => {
      const topics = await machine(guest);
      await expect(failingInEnglish(topics.publish('news', 'psst', order, { signal: never }))).rejects.toMatchObject({
        failure: { code: 'not-authorised', message: 'Observers can read topics but cannot publish.' },
      });
      expect(receivedBodies(topics)).toEqual([]);
    },
  );

  test('an unordered post reaches the present subscribers at once, and is not replayed to later ones', async () => {
    const speaker = await machine(ada);
    const hearer = await machine(ben, { connected: () => [ada.id] });
    await speaker.publish('news', '21.5 °C', 'none', { signal: never });
    await speaker.publish('news', 'tea at four', 'sender', { signal: never });
    await waitFor(() => expect(receivedBodies(hearer)).toHaveLength(2));
    expect([receivedBodies(speaker), receivedBodies(hearer)]).toEqual([
      ['21.5 °C', 'tea at four'],
      ['21.5 °C', 'tea at four'],
    ]);
    const late = await machine(createSigner(), { connected: () => [ben.id] });
    await waitFor(() => expect(receivedBodies(late)).toEqual(['tea at four']));
  });

  test('a burst travels in batches, and others pass it on', async () => {
    const speaker = await machine(ada);
    const hearer = await machine(ben, { connected: () => [ada.id] });
    const heard = vi.fn();
    hearers.push(heard);
    const bodies = Array.from({ length: 300 }, (_, at) => String(at + 1));
    expect(
      (await Promise.all(bodies.map((body) => speaker.publish('news', body, 'causal', { signal: never })))).map(String),
    ).toEqual(bodies);
    expect(heard).toHaveBeenCalledTimes(3);
    await waitFor(() => expect(receivedBodies(hearer)).toEqual(bodies));
    const late = await machine(createSigner(), { connected: () => [ben.id] });
    await waitFor(() => expect(receivedBodies(late)).toEqual(bodies));
  });

  test('the last post is recovered even when its broadcast was lost', async () => {
    const speaker = await machine(ada);
    await speaker.publish('news', 'tea at four', 'sender', { signal: never });
    const hearer = await machine(ben, { connected: () => [ada.id] });
    await waitFor(() => expect(receivedBodies(hearer)).toEqual(['tea at four']));
    hearers = [];
    await speaker.publish('news', 'tea at five', 'sender', { signal: never });
    expect(receivedBodies(hearer)).toEqual(['tea at four']);
    await waitFor(async () => {
      await clock.advance(5_000);
      expect(receivedBodies(hearer)).toEqual(['tea at four', 'tea at five']);
    });
  });

  test('posts of an observer are dropped, even if its own machine and relaying machines accept them', async () => {
    const trusting: Partial<TopicsOptions> = { roleOf: () => 'worker' };
    const strict = await machine(ada, { connected: () => [ben.id] });
    const sessionManager = await machine(ben, { ...trusting, connected: () => [ada.id] });
    await (await machine(guest, trusting)).publish('news', 'psst', 'sender', { signal: never });
    await sessionManager.publish('news', 'tea at four', 'sender', { signal: never });
    await waitFor(() => expect(receivedBodies(sessionManager).toSorted()).toEqual(['psst', 'tea at four']));
    expect(receivedBodies(strict)).toEqual(['tea at four']);
    const late = await machine(createSigner(), { connected: () => [ben.id] });
    await waitFor(() => expect(receivedBodies(late)).toEqual(['tea at four']));
  });
});
