import type { Frame } from '../../shared/contract/common-schemas.ts';
import type { Job, JobChanges } from '../../shared/contract/job-views.ts';
import { newestFirst } from '../../shared/domain/job-order.ts';

/**
 * Turns a stream of job changes into the whole list after each change, newest first. Unchanged jobs keep their object
 * identity.
 */
export async function* accumulateJobs(
  changes: AsyncIterable<Frame<JobChanges>>,
): AsyncGenerator<Frame<{ jobs: readonly Job[] }>> {
  const jobsById = new Map<number, Job>();
  for await (const { view, ...frame } of changes) {
    for (const id of view.gone) jobsById.delete(id);
    for (const job of view.jobs) jobsById.set(job.id, job);
    const jobs = newestFirst([...jobsById.values()], ({ submittedAt }) => submittedAt);
    yield { ...frame, view: { jobs } };
  }
}
