import { expect, it } from 'vitest';
import type { TopicOrder } from '../../../shared/domain/topic-order.ts';
import { inTimeOrder, keepLatest, noEarlierPosts } from '../../../src-renderer/state/topic-posts.ts';

type Post = readonly [source: string, order: TopicOrder, at: number];

/** The times of the posts, in the order in which they are shown. */
function shown(...posts: readonly Post[]): readonly number[] {
  const delivered = posts.map(([source, order, at], number) => ({
    id: at,
    news: { type: 'post' as const, sender: { id: source, name: source }, source, order, at, number, body: '' },
  }));
  return inTimeOrder(delivered).map(({ id }) => id);
}

it('merges by time the sources that a restarted node delivers one after another', () => {
  expect(
    shown(['log', 'total', 2], ['log', 'total', 5], ['anna', 'sender', 1], ['anna', 'causal', 4], ['ben', 'sender', 3]),
  ).toEqual([1, 2, 3, 4, 5]);
});

it('keeps the promised orders when clocks differ', () => {
  expect(shown(['log', 'total', 9], ['log', 'total', 2])).toEqual([9, 2]);
  expect(shown(['anna', 'sender', 9], ['anna', 'sender', 2])).toEqual([9, 2]);
  expect(shown(['anna', 'causal', 9], ['ben', 'causal', 2])).toEqual([9, 2]);
});

it('counts the posts that the node lacks together with those that do not fit', () => {
  const sender = { id: 'anna', name: 'anna' };
  const post = { type: 'post', sender, order: 'sender', at: 0, number: 1, body: '' } as const;
  const items = [{ type: 'missed', sender, count: 500, isUpperBound: true } as const, post, post, post].map(
    (news, id) => ({ id, news }),
  );
  expect(keepLatest(items, 2, noEarlierPosts)).toEqual({
    items: items.slice(2),
    earlier: { count: 501, isUpperBound: true },
  });
  expect(keepLatest(items, 9, noEarlierPosts).earlier.count).toBe(500);
});
