import { expect, it } from 'vitest';
import { contentHash, jobId } from '../../../shared/domain/ids.ts';
import { spec } from '../../unit/core/state-machine/harness.ts';
import { JobWorld, simMachineNames } from './job-world.ts';

it.each([
  [false, 'cancelled'],
  [true, 'running'],
])('a job whose caller leaves during the proposal (outlives it: %s) is %s', async (outlivesCaller, state) => {
  const world = new JobWorld(1, simMachineNames.slice(0, 3), 1);
  await world.pass(1_000);
  const ada = world.machines[0]!;
  const caller = new AbortController();
  const log = ada.jobs!.logs.own;
  const propose = log.propose.bind(log);
  log.propose = (command, options) => {
    const answer = propose(command, options);
    if (command.type === 'job-submitted') caller.abort();
    return answer;
  };
  void ada.jobs!.submit(
    {
      type: 'job-submitted',
      submitter: ada.node,
      taskCount: 1,
      signature: 'ab'.repeat(64),
      spec: spec({ argv: ['work', '100'] }),
      manifest: contentHash('0'.repeat(64)),
    },
    { signal: caller.signal, outlivesCaller },
  );
  await world.pass(10_000);
  expect(ada.job(jobId(1))?.state).toBe(state);
  world.end();
});
