import { expect, it } from 'vitest';
import { nodeId, slot, type NodeId } from '../../../../shared/domain/ids.ts';
import { EffectList } from '../../../../src-main/core/paxos/effects.ts';
import { Learner } from '../../../../src-main/core/paxos/learner.ts';
import { SlotLog } from '../../../../src-main/core/paxos/slot-log.ts';
import { Cluster, put } from '../node/cluster.ts';

/** Returns a cluster of three voters and two learners. `asked` records the sender of each learn request. */
function settled() {
  const cluster = new Cluster([200, 100, 100], 2);
  const coordinator = cluster.settle();
  const asked: NodeId[] = [];
  const delivers = cluster.shouldDeliver;
  cluster.shouldDeliver = (sent) => {
    if (sent.message.type === 'learn-request') asked.push(sent.from);
    return delivers(sent);
  };
  let sequence = 0;
  const write = (): void => {
    cluster.input(coordinator, { type: 'requested', requests: [put(coordinator, ++sequence)] });
    cluster.advance(400);
  };
  const reached = (): number[] => cluster.ids.map((id) => cluster.at(id).committed);
  return { cluster, asked, write, reached };
}

it('learners are sent chosen entries without asking for them', () => {
  const { cluster, asked, write, reached } = settled();
  const before = cluster.at(cluster.ids[0] as NodeId).committed;
  for (let count = 0; count < 20; count++) write();
  expect(Math.min(...reached())).toBeGreaterThanOrEqual(before + 20);
  expect(asked).toEqual([]);
});

it('a learner that missed entries asks once, and is then sent the following ones', () => {
  const { cluster, asked, write, reached } = settled();
  const away = cluster.ids.at(-1) as NodeId;
  const { shouldDeliver: passes } = cluster;
  cluster.shouldDeliver = (sent) => sent.to !== away && passes(sent);
  write();
  cluster.shouldDeliver = passes;
  for (let count = 0; count < 5; count++) write();
  expect(asked).toEqual([away]);
  expect(new Set(reached()).size).toBe(1);
});

it('a learner that reports no progress must ask again once the send window is used up', () => {
  const log = new SlotLog<string>();
  const out = new EffectList<string>();
  const learner = new Learner(log, out, () => 400_000);
  const config = { epoch: 0, id: 1, firstSlot: slot(1), voters: [], cuts: [] };
  log.install({ slot: slot(1), config, state: '', chain: null });
  const peer = nodeId('b');
  const sentAfterOneMore = (): number => {
    log.commit({ type: 'payload', payload: 'large' });
    learner.feed(peer);
    return out.take().length;
  };
  expect(sentAfterOneMore()).toBe(0);
  learner.recordProgress(peer, log.committed);
  expect(Array.from({ length: 5 }, sentAfterOneMore)).toEqual([1, 1, 1, 0, 0]);
  learner.onLearnRequest(peer, { type: 'learn-request', fromSlot: log.committed });
  expect([out.take().length, sentAfterOneMore()]).toEqual([1, 1]);
});
