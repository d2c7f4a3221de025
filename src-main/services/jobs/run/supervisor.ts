import type { NodeId, SessionId } from '../../../../shared/domain/ids.ts';
import type { Attempt, AttemptOutcome } from '../../../../shared/domain/task.ts';
import { rulesOf } from '../../../core/state-machine/state.ts';
import { stageOf } from '../../../core/tasks/attempts.ts';
import type { AttemptKey, AttemptProgress } from '../../../core/tasks/commands.ts';
import { attemptWith, isExclusive, isLeased, isOpen } from '../../../core/tasks/job.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { Logger } from '../../../ports/logger.ts';
import type { AttemptWork } from '../../common/attempt-work.ts';
import { untilAnsweredMs } from '../../log/replica.ts';
import type { JobStore, JobStores, StoreEvent } from '../log/job-store.ts';
import { AttemptReports } from './attempt-reports.ts';
import type { AttemptEnd } from './attempt.ts';
import { queuedTooLong } from './backlog.ts';

/** An attempt that this machine has taken on. */
export interface Supervised {
  readonly work: AttemptWork;
  readonly stop: AbortController;
  /** Whether its log understands the outcomes of feature level 33. */
  readonly isResilient: boolean;
  /** Whether it may only run while this machine has its session in the consensus log. */
  readonly isLeased: boolean;
  readonly progressed: (state: AttemptProgress['state']) => void;
}

interface SupervisorOptions {
  readonly self: NodeId;
  readonly stores: JobStores;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Never rejects. */
  readonly run: (attempt: Supervised) => Promise<AttemptEnd>;
  readonly cleanUp: (work: AttemptWork, end: AttemptEnd) => Promise<void>;
  /** How many attempts wait here for a slot. */
  readonly queued: () => number;
}

interface Running {
  readonly work: AttemptWork;
  readonly store: JobStore;
  readonly stop: AbortController;
  state: AttemptProgress['state'];
}

const callerAway = 'the command that waits for it was out of reach';
const leaseLost = 'this machine was out of touch with the swarm for too long';

/**
 * Keeps the logs and this machine in agreement: it starts what is assigned here, stops what has ended there, and reports again
 * on whatever a log has lost track of.
 */
export class Supervisor {
  readonly #options: SupervisorOptions;
  readonly #running = new Map<string, Running>();
  /** Attempts that have ended here but not yet in their log. They must not start again. */
  readonly #ended = new Map<string, { readonly key: AttemptKey; readonly store: JobStore }>();
  readonly #reports = new Map<JobStore, AttemptReports>();
  /** The sessions of this process. Attempts of any other died with an earlier one. */
  readonly #sessions = new Set<SessionId>();
  readonly #unfinished = new Set<Promise<void>>();
  #unsubscribe: (() => void) | null = null;

  constructor(options: SupervisorOptions) {
    this.#options = options;
  }

  get count(): number {
    return this.#running.size;
  }

  get running(): readonly Pick<Running, 'work' | 'state'>[] {
    return [...this.#running.values()];
  }

  start(): void {
    const { stores } = this.#options;
    this.#unsubscribe = stores.onEvent((event, store) => this.#onEvent(event, store));
    for (const store of stores.all) this.#reconcile(store);
  }

  /** Resolves when all programs have ended. Closing the sessions then tells the logs. */
  async stop(): Promise<void> {
    this.#unsubscribe?.();
    for (const reports of this.#reports.values()) {
      reports.flush();
      reports.stop();
    }
    for (const { stop } of this.#running.values()) stop.abort('this machine is stopping');
    await Promise.all(this.#unfinished);
  }

  #onEvent(event: StoreEvent, store: JobStore): void {
    if (event.type !== 'applied') return this.#reconcile(store);
    for (const change of event.events) {
      if (!('node' in change) || change.node !== this.#options.self) continue;
      if (change.type === 'session-opened') this.#reconcile(store);
      if (change.type === 'attempt-assigned') this.#adopt(store, change.key);
      if (change.type !== 'attempt-ended') continue;
      this.#ended.delete(nameOf(change.key));
      this.#running.get(nameOf(change.key))?.stop.abort(`it is ${change.state} in the log`);
    }
  }

  #reconcile(store: JobStore): void {
    const { self } = this.#options;
    for (const { work, stop, ...running } of this.#running.values()) {
      if (running.store !== store) continue;
      if (!isOpenIn(store, work.key)) stop.abort('it is no longer assigned to this machine');
      else if (running.state !== 'uploading' && lacksLease(store, work)) stop.abort(leaseLost);
      else if (running.state === 'fetching' && mayBeInterrupted(store, work)) stop.abort(callerAway);
    }
    for (const [name, ended] of this.#ended)
      if (ended.store === store && !isOpenIn(store, ended.key)) this.#ended.delete(name);
    if (store.session === null) return;
    this.#sessions.add(store.session);
    if (store.writer === null || store.state.sessions.get(store.session) === null) return;
    for (const attempt of store.state.tasks.openOn(self)) {
      const running = this.#running.get(nameOf(attempt.key));
      if (running === undefined) this.#adopt(store, attempt.key);
      else if (attempt.state === 'unknown' || (running.state !== 'fetching' && stageOf(running) > stageOf(attempt)))
        this.#reportsTo(store).progressed(attempt.key, running.state);
    }
  }

  /** Starts an attempt that is not running here, or tells its log why not. */
  #adopt(store: JobStore, key: AttemptKey): void {
    const { stores, self } = this.#options;
    const [job, task] = [store.state.tasks.job(key.job), store.state.tasks.task(key.job, key.index)];
    const attempt = attemptWith(task, key);
    if (job === null || task === null || attempt?.endedAt !== null || store.session === null) return;
    if (this.#running.has(nameOf(key)) || this.#ended.has(nameOf(key))) return;
    const { isResilient } = rulesOf(store.state);
    const decline = (outcome: AttemptOutcome): void => this.#report(store, key, { outcome, outputs: null });
    if (!this.#sessions.has(attempt.session)) return isResilient ? decline({ type: 'lost' }) : undefined;
    const { submitter, spec, taskCount, manifest, signature } = job;
    const work = { key, session: attempt.session, submitter, spec, taskCount, manifest, signature };
    if (stores.of(job.id) !== store) return decline({ type: 'rejected', reason: 'another job has the same number' });
    // An attempt that was out of contact no longer counts towards `atOnce`, so its place may be taken.
    if (lacksLease(store, work) || (isExclusive(spec) && attempt.state === 'unknown'))
      return decline(handedBack(leaseLost, isResilient));
    if (mayBeInterrupted(store, work)) return decline(handedBack(callerAway, isResilient));
    const isRival = (other: Attempt): boolean =>
      other !== attempt &&
      isOpen(other) &&
      (other.node === self || (attempt.state === 'unknown' && other.state !== 'unknown'));
    if (attempt.startedAt !== null || task.attempts.some(isRival))
      return decline(handedBack('another attempt has taken its place', isResilient));
    if (attempt.state === 'unknown') this.#reportsTo(store).progressed(key, 'fetching');
    const done = this.#run({ work, store, stop: new AbortController(), state: 'fetching' }, isResilient);
    this.#unfinished.add(done);
    void done.then(() => this.#unfinished.delete(done));
  }

  async #run(running: Running, isResilient: boolean): Promise<void> {
    const { work, store, stop } = running;
    const { key, spec } = work;
    const reports = this.#reportsTo(store);
    this.#running.set(nameOf(key), running);
    const end = await this.#options.run({
      work,
      stop,
      isResilient,
      isLeased: isLeased(spec),
      progressed: (state) => {
        running.state = state;
        if (isOpenIn(store, key)) reports.progressed(key, state);
      },
    });
    this.#running.delete(nameOf(key));
    this.#report(store, key, isResilient ? { ...end, outcome: refined(end.outcome, running) } : end);
    await this.#options.cleanUp(work, end);
  }

  #report(store: JobStore, key: AttemptKey, { outcome, outputs }: AttemptEnd): void {
    if (!isOpenIn(store, key)) return;
    this.#ended.set(nameOf(key), { key, store });
    this.#reportsTo(store).finished(
      { ...key, outcome, outputs },
      outcome.type === 'exited' && this.#running.size === 0,
    );
  }

  #reportsTo(store: JobStore): AttemptReports {
    const { clock, logger, queued } = this.#options;
    const reports =
      this.#reports.get(store) ??
      new AttemptReports({
        clock,
        logger,
        session: () => store.session,
        propose: (command) => store.propose(command, { timeoutMs: untilAnsweredMs }),
        live: (key) => isOpenIn(store, key),
        next: queued,
        hasWaiting: (job) => (store.state.tasks.job(job)?.counts.waiting ?? 0) > 0,
      });
    this.#reports.set(store, reports);
    return reports;
  }
}

const nameOf = ({ job, index, token }: AttemptKey): string => `${job}.${index}#${token}`;

const lacksLease = (store: JobStore, { spec, session }: AttemptWork): boolean =>
  isExclusive(spec) && !store.holdsLease(session);

/** Whether a `skein run` could have been interrupted without this machine hearing of it. */
const mayBeInterrupted = ({ state, owner, writer }: JobStore, { key }: AttemptWork): boolean =>
  state.tasks.job(key.job)?.attended === true && (writer === null || (owner !== null && writer !== owner));

/** Adds what only the supervisor knows: whether the program ever started, and whether the task is to blame for being stopped. */
function refined(outcome: AttemptOutcome, { state, stop, work }: Running): AttemptOutcome {
  const isOnce = work.spec.once === true;
  if (outcome.type !== 'broken' || (isOnce && state !== 'fetching')) return outcome;
  if ([leaseLost, queuedTooLong, callerAway].includes(String(stop.signal.reason)))
    return handedBack(outcome.reason, true);
  return isOnce ? { ...outcome, unstarted: true } : outcome;
}

export const isOpenIn = ({ state }: Pick<JobStore, 'state'>, key: AttemptKey): boolean =>
  attemptWith(state.tasks.task(key.job, key.index), key)?.endedAt === null;

const handedBack = (reason: string, isResilient: boolean): AttemptOutcome =>
  isResilient ? { type: 'returned', reason } : { type: 'broken', reason, retryable: true };
