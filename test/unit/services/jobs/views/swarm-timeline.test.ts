import { beforeEach, describe, expect, it } from 'vitest';
import { jobId, type JobId } from '../../../../../shared/domain/ids.ts';
import { tasksPerBlock } from '../../../../../src-main/core/tasks/job.ts';
import { latestAttempts } from '../../../../../src-main/services/jobs/views/latest-attempts.ts';
import { swarmTimelineOf } from '../../../../../src-main/services/jobs/views/attempt-timeline.ts';
import { Log, machine } from '../../../core/state-machine/harness.ts';
import { FakeMembership } from '../../fake-membership.ts';

describe('the timeline of the swarm', () => {
  let log: Log;
  const members = ['studio', 'attic'].map((name) => ({ id: machine(name), name }));
  const timeline = (since: number, most = 100) => {
    const membership = new FakeMembership(members);
    const peer = { replica: { state: () => log.state }, membership };
    return swarmTimelineOf(peer, { since, now: log.now ?? 0, most });
  };
  /** Runs all waiting tasks; each ends one second after the previous one. */
  const runAll = (): void => {
    for (const key of log.assignAll()) {
      log.now = (log.now ?? 0) + 1_000;
      log.finish('studio', key);
    }
  };

  beforeEach(() => {
    log = new Log();
    log.now = 100_000;
    log.open('studio', tasksPerBlock);
  });

  it('lists the attempts of every job since the given time, and includes machines that ran nothing', () => {
    log.submit(2, { name: 'old' });
    runAll();
    log.submit(2, { name: 'first' });
    runAll();
    log.submit(1, { name: 'second' });
    log.assignAll();
    const { jobs, machines, attempts, isWhole, since } = timeline(104_000);
    expect({ isWhole, since }).toEqual({ isWhole: true, since: 104_000 });
    expect(machines.map(({ id }) => id)).toEqual(['studio', 'attic']);
    expect(jobs).toEqual([
      { id: 3, name: 'second' },
      { id: 2, name: 'first' },
    ]);
    expect(attempts).toMatchObject({ job: [3, 2], task: [0, 1], machine: [0, 0], endedAt: [null, 104_000] });
  });

  it('starts later when there are more attempts than fit in a response, and always includes running ones', () => {
    log.submit(50);
    runAll();
    log.submit(3);
    log.assignAll();
    const { attempts, isWhole, since } = timeline(0, 10);
    expect({ isWhole, since }).toEqual({ isWhole: false, since: 144_000 });
    expect(attempts.endedAt.filter((at) => at === null)).toHaveLength(3);
    expect(attempts.task.slice(3)).toEqual([43, 44, 45, 46, 47, 48, 49]);
    expect(timeline(0, 2)).toMatchObject({ since: 150_000, attempts: { job: [2, 2, 2] } });
  });

  it('reads only those blocks of a large job that ended recently enough', () => {
    log.submit(100_300);
    for (let round = 0; round < 4; round++) runAll();
    const read: number[] = [];
    const tasks = {
      jobs: () => log.state.tasks.jobs(),
      begunTasks: (id: JobId) =>
        log.state.tasks.begunTasks(id).map((portion) => ({
          ...portion,
          tasks: () => {
            const found = [...portion.tasks()];
            read.push(found.length);
            return found;
          },
        })),
    };
    const { found } = latestAttempts(tasks, (log.now ?? 0) - 299_000, 1_000);
    expect(found.map(({ task }) => task).sort((left, right) => left - right)).toEqual(
      Array.from({ length: 300 }, (_, at) => 4 * tasksPerBlock - 300 + at),
    );
    expect(read).toEqual([0, tasksPerBlock, tasksPerBlock]);
    expect(found.every(({ job }) => job === jobId(1))).toBe(true);
  });
});
