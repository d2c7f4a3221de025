import type { JobId, NodeId } from '../../../shared/domain/ids.ts';
import { FailureError } from '../../../shared/domain/failure.ts';
import type { Instant } from '../../core/machine/time.ts';
import { awaitedEnd } from '../../core/tasks/following.ts';
import { whyHeldBack, type Job } from '../../core/tasks/job.ts';
import { isFreeFor, whyNot } from '../../core/tasks/placement.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Logger } from '../../ports/logger.ts';
import type { Jobs } from '../jobs/jobs.ts';
import { asFirstWaiting, workersFor } from '../jobs/views/jobs-view.ts';
import type { Replica } from '../log/replica.ts';
import type { Waker } from './waker.ts';

const lookMs = 10_000;
/** So long every machine that is awake and could run a job has been full before another is woken for it. */
const fullMs = 5 * 60_000;

export interface WakeWatchDependencies {
  readonly self: NodeId;
  readonly replica: Replica;
  readonly jobs: Jobs;
  readonly waker: Pick<Waker, 'sleepers' | 'mayCall' | 'wake'>;
}

export interface WakeWatchOptions {
  readonly peer: () => WakeWatchDependencies;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Has machines woken that work waits for. The writer of a job's log looks after it. */
export class WakeWatch {
  readonly #options: WakeWatchOptions;
  /** Since when a job waits for room on machines that are awake. */
  #full = new Map<JobId, Instant>();
  #cancelLook = (): void => undefined;

  constructor(options: WakeWatchOptions) {
    this.#options = options;
  }

  start(): void {
    this.#cancelLook = this.#options.clock.setTimer(lookMs, () => {
      void this.#look();
      this.start();
    });
  }

  stop(): void {
    this.#cancelLook();
  }

  /** One machine at a time: the next look sees whether that was enough. */
  async #look(): Promise<void> {
    const { waker } = this.#options.peer();
    const wanted = waker.sleepers().length === 0 ? null : this.#wanted();
    if (wanted === null) return;
    try {
      await waker.wake(wanted);
    } catch (error) {
      if (!(error instanceof FailureError)) throw error;
      this.#options.logger.debug('a machine that work waits for was not woken', { reason: error.failure.message });
    }
  }

  #wanted(): NodeId | null {
    const { peer: current, clock } = this.#options;
    const peer = current();
    const full = new Map<JobId, Instant>();
    let wanted: NodeId | null = null;
    for (const job of peer.replica.state().tasks.jobs()) {
      if (!isOurs(peer, job) || !mayBegin(peer, job)) continue;
      const asking = asFirstWaiting(peer, job);
      const able = workersFor(peer, job).filter((worker) => whyNot(asking, worker) === null);
      const { tasks } = peer.replica.state();
      if (able.some((worker) => isFreeFor(job, worker, tasks.takenOn(worker.node)))) continue;
      const since = this.#full.get(job.id) ?? clock.now();
      full.set(job.id, since);
      if (able.length > 0 && clock.now() - since < fullMs) continue;
      const sleeper = peer.waker
        .sleepers()
        .find((worker) => whyNot(asking, worker) === null && peer.waker.mayCall(worker.node));
      wanted ??= sleeper?.node ?? null;
    }
    this.#full = full;
    return wanted;
  }
}

const isOurs = (peer: WakeWatchDependencies, job: Job): boolean => peer.jobs.view.assigners(job)?.writer === peer.self;

function mayBegin(peer: WakeWatchDependencies, job: Job): boolean {
  const { tasks, locks } = peer.replica.state();
  const { lock } = job.spec;
  if (job.counts.waiting === 0 || whyHeldBack(job) !== null || awaitedEnd(tasks, job.spec) !== null) return false;
  return lock === null || (locks.isFree(lock) && tasks.attemptsUnder(lock) === 0);
}
