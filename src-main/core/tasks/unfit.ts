import type { NodeId, WallTime } from '../../../shared/domain/ids.ts';
import type { TaskState } from '../../../shared/domain/task.ts';
import { nextRound } from './attempts.ts';
import type { Job, MutableTask, Tally } from './job.ts';
import type { MutableJob } from './mutable-job.ts';
import { inOrder, moveTask } from './job-record.ts';
import type { Rules } from './rules.ts';

/** So many tasks have to fail on a machine, and none to succeed, */
const failedMin = 5;
/** while others do as many, and fail few of theirs. */
const doneMin = 5;
const donePerFailed = 4;

const failedStates: ReadonlySet<TaskState> = new Set<TaskState>(['failed', 'timed-out']);

/**
 * Why a machine is left out of a job: it fails what others can do. Null while it does not, and again when its tasks turn out to fail
 * elsewhere, too.
 */
export function whyUnfit({ tallies }: Partial<Pick<Job, 'tallies'>>, node: NodeId): string | null {
  const { done = 0, failed = 0 } = tallies?.get(node) ?? {};
  if (tallies === undefined || done > 0 || failed < failedMin) return null;
  const elsewhere = { done: 0, failed: 0 };
  for (const [other, tally] of tallies) {
    if (other === node) continue;
    elsewhere.done += tally.done;
    elsewhere.failed += tally.failed;
  }
  return elsewhere.done < Math.max(doneMin, donePerFailed * elsewhere.failed)
    ? null
    : `${failed} tasks of this job failed there, and others can do them`;
}

interface Ended {
  readonly node: NodeId;
  readonly state: TaskState;
  readonly at: WallTime;
  readonly rules: Rules;
}

/** Counts how a task ended. What failed on an unfit machine alone waits for another: the task is not to blame. */
export function learnFrom(job: MutableJob, { node, state, at, rules }: Ended): void {
  const isDone = state === 'succeeded';
  if (!isDone && !failedStates.has(state)) return;
  const suspects = [...job.tallies].filter(([, { done, failed }]) => done === 0 && failed >= failedMin - 1);
  const known = new Set(suspects.flatMap(([suspect]) => (whyUnfit(job, suspect) === null ? [] : suspect)));
  const { done, failed }: Tally = job.tallies.get(node) ?? { done: 0, failed: 0 };
  job.tallies.set(node, { done: done + (isDone ? 1 : 0), failed: failed + (isDone ? 0 : 1) });
  for (const [suspect] of suspects)
    if ((suspect === node || !known.has(suspect)) && whyUnfit(job, suspect) !== null)
      tryElsewhere(job, suspect, at, rules);
}

function tryElsewhere(job: MutableJob, node: NodeId, at: WallTime, rules: Rules): void {
  // Messages of failed tasks are in the queue again.
  if (job.spec.messages !== undefined || job.spec.once === true) return;
  for (const task of rules.byIndex ? inOrder(job) : job.touched.values())
    if (failedStates.has(task.state) && failedOnlyOn(task, node)) {
      Object.assign(task, { failures: 0 }, nextRound(task, rules));
      task.reason = 'failed on a machine that fails what others can do; waits for another';
      moveTask(job, task, 'waiting', at);
    }
}

const failedOnlyOn = ({ avoided }: MutableTask, node: NodeId): boolean => avoided.length === 1 && avoided[0] === node;
