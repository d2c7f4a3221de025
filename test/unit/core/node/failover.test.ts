import { expect, it } from 'vitest';
import { Cluster, put } from './cluster.ts';

/** Simulated time from the coordinator's death until the last machine's write is answered. A message takes 1 ms. */
function failoverMs(machines: number): number {
  const cluster = new Cluster([1, 2, 3], machines - 3);
  const dead = cluster.settle();
  const writer = cluster.others(dead).at(-1) ?? dead;
  const diedAt = cluster.now;
  cluster.shouldDeliver = ({ from, to }) => from !== dead && to !== dead;
  for (const id of cluster.others(dead)) cluster.input(id, { type: 'peer-disconnected', peer: dead });
  cluster.input(writer, { type: 'requested', requests: [put(writer, 1)] });
  cluster.until(() =>
    cluster.events(writer, 'applied').some(({ request }) => request?.command.type === 'kv-transacted'),
  );
  return cluster.now - diedAt;
}

it.each([12, 30, 50])('a failover among %i machines takes at most one round trip more than among four', (machines) => {
  expect(failoverMs(machines)).toBeLessThanOrEqual(failoverMs(4) + 2);
});
