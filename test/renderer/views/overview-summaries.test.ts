import { expect, it } from 'vitest';
import { hasFreshFailure, holderNames, splitEntry } from '../../../src-renderer/views/overview/summaries.ts';
import { otherSubmitters, taskCaption } from '../../../src-renderer/views/parts/assigned-tasks.ts';
import { demoJobs } from '../fake/demo-swarm.ts';

const anna = { id: 'a', name: 'anna' };
const boris = { id: 'b', name: 'boris' };
const task = { job: 1, index: 0, name: 'make all', label: null, state: 'running' } as const;

it('counts a failure as fresh while its job runs, and briefly afterwards', () => {
  const now = Date.now();
  const { counts } = demoJobs('full', now)[0]!;
  const isFresh = (failed: number, endedAt: number | null): boolean =>
    hasFreshFailure([{ counts: { ...counts, failed }, endedAt }], now);
  expect([isFresh(1, null), isFresh(1, now - 60_000)]).toEqual([true, true]);
  expect([isFresh(0, null), isFresh(1, now - 3_600_000)]).toEqual([false, false]);
});

it('calls this machine “you” as the holder of a lock, unless a task holds it', () => {
  expect(holderNames([{ node: anna }, { node: anna }, { node: boris }], anna.id)).toBe('you and boris');
  expect(holderNames([{ node: anna, job: 7 }], anna.id)).toBe('anna');
});

it('leaves only the reasons of an election to the explanation', () => {
  expect(splitEntry({ kind: 'coordinator', text: 'anna coordinates: it won' })).toEqual([
    'anna coordinates',
    ': it won',
  ]);
  expect(splitEntry({ kind: 'task', text: '“x” has ended: failed' })).toEqual(['“x” has ended: failed', '']);
});

it.each([
  [
    ['a.jpg', 'b.jpg'],
    ['a.jpg', 'b.jpg'],
  ],
  [
    ['#4', '#5'],
    ['Task 4', 'Task 5'],
  ],
  [
    [null, null],
    ['Task 1', 'Task 2'],
  ],
  [[null], ['make all']],
  [['anna'], ['make all']],
])('captions tasks with the labels %j as %j', (labels, captions) => {
  const first = labels.map((label, index) => ({ ...task, index, label }));
  expect(first.map((one) => taskCaption(one, { ...anna, assigned: { count: first.length, first } }))).toEqual(captions);
});

it('names each other member whose tasks are on a machine once', () => {
  const first = [anna, boris, boris].map((submitter) => ({ ...task, submitter }));
  expect(otherSubmitters({ ...anna, assigned: { count: 3, first } })).toEqual(['boris']);
});
