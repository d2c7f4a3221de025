import type { NodeId, WallTime } from '../../../shared/domain/ids.ts';
import type { Attempt, JobSpec } from '../../../shared/domain/task.ts';
import type { Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import { isFaultyByRuleOf34 } from '../frozen/suspect-workers.ts';
import { traitsOf } from './job-kinds.ts';
import { isOpen, type Job, type Task, type WorkerResultCounts, type WorkerStanding } from './job.ts';
import type { MutableJob } from './mutable-job.ts';

/** A worker is suspect once this many tasks have failed on it and none has succeeded. */
export const failedMin = 5;
/** The successes, or failures, on other workers that it takes to judge a suspect. */
const evidenceMin = 5;
/** A suspect is faulty if its failures are less likely than this: about five in a row, where one task in five fails. */
const chanceMax = 1 / 3_000;
const failuresWeighedMax = 64;

export const tallyOf = ({ tallies }: Partial<Pick<Job, 'tallies'>>, node: NodeId): WorkerResultCounts =>
  tallies?.get(node) ?? { done: 0, failed: 0 };

export const isSuspect = ({ done, failed }: WorkerResultCounts): boolean => done === 0 && failed >= failedMin;

/** Compares a suspect with the workers that have completed a task. The rest may be broken as well. */
export function judgeSuspect({ tallies }: Job, suspect: WorkerResultCounts): 'faulty' | 'cleared' | 'open' {
  let done = 0;
  let failed = 0;
  for (const other of tallies.values())
    if (other.done > 0) {
      done = done + other.done;
      failed = failed + other.failed;
    }
  if (done < evidenceMin) return failed < evidenceMin ? 'open' : 'cleared';
  // Unlike `**`, multiplication rounds alike on all machines.
  let chance = 1;
  for (let left = Math.min(suspect.failed, failuresWeighedMax); left > 0; left--) chance *= failed / (done + failed);
  return chance < chanceMax ? 'faulty' : 'cleared';
}

/** Returns why a worker's failures keep it from getting tasks of the job; null if they do not. */
export function whyWorkerIsFaulty(job: Partial<Pick<Job, 'tallies'>>, node: NodeId): Text | null {
  const { failed, failedAt, standing } = tallyOf(job, node);
  if (standing === 'held') return msg('placement.heldAfterFailures', { failed });
  const isExcluded = standing === 'excluded' || (failedAt === undefined && isFaultyByRuleOf34(job, node));
  return isExcluded ? msg('placement.excludedAfterFailures', { failed }) : null;
}

/** The task's last attempt, if it failed in a way that may be due to the task or to the machine. */
export function failureOf(spec: JobSpec, { attempts }: Task): Attempt | null {
  const last = attempts.at(-1);
  if ((last?.state !== 'failed' && last?.state !== 'timed-out') || attempts.some(isOpen)) return null;
  const { outcome } = last;
  if (outcome?.type !== 'broken' || outcome.inSetup === true) return last;
  // A task that has exceeded its own `--memory` would do so anywhere.
  return outcome.retryable || outcome.fitsNowhere === true || spec.memoryBytes !== undefined ? null : last;
}

/** Whether a failed task may run again without a retry, should its machine be to blame. */
export function mayRepeat(spec: JobSpec, task: Task): boolean {
  const outcome = failureOf(spec, task)?.outcome;
  if (!outcome || spec.eachMachine === true) return false;
  return traitsOf(spec).mayRepeat || (outcome.type === 'broken' && outcome.inSetup === true);
}

export function countResult(job: MutableJob, node: NodeId, hasSucceeded: boolean, at: WallTime): void {
  const tally = tallyOf(job, node);
  const { done, failed, failedAt = at } = tally;
  if (hasSucceeded) job.tallies.set(node, { done: done + 1, failed });
  // With `--each-machine`, nobody else could take over the task.
  else if (job.spec.eachMachine !== true)
    job.tallies.set(node, { ...tally, failed: failed + 1, failedAt: failed < failedMin ? at : failedAt });
}

/** An excluded worker is held when the last other one leaves. The wait for their return starts then. */
export function setStanding(job: MutableJob, node: NodeId, standing: WorkerStanding | undefined, at: WallTime): void {
  const tally = tallyOf(job, node);
  job.tallies.set(node, { ...tally, standing, ...(tally.standing === 'excluded' && { failedAt: at }) });
}

/** The worker that has all of the job's failures and no success, if others have succeeded or `--stop-after` stopped them. */
export function soleFailingWorker({ spec, tallies, counts, where }: Job): NodeId | null {
  const [first, second] = [...tallies].filter(([, { failed }]) => failed > 0);
  if (first === undefined || second !== undefined || first[1].done > 0) return null;
  const wereOthersStopped = spec.stopAfter !== undefined && counts.cancelled > 0 && where.size > 1;
  return tallies.size > 1 || wereOthersStopped ? first[0] : null;
}

/** An excluded worker that returns may have been repaired. It gets tasks until its next failure. */
export function readmitWorker(job: MutableJob, node: NodeId): void {
  if (job.endedAt === null && tallyOf(job, node).standing === 'excluded')
    job.tallies.set(node, { done: 0, failed: failedMin - 1 });
}
