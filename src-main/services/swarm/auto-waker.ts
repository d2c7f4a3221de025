import type { JobId, NodeId } from '../../../shared/domain/ids.ts';
import { FailureError } from '../../../shared/domain/failure.ts';
import type { Instant } from '../../core/machine/time.ts';
import { lockBlockerIn } from '../../core/state-machine/state.ts';
import { describeUnmetDependencies } from '../../core/tasks/job-dependencies.ts';
import { whyHeldBack, type Job } from '../../core/tasks/job.ts';
import { hasCapacityFor, whyIneligible } from '../../core/tasks/placement.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Logger } from '../../ports/logger.ts';
import type { JobManager } from '../jobs/assign/job-manager.ts';
import { narrowToFirstWaitingTask, workersFor } from '../jobs/views/jobs-view.ts';
import type { Replica } from '../replica/replica.ts';
import type { Waker } from './waker.ts';

const pollMs = 10_000;
/** How long all awake machines that could run a job must have been full before another is woken for it. */
const saturatedMs = 5 * 60_000;

export interface WakeWatchDependencies {
  readonly self: NodeId;
  readonly replica: Replica;
  readonly jobs: JobManager;
  readonly waker: Pick<Waker, 'sleepers' | 'mayAutoWake' | 'wake'>;
}

export interface AutoWakerOptions {
  readonly peer: () => WakeWatchDependencies;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Wakes sleeping machines for which work is waiting. For each job, the writer of its job log does this. */
export class AutoWaker {
  readonly #options: AutoWakerOptions;
  /** Since when each job has been waiting for capacity on the machines that are awake. */
  #starvedSince = new Map<JobId, Instant>();
  #cancelPoll = (): void => undefined;

  constructor(options: AutoWakerOptions) {
    this.#options = options;
  }

  start(): void {
    this.#cancelPoll = this.#options.clock.setTimer(pollMs, () => {
      void this.#poll();
      this.start();
    });
  }

  stop(): void {
    this.#cancelPoll();
  }

  /** Wakes one machine at a time; the next poll shows whether that was enough. */
  async #poll(): Promise<void> {
    const { waker } = this.#options.peer();
    const wanted = waker.sleepers().length === 0 ? null : this.#chooseSleeper();
    if (wanted === null) return;
    try {
      await waker.wake(wanted);
    } catch (error) {
      if (!(error instanceof FailureError)) throw error;
      this.#options.logger.debug('could not wake a machine that a job is waiting for', {
        reason: error.failure.message,
      });
    }
  }

  #chooseSleeper(): NodeId | null {
    const { peer: current, clock } = this.#options;
    const peer = current();
    const starvedSince = new Map<JobId, Instant>();
    let wanted: NodeId | null = null;
    for (const job of peer.replica.state().tasks.jobs()) {
      if (!isOurs(peer, job) || !isRunnable(peer, job)) continue;
      const asking = narrowToFirstWaitingTask(peer, job);
      const eligible = workersFor(peer, job).filter((worker) => whyIneligible(asking, worker) === null);
      const { tasks } = peer.replica.state();
      if (eligible.some((worker) => hasCapacityFor(job, worker, tasks.takenOn(worker.node)))) continue;
      const since = this.#starvedSince.get(job.id) ?? clock.now();
      starvedSince.set(job.id, since);
      if (eligible.length > 0 && clock.now() - since < saturatedMs) continue;
      const sleeper = peer.waker
        .sleepers()
        .find((worker) => whyIneligible(asking, worker) === null && peer.waker.mayAutoWake(worker.node));
      wanted ??= sleeper?.node ?? null;
    }
    this.#starvedSince = starvedSince;
    return wanted;
  }
}

const isOurs = (peer: WakeWatchDependencies, job: Job): boolean => peer.jobs.view.assigners(job)?.writer === peer.self;

function isRunnable(peer: WakeWatchDependencies, job: Job): boolean {
  const { tasks, locks } = peer.replica.state();
  const { lock } = job.spec;
  if (job.counts.waiting === 0 || whyHeldBack(job) !== null || describeUnmetDependencies(tasks, job.spec) !== null)
    return false;
  return lock === null || (lockBlockerIn({ locks }, job) === null && tasks.attemptsUnder(lock) === 0);
}
