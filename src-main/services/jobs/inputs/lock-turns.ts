/**
 * What a worker and a submitter exchange while a task has its job's lock. The task gets its files as they are then, and the lock
 * passes on only when its changes are in the submitter's folder. So each holder builds on the work of the one before.
 */
import { fallbackOnFailure, FailureError } from '../../../../shared/domain/failure.ts';
import type { ContentHash, JobId, NodeId } from '../../../../shared/domain/ids.ts';
import { english } from '../../../../shared/language/message.ts';
import type { AttemptKey } from '../../../core/tasks/commands.ts';
import { findAttemptByKey, isOpen, type Job, type Task } from '../../../core/tasks/job.ts';
import type { ResponseOf } from '../../../formats/request-type.ts';
import { requests } from '../../../formats/requests.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { AttemptWork } from '../../common/attempt-work.ts';
import { withBackoff } from '../../common/backoff.ts';
import type { PeerRpc } from '../../common/peer-rpc.ts';
import type { ResultDelivery } from '../../files/results/result-delivery.ts';
import type { Replica } from '../../replica/replica.ts';

type RefreshAnswer = ResponseOf<typeof requests.refreshInputs>;

export interface LockTurnsOptions {
  readonly self: NodeId;
  readonly replica: Pick<Replica, 'state' | 'hasReached'>;
  readonly delivery: Pick<ResultDelivery, 'received' | 'isWriting' | 'awaited' | 'settleEndedTasks'>;
  readonly rpc: PeerRpc;
  readonly clock: Clock;
  /** Whether the job continues without its submitter. */
  readonly isAway: (job: JobId) => boolean;
  readonly isConnected: (node: NodeId) => boolean;
  /** Reads a task's inputs again, and returns the manifest that lists them; null if it keeps those that it has. Throws a FailureError. */
  readonly refresh: (job: Job, key: AttemptKey, signal: AbortSignal) => Promise<ContentHash | null>;
}

const polling = { firstMs: 5, longestMs: 200, triesMax: Infinity };
/** How long a task waits for earlier results that are still on other machines, as after an absence of the submitter. */
const arrivalWaitMs = 30_000;
/** How long a request waits for its attempt to appear here. The worker is often slightly ahead in the log. */
const catchUpWaitMs = 10_000;

export class LockTurns {
  readonly #options: LockTurnsOptions;

  constructor(options: LockTurnsOptions) {
    this.#options = options;
    options.rpc.serve(requests.refreshInputs, ({ key }, { peer }, signal) => this.#refresh(key, peer, signal));
    options.rpc.serve(requests.awaitDelivery, ({ key }, { peer }, signal) => this.#deliver(key, peer, signal));
  }

  isSubmitterPresent({ key }: AttemptWork): boolean {
    return !this.#options.isAway(key.job);
  }

  /**
   * Asks for the current inputs of an attempt that has its lock. After null, the attempt must not run: the submitter may have
   * recorded newer inputs for it, and would take its edits for edits of those.
   */
  refreshInputs({ key, submitter }: AttemptWork, signal: AbortSignal): Promise<RefreshAnswer | null> {
    const { self, rpc } = this.#options;
    if (submitter === self) return this.#refresh(key, self, signal);
    return rpc.ask(requests.refreshInputs, submitter, { key }, signal).catch(fallbackOnFailure(null));
  }

  /** Resolves when an attempt's results are in their folder or cannot get there now, and when its submitter has gone away. */
  async awaitDelivery({ key, submitter }: AttemptWork, signal: AbortSignal): Promise<void> {
    const { self, rpc } = this.#options;
    if (submitter === self) await this.#deliver(key, self, signal);
    else await rpc.ask(requests.awaitDelivery, submitter, { key }, signal).catch(fallbackOnFailure(null));
  }

  async #refresh(key: AttemptKey, worker: NodeId, signal: AbortSignal): Promise<RefreshAnswer | null> {
    const { replica, delivery, clock, isConnected, refresh } = this.#options;
    const job = await this.#ownJobOf(key, worker, signal);
    if (job === null || !this.#isOpen(key)) return null;

    // The lock does not wait for a submitter that is away, so earlier holders may not have delivered yet.
    const holders = replica
      .state()
      .tasks.jobs()
      .filter(({ submitter, spec }) => submitter === job.submitter && spec.lock === job.spec.lock);
    const deadline = clock.now() + arrivalWaitMs;
    const isArriving = ({ attempts }: Task): boolean => attempts.slice(-1).some(({ node }) => isConnected(node));
    const haveArrived = (): boolean => !holders.some(({ id }) => delivery.awaited(id).some(isArriving));
    await this.#waitUntil(() => haveArrived() || clock.now() > deadline, signal);
    for (const { id } of holders) await this.#finishWriting(id, signal);
    if (signal.aborted) return null;

    try {
      return { manifest: await refresh(job, key, signal) };
    } catch (error) {
      if (!(error instanceof FailureError)) throw error;
      return signal.aborted ? null : { failure: english(error.failure.message) };
    }
  }

  async #deliver(key: AttemptKey, worker: NodeId, signal: AbortSignal): Promise<Record<string, never> | null> {
    if ((await this.#ownJobOf(key, worker, signal)) === null) return null;
    await this.#waitUntil(() => !this.#isOpen(key), signal);
    // The log's events may lag behind its state.
    this.#options.delivery.received(key);
    await this.#finishWriting(key.job, signal);
    return {};
  }

  async #finishWriting(job: JobId, signal: AbortSignal): Promise<void> {
    const { delivery } = this.#options;
    if (await this.#waitUntil(() => !delivery.isWriting(job), signal)) await delivery.settleEndedTasks(job);
  }

  /** The attempt's job, if this machine has submitted it, it has a lock, and the attempt is that worker's. */
  async #ownJobOf(key: AttemptKey, worker: NodeId, signal: AbortSignal): Promise<Job | null> {
    const { self, replica, clock } = this.#options;
    const deadline = clock.now() + catchUpWaitMs;
    if (!(await this.#waitUntil(() => replica.hasReached(key) || clock.now() > deadline, signal))) return null;
    const job = replica.state().tasks.job(key.job);
    return job?.submitter === self && job.spec.lock !== null && this.#attemptOf(key)?.node === worker ? job : null;
  }

  #attemptOf(key: AttemptKey) {
    return findAttemptByKey(this.#options.replica.state().tasks.task(key.job, key.index), key);
  }

  #isOpen(key: AttemptKey): boolean {
    const attempt = this.#attemptOf(key);
    return attempt !== undefined && isOpen(attempt);
  }

  /** Returns false if `signal` aborts first. */
  async #waitUntil(holds: () => boolean, signal: AbortSignal): Promise<boolean> {
    return (await withBackoff(this.#options.clock, polling, signal, async () => holds() || null)) !== null;
  }
}
