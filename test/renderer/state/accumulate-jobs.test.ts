import { expect, it } from 'vitest';
import { accumulateJobs } from '../../../src-renderer/state/accumulate-jobs.ts';

it('shows the newest job first, although the clock was set back before it', async () => {
  async function* changes() {
    yield { view: { jobs: [{ id: 1, submittedAt: 9_000 }], gone: [] } } as never;
    yield { view: { jobs: [{ id: 2, submittedAt: 1_000 }], gone: [] } } as never;
  }
  const lists = [];
  for await (const { view } of accumulateJobs(changes())) lists.push(view.jobs.map(({ id }) => id));
  expect(lists).toEqual([[1], [2, 1]]);
});
