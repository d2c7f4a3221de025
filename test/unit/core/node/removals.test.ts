import { expect, it } from 'vitest';
import { nodeId, type NodeId, type Slot } from '../../../../shared/domain/ids.ts';
import { removalAnnouncedMs } from '../../../../src-main/core/membership/pending-removals.ts';
import { Cluster } from './cluster.ts';

const [a, b, c] = ['node-a', 'node-b', 'node-c'].map(nodeId) as [NodeId, NodeId, NodeId];

const votersAt = (cluster: Cluster, id: NodeId): NodeId[] =>
  (cluster.at(id).config?.voters ?? []).map(({ node }) => node).sort();

function announceFor(cluster: Cluster, forMs: number, ...removals: readonly (readonly [NodeId, NodeId])[]): void {
  for (let passedMs = 0; passedMs < forMs; passedMs += 100) {
    for (const [remover, node] of removals) cluster.input(remover, { type: 'removing', node });
    cluster.advance(100);
  }
}

it('two voters that are removed at the same time both lose their vote', () => {
  const cluster = new Cluster([150, 100, 50]);
  cluster.settle();
  announceFor(cluster, 5_000, [c, a], [a, b]);
  expect(votersAt(cluster, c)).toEqual([c]);
  expect(cluster.at(c).role).toBe('coordinator');
});

it('a machine whose removal is not completed becomes a voter again', () => {
  const cluster = new Cluster([150, 100, 50]);
  cluster.settle();
  announceFor(cluster, 2 * removalAnnouncedMs, [a, b]);
  expect(votersAt(cluster, a)).toEqual([a]);
  cluster.advance(2 * removalAnnouncedMs);
  expect(votersAt(cluster, a)).toEqual([a, b, c]);
});

it('only an admin can announce the removal of another machine', () => {
  const cluster = new Cluster([100], 1, { roles: ['observer', 'worker'] });
  cluster.settle();
  announceFor(cluster, 3_000, [b, a]);
  expect(votersAt(cluster, b)).toEqual([a]);
  announceFor(cluster, 3_000, [a, a]);
  expect(votersAt(cluster, b)).toEqual([b]);
});

it('a voter gives up its vote also under a coordinator that does not understand the announcement', () => {
  const cluster = new Cluster([150, 100, 50]);
  expect(cluster.settle()).toBe(a);
  cluster.shouldDeliver = ({ to, message }) => to !== a || message.type !== 'removing';
  announceFor(cluster, 3_000, [c, b]);
  expect(votersAt(cluster, c)).toEqual([a]);
  cluster.advance(2 * removalAnnouncedMs);
  expect(votersAt(cluster, c)).toEqual([a, b, c]);
});

it('of two machines that remove each other, the one that is getting the vote is not removed', () => {
  const cluster = new Cluster([100], 1);
  cluster.settle();
  cluster.input(a, { type: 'received', from: b, message: { type: 'removing', node: a } });
  const verdicts: string[] = [];
  const judge = (readSlot: Slot) => cluster.at(a).judgeRemoval({ target: b, waitedMs: 0, readSlot, lostVotes: [] });
  cluster.onEvent = (_, event) => event.type === 'read-ready' && verdicts.push(judge(event.slot).type);
  cluster.input(a, { type: 'removing', node: b });
  cluster.input(a, { type: 'read-requested', ids: [1] });
  cluster.until(() => verdicts.length > 0);
  expect([votersAt(cluster, a), verdicts]).toEqual([[b], ['wait']]);
});
