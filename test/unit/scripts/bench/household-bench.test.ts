import { describe, expect, it } from 'vitest';
import { parseAttempts, type Attempt } from '../../../../scripts/bench/household/attempts.ts';
import { idleIntervals } from '../../../../scripts/bench/household/idle-slots.ts';
import {
  checkObservations,
  type ListedJob,
  type Observations,
} from '../../../../scripts/bench/household/check-observations.ts';
import {
  drawSchedule,
  machineNames,
  sleepAt,
  type Fault,
  type ScheduledJob,
} from '../../../../scripts/bench/household/schedule.ts';

const job: ScheduledJob = { name: 'job1', at: 0, submitter: 'anna', assign: null, taskSeconds: [95] };
const listed: ListedJob = { id: 1, name: 'job1', state: 'succeeded', succeeded: 1 };
const result = { task: 'job1.0', attempt: 'desk', intact: true };
const everywhere = (...jobs: ListedJob[]) => Object.fromEntries(machineNames.map((name) => [name, jobs]));
const asleep = (machine: string, from: number): Fault => ({ kind: 'sleep', machine, from, to: 100 });

function attempt(machine: string, from: number, to: number, more: Partial<Attempt> = {}): Attempt {
  return { id: machine, task: 'job1.0', machine, from, to, workedSeconds: to - from, finished: true, ...more };
}

describe('the household judge', () => {
  const used = attempt('desk', 10, 105);
  const atTheLimits: Observations = {
    schedule: { seconds: 100, faults: [], jobs: [job] },
    endedAt: 200,
    attempts: [used, attempt('boris', 50, 55, { finished: false })],
    results: [result],
    listings: everywhere(listed),
    errors: [],
  };

  it('passes a run that is exactly at the limits', () => {
    expect(checkObservations(atTheLimits)).toMatchObject({
      violations: [],
      figures: { longestIdleSeconds: 10, unusedPercent: 5 },
    });
  });

  it.each<[string, Partial<Observations>]>([
    ['job1 is failed', { listings: everywhere({ ...listed, state: 'failed' }) }],
    ['job1 is not listed', { listings: everywhere() }],
    ['job1 is listed 2 times', { listings: everywhere(listed, { ...listed, id: 2 }) }],
    ['job1 counts 2 results', { listings: everywhere({ ...listed, succeeded: 2 }) }],
    ['listed only by desk, anna, boris', { listings: { ...everywhere(listed), chloe: [] } }],
    ['no intact result', { results: [] }],
    ['no intact result', { results: [{ ...result, intact: false }] }],
    ['no intact result', { results: [{ ...result, attempt: 'boris' }] }],
    ['job1.0 has 2 results', { results: [result, result] }],
    ['desk idled 0.0–11.0 s while job1.0 waited', { attempts: [attempt('desk', 11, 106)] }],
    ['50.0 % of task time', { attempts: [used, attempt('boris', 0, 95)] }],
    ['crashed', { errors: ['crashed'] }],
  ])('reports: %s', (text, change) => {
    expect(checkObservations({ ...atTheLimits, ...change }).violations[0]).toContain(text);
  });

  it('lets a slice repeat a task only after a fault of its submitter or a worker', () => {
    const violations = (...faults: Fault[]) =>
      checkObservations({ ...atTheLimits, schedule: { ...atTheLimits.schedule, faults, isSlice: true } }).violations;
    for (const machine of ['anna', 'desk']) expect(violations(asleep(machine, 20))).toEqual([]);
    for (const faults of [[], [asleep('chloe', 20)], [asleep('desk', 60)]])
      expect(violations(...faults)).toEqual(['job1.0 ran 2 times, with 0 faults to explain it']);
  });

  it('does not count suspended time as task time', () => {
    const log = [
      'start desk job1.0 P 1000',
      'tick desk job1.0 P 2000',
      'tick desk job1.0 P 61000',
      'end desk job1.0 P 61000',
    ];
    expect(parseAttempts(log.join('\n'), 1_000, new Map([['P', 'desk']]))).toEqual([
      attempt('desk', 0, 60, { workedSeconds: 2 }),
    ]);
  });
});

describe('a slot counts as idle', () => {
  const idle = (
    machine: string,
    faults: Fault[],
    attempts: Attempt[] = [],
    assign = job.assign,
    options = {},
  ): string[] =>
    idleIntervals({ seconds: 100, faults, jobs: [{ ...job, assign }] }, attempts, 100, options)
      .filter((one) => one.machine === machine)
      .map(({ from, to }) => `${from}-${to}`);

  it('only while it is free and its machine is awake', () => {
    const busy = [attempt('anna', 0, 50, { task: 'other' }), attempt('anna', 0, 20, { task: 'other' })];
    expect(idle('anna', [asleep('anna', 70)], busy)).toEqual(['20-70']);
  });

  it('without a network only on machines that have the job', () => {
    const faults: Fault[] = [{ kind: 'router-reboot', from: 20, to: 60 }];
    expect(idle('boris', faults)).toEqual(['0-20', '60-100']);
    expect(idle('anna', faults)).toEqual(['0-100']);
    expect(idle('desk', faults)).toEqual(['0-100']);
  });

  it('without the submitter only if there was time to copy the inputs', () => {
    expect(idle('boris', [asleep('anna', 5)])).toEqual(['0-5']);
    expect(idle('boris', [asleep('anna', 15)])).toEqual(['0-100']);
  });

  it('in every assignment mode', () => {
    const faults = [asleep('anna', 15), asleep('chloe', 30)];
    expect(idle('boris', faults, [], 'coordinator')).toEqual(['0-100']);
    expect(idle('boris', faults, [], 'balanced')).toEqual(['0-100']);
  });

  it('after an attempt was killed, and only on request while it is suspended', () => {
    const attempts = [attempt('chloe', 0, 19, { finished: false })];
    expect(idle('boris', [], attempts)).toEqual(['19-100']);
    expect(idle('boris', [asleep('chloe', 20)], attempts)).toEqual([]);
    expect(idle('boris', [asleep('chloe', 20)], attempts, null, { suspendedWaits: true })).toEqual(['20-100']);
  });
});

it.each([1, 2, 3])(
  'the one-hour schedule of seed %i is reproducible and has every fault, submitter and assignment mode',
  (seed) => {
    const { faults, jobs } = drawSchedule(seed, 60);
    expect(drawSchedule(seed, 60)).toMatchObject({ faults, jobs });
    expect(new Set(faults.map(({ kind }) => kind)).size).toBe(4);
    expect(new Set(jobs.map(({ submitter }) => submitter)).size).toBe(4);
    expect(new Set(jobs.map(({ assign }) => assign)).size).toBe(4);
    expect(jobs.filter(({ submitter, at }) => sleepAt(faults, submitter, at))).toEqual([]);
    expect(jobs.flatMap(({ taskSeconds }) => taskSeconds).filter((seconds) => seconds < 10 || seconds > 300)).toEqual(
      [],
    );
  },
);
