import type { WallTime } from '../../../shared/domain/ids.ts';
import { nextRound } from './attempts.ts';
import type { TaskCommand } from './commands.ts';
import { moveTask, taskOf, touchTask } from './job-record.ts';
import { decidingNumber } from './job.ts';
import type { MutableJob } from './mutable-job.ts';
import type { TaskRules } from './task-rules.ts';

export type Rejection = Extract<TaskCommand, { type: 'results-rejected' }>;

/** Returns how many tasks it failed. Each attempt stays a success and its task enters a new round, so that a merge prefers the failure. */
export function failRejected(job: MutableJob, { attempts, reason }: Rejection, rules: TaskRules, at: WallTime): number {
  const before = job.counts.failed;
  for (const { index, attempt } of attempts) {
    const known = taskOf(job, index);
    if (known?.state !== 'succeeded' || decidingNumber(known) !== attempt) continue;
    job.endedAt = null;
    const task = Object.assign(touchTask(job, index), { outputs: null, reason }, nextRound(known, rules));
    moveTask(job, task, 'failed', at);
  }
  return job.counts.failed - before;
}
