import type { JobId } from '../../../shared/domain/ids.ts';
import type { AttemptKey } from '../../../src-main/core/tasks/commands.ts';
import type { AgreedEntry, ReportViolation, Checker } from './checker.ts';

const taskOf = ({ job, index }: AttemptKey): string => `${job}.${index}`;
const attemptId = (key: AttemptKey): string => `${taskOf(key)}#${key.attempt} ${key.token}`;

/**
 * Checks T1: no accepted job is lost. T2: each task has at most one accepted completion, from an open attempt. T3: no
 * second attempt starts while the first one's session is alive.
 */
export class TaskChecker implements Checker {
  readonly name = 'tasks';
  readonly #fail: ReportViolation;
  /** The session of each open attempt, by task and token. */
  readonly #live = new Map<string, Map<number, string>>();
  readonly #expired = new Set<string>();
  readonly #attempts = new Map<string, number>();
  readonly #succeeded = new Map<string, number>();
  readonly #accepted = new Set<JobId>();
  readonly #retried = new Set<JobId>();
  /** Result reports already seen. A repeated one gets the same reply and changes nothing. */
  readonly #finished = new Set<string>();

  constructor(fail: ReportViolation) {
    this.#fail = fail;
  }

  /** Every job the log accepted and did not remove. */
  get accepted(): ReadonlySet<JobId> {
    return this.#accepted;
  }

  /** A progress counter that increases whenever an attempt ends. If it stops increasing, the jobs are stuck. */
  get changes(): number {
    return this.#changes;
  }
  #changes = 0;

  onAgreed({ slot, request, result, events }: AgreedEntry): void {
    const command = request?.command;
    const ofLive =
      command?.type === 'attempts-finished' ? command.results.filter((key) => this.#isLive(key)).length : 0;
    if (command?.type === 'tasks-retried') this.#retried.add(command.job);
    for (const event of events) {
      if (event.type === 'job-submitted') {
        if (this.#accepted.has(event.job)) this.#fail('job numbers', `slot ${slot} numbers job ${event.job} again`);
        this.#accepted.add(event.job);
      } else if (event.type === 'job-removed') this.#accepted.delete(event.job);
      else if (event.type === 'session-ended' && event.expired) this.#expired.add(event.session);
      else if (event.type === 'attempt-assigned') this.#assign(event.key, event.session, slot);
      else if (event.type === 'attempt-ended') this.#end(event.key, event.state, slot);
      if (event.type === 'attempt-ended') this.#changes += 1;
    }
    if (
      command?.type !== 'attempts-finished' ||
      request === null ||
      this.#finished.has(`${request.client}/${request.sequence}`)
    )
      return;
    this.#finished.add(`${request.client}/${request.sequence}`);
    if (result.type === 'tasks-changed') {
      // Count only reported attempts: one result can end others, when a job stops early or other jobs depend on it.
      const reported = new Set(command.results.map(attemptId));
      const ended = events.filter(
        (event) => event.type === 'attempt-ended' && reported.has(attemptId(event.key)),
      ).length;
      if (ended !== result.count)
        this.#fail('completion', `slot ${slot} says ${result.count} results were accepted, events say ${ended}`);
      if (result.count > ofLive)
        this.#fail('stale result', `slot ${slot} accepts ${result.count} results, of live attempts are ${ofLive}`);
    }
  }

  #isLive(key: AttemptKey): boolean {
    return this.#live.get(taskOf(key))?.has(key.token) === true;
  }

  #assign(key: AttemptKey, session: string, slot: number): void {
    const task = taskOf(key);
    const open = this.#live.get(task) ?? new Map<number, string>();
    const [live] = [...open].find(([, other]) => !this.#expired.has(other)) ?? [];
    if (live !== undefined)
      this.#fail('one live attempt', `slot ${slot} assigns ${task} while attempt with token ${live} lives`);
    if (key.token !== slot) this.#fail('token growth', `slot ${slot} assigns ${task} with token ${key.token}`);
    const attempt = this.#attempts.get(task) ?? 0;
    if (key.attempt !== attempt + 1)
      this.#fail('attempt numbers', `slot ${slot} starts attempt ${key.attempt} of ${task} after ${attempt}`);
    if (this.#succeeded.has(task) && !this.#retried.has(key.job))
      this.#fail('completion', `slot ${slot} assigns ${task}, which has succeeded`);
    this.#live.set(task, open.set(key.token, session));
    this.#attempts.set(task, key.attempt);
  }

  #end(key: AttemptKey, state: string, slot: number): void {
    const task = taskOf(key);
    if (!this.#isLive(key))
      this.#fail('completion', `slot ${slot} ends ${task} for token ${key.token}, which is not live`);
    this.#live.get(task)?.delete(key.token);
    if (state !== 'succeeded') return;
    if (this.#succeeded.has(task) && !this.#retried.has(key.job))
      this.#fail('completion', `slot ${slot} completes ${task} again`);
    this.#succeeded.set(task, key.token);
  }
}
