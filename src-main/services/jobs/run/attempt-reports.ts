import type { JobId, SessionId } from '../../../../shared/domain/ids.ts';
import type { Result } from '../../../../shared/domain/failure.ts';
import { tasksPerCommandMax } from '../../../core/machine/limits.ts';
import type { Command } from '../../../core/state-machine/command.ts';
import type { AttemptKey, AttemptProgress, AttemptResult } from '../../../core/tasks/commands.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { Logger } from '../../../ports/logger.ts';
import { EarliestTimer } from '../../common/earliest-timer.ts';

/** Reports that come within this time share one log entry, */
const windowMs = 5;
/** and within this time while the last entry is on its way, or the machine has more next tasks than reports. */
const patientWindowMs = 250;
/** A task that ends within this time needs no word about its beginning, */
const progressWindowMs = 25;
/** nor within this one while others wait behind it. */
const patientProgressMs = 100;
/** Waits before a report that could not be placed is sent again; it is kept until its attempt is over in the log. */
const resendMs = 1_000;

export interface AttemptReportsOptions {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly session: () => SessionId | null;
  readonly propose: (command: Command) => Promise<Result<unknown>>;
  /** Whether the log still waits for this attempt: only then is a report worth repeating. */
  readonly live: (key: AttemptKey) => boolean;
  /** How many more tasks are here than have a slot: until these are used up nobody needs to hear of a report. */
  readonly next: () => number;
  /** Whether tasks of a job wait for a machine: only then does a report bring further ones. */
  readonly hasWaiting: (job: JobId) => boolean;
}

/** Gathers what the attempts of this machine report into few log entries. Progress is a courtesy, results are repeated. */
export class AttemptReports {
  readonly #options: AttemptReportsOptions;
  #progress: readonly { readonly change: AttemptProgress; readonly due: number }[] = [];
  #results: AttemptResult[] = [];
  /** When the first of these came. */
  #resultsSince = 0;
  readonly #timer: EarliestTimer;
  /** One of these is to go to another machine. */
  #isPressing = false;
  #unanswered = 0;

  constructor(options: AttemptReportsOptions) {
    this.#options = options;
    this.#timer = new EarliestTimer(options.clock, () => this.#sendDue(false));
  }

  progressed(key: AttemptKey, state: AttemptProgress['state']): void {
    // Only the latest state of an attempt is news.
    const afterMs = this.#progressMs();
    const due = this.#options.clock.now() + afterMs;
    this.#progress = [
      ...this.#progress.filter(({ change }) => !isSame(change, key)),
      { change: { ...keyOf(key), state }, due },
    ];
    this.#timer.within(afterMs);
  }

  /** `isLast`: no other is under way that it could wait for. */
  finished(result: AttemptResult, isLast = false): void {
    this.#progress = this.#progress.filter(({ change }) => !isSame(change, result));
    if (this.#results.push(result) === 1) this.#resultsSince = this.#options.clock.now();
    this.#isPressing ||= result.outcome.type === 'broken';
    if (isLast && this.#unanswered === 0) this.flush();
    else this.#flushResultsSoon();
  }

  /** Says at once what waits to be said. */
  flush(): void {
    this.#sendDue(true);
  }

  stop(): void {
    this.#timer.stop();
  }

  #flushResultsSoon(): void {
    if (this.#results.length > 0) this.#timer.within(Math.max(windowMs, this.#patienceMs()));
  }

  /** For how much longer results may wait for others. */
  #patienceMs(): number {
    const { clock, next, hasWaiting } = this.#options;
    const latest = this.#results.at(-1);
    const urging = latest !== undefined && !hasWaiting(latest.job) ? 0 : this.#results.length;
    const mayWait = this.#unanswered > 0 || (!this.#isPressing && urging < next());
    return mayWait ? this.#resultsSince + patientWindowMs - clock.now() : 0;
  }

  #progressMs(): number {
    return this.#options.next() > 0 ? patientProgressMs : progressWindowMs;
  }

  #sendDue(withAllResults: boolean): void {
    this.#timer.cancel();
    const session = this.#options.session();
    if (session === null) {
      if (this.#results.length > 0) this.#timer.within(resendMs);
      return;
    }
    const now = this.#options.clock.now();
    const changes = this.#progress.filter(({ due }) => due <= now).map(({ change }) => change);
    this.#progress = this.#progress.filter(({ due }) => due > now);
    // Not each at its own time: that would be an entry for each.
    const restMs = changes.length === 0 ? 0 : this.#progressMs();
    for (const { due } of this.#progress) this.#timer.within(Math.max(restMs, due - now));
    for (let offset = 0; offset < changes.length; offset += tasksPerCommandMax) {
      void this.#options.propose({
        type: 'attempts-progressed',
        session,
        changes: changes.slice(offset, offset + tasksPerCommandMax),
      });
    }
    // The next tasks may have come meanwhile.
    if (!withAllResults && changes.length === 0 && this.#patienceMs() > 0) return this.#flushResultsSoon();
    const results = this.#results.splice(0);
    this.#isPressing = false;
    for (let offset = 0; offset < results.length; offset += tasksPerCommandMax) {
      void this.#send(session, results.slice(offset, offset + tasksPerCommandMax));
    }
  }

  async #send(session: SessionId, results: readonly AttemptResult[]): Promise<void> {
    this.#unanswered += 1;
    const answer = await this.#options.propose({ type: 'attempts-finished', session, results });
    this.#unanswered -= 1;
    if (answer.ok) return this.#flushResultsSoon();
    this.#options.logger.warn('results could not be reported', {
      count: results.length,
      reason: answer.failure.message,
    });
    this.#results.push(...results.filter((result) => this.#options.live(result)));
    if (this.#results.length > 0) this.#timer.within(resendMs);
  }
}

const isSame = (one: AttemptKey, other: AttemptKey): boolean =>
  one.token === other.token && one.job === other.job && one.index === other.index;

const keyOf = ({ job, index, attempt, token }: AttemptKey): AttemptKey => ({ job, index, attempt, token });
