/** Where the queue message of a task of `--each-message` is, once that task has ended without success. */
import { finalTaskStates } from '../../../shared/domain/task.ts';
import { taskOf } from './job-record.ts';
import type { MutableJob } from './mutable-job.ts';

export interface UnprocessedMessages {
  /** The tasks whose messages went back to the queue. Running one again would process its message twice. */
  readonly returned: readonly number[];
  /** The tasks whose results were rejected after their success had completed the message. Only their standard input still has it. */
  readonly kept: readonly number[];
}

/** Sorts the unsuccessful ones among these tasks; null stands for all of the job's. */
export function unprocessedMessages(job: MutableJob, indices: readonly number[] | null): UnprocessedMessages {
  const returned: number[] = [];
  const kept: number[] = [];
  for (const index of indices ?? Array.from({ length: job.taskCount }, (_, at) => at)) {
    const task = taskOf(job, index);
    if (task === null || task.state === 'succeeded' || !finalTaskStates.has(task.state)) continue;
    // Only a rejection takes such a task out of its first round.
    (task.round === undefined ? returned : kept).push(index);
  }
  return { returned, kept };
}
