import { beforeEach, describe, expect, it } from 'vitest';
import { fencingToken, jobId, nodeId } from '../../../shared/domain/ids.ts';
import type { JobSpec } from '../../../shared/domain/task.ts';
import { workersIn } from '../../../src-main/core/state-machine/state.ts';
import type { AttemptWork } from '../../../src-main/services/common/attempt-work.ts';
import { TaskBacklog } from '../../../src-main/services/jobs/run/task-backlog.ts';
import { capacityElsewhere } from '../../../src-main/services/jobs/run/other-workers-capacity.ts';
import { Log } from '../core/state-machine/harness.ts';
import { ManualClock, plainJob } from './fakes.ts';

const keyOf = (index: number, attempt = 1) => ({ job: jobId(1), index, attempt, token: fencingToken(1) });

describe('tasks that wait for a slot', () => {
  let clock: ManualClock;
  let backlog: TaskBacklog;
  let free: number;
  let isLive: boolean;
  let given: number[];
  beforeEach(() => {
    [clock, free, isLive, given] = [new ManualClock(), 2, true, []];
    backlog = new TaskBacklog({
      clock,
      isLive: () => isLive,
      capacityElsewhere: () => {
        let left = free;
        return () => left-- > 0;
      },
    });
  });

  function wait(index: number, attempt = 1, change: Partial<JobSpec> = {}): () => void {
    const work = { key: keyOf(index, attempt), spec: { ...plainJob, ...change } } as AttemptWork;
    const end = backlog.add(work, () => {
      given.push(index);
      end();
    });
    return end;
  }

  it('are given back from the end of the queue, as many as other machines have capacity for, and more once that is committed', async () => {
    for (const index of [0, 1, 2, 3, 4]) wait(index);
    await clock.advance(1_999);
    expect(given).toEqual([]);
    await clock.advance(5_000);
    expect(given).toEqual([4, 3]);
    isLive = false;
    await clock.advance(275);
    expect(given).toEqual([4, 3, 2, 1, 0]);
  });

  it('stay while the queue advances, or while no other machine is free', async () => {
    for (let index = 0; index < 5; index++) {
      const begin = wait(index);
      await clock.advance(1_500);
      begin();
    }
    free = 0;
    wait(5);
    await clock.advance(60_000);
    expect(given).toEqual([]);
    free = 1;
    await clock.advance(250);
    expect(given).toEqual([5]);
  });

  it('stay when another attempt could make them fail', async () => {
    wait(0, 1, { once: true });
    wait(1, 4);
    wait(2, 3);
    await clock.advance(60_000);
    expect(given).toEqual([2]);
  });
});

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
