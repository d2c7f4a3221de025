import { afterOf, afterWords, type AfterJob } from '../../../shared/domain/after-jobs.ts';
import type { JobId } from '../../../shared/domain/ids.ts';
import type { JobSpec } from '../../../shared/domain/task.ts';
import type { Job } from './job.ts';

interface Jobs {
  job(id: JobId): Job | null;
}

export const followedJobs = ({ after = [] }: JobSpec): readonly AfterJob[] =>
  after.flatMap((text) => afterOf(text) ?? []);

/** A job that is gone has ended as it should: else whatever was to follow it would have been cancelled then. */
function hasCome(jobs: Jobs, { job: id, end }: AfterJob): boolean {
  const job = jobs.job(id);
  if (job === null) return true;
  return job.endedAt !== null && (end === 'ended' || (end === 'succeeded') === (job.state === 'succeeded'));
}

/** What a job still waits for, in words; null when its tasks may begin. */
export function awaitedEnd(jobs: Jobs, spec: JobSpec): string | null {
  const missing = followedJobs(spec).filter((each) => !hasCome(jobs, each));
  return missing.length === 0 ? null : `until ${missing.map(afterWords).join(' and ')}`;
}

/** The job that ended otherwise than another was to follow it; null while that may still begin. */
export function missedEnd(jobs: Jobs, spec: JobSpec): Job | null {
  for (const each of followedJobs(spec)) {
    const job = jobs.job(each.job);
    if (job !== null && job.endedAt !== null && !hasCome(jobs, each)) return job;
  }
  return null;
}

export const missedReason = ({ id, state }: Job): string =>
  `it was to follow job ${id}, which has ${state === 'succeeded' ? 'succeeded' : 'not succeeded'}`;
