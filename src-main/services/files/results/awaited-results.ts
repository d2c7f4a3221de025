import { defersLargeResults } from '../../../formats/earlier-policy.ts';
import { isDeferred } from '../../../../shared/domain/created-files.ts';
import type { JobId, NodeId } from '../../../../shared/domain/ids.ts';
import type { Attempt, JobSpec } from '../../../../shared/domain/task.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { tasksPerJobMax } from '../../../core/machine/limits.ts';
import { traitsOf } from '../../../core/tasks/job-kinds.ts';
import type { Task } from '../../../core/tasks/job.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { Replica } from '../../replica/replica.ts';
import { EarliestTimer } from '../../common/earliest-timer.ts';
import { retainedResultMsMax } from '../../common/retention-periods.ts';
import { succeeds } from '../../common/succeeds.ts';
import { decidingAttemptName } from './records/attempt-names.ts';
import { tasksWithResultsIn, type OwnJob } from './own-job.ts';
import { rejectResults } from './reject-results.ts';

/** Interval between checks whether results held by other machines can still arrive. */
const sweepMs = 15_000;

export interface AwaitedResultsOptions {
  readonly replica: Replica;
  readonly clock: Clock;
  readonly isRemoved?: (node: NodeId) => boolean;
  /** Whether a reachable machine keeps results of the job, such as those of a worker that has left. */
  readonly hasReachableCopies?: (job: JobId) => Promise<boolean>;
  /** Asks a worker to send its deferred results of a job. Throws if it is unreachable. */
  readonly requestDeferred: (worker: NodeId, job: JobId, signal: AbortSignal) => Promise<unknown>;
  readonly changed: () => void;
}

/** Whether a task runs again if its results are lost with their machine. Otherwise it fails. */
export const rerunsLostResults = (spec: JobSpec): boolean => traitsOf(spec).mayRepeat && spec.messages === undefined;

/** The parts of `DeliveryLoop` that are needed here. */
interface Delivery {
  readonly jobs: ReadonlyMap<JobId, OwnJob>;
  readonly stopping: AbortSignal;
  readonly track: (job: JobId, work: Promise<void>) => void;
  readonly markLost: (job: OwnJob, attempt: string) => void;
}

/** Looks after results that are still on their workers: asks for large ones, and gives up those that can no longer arrive. */
export class AwaitedResults {
  readonly #options: AwaitedResultsOptions;
  readonly #delivery: Delivery;
  readonly #timer: EarliestTimer;

  constructor(options: AwaitedResultsOptions, delivery: Delivery) {
    this.#options = options;
    this.#delivery = delivery;
    this.#timer = new EarliestTimer(options.clock, () => void this.#sweep());
  }

  /** The checks then go on as long as any results are awaited. */
  checkSoon(): void {
    this.#timer.within(sweepMs);
  }

  stop(): void {
    this.#timer.stop();
  }

  /** Asks the workers for results that they hold back for their size. Most jobs want those like any others. */
  async requestLarge(job: OwnJob): Promise<void> {
    if (defersLargeResults(job.record)) return;
    const large = this.#awaitedTasks(job).filter(({ outputs }) => isDeferred(job.spec, outputs));
    const workers = new Set(large.flatMap(({ attempts }) => attempts.at(-1)?.node ?? []));
    const { requestDeferred } = this.#options;
    // A worker that does not answer is asked again by the next sweep.
    await Promise.all([...workers].map((worker) => succeeds(requestDeferred(worker, job.id, this.#delivery.stopping))));
  }

  async #sweep(): Promise<void> {
    for (const [id, job] of this.#delivery.jobs) {
      if (job.stateMachine.results.count('awaited') === 0) continue;
      this.checkSoon();
      this.#delivery.track(id, this.requestLarge(job));
      if (this.#lostTasks(job).length === 0 || (await this.#options.hasReachableCopies?.(id)) === true) continue;
      // Results may have arrived during that request.
      const lost = this.#lostTasks(job);
      if (lost.length > 0) this.#rerunOrFail(job, lost);
    }
  }

  #awaitedTasks(job: OwnJob): readonly Task[] {
    return [...tasksWithResultsIn(job, this.#options.replica.state().tasks, ['awaited'])];
  }

  /** The tasks whose worker was removed, or whose retention period has passed. */
  #lostTasks(job: OwnJob): readonly Task[] {
    const { clock, isRemoved } = this.#options;
    const isLost = ({ node, endedAt }: Attempt): boolean =>
      isRemoved?.(node) === true || clock.wall() - (endedAt ?? 0) > retainedResultMsMax;
    return this.#awaitedTasks(job).filter(({ attempts }) => attempts.slice(-1).some(isLost));
  }

  #rerunOrFail(job: OwnJob, lost: readonly Task[]): void {
    const { replica, changed } = this.#options;
    // One command in the job log can name only this many tasks.
    const named = lost.slice(0, tasksPerJobMax);
    if (rerunsLostResults(job.spec)) {
      const indices = named.map(({ index }) => index);
      void replica.propose({ type: 'tasks-retried', job: job.id, indices, by: 'Skein' });
    } else {
      for (const task of lost) this.#delivery.markLost(job, decidingAttemptName(task));
      void succeeds(rejectResults(replica, job.id, named, msg('results.lostWithMachine')));
    }
    changed();
  }
}
