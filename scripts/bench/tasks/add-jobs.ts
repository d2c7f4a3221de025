import type { SkeinClient } from '../../../shared/contract/client.ts';
import { until } from '../../swarm/node-process.ts';
import { logProgress } from '../measure.ts';

const submittedAtOnce = 20;

/** Submits jobs of one task each. Either all succeed, or the first few take every slot and the others wait. */
export async function addJobs(
  api: SkeinClient,
  cwd: string,
  count: number,
  state: 'succeeded' | 'waiting',
): Promise<void> {
  const argv = state === 'succeeded' ? ['true'] : ['sleep', '3600'];
  for (let submitted = 0; submitted < count; submitted += submittedAtOnce) {
    const length = Math.min(submittedAtOnce, count - submitted);
    await Promise.all(Array.from({ length }, () => api.tasks.submit({ argv, cwd })));
  }
  logProgress(`bench: ${count} jobs submitted`);
  if (state === 'waiting') return;
  await until('the jobs to succeed', 120_000, async () => {
    const { view } = await api.tasks.list();
    return view.jobs.every((job) => job.state === state) ? true : null;
  });
}
