import type { JobSpec } from '../../../shared/domain/task.ts';
import { tasksPerJobMax } from '../machine/limits.ts';
import type { Job } from './job.ts';

/** Failed or repeated attempts allowed in a long job. Each costs as much memory as a full task record. */
export const longJobFailuresMax = 100_000;

/**
 * Whether the job has more than `tasksPerJobMax` tasks. Such a job retains little about tasks that simply succeeded
 * (`packed-tasks.ts`).
 */
export const isLongJob = ({ taskCount }: Pick<Job, 'taskCount'>): boolean => taskCount > tasksPerJobMax;

/** Whether a job uses only features that long jobs support. */
export const mayBeLongJob = ({ assign, messages, eachMachine }: JobSpec): boolean =>
  assign === undefined && messages === undefined && eachMachine !== true;

/** Whether so many attempts of a long job failed or were repeated that the rest is cancelled. */
export const exceedsFailureLimit = (job: Pick<Job, 'taskCount' | 'counts' | 'extraAttempts'>): boolean =>
  isLongJob(job) && job.counts.failed + job.counts['timed-out'] + job.extraAttempts >= longJobFailuresMax;
