/** The per-job state that `result-delivery.ts`, `delivery-loop.ts`, `delivery-io.ts` and `delivery-view.ts` share. */
import type { Text } from '../../../../shared/language/message.ts';
import type { JobDelivery } from '../../../core/delivery/job-delivery.ts';
import type { ResultLocation } from '../../../core/delivery/messages.ts';
import type { ResultState } from '../../../core/delivery/result-states.ts';
import type { Job, priorityOf, Task } from '../../../core/tasks/job.ts';
import { isLongJob } from '../../../core/tasks/long-jobs.ts';
import type { TaskTableView } from '../../../core/tasks/task-table.ts';
import { decidingAttemptName, deliveredStates, taskEndedBy } from './records/attempt-names.ts';
import type { ResultsJob } from './placing/results-job.ts';
import type { SubmissionHistory } from './records/submission-history.ts';

/** `unnoticedTasks` compares a job with more tasks than this with the log only once the job has ended. */
const comparedTasksMax = 10_000;

export interface DeliveryProblem {
  readonly reason: Text;
  readonly hint: Text;
}

/** A job that this machine has submitted and that returns files. Only `stateMachine` has the states of its results. */
export interface OwnJob extends Omit<ResultsJob, 'record'> {
  readonly stateMachine: JobDelivery<DeliveryProblem>;
  /** Null until the record has been read, and if it is lost. */
  record: SubmissionHistory | null;
  /** Why this machine accepts no further results of the job; empty if it does. */
  waitReason: Text;
  /** The job's `arrivalsOf` when it last had no `unnoticedTasks`. */
  caughtUpTo?: string;
  /** The job's progress (see `progressOf`) when the current settlement started, so that it does not start twice. */
  settlingAt?: string | undefined;
  /** How many of the record's `unsettledTasks` have been settled before the job's end. */
  settledTasks?: number;
  /**
   * The last known priority. A change of priority repeats the job's current hold, and must not count as a hold by the
   * user.
   */
  priority: ReturnType<typeof priorityOf>;
}

export const hasRecord = (job: OwnJob): job is OwnJob & ResultsJob => job.record !== null;

/**
 * Whether the log says that a finished task has results. It has no result lists for long jobs, so there every success
 * counts.
 */
export const isExpected = (job: OwnJob, { outputs, state }: Task): boolean =>
  outputs !== null || (isLongJob(job) && state === 'succeeded');

/** Whether an attempt's results may have arrived before the job's record was lost, as when the home was restored from a backup. */
export const isForgotten = ({ record }: OwnJob, name: string): boolean =>
  record === null || (record.isRecovered === true && !record.received.has(name));

/** Changes whenever a task of the job ends, or its results arrive. */
export const arrivalsOf = ({ record }: OwnJob, { counts }: Job): string =>
  [record?.received.size, ...deliveredStates.map((state) => counts[state])].join();

/**
 * The tasks that have ended in the log's state, but whose events have not arrived yet because events wait for the journal. In
 * between, such a task must not appear to have ended with nothing left to deliver.
 */
export function unnoticedTasks(job: OwnJob, tasks: TaskTableView): readonly Task[] {
  const { id, record, stateMachine } = job;
  const loggedJob = tasks.job(id);
  if (record === null || record.waiting.size === 0 || loggedJob === null) return [];
  if (loggedJob.endedAt === null && job.taskCount > comparedTasksMax) return [];
  if (job.caughtUpTo === arrivalsOf(job, loggedJob)) return [];
  const names = [...record.waiting.names()].filter((name) => stateMachine.results.is(name, undefined));
  return names.flatMap((name) => taskEndedBy(tasks, id, name) ?? []);
}

/** The ended tasks whose results are in one of these states. */
export function* tasksWithResultsIn(
  job: OwnJob | undefined,
  tasks: TaskTableView,
  states: readonly ResultState[],
): Generator<Task, undefined> {
  if (job === undefined) return;
  for (const name of job.stateMachine.results.names(...states)) {
    const task = taskEndedBy(tasks, job.id, name);
    if (task !== null) yield task;
  }
}

/** Where a long job's undelivered results are. Its tasks are unpacked, block by block, only if the record may lack some of them. */
export function* undeliveredOfLongJob(
  { record }: OwnJob,
  { id, counts, extraAttempts }: Job,
  tasks: TaskTableView,
): Generator<{ readonly name: string; readonly location: ResultLocation }, undefined> {
  if (record === null) return;
  const { received, waiting } = record;
  const endedAttempts = counts.succeeded + counts.failed + counts['timed-out'] + extraAttempts;
  if (received.size < endedAttempts)
    for (const portion of tasks.begunTasks(id))
      for (const task of portion.tasks())
        if (task.state === 'succeeded' && !received.has(decidingAttemptName(task)))
          yield { name: decidingAttemptName(task), location: { at: 'worker' } };
  for (const name of waiting.names())
    if (taskEndedBy(tasks, id, name) !== null) yield { name, location: { at: 'home', bytes: 0 } };
}
