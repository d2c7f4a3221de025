import { expect, it } from 'vitest';
import { firstLocalJob as local } from '../../../../../shared/domain/job-order.ts';
import type { TaskTableView } from '../../../../../src-main/core/tasks/task-table.ts';
import { JoinedTasks } from '../../../../../src-main/services/jobs/log/joined-tasks.ts';

/** A log with these ids and submission times, oldest first. */
const table = (...jobs: [number, number][]) =>
  ({ jobs: () => jobs.map(([id, submittedAt]) => ({ id, submittedAt })).reverse() }) as unknown as TaskTableView;

const listed = (...tables: TaskTableView[]): number[] => new JoinedTasks(tables).jobs().map(({ id }) => id);

it('lists the jobs of several logs by their numbers, and those without a majority by their times', () => {
  const anna = table([1, 900], [local + 1, 2_000], [3, 3_000]);
  const boris = table([2, 100], [2 * local, 2_500]);
  expect(listed(anna, boris)).toEqual([3, 2 * local, local + 1, 2, 1]);
});

it('lists the jobs of one log in the order of their submission, although the clock was set back', () => {
  const anna = table([1, 9_000], [local + 1, 5_000], [local + 2, 1_000], [2, 1_500]);
  expect(listed(anna)).toEqual([2, local + 2, local + 1, 1]);
});
