import { expect, it } from 'vitest';
import type { Plan } from '../../../shared/contract/plans.ts';
import { buildJobChain, neighboursOf } from '../../../src-renderer/views/tasks/job-chain.ts';
import { demoJobs } from '../fake/demo-swarm.ts';

it('lists only the jobs and steps of one dependency chain, each below its dependency', () => {
  const [some = expect.unreachable('a job')] = demoJobs('full', 0);
  const job = (id: number, after: string[] = []) => ({ ...some, id, name: `job ${id}`, after });
  const step = (id: number, waits: string, after: NonNullable<Plan['step']>['after'], run: number | null): Plan => ({
    id,
    name: `step ${id}`,
    command: 'true',
    folder: '/',
    when: { type: 'after', text: '' },
    nextAt: null,
    state: 'active',
    missed: 'run',
    overlap: false,
    step: { group: 1, after, waits },
    runs: run === null ? [] : [{ dueAt: 0, state: 'going', job: run, reason: '' }],
  });
  const jobs = [job(7), job(5, ['3:succeeded', '4:ended']), job(4, ['3:succeeded']), job(3), job(2)];
  const plans = [step(1, '', [], 3), step(2, 'It waits.', [{ plan: 1, end: 'succeeded' }], null)];
  const shown = (id: number) =>
    buildJobChain(jobs.find((each) => each.id === id) ?? some, jobs, plans).map(({ key, depth, waits }) =>
      [key, depth, waits].join(' ').trim(),
    );
  expect(shown(4)).toEqual(['3 0', '4 1', '5 2', 'plan 2 1 It waits.']);
  expect(shown(5)).toEqual(shown(4));
  expect(shown(7)).toEqual(['7 0']);

  const newPlans = [
    step(3, '', [], 6),
    step(4, '', [{ plan: 3, end: 'succeeded' }], 8),
    step(5, '', [{ plan: 4, end: 'succeeded' }], 9),
  ];
  const named = (listed: typeof jobs) =>
    buildJobChain(job(9, ['8:succeeded']), listed, newPlans).map(({ name }) => name);
  // Jobs that are newer than the list are known from their steps. Job 6 has left a list that has job 7.
  expect(named([job(2)])).toEqual(['step 3', 'step 4', 'job 9']);
  expect(named([job(7)])).toEqual(['step 4', 'job 9']);

  const beside = (id: number) => {
    const own = jobs.find((each) => each.id === id) ?? some;
    const { earlier, later } = neighboursOf(own, buildJobChain(own, jobs, plans));
    return [earlier, later].map((links) => links.map(({ key }) => key));
  };
  expect(beside(4)).toEqual([['3'], ['5']]);
  expect(beside(3)).toEqual([[], ['4', '5', 'plan 2']]);
  expect(beside(7)).toEqual([[], []]);
});
