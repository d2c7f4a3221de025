import { afterEach, beforeEach, it } from 'vitest';
import { ClusterProcesses } from '../../e2e/cluster/node-processes.ts';
import { finishesInOrder, finishesWithoutOne, ReleasedSwarm, swarmOf2, swarmOf7 } from './released-swarm.ts';

let processes: ClusterProcesses;
beforeEach(async () => {
  processes = await ClusterProcesses.create();
});
afterEach(() => processes.dispose());

it('a swarm of Skein 0.7 finishes its work if the machine that lags starts first', async () => {
  await finishesInOrder(await ReleasedSwarm.unpack(swarmOf7, processes), ['cy', 'bob', 'ada']);
}, 300_000);

it('a swarm of Skein 0.2 goes on without a member that never returns, and reaches the newest level once it is revoked', async () => {
  await finishesWithoutOne(await ReleasedSwarm.unpack(swarmOf2, processes));
}, 300_000);
