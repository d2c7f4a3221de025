import { describe, expect, it, vi } from 'vitest';
import { fail } from '../../../../shared/domain/failure.ts';
import { jobId } from '../../../../shared/domain/ids.ts';
import { english } from '../../../../shared/language/message.ts';
import { supportedLevel } from '../../../../src-main/core/levels/feature-levels.ts';
import {
  add,
  arriving,
  clock,
  finish,
  plans,
  replica,
  report,
  runs,
  start,
  stranded,
  submission,
  submitted,
  until,
  useScheduler,
} from './scheduler-fixture.ts';

useScheduler();

describe('a run whose machine is unreachable when the next is due', () => {
  const away = 'ben still could not be reached when the next run was due.';
  const runsOfSchedule = () => english(plans.list())[0]?.runs.map(({ state, reason }) => [state, reason]);
  const stateOfJob = (job: number) => replica.state().tasks.job(jobId(job))?.state;
  const lostAndNext = [
    ['going', ''],
    ['lost', away],
  ];

  async function strandFirstRun(more: Parameters<typeof add>[0] = {}): Promise<void> {
    await add(more);
    await until('2026-12-21T01:00Z');
    await expect.poll(() => stateOfJob(1)).toBe('waiting');
    await expect.poll(() => runs().every(([, state]) => state === 'going')).toBe(true);
    stranded.add(1);
  }

  /** Lets time pass until the schedule has `count` runs. */
  async function untilRuns(count: number): Promise<void> {
    const countLater = () => clock.advance(1_000).then(() => runsOfSchedule()?.length);
    await expect.poll(countLater, { interval: 5 }).toBe(count);
  }

  async function nextNight(): Promise<void> {
    await until('2026-12-22T01:00Z');
    await untilRuns(2);
  }

  it.each([false, true])('is lost and cancelled, and the next starts (overlap: %s)', async (overlap) => {
    await strandFirstRun({ overlap });
    await nextNight();
    await expect.poll(runsOfSchedule).toEqual(lostAndNext);
    expect(stateOfJob(1)).toBe('cancelled');
    expect(english(report.mock.calls)).toEqual([[`“backup” lost a run: ${away}`]]);
    await plans.stop();
    await start();
    expect(runsOfSchedule()).toEqual(lostAndNext);
  });

  it('is kept if the machine answers within the grace period', async () => {
    await strandFirstRun();
    await until('2026-12-22T01:00Z');
    stranded.clear();
    finish(jobId(1), 0);
    await untilRuns(2);
    expect(runsOfSchedule()?.[1]).toEqual(['succeeded', '']);
  });

  it('does not block a run that the user starts', async () => {
    await strandFirstRun();
    const started = plans.now('backup');
    await untilRuns(2);
    expect(await started).toEqual({ job: 2 });
    expect(runsOfSchedule()).toEqual(lostAndNext);
  });

  it('gives up results that are only on that machine', async () => {
    await strandFirstRun();
    arriving.add(1);
    finish(jobId(1), 0);
    await nextNight();
    await expect.poll(runsOfSchedule).toEqual(lostAndNext);
    expect(stateOfJob(1)).toBe('failed');
  });

  it('is cancelled later if that fails at first, and says so if it has succeeded meanwhile', async () => {
    await strandFirstRun();
    const propose = replica.propose.bind(replica);
    const noMajority = vi
      .spyOn(replica, 'propose')
      .mockImplementation(async (command, ...options) =>
        command.type === 'tasks-cancelled' ? fail('no-coordinator', 'No majority.') : propose(command, ...options),
      );
    await nextNight();
    await expect.poll(runsOfSchedule).toEqual(lostAndNext);
    stranded.add(2);
    await until('2026-12-23T01:00Z');
    await untilRuns(3);
    finish(jobId(1), 0);
    noMajority.mockRestore();
    await clock.advance(30_000);
    expect(stateOfJob(2)).toBe('cancelled');
    expect(runsOfSchedule()?.slice(1)).toEqual([
      ['lost', away],
      ['succeeded', 'It was reported as lost, but succeeded before it could be cancelled.'],
    ]);
  });

  it('can be retried', async () => {
    await strandFirstRun();
    await nextNight();
    replica.state().levels.initialize(supportedLevel);
    replica.apply({ type: 'tasks-retried', job: jobId(1), indices: null, by: 'me' });
    await clock.advance(30_000);
    expect([stateOfJob(1), runsOfSchedule()?.[1]]).toEqual(['waiting', ['going', '']]);
  });

  it('of a workflow starts the steps that follow a failure, and no others', async () => {
    const steps = Object.entries({ build: [], publish: ['build'], alarm: ['build:failed'] }).map(([name, after]) => ({
      name,
      after,
      submission: { ...submission, name: undefined },
    }));
    await strandFirstRun({ workflow: { name: 'site', steps } });
    await nextNight();
    await expect.poll(() => submitted.map(({ name }) => name)).toEqual(['site/build', 'site/alarm', 'site/build']);
    await clock.advance(30_000);
    expect(runsOfSchedule()).toEqual(lostAndNext);
    expect([1, 2].map(stateOfJob)).toEqual(['cancelled', 'waiting']);
  });
});
