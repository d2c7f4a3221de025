import { expect, it } from 'vitest';
import { fencingToken, jobId, nodeId } from '../../../../../../shared/domain/ids.ts';
import { workersIn } from '../../../../../../src-main/core/state-machine/state.ts';
import { capacityElsewhere } from '../../../../../../src-main/services/jobs/run/resources/other-workers-capacity.ts';
import { Log } from '../../../../core/state-machine/harness.ts';

const keyOf = (index: number, attempt = 1) => ({ job: jobId(1), index, attempt, token: fencingToken(1) });

it('spare capacity counts each slot once, and only on present machines that may run the job', () => {
  const log = new Log();
  for (const name of ['free', 'absent', 'kept-off']) log.open(name, 2);
  log.submit(3, { notOn: [nodeId('kept-off')] });
  const hasRoom = capacityElsewhere(
    log.state.tasks,
    workersIn(log.state).filter(({ name }) => name !== 'absent'),
  );
  expect([0, 1, 2].map((index) => hasRoom(keyOf(index)))).toEqual([true, true, false]);
});
