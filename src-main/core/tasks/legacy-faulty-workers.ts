/** The exclusion of workers below feature level 36, which holds no worker before others have completed five tasks. */
import type { NodeId, WallTime } from '../../../shared/domain/ids.ts';
import type { TaskState } from '../../../shared/domain/task.ts';
import { msgToStore } from '../../../shared/language/msg.ts';
import { nextRound } from './attempts.ts';
import { traitsOf } from './job-kinds.ts';
import type { Job, MutableTask, WorkerResultCounts } from './job.ts';
import type { MutableJob } from './mutable-job.ts';
import { touchedTasksByIndex, moveTask } from './job-record.ts';
import type { TaskRules } from './task-rules.ts';

/** A worker is suspect once this many tasks have failed on it and none has succeeded. */
const failedMin = 5;
/**
 * To confirm a suspect, other workers must have completed this many tasks, and `donePerFailed` times as many as they
 * failed.
 */
const doneMin = 5;
const donePerFailed = 4;

const failedStates: ReadonlySet<TaskState> = new Set<TaskState>(['failed', 'timed-out']);

/** Whether the worker fails tasks that others complete. */
export function isFaultyByLegacyRule({ tallies }: Partial<Pick<Job, 'tallies'>>, node: NodeId): boolean {
  const { done = 0, failed = 0 } = tallies?.get(node) ?? {};
  if (tallies === undefined || done > 0 || failed < failedMin) return false;
  const elsewhere = { done: 0, failed: 0 };
  for (const [other, counts] of tallies) {
    if (other === node) continue;
    elsewhere.done += counts.done;
    elsewhere.failed += counts.failed;
  }
  return elsewhere.done >= Math.max(doneMin, donePerFailed * elsewhere.failed);
}

interface EndedOnWorker {
  readonly node: NodeId;
  readonly state: TaskState;
  readonly at: WallTime;
  readonly rules: TaskRules;
}

/**
 * Counts how a task ended on a worker. Tasks that failed only on a faulty worker are requeued, since they are not to
 * blame.
 */
export function recordLegacyResult(job: MutableJob, { node, state, at, rules }: EndedOnWorker): void {
  const isDone = state === 'succeeded';
  if (!isDone && !failedStates.has(state)) return;
  const suspects = [...job.tallies].filter(([, { done, failed }]) => done === 0 && failed >= failedMin - 1);
  const known = new Set(suspects.flatMap(([suspect]) => (isFaultyByLegacyRule(job, suspect) ? suspect : [])));
  const { done, failed }: WorkerResultCounts = job.tallies.get(node) ?? { done: 0, failed: 0 };
  job.tallies.set(node, { done: done + (isDone ? 1 : 0), failed: failed + (isDone ? 0 : 1) });
  for (const [suspect] of suspects)
    if ((suspect === node || !known.has(suspect)) && isFaultyByLegacyRule(job, suspect))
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
