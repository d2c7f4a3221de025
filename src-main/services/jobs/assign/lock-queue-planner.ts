import { backoffMs } from '../../../../shared/domain/backoff.ts';
import type { JobId } from '../../../../shared/domain/ids.ts';
import { acceptsJobWaiter, isJobFirst, lockBlockerOf } from '../../../core/locks/job-waiters.ts';
import type { Lock } from '../../../core/locks/records.ts';
import type { CommandOf } from '../../../core/state-machine/command.ts';
import type { SwarmStateView } from '../../../core/state-machine/state.ts';
import { assignmentWaitMs } from '../../../core/tasks/fairness/lock-wait.ts';
import { isTaskAllowedOn, liveCount } from '../../../core/tasks/job.ts';
import type { MutableJob } from '../../../core/tasks/mutable-job.ts';
import {
  eligibleFor,
  hasCapacityFor,
  schedulableJobs,
  type PlacementView,
  type Worker,
} from '../../../core/tasks/placement.ts';

/** How long a lock is kept for an assigned task. Doubles whenever that was too short, so that slow inputs get through. */
const startWaitMs = 15_000;
/** How long a job stays out of the queue after a missed turn. */
const rejoin = { firstMs: assignmentWaitMs, longestMs: 60_000 };
const resendMs = 1_000;

interface JobTimers {
  /** Since when the lock has been kept for the job. */
  turnSince: number | null;
  /** Since when the job has lacked capacity while no writer had the lock. */
  fullSince: number | null;
  /** When the job last left the queue without having used its turn. */
  missedAt: number | null;
  missedTurns: number;
  startWaitMs: number;
  /** The last proposal to join or leave the queue, until it has taken effect. */
  proposed: { readonly queued: boolean; readonly at: number } | null;
}

interface Candidate {
  readonly job: MutableJob;
  readonly lock: Lock;
  readonly hasCapacity: boolean;
}

/**
 * Decides on the coordinator which jobs are in their locks' wait queues: those that can run. The positions are
 * replicated, and a new coordinator only restarts the timers.
 */
export class LockQueuePlanner {
  readonly #timers = new Map<JobId, JobTimers>();

  /** Called while this machine is not the coordinator. */
  reset(): void {
    this.#timers.clear();
  }

  /** Returns the changes to propose. `state` is that of the consensus log. */
  plan(state: SwarmStateView, placement: () => PlacementView, now: number): readonly CommandOf<'job-lock-queued'>[] {
    const inQueue = new Set(state.locks.queuedJobs());
    const schedulable = new Set(schedulableJobs(state).flatMap(({ id, spec }) => (spec.lock === null ? [] : id)));
    for (const id of this.#timers.keys())
      if (!inQueue.has(id) && state.tasks.job(id)?.endedAt !== null) this.#timers.delete(id);
    if (inQueue.size + schedulable.size === 0) return [];

    const view = placement();
    return [...new Set([...inQueue, ...schedulable])].flatMap((id) => {
      const timers = this.#timersOf(id);
      const isQueued = inQueue.has(id);
      if (!isQueued) {
        timers.turnSince = null;
        timers.fullSince = null;
      }
      const candidate = candidateOf(state, view, id, schedulable.has(id));
      const belongsInQueue = isQueued ? mayStay : mayJoin;
      const queued = candidate !== null && belongsInQueue(candidate, timers, now);
      if (queued === isQueued) {
        timers.proposed = null;
        return [];
      }

      const wasJustProposed = timers.proposed?.queued === queued && now - timers.proposed.at < resendMs;
      if (wasJustProposed) return [];
      timers.proposed = { queued, at: now };
      return { type: 'job-lock-queued', job: id, queued };
    });
  }

  #timersOf(id: JobId): JobTimers {
    const timers = this.#timers.get(id) ?? {
      turnSince: null,
      fullSince: null,
      missedAt: null,
      missedTurns: 0,
      startWaitMs,
      proposed: null,
    };
    this.#timers.set(id, timers);
    return timers;
  }
}

/**
 * Returns what decides a job's place in its lock's queue. Null if the job could not run even with the lock and a free slot,
 * or if the lock is free: the job then enters the queue when its task is assigned.
 */
function candidateOf(state: SwarmStateView, view: PlacementView, id: JobId, isSchedulable: boolean): Candidate | null {
  const job = state.tasks.record(id);
  const lock = job === undefined || job.spec.lock === null ? null : state.locks.get(job.spec.lock);
  if (job === undefined || lock === null || state.locks.isFree(lock.name)) return null;
  if (liveCount(job.counts) > 0) return { job, lock, hasCapacity: true };
  const workers = isSchedulable ? workersForNextTask(view, job) : [];
  if (workers.length === 0) return null;
  const hasCapacity =
    view.tasks.attemptsUnder(lock.name) === 0 &&
    workers.some((worker) => hasCapacityFor(job, worker, view.tasks.takenOn(worker.node)));
  return { job, lock, hasCapacity };
}

/** The workers that may run the job's next task. With `eachMachine`, every waiting task counts. */
function workersForNextTask(view: PlacementView, job: MutableJob): readonly Worker[] {
  const tasks = view.candidates(job);
  const indices: number[] = [];
  for (let next = tasks.next(); next.done !== true; next = tasks.next()) {
    indices.push(next.value.index);
    if (job.spec.eachMachine !== true) break;
  }
  return eligibleFor(view, job)
    .map(({ worker }) => worker)
    .filter(({ node }) => indices.some((index) => isTaskAllowedOn(job.spec, index, node)));
}

/** Whether a job that is not in the queue should join it. Updates `timers`. */
function mayJoin({ job, lock, hasCapacity }: Candidate, timers: JobTimers, now: number): boolean {
  if (liveCount(job.counts) > 0) {
    timers.missedTurns = 0;
    timers.missedAt = null;
    return false;
  }
  const rejoinAfterMs = hasCapacity ? backoffMs(rejoin, timers.missedTurns) : rejoin.longestMs;
  if (timers.missedAt !== null && now - timers.missedAt < rejoinAfterMs) return false;
  timers.missedAt = null;
  return acceptsJobWaiter(lock);
}

/** Whether a job should keep its place in the queue. It loses it when it delays others for too long. Updates `timers`. */
function mayStay({ job, lock, hasCapacity }: Candidate, timers: JobTimers, now: number): boolean {
  if (timers.proposed?.queued === false) return false;
  const holders = [...lock.holders, ...lock.delays.map(({ holder }) => holder)];
  const hasWriter = holders.some(({ mode }) => mode.type === 'exclusive');
  // This timer runs for all jobs in the queue at once, so that several of them delay others no longer than one does.
  timers.fullSince = hasCapacity || hasWriter ? null : (timers.fullSince ?? now);
  timers.turnSince = lockBlockerOf(lock, job.id) === null ? (timers.turnSince ?? now) : null;
  const isAssigned = liveCount(job.counts) > 0;
  const waitedMs = now - Math.min(timers.turnSince ?? now, timers.fullSince ?? now);
  const allowedMs = isAssigned ? timers.startWaitMs : assignmentWaitMs;
  if (!isJobFirst(lock, job.id) || waitedMs < allowedMs) return true;

  if (isAssigned) timers.startWaitMs *= 2;
  timers.missedAt = now;
  timers.missedTurns += 1;
  return false;
}
