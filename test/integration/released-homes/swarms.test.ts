import { afterEach, beforeEach, describe, it } from 'vitest';
import { ClusterProcesses } from '../../e2e/cluster/node-processes.ts';
import {
  finishesInOrder,
  finishesWithLateOne,
  finishesWithoutOne,
  type Machine,
  ReleasedSwarm,
  swarmOf2,
  swarmOf7,
} from './released-swarm.ts';

let processes: ClusterProcesses;
beforeEach(async () => {
  processes = await ClusterProcesses.create();
});
afterEach(() => processes.dispose());

const orders: readonly { readonly order: readonly Machine[] }[] = [
  { order: ['ada', 'bob', 'cy'] },
  { order: ['ada', 'cy', 'bob'] },
  { order: ['bob', 'ada', 'cy'] },
  { order: ['bob', 'cy', 'ada'] },
  { order: ['cy', 'ada', 'bob'] },
  { order: ['cy', 'bob', 'ada'] },
];

describe.each([swarmOf2, swarmOf7])('a swarm of Skein $version', { timeout: 300_000 }, (release) => {
  it.each(orders)(
    'finishes its work and reaches the newest level if it starts in the order $order',
    async ({ order }) => {
      await finishesInOrder(await ReleasedSwarm.unpack(release, processes), order);
    },
  );

  it('goes on without a member that never returns, and reaches the newest level once it is revoked', async () => {
    await finishesWithoutOne(await ReleasedSwarm.unpack(release, processes));
  });

  it('gives a member that returns late its results and all that it has missed', async () => {
    await finishesWithLateOne(await ReleasedSwarm.unpack(release, processes));
  });
});
