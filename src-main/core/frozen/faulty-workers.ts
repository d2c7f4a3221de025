/** The exclusion of workers below feature level 36, which holds no worker before others have completed five tasks. */
import type { NodeId, WallTime } from '../../../shared/domain/ids.ts';
import type { TaskState } from '../../../shared/domain/task.ts';
import { msgToStore } from '../../../shared/language/msg.ts';
import { nextRound } from '../tasks/attempts.ts';
import { traitsOf } from '../tasks/job-kinds.ts';
import type { MutableTask, WorkerResultCounts } from '../tasks/job.ts';
import type { MutableJob } from '../tasks/mutable-job.ts';
import { touchedTasksByIndex, moveTask } from '../tasks/job-record.ts';
import type { CountedResult, TaskRules } from '../tasks/task-rules.ts';
import { failedMin, isFaultyByRuleOf34 } from './suspect-workers.ts';

const failedStates: ReadonlySet<TaskState> = new Set<TaskState>(['failed', 'timed-out']);

/**
 * Counts how a task ended on a worker. Tasks that failed only on a faulty worker are requeued, since they are not to
 * blame.
 */
export function countResultOf34(job: MutableJob, { node, state, at }: CountedResult, rules: TaskRules): void {
  const isDone = state === 'succeeded';
  if (!isDone && !failedStates.has(state)) return;
  const suspects = [...job.tallies].filter(([, { done, failed }]) => done === 0 && failed >= failedMin - 1);
  const known = new Set(suspects.flatMap(([suspect]) => (isFaultyByRuleOf34(job, suspect) ? suspect : [])));
  const { done, failed }: WorkerResultCounts = job.tallies.get(node) ?? { done: 0, failed: 0 };
  job.tallies.set(node, { done: done + (isDone ? 1 : 0), failed: failed + (isDone ? 0 : 1) });
  for (const [suspect] of suspects)
    if ((suspect === node || !known.has(suspect)) && isFaultyByRuleOf34(job, suspect))
      requeueFailedOn(job, suspect, at, rules);
}

function requeueFailedOn(job: MutableJob, node: NodeId, at: WallTime, rules: TaskRules): void {
  // Message jobs are skipped because the messages of failed tasks are already back in their queue.
  if (job.spec.messages !== undefined || !traitsOf(job.spec).mayRepeat) return;
  for (const task of touchedTasksByIndex(job))
    if (failedStates.has(task.state) && failedOnlyOn(task, node)) {
      Object.assign(task, { failures: 0 }, nextRound(task, rules));
      task.reason = msgToStore('stored.failedOnFaultyWorker');
      moveTask(job, task, 'waiting', at);
    }
}

const failedOnlyOn = ({ avoided }: MutableTask, node: NodeId): boolean => avoided.length === 1 && avoided[0] === node;
