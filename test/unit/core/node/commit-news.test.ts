import { describe, expect, it } from 'vitest';
import { sessionId, type NodeId } from '../../../../shared/domain/ids.ts';
import { lanTiming } from '../../../../src-main/core/machine/timing.ts';
import { Cluster, put } from './cluster.ts';

/** A settled cluster of three that counts the heartbeats which its coordinator sends. */
function settled() {
  const cluster = new Cluster([100, 100, 100]);
  const coordinator = cluster.settle();
  const [first, second] = cluster.others(coordinator);
  if (first === undefined || second === undefined) throw new Error('three nodes');
  const heartbeats: NodeId[] = [];
  cluster.shouldDeliver = ({ message, to }) => {
    if (message.type === 'heartbeat') heartbeats.push(to);
    return true;
  };
  // Start just after a regular heartbeat, because those also carry the commit index.
  cluster.until(() => heartbeats.length > 0);
  heartbeats.length = 0;
  return { cluster, coordinator, first, second, heartbeats };
}

describe('the notification that an entry is chosen', () => {
  it('reaches a waiting machine immediately, and the others a little later', () => {
    const { cluster, coordinator, first, second, heartbeats } = settled();
    const before = cluster.at(coordinator).committed;
    cluster.input(first, { type: 'requested', requests: [put(first, 1)] });
    cluster.until(() => cluster.at(first).committed > before, lanTiming.commitNoticeMs / 2);
    expect(heartbeats).toEqual([first]);
    expect(cluster.at(second).committed).toBe(before);
    cluster.until(() => cluster.at(second).committed > before, lanTiming.commitNoticeMs + 5);
  });

  it('is not sent immediately for a mere session renewal', () => {
    const { cluster, coordinator, first, heartbeats } = settled();
    const before = cluster.at(coordinator).committed;
    const renewed = { type: 'session-renewed', session: sessionId(`${first}#i1.1`), renewal: 1 } as const;
    cluster.input(first, { type: 'requested', requests: [{ ...put(first, 1), command: renewed }] });
    cluster.until(() => cluster.at(coordinator).committed > before, lanTiming.commitNoticeMs / 2);
    expect(heartbeats).toEqual([]);
    cluster.until(() => cluster.at(first).committed > before, lanTiming.commitNoticeMs + 5);
  });

  it('needs no extra message while entries follow one another', () => {
    const { cluster, coordinator, heartbeats } = settled();
    const before = cluster.at(coordinator).committed;
    for (let sequence = 1; sequence <= 20; sequence++) {
      cluster.input(coordinator, { type: 'requested', requests: [put(coordinator, sequence)] });
      cluster.until(() => cluster.at(coordinator).committed === before + sequence, 100);
    }
    // The first notification timer fires meanwhile, causing one round for all entries rather than one per entry.
    expect(heartbeats.length).toBeLessThan(20);
    const last = cluster.at(coordinator).committed;
    cluster.until(() => cluster.ids.every((id) => cluster.at(id).committed === last), lanTiming.commitNoticeMs + 5);
  });
});
