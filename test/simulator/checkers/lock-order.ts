import type { StateEvent } from '../../../src-main/core/state-machine/events.ts';
import type { AgreedEntry, Checker, ReportViolation } from './checker.ts';
import { jobLock } from './histories.ts';

/** Checks the order in L8: jobs and clients get a lock in the order in which they joined its wait queue. */
export class LockOrderChecker implements Checker {
  readonly name = 'lock order';
  readonly #fail: ReportViolation;
  readonly #seen = new Set<string>();
  /** Each waiter is `job ID` or `SESSION OWNER`. */
  #queue: string[] = [];
  /** Jobs that were assigned while the queue was empty, since the last grant. */
  readonly #assignedFirst = new Set<string>();

  constructor(fail: ReportViolation) {
    this.#fail = fail;
  }

  onAgreed(entry: AgreedEntry): void {
    this.#onRequest(entry);
    for (const event of entry.events) this.#onEvent(entry.slot, event);
  }

  #onRequest({ request, result }: AgreedEntry): void {
    if (request === null || result.type === 'refused') return;
    const { command, client, sequence } = request;
    if (command.type === 'job-lock-queued') {
      if (!command.queued) this.#remove(`job ${command.job}`);
      else if (result.type === 'tasks-changed' && result.count > 0) this.#queue.push(`job ${command.job}`);
    }
    if (command.type !== 'lock-requested' && command.type !== 'lock-abandoned') return;
    if (command.name !== jobLock || this.#seen.has(`${client}/${sequence}`)) return;
    this.#seen.add(`${client}/${sequence}`);
    if (result.type === 'lock-waiting') this.#queue.push(`${command.session} ${command.owner}`);
    if (command.type === 'lock-abandoned') this.#remove(`${command.session} ${command.owner}`);
  }

  #onEvent(slot: number, event: StateEvent): void {
    if (event.type === 'session-ended')
      this.#queue = this.#queue.filter((each) => !each.startsWith(`${event.session} `));
    if (event.type === 'attempt-ended')
      this.#remove(`${event.session} attempt:${event.key.job}.${event.key.index}#${event.key.attempt}`);
    // A job is assigned in its turn, or when the queue is empty. Either way, it is first afterwards.
    if (event.type === 'attempt-assigned') {
      if (this.#queue.indexOf(`job ${event.key.job}`) > 0)
        this.#fail('lock order', `slot ${slot} gives job ${event.key.job} a slot while ${this.#queue[0]} is first`);
      if (this.#queue.length === 0) this.#assignedFirst.add(`job ${event.key.job}`);
    }
    if (event.type !== 'lock-granted' || event.name !== jobLock) return;
    const claim = `${event.session} ${event.owner}`;
    const job = `job ${/^attempt:(\d+)/.exec(event.owner)?.[1]}`;
    const [first] = this.#queue;
    if (first !== undefined && first !== claim && first !== job && !this.#assignedFirst.has(job))
      this.#fail('lock order', `slot ${slot} grants the lock to ${claim}, ahead of ${first}`);
    this.#assignedFirst.clear();
    this.#remove(claim);
    this.#remove(job);
  }

  #remove(waiter: string): void {
    this.#queue = this.#queue.filter((each) => each !== waiter);
  }
}
