import { inBatches } from '../../../../../shared/domain/collections.ts';
import type { JobId, SessionId } from '../../../../../shared/domain/ids.ts';
import type { Result } from '../../../../../shared/domain/failure.ts';
import { tasksPerCommandMax } from '../../../../core/machine/limits.ts';
import type { Command } from '../../../../core/state-machine/command.ts';
import type { AttemptKey, AttemptProgress, AttemptResult } from '../../../../core/tasks/commands.ts';
import type { Clock } from '../../../../ports/clock.ts';
import type { Logger } from '../../../../ports/logger.ts';
import { EarliestTimer } from '../../../common/earliest-timer.ts';

/** Reports that arrive within this time share one log entry. */
const windowMs = 5;
/**
 * The batching window while the last entry is in flight, or while this machine has more queued tasks than pending
 * reports.
 */
const longWindowMs = 250;
/** The start of a task that ends within this time is not reported. */
const progressWindowMs = 25;
/** Replaces `progressWindowMs` while other tasks are queued on this machine. */
const longProgressWindowMs = 100;
/** The delay before a failed report is resent. A report is retained until the log shows its attempt as ended. */
const resendMs = 1_000;

export interface AttemptReporterOptions {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly session: () => SessionId | null;
  readonly propose: (command: Command) => Promise<Result<unknown>>;
  /** Whether the attempt is still open in the log. Only then is its report worth resending. */
  readonly isAttemptOpen: (key: AttemptKey) => boolean;
  /** How many tasks are queued here beyond the slots. Reports are not urgent until these are used up. */
  readonly queued: () => number;
  /** Whether tasks of the job wait for a machine. Only then does a report cause further assignments. */
  readonly hasWaiting: (job: JobId) => boolean;
}

/** Batches the reports of this machine's attempts into few log entries. Progress is best effort; results are retried. */
export class AttemptReporter {
  readonly #options: AttemptReporterOptions;
  #progress: readonly { readonly change: AttemptProgress; readonly due: number }[] = [];
  #results: AttemptResult[] = [];
  /** When the oldest pending result arrived. */
  #resultsSince = 0;
  readonly #timer: EarliestTimer;
  /** Whether a pending result belongs to a task that should move to another machine. */
  #isUrgent = false;
  #inFlight = 0;

  constructor(options: AttemptReporterOptions) {
    this.#options = options;
    this.#timer = new EarliestTimer(options.clock, () => this.#sendDue({ withAllResults: false }));
  }

  progressed(key: AttemptKey, state: AttemptProgress['state']): void {
    // Only the latest state of an attempt is reported.
    const afterMs = this.#progressDelayMs();
    const due = this.#options.clock.now() + afterMs;
    this.#progress = [
      ...this.#progress.filter(({ change }) => !isSameAttempt(change, key)),
      { change: { ...keyOf(key), state }, due },
    ];
    this.#timer.within(afterMs);
  }

  /** Queues a result. `isLast` means that no other attempt is running whose result could join the batch. */
  finished(result: AttemptResult, isLast = false): void {
    this.#progress = this.#progress.filter(({ change }) => !isSameAttempt(change, result));
    this.#results.push(result);
    if (this.#results.length === 1) this.#resultsSince = this.#options.clock.now();
    this.#isUrgent ||= result.outcome.type === 'broken' || result.outcome.type === 'returned';
    if (isLast && this.#inFlight === 0) this.flush();
    else this.#flushResultsSoon();
  }

  /** Sends the pending results and any due progress at once. */
  flush(): void {
    this.#sendDue({ withAllResults: true });
  }

  stop(): void {
    this.#timer.stop();
  }

  #flushResultsSoon(): void {
    if (this.#results.length > 0) this.#timer.within(Math.max(windowMs, this.#batchWaitMs()));
  }

  /** How much longer pending results may wait to be batched with others. */
  #batchWaitMs(): number {
    const { clock, queued, hasWaiting } = this.#options;
    const latest = this.#results.at(-1);
    const urgentCount = latest !== undefined && !hasWaiting(latest.job) ? 0 : this.#results.length;
    const mayWait = this.#inFlight > 0 || (!this.#isUrgent && urgentCount < queued());
    return mayWait ? this.#resultsSince + longWindowMs - clock.now() : 0;
  }

  #progressDelayMs(): number {
    return this.#options.queued() > 0 ? longProgressWindowMs : progressWindowMs;
  }

  /** Proposes the progress that is due. Results go too, unless they may still wait and `withAllResults` is false. */
  #sendDue({ withAllResults }: { readonly withAllResults: boolean }): void {
    this.#timer.cancel();
    const session = this.#options.session();
    if (session === null) {
      if (this.#results.length > 0) this.#timer.within(resendMs);
      return;
    }
    const now = this.#options.clock.now();
    const changes = this.#progress.filter(({ due }) => due <= now).map(({ change }) => change);
    this.#progress = this.#progress.filter(({ due }) => due > now);
    // Delay the remaining changes together, or each would get a log entry of its own.
    const minDelayMs = changes.length === 0 ? 0 : this.#progressDelayMs();
    for (const { due } of this.#progress) this.#timer.within(Math.max(minDelayMs, due - now));
    for (const batch of inBatches(changes, tasksPerCommandMax))
      void this.#options.propose({ type: 'attempts-progressed', session, changes: batch });

    // More tasks may have been queued in the meantime, which extends the window.
    if (!withAllResults && changes.length === 0 && this.#batchWaitMs() > 0) return this.#flushResultsSoon();
    const results = this.#results.splice(0);
    this.#isUrgent = false;
    for (const batch of inBatches(results, tasksPerCommandMax)) void this.#send(session, batch);
  }

  async #send(session: SessionId, results: readonly AttemptResult[]): Promise<void> {
    this.#inFlight += 1;
    const answer = await this.#options.propose({ type: 'attempts-finished', session, results });
    this.#inFlight -= 1;
    if (answer.ok) return this.#flushResultsSoon();
    this.#options.logger.warn('results could not be reported', {
      count: results.length,
      reason: answer.failure.message,
    });
    this.#results.push(...results.filter((result) => this.#options.isAttemptOpen(result)));
    if (this.#results.length > 0) this.#timer.within(resendMs);
  }
}

const isSameAttempt = (one: AttemptKey, other: AttemptKey): boolean =>
  one.token === other.token && one.job === other.job && one.index === other.index;

const keyOf = ({ job, index, attempt, token }: AttemptKey): AttemptKey => ({ job, index, attempt, token });
