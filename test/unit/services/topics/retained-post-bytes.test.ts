import { expect, onTestFinished, test } from 'vitest';
import { nodeId, wallTime, type SwarmId } from '../../../../shared/domain/ids.ts';
import type { TopicPost } from '../../../../src-main/core/topics/topic-order-buffer.ts';
import { LastPosts } from '../../../../src-main/services/topics/last-posts.ts';
import { OwnPosts } from '../../../../src-main/services/topics/own-posts.ts';
import { ManualClock, silentLogger } from '../fakes.ts';
import { MemoryLog } from '../memory-log.ts';

const self = nodeId('ada');

function post(run: number, number: number, body = ''): TopicPost {
  return { sender: self, source: `${self}#1.${run}`, number, at: wallTime(0), after: {}, body, signature: '' };
}

test('beyond 256 MiB a publisher drops earlier posts, then old runs, and never the last post of a topic', () => {
  const own = new OwnPosts({
    log: new MemoryLog(),
    self,
    swarm: 'garden' as SwarmId,
    clock: new ManualClock(),
    logger: silentLogger,
  });
  onTestFinished(() => own.close());
  const quarter = Buffer.alloc(64 * 1_024 * 1_024);
  const kept = () => [...own.topics].map((topic) => own.messageEnds(topic));
  for (const each of [post(1, 1), post(2, 1)]) own.add([{ topic: 'old', post: each }], quarter);
  for (const number of [1, 2, 3]) own.add([{ topic: 'busy', post: post(2, number) }], quarter);
  expect(kept()).toEqual([[post(1, 1), post(2, 1)], [post(2, 3)]]);
  for (const topic of ['new', 'newer']) own.add([{ topic, post: post(2, 1) }], quarter);
  expect(kept()).toEqual([[post(2, 1)], [post(2, 3)], [post(2, 1)], [post(2, 1)]]);
});

test('the last posts of others are bounded by runs, topics and bytes', () => {
  const last = new LastPosts();
  for (let run = 1; run <= 65; run++) for (const number of [1, 3, 2]) last.add('news', post(run, number));
  expect(last.of('news')).toEqual(Array.from({ length: 64 }, (_, at) => post(at + 2, 3)));
  const body = 'x'.repeat(60_000);
  for (let topic = 0; topic < 2_000; topic++) last.add(String(topic), post(1, 1, body));
  expect([...last.topics]).toHaveLength(2_000);
  expect(last.of('news')).toEqual([]);
  for (let topic = 0; topic < 2_000; topic++) for (const run of [1, 2]) last.add(String(topic), post(run, 2, body));
  expect([...last.topics].length).toBeLessThan(1_200);
});
