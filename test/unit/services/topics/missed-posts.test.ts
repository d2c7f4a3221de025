import { describe, expect, it } from 'vitest';
import { nodeId, type WallTime } from '../../../../shared/domain/ids.ts';
import type { Instant } from '../../../../src-main/core/machine/time.ts';
import type { TopicPost } from '../../../../src-main/core/topics/topic-order-buffer.ts';
import { postMarks, postSourcesMax } from '../../../../src-main/formats/swarm-requests.ts';
import { marksToSend } from '../../../../src-main/services/topics/missed-posts.ts';
import { TopicTable } from '../../../../src-main/services/topics/topic-table.ts';

const now = 0 as Instant;
const sourceOf = (run: number): string => `publisher#aa.${run}`;
const postOf = (run: number, number: number): TopicPost => ({
  sender: nodeId('publisher'),
  source: sourceOf(run),
  number,
  at: 0 as WallTime,
  after: {},
  body: '',
  signature: `${run}/${number}`,
});

function read(table: TopicTable, post: TopicPost): void {
  const { orderBuffer, history } = table.open('news');
  orderBuffer.accept(post, now);
  history.add({ ...post, type: 'post', order: 'sender', post });
}

describe('the marks of a topic with more publisher runs than a request allows', () => {
  const runs = postSourcesMax + 100;
  function crowdedTable(): TopicTable {
    const table = new TopicTable(() => []);
    for (let run = 1; run <= runs; run++) read(table, postOf(run, 1));
    return table;
  }

  it('are accepted by the receiver, and cover the runs that posted last', () => {
    const table = crowdedTable();
    read(table, postOf(1, 2));
    const marks = postMarks.parse(marksToSend(table)['news']);
    expect(Object.keys(marks)).toHaveLength(postSourcesMax);
    expect(marks).toMatchObject({ [sourceOf(1)]: 2, [sourceOf(runs)]: 1 });
  });

  it('leave out runs whose posts are still delivered exactly once', () => {
    const table = crowdedTable();
    expect(marksToSend(table)['news']?.[sourceOf(1)]).toBeUndefined();
    const { orderBuffer } = table.open('news');
    expect(orderBuffer.accept(postOf(1, 1), now)).toEqual([]);
    expect(orderBuffer.accept(postOf(1, 2), now)).toEqual([{ type: 'post', post: postOf(1, 2) }]);
  });
});
