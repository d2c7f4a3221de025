import { expect, it } from 'vitest';
import { nodeId, wallTime } from '../../../../shared/domain/ids.ts';
import { TopicCursor, totalCountFields } from '../../../../src-main/services/topics/topic-cursor.ts';
import type { TopicHistoryItem } from '../../../../src-main/services/topics/topic-history.ts';

const sender = nodeId('ada');

function post(source: string, number: number): TopicHistoryItem {
  const common = { sender, at: wallTime(0), number, body: `${source} ${number}` };
  if (source === 'total' || source === 'none') return { type: 'post', order: source, post: null, ...common };
  return { type: 'post', order: 'sender', post: { ...common, source, after: {}, signature: '' }, ...common };
}

const seen = (cursor: TopicCursor, ...items: TopicHistoryItem[]) =>
  items.flatMap((item) => cursor.advance(item)).map((item) => (item.type === 'post' ? item.body : item.count));

it('skips what was read from each source, and takes a new run of a sender for a new source', () => {
  const cursor = new TopicCursor({ 'ada#1': 2, total: 40 });
  const items = [
    post('ada#1', 2),
    post('total', 40),
    post('ada#2', 1),
    post('ada#1', 3),
    post('total', 55),
    post('none', 1),
  ];
  expect(seen(cursor, ...items)).toEqual(['ada#2 1', 'ada#1 3', 'total 55', 'none 1']);
  expect(cursor.read).toEqual({ 'ada#1': 3, 'ada#2': 1, total: 55 });
});

it('reports how many posts were lost while the subscriber was away', () => {
  expect(seen(new TopicCursor({ 'ada#1': 2 }), post('ada#1', 7), post('ada#1', 8))).toEqual([4, 'ada#1 7', 'ada#1 8']);
});

it('counts the missed posts of a new publisher, and of the order total', () => {
  expect(seen(new TopicCursor({}), post('ben#2', 4))).toEqual([3, 'ben#2 4']);
  const total = { ...post('', 90), order: 'total', totalCount: 12 } as TopicHistoryItem;
  expect(seen(new TopicCursor({ total: 40, ...totalCountFields(40, 5) }), total)[0]).toBe(6);
  // The client has not kept the count.
  expect(seen(new TopicCursor({ total: 80, ...totalCountFields(40, 5) }), total)).toHaveLength(1);
});
