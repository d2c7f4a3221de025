import type { Text } from '../../../../shared/language/message.ts';
import type { JobDelivery } from '../../../core/delivery/job-delivery.ts';
import type { priorityOf, Task } from '../../../core/tasks/job.ts';
import { isLongJob } from '../../../core/tasks/long-jobs.ts';
import type { ResultsJob } from './result-placer.ts';
import type { SubmissionHistory } from './submission-records.ts';

export interface DeliveryProblem {
  readonly reason: Text;
  readonly hint: Text;
}

/** A job of this machine that returns files. The states of its results are in `machine` and nowhere else. */
export interface OwnJob extends Omit<ResultsJob, 'record'> {
  readonly machine: JobDelivery<DeliveryProblem>;
  record: SubmissionHistory | null;
  /** Why this machine accepts no further results of the job; empty if it does. */
  waits: Text;
  /** The job's progress when it was last compared with the log. */
  caughtUpTo?: string;
  /** The progress at which its changes were last settled. */
  settling?: string | undefined;
  /** Tells a user's hold from a change of priority, which repeats the current hold. */
  priority: ReturnType<typeof priorityOf>;
}

export const hasRecord = (job: OwnJob): job is OwnJob & ResultsJob => job.record !== null;

/** Whether the log promises results of a finished task. It has no result lists of long jobs. */
export const isExpected = (job: OwnJob, { outputs, state }: Task): boolean =>
  outputs !== null || (isLongJob(job) && state === 'succeeded');

/** Whether an attempt's results may have arrived before the job's record was lost, as when the home was restored from a backup. */
export const isForgotten = ({ record }: OwnJob, name: string): boolean =>
  record === null || (record.isRecovered === true && !record.received.has(name));
