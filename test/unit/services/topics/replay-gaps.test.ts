import { expect, it } from 'vitest';
import { nodeId, wallTime } from '../../../../shared/domain/ids.ts';
import type { TopicOrder } from '../../../../shared/domain/topic-order.ts';
import { Subscription, type SubscriptionRequest } from '../../../../src-main/services/topics/subscription.ts';
import { TopicHistory, type PostItem } from '../../../../src-main/services/topics/topic-history.ts';
import { ManualClock } from '../fakes.ts';

const clock = new ManualClock();
clock.moveWall(1e12);
const minuteMs = 60_000;
const hour = { sinceMs: 60 * minuteMs };

function posts(
  first: number,
  last: number,
  minutesAgo: number,
  order: TopicOrder = 'sender',
  name = 'ada',
): PostItem[] {
  return Array.from({ length: last - first + 1 }, (_, index) => {
    const number = first + index;
    const fields = { sender: nodeId(name), at: wallTime(clock.wall() - minutesAgo * minuteMs), number, body: '' };
    if (order === 'total')
      return { type: 'post', order, post: null, ...fields, number: 3 * number, totalCount: number };
    const post = order === 'none' ? null : { ...fields, source: `${name}#1.1`, after: {}, signature: '' };
    return { type: 'post', order, post, ...fields };
  });
}

function historyOf(...batches: PostItem[][]): TopicHistory {
  const history = new TopicHistory();
  for (const item of batches.flat()) history.add(item);
  return history;
}

/** The number of posts that a subscriber gets, and its reports of missed ones. `fetched` arrive after it has subscribed. */
async function replay(
  history: TopicHistory,
  request: Partial<SubscriptionRequest>,
  { fetched = [], latestTotal = null }: { fetched?: PostItem[]; latestTotal?: PostItem | null } = {},
) {
  const subscription = new Subscription({ topic: 'news', sinceMs: 0, ...request }, clock);
  const lastTotal = history.items.findLast((item): item is PostItem => item.type === 'post' && item.order === 'total');
  subscription.replay('news', history, {}, lastTotal ?? latestTotal);
  for (const item of fetched) subscription.add('news', { ...item, isLate: true });
  const [end] = posts(1, 1, 0, 'none', 'end');
  subscription.add('news', end as PostItem);
  const missed: string[] = [];
  let count = 0;
  for await (const batch of subscription.read(new AbortController().signal))
    for (const [, item] of batch) {
      if (item === end || typeof item === 'number') return [count, ...missed];
      if (item.type === 'post') count += 1;
      else missed.push(`${item.isUpperBound === true ? 'up to ' : ''}${item.count} from ${item.sender}`);
    }
  throw new Error('the subscription ended');
}

it.each([
  ['sender', 'ada'],
  ['none', 'ada'],
  ['total', null],
] as const)(
  'counts the dropped posts of the order %s within the requested time, and no older ones',
  async (order, from) => {
    const history = historyOf(posts(1, 700, 90, order), posts(701, 2_200, 30, order), posts(2_201, 2_210, 1, order));
    expect(await replay(history, hour)).toEqual([1_000, `510 from ${from}`]);
    expect(await replay(history, { sinceMs: 120 * minuteMs })).toEqual([1_000, `1210 from ${from}`]);
    expect(await replay(history, { sinceMs: 5 * minuteMs })).toEqual([10]);
    expect(await replay(history, {})).toEqual([0]);
  },
);

it('counts from a number', async () => {
  const history = historyOf(posts(1, 1_500, 1));
  expect(await replay(history, { from: 0 })).toEqual([1_000, '500 from ada']);
  expect(await replay(history, { from: 401 })).toEqual([1_000, '100 from ada']);
  expect(await replay(history, { from: 501 })).toEqual([1_000]);
});

it('reports a publisher whose posts another has displaced, and the posts of an evicted topic', async () => {
  const history = historyOf(posts(1, 3, 9, 'sender', 'ben'), posts(1, 1_000, 1));
  expect(await replay(history, hour)).toEqual([1_000, '3 from ben']);
  history.clear();
  expect(await replay(history, hour)).toEqual([0, '3 from ben', '1000 from ada']);
});

it('gives an upper bound for posts that this machine never had', async () => {
  const fetched = posts(501, 1_500, 1);
  expect(await replay(historyOf(fetched), hour)).toEqual([1_000, 'up to 500 from ada']);
  expect(await replay(historyOf(), hour, { fetched })).toEqual([1_000, 'up to 500 from ada']);
  expect(await replay(historyOf(), { from: 301 }, { fetched })).toEqual([1_000, '200 from ada']);
  expect(await replay(historyOf(), hour, { fetched: [...posts(500, 500, 90), ...fetched] })).toEqual([1_000]);
  const [latestTotal = null] = posts(7, 7, 1, 'total');
  expect(await replay(historyOf(), hour, { latestTotal })).toEqual([0, 'up to 7 from null']);
});

it('stays close to the true count for a publisher that has posted each second for hours', async () => {
  const steady = Array.from({ length: 20_000 }, (_, index) => posts(index + 1, index + 1, (20_000 - index) / 60));
  const [, report] = await replay(historyOf(...steady), hour);
  const count = Number(/\d+/.exec(String(report))?.[0]);
  expect(count).toBeGreaterThanOrEqual(2_600);
  expect(count).toBeLessThan(2_900);
});
