import { afterAll, beforeAll, expect, it } from 'vitest';
import { LocalSwarm } from '../../scripts/swarm/local-swarm.ts';
import { until, type NodeProcess } from '../../scripts/swarm/node-process.ts';
import type { TopicEvent } from '../../shared/contract/topics.ts';
import { connect } from '../../src-main/hosts/client/main.ts';

const waitMs = 30_000;
let swarm: LocalSwarm;
const leaving = new AbortController();

beforeAll(async () => {
  swarm = await LocalSwarm.found({ name: 'workshop', machines: ['ada', 'ben', 'cleo'] });
}, 90_000);
afterAll(async () => {
  leaving.abort();
  await swarm.dispose();
}, 30_000);

const nodeAt = (at: number): NodeProcess => {
  const node = swarm.nodes[at];
  if (node === undefined) throw new Error(`there is no machine ${at}`);
  return node;
};

/** Subscribes `node` to a topic, and returns an array to which messages are appended as they arrive. */
async function listen(node: NodeProcess, topic: string, before: object = {}): Promise<string[]> {
  const heard: string[] = [];
  const news = await node.api.topics.subscribe({ topic, ...before }, { signal: leaving.signal });
  expect((await news.next()).value).toMatchObject({ type: 'listening' });
  void (async () => {
    for await (const one of news) heard.push(formatEvent(one));
  })().catch(() => undefined);
  return heard;
}
const formatEvent = (one: TopicEvent): string => (one.type === 'post' ? one.body : JSON.stringify(one));

const publish = (node: NodeProcess, topic: string, body: string, order: 'sender' | 'causal' | 'total' = 'sender') =>
  node.api.topics.publish({ topic, body, order });

it('every subscriber receives the messages of a sender in order, and late subscribers can replay the history', async () => {
  const heard = [await listen(nodeAt(1), 'builds'), await listen(nodeAt(2), 'builds')];
  const texts = Array.from({ length: 40 }, (_, at) => `build ${at}`);
  for (const text of texts) await publish(nodeAt(0), 'builds', text);
  for (const each of heard) await until('all to be heard', waitMs, async () => (each.length >= 40 ? true : null));
  expect(heard).toEqual([texts, texts]);
  const late = await listen(nodeAt(2), 'builds', { sinceMs: 60_000 });
  await until('the past to be heard', waitMs, async () => (late.length >= 40 ? true : null));
  expect(late).toEqual(texts);
  const later = await listen(nodeAt(1), 'builds', { from: 31 });
  await until('the last ten to be heard', waitMs, async () => (later.length >= 10 ? true : null));
  expect(later).toEqual(texts.slice(30));
  const { machines } = await nodeAt(0).api.topics.listeners({ topic: 'builds' });
  expect(machines.map(({ name, count }) => [name, count]).toSorted()).toEqual([
    [nodeAt(1).name, 2],
    [nodeAt(2).name, 2],
  ]);
  expect((await nodeAt(1).api.topics.list()).view.topics).toMatchObject([{ name: 'builds', kept: 40 }]);
}, 90_000);

it('a machine that was offline receives the messages that it missed', async () => {
  const ada = nodeAt(0);
  const cleo = nodeAt(2);
  await cleo.stop();
  for (const text of ['one', 'two', 'three']) await publish(ada, 'news', text);
  await cleo.start();
  const heard = await listen(cleo, 'news', { sinceMs: 600_000 });
  await until('the news to come', waitMs, async () => (heard.length >= 3 ? true : null));
  await publish(ada, 'news', 'four');
  await until('the next to come', waitMs, async () => (heard.length >= 4 ? true : null));
  expect(heard).toEqual(['one', 'two', 'three', 'four']);
}, 90_000);

it('a subscriber that resumes after a restart of its node gets what it missed, and nothing twice', async () => {
  const ada = nodeAt(0);
  const cleo = nodeAt(2);
  await publish(cleo, 'doors', 'old', 'total');
  await publish(cleo, 'doors', 'older');
  const first = await cleo.api.topics.subscribe({ topic: 'doors' }, { signal: leaving.signal });
  const { done, value: listening } = await first.next();
  if (done === true || listening.type !== 'listening') throw new Error('it does not listen');
  await first.return?.();
  await cleo.stop();
  await publish(ada, 'doors', 'one');
  await cleo.start();
  await publish(ada, 'doors', 'two');
  const heard = await listen(cleo, 'doors', { cursor: listening.cursor });
  await until('both to come', waitMs, async () => (heard.includes('two') ? true : null));
  expect(heard).toEqual(['one', 'two']);
}, 90_000);

it('total order is the same for all subscribers, whoever publishes', async () => {
  const heard = await Promise.all(swarm.nodes.map((node) => listen(node, 'moves')));
  const says = swarm.nodes.flatMap((node, who) =>
    Array.from({ length: 10 }, (_, at) => publish(node, 'moves', `${who}.${at}`, 'total')),
  );
  await Promise.all(says);
  for (const each of heard) await until('all to be heard', waitMs, async () => (each.length >= 30 ? true : null));
  expect(heard[1]).toEqual(heard[0]);
  expect(heard[2]).toEqual(heard[0]);
  expect(new Set(heard[0]).size).toBe(30);
}, 90_000);

it('a burst of posts arrives once and in order, also on a machine that was away during it', async () => {
  const ada = nodeAt(0);
  const cleo = nodeAt(2);
  const live = await listen(nodeAt(1), 'burst');
  await cleo.stop();
  const client = await connect({ home: ada.home });
  const texts = Array.from({ length: 900 }, (_, at) => `post ${at}`);
  await Promise.all(texts.map((body) => client.api.topics.publish({ topic: 'burst', body })));
  await client.close();
  await cleo.start();
  const late = await listen(cleo, 'burst', { sinceMs: 600_000 });
  await expect.poll(() => [live, late], { timeout: waitMs }).toEqual([texts, texts]);
}, 90_000);

it('the history survives a power cut of all machines, including a post whose publisher was alone', async () => {
  const ada = nodeAt(0);
  const ben = nodeAt(1);
  const cleo = nodeAt(2);
  await publish(ada, 'power', 'one');
  await Promise.all([ben.stop(), cleo.stop()]);
  const online = async () => (await ada.api.peers.list()).view.peers.filter(({ state }) => state === 'online');
  await expect.poll(online, { timeout: waitMs }).toHaveLength(1);
  await publish(ada, 'power', 'two');
  await ada.kill();
  await Promise.all([ada.start(), ben.start()]);
  await publish(ada, 'power', 'three');
  const heard = await listen(ben, 'power', { sinceMs: 600_000 });
  await expect.poll(() => heard, { timeout: waitMs }).toEqual(['one', 'two', 'three']);
}, 90_000);
