import { expect, it } from 'vitest';
import { lanTiming } from '../../../../src-main/core/machine/timing.ts';
import type { NodeId } from '../../../../shared/domain/ids.ts';
import { Cluster } from './cluster.ts';

const { voterSilentMs, voterStableMs, placementMs } = lanTiming;

/** Returns an idle cluster, with accessors for its voters. */
function idleCluster(others: number) {
  const cluster = new Cluster([100, 100, 100], others);
  const coordinator = cluster.settle();
  const voters = (): readonly NodeId[] => cluster.at(coordinator).config?.voters.map(({ node }) => node) ?? [];
  const spare = (): readonly NodeId[] => voters().filter((id) => id !== coordinator);
  return { cluster, voters, spare };
}

it('a silent voter is replaced about as quickly in an idle swarm as in a busy one', () => {
  const { cluster, voters, spare } = idleCluster(1);
  cluster.advance(voterStableMs + 10_000);
  const [silent] = spare();
  cluster.shouldDeliver = ({ from, to }) => from !== silent && to !== silent;
  const from = cluster.now;
  cluster.until(() => !voters().some((id) => id === silent), 60_000);
  expect(cluster.now - from).toBeGreaterThanOrEqual(voterSilentMs);
  expect(cluster.now - from).toBeLessThan(voterSilentMs + 6 * placementMs);
});

it('learners that get few heartbeats are promoted as soon as they have replied', () => {
  const { cluster, voters, spare } = idleCluster(12);
  for (let round = 0; round < 8; round++) {
    const from = cluster.now;
    cluster.until(() => voters().length === 5, voterStableMs + 60_000);
    if (round > 0) expect(cluster.now - from).toBeLessThan(voterStableMs + 12_000);
    const silent = new Set(spare().slice(0, 2));
    cluster.advance(370 * round);
    cluster.shouldDeliver = ({ from: sender, to }) => !silent.has(sender) && !silent.has(to);
    cluster.until(() => voters().length === 3, 60_000);
    cluster.shouldDeliver = () => true;
  }
});
