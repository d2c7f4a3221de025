import { expect, it } from 'vitest';
import type { TaskState } from '../../../../../shared/domain/task.ts';
import type { Job, Task } from '../../../../../src-main/core/tasks/job.ts';
import { failedFirstPage } from '../../../../../src-main/services/jobs/views/failed-first-page.ts';

const stateOf: Record<string, TaskState> = { f: 'failed', t: 'timed-out', r: 'running', a: 'assigned', u: 'uploading' };

it.each([
  { activeNext: false, order: [1, 4, 6, 0, 2, 3, 5, 7, 8, 9] },
  { activeNext: true, order: [1, 4, 6, 3, 8, 2, 0, 5, 7, 9] },
])(
  'lists each task once across the pages, with failed tasks first (active next: $activeNext)',
  ({ activeNext, order }) => {
    const states = [...'sfautsfsrs'].map((letter) => stateOf[letter] ?? 'succeeded');
    const all = states.map((state, index) => ({ index, state }) as Task);
    const table = {
      tasksPage: (_id: unknown, offset: number, limit: number, state: TaskState | null = null) => {
        const found = all.filter((task) => state === null || task.state === state);
        return { tasks: found.slice(offset, offset + limit), total: found.length };
      },
    };
    const job = { id: 1, taskCount: all.length } as Job;
    for (const size of [1, 2, 4, 20]) {
      const offsets = [...all.keys()].filter((index) => index % size === 0);
      const pages = offsets.map((offset) => failedFirstPage(table, job, { offset, limit: size, activeNext }));
      expect(pages.flat().map(({ index }) => index)).toEqual(order);
      expect(pages.slice(0, -1).every((page) => page.length === size)).toBe(true);
    }
  },
);
