import { ctrlCReason } from '../../../../../shared/domain/attach.ts';
import { isCommandHidden } from '../../../../../shared/domain/hidden-command.ts';
import type { JobId, NodeId, SessionId } from '../../../../../shared/domain/ids.ts';
import type { Attempt, AttemptOutcome, JobSpec } from '../../../../../shared/domain/task.ts';
import { codeOf } from '../../../../../shared/language/message-codes.ts';
import { english, type Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { stageOf } from '../../../../core/tasks/attempts.ts';
import type { AttemptKey, AttemptProgress } from '../../../../core/tasks/commands.ts';
import { traitsOf } from '../../../../core/tasks/job-kinds.ts';
import { findAttemptByKey, isOpen } from '../../../../core/tasks/job.ts';
import type { Clock } from '../../../../ports/clock.ts';
import type { Logger } from '../../../../ports/logger.ts';
import type { AttemptWork } from '../../../common/attempt-work.ts';
import { pause } from '../../../common/backoff.ts';
import { noTimeoutMs } from '../../../replica/replica.ts';
import type { CatchUpGuard } from '../../assign/catch-up-guard.ts';
import type { JobStore, JobStores, StoreEvent } from '../../log/job-store.ts';
import type { JobSecrets } from '../../variables/job-secrets.ts';
import { AttemptReporter } from './attempt-reporter.ts';
import { Cancellation } from '../attempt/cancellation.ts';
import { PlannedMove } from '../attempt/planned-move.ts';
import type { AttemptEnd } from '../attempt/attempt-context.ts';

/** An attempt that this machine has accepted. */
export interface SupervisedAttempt {
  readonly work: AttemptWork;
  readonly stop: AbortController;
  /** Whether the attempt may only run while this machine holds its session in the consensus log. */
  readonly isLeased: boolean;
  readonly progressed: (state: AttemptProgress['state']) => void;
  /** To be awaited before the command starts. Throws if the attempt is stopped meanwhile. */
  readonly confirmStart: () => Promise<void>;
}

interface AttemptSupervisorOptions {
  readonly self: NodeId;
  readonly stores: JobStores;
  readonly catchUp: Pick<CatchUpGuard, 'observe' | 'awaitedWitness'>;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Absent where no job is encrypted. */
  readonly jobSecrets?: Pick<JobSecrets, 'specForAttempt' | 'hideReason'>;
  /** Runs the attempt. Never rejects. */
  readonly run: (attempt: SupervisedAttempt) => Promise<AttemptEnd>;
  readonly cleanUp: (work: AttemptWork, end: AttemptEnd) => Promise<void>;
  /** How many attempts wait here for a slot. */
  readonly queued: () => number;
}

interface RunningAttempt {
  work: AttemptWork;
  readonly store: JobStore;
  readonly stop: AbortController;
  state: AttemptProgress['state'];
  /** Whether the command is cleared to start. A set-up counts as `running` before that. */
  isCleared?: boolean;
}

/** How long the attempt of a cancelled task may take to return its files. */
const cancelledUploadMs = 3_600_000;
const confirmRetryMs = 500;

// Reasons for stopping an attempt through no fault of its task. `refineOutcome` recognises them by identity.
const callerAway = msg('run.attachedCommandUnreachable');
const leaseLost = msg('run.disconnectedTooLong');
const replaced = msg('run.attemptReplaced');
const stoppedByOwner = msg('run.stoppedByOwner');

/**
 * Reconciles this machine with the logs: starts attempts assigned here, stops those that have ended in a log, and
 * reports again on any that a log has lost track of.
 */
export class AttemptSupervisor {
  readonly #options: AttemptSupervisorOptions;
  readonly #running = new Map<string, RunningAttempt>();
  /** Attempts that have ended here but not yet in their log. They must not start again. */
  readonly #ended = new Map<string, { readonly key: AttemptKey; readonly store: JobStore }>();
  readonly #reporters = new Map<JobStore, AttemptReporter>();
  /** The sessions of this process. Attempts of any other session died with an earlier process. */
  readonly #sessions = new Set<SessionId>();
  /** The running attempts of services, which are kept running and never finish by themselves. */
  readonly #services = new Set<RunningAttempt>();
  readonly #unfinished = new Set<Promise<void>>();
  readonly #stopping = new AbortController();
  #unsubscribe: (() => void) | null = null;

  constructor(options: AttemptSupervisorOptions) {
    this.#options = options;
  }

  get count(): number {
    return this.#running.size;
  }

  get running(): readonly Pick<RunningAttempt, 'work' | 'state'>[] {
    return [...this.#running.values()];
  }

  /** Counts the job's attempts that run here or are about to. Stops counting at `countMax`. */
  countOf(job: JobId, countMax: number): number {
    let count = 0;
    for (const { work, state } of this.#running.values()) {
      if (work.key.job !== job || state === 'uploading') continue;
      count += 1;
      if (count >= countMax) break;
    }
    return count;
  }

  start(): void {
    const { stores } = this.#options;
    this.#unsubscribe = stores.onEvent((event, store) => this.#onEvent(event, store));
    for (const store of stores.all) this.#reconcile(store);
  }

  /** Resolves when all processes have ended. The logs learn of it when the sessions are closed. */
  async stop(): Promise<void> {
    this.#unsubscribe?.();
    for (const reporter of this.#reporters.values()) {
      reporter.flush();
      reporter.stop();
    }
    this.#stopping.abort('this machine is stopping');
    this.moveTasks(msg('run.shuttingDown'));
    for (const { stop } of this.#running.values()) stop.abort('this machine is stopping');
    await Promise.all(this.#unfinished);
  }

  /** Stops the attempts that can continue elsewhere, giving them time to save. */
  moveTasks(why: Text): readonly AttemptWork[] {
    const movable = [...this.#running.values()].filter(
      ({ work, state }) => traitsOf(work.spec).mayMove && state !== 'uploading',
    );
    for (const { stop } of movable) stop.abort(new PlannedMove(why));
    return movable.map(({ work }) => work);
  }

  /** Stops a job's attempts, or that of one task, and returns their number. Those that only return their results go on. */
  stopForOwner(job: JobId, index: number | null): number {
    const selected = [...this.#running.values()].filter(
      ({ work: { key }, state }) => key.job === job && (index === null || key.index === index) && state !== 'uploading',
    );
    for (const { stop } of selected) stop.abort(stoppedByOwner);
    return selected.length;
  }

  #onEvent(event: StoreEvent, store: JobStore): void {
    if (event.type !== 'applied') return this.#reconcile(store);
    for (const { work, stop } of this.#services) if (isSurplusReplica(store, work)) stop.abort(replaced);
    for (const change of event.events) {
      if (!('node' in change) || change.node !== this.#options.self) continue;
      if (change.type === 'session-opened') this.#reconcile(store);
      if (change.type === 'attempt-assigned') this.#adopt(store, change.key);
      if (change.type !== 'attempt-ended') continue;
      this.#ended.delete(attemptId(change.key));
      const running = this.#running.get(attemptId(change.key));
      if (running === undefined) continue;
      running.stop.abort(this.#cancellationOf(store, change.key) ?? `it is ${change.state} in the log`);
    }
  }

  #cancellationOf({ state }: JobStore, { job, index }: AttemptKey): Cancellation | null {
    const task = state.tasks.task(job, index);
    if (task?.state !== 'cancelled') return null;
    const deadline = AbortSignal.any([this.#stopping.signal, AbortSignal.timeout(cancelledUploadMs)]);
    return new Cancellation(deadline, { isCtrlC: task.reason.endsWith(`: ${ctrlCReason}`) });
  }

  /** Compares all attempts here with one log: stops those that must not go on, and starts or reports the others. */
  #reconcile(store: JobStore): void {
    const { self } = this.#options;
    for (const { work, stop, ...running } of this.#running.values()) {
      if (running.store !== store) continue;
      if (!isAttemptOpen(store, work.key))
        stop.abort(this.#cancellationOf(store, work.key) ?? 'it is no longer assigned to this machine');
      else if (running.state !== 'uploading' && lacksLease(store, work)) stop.abort(leaseLost);
      else if (isSurplusReplica(store, work)) stop.abort(replaced);
      else if (running.state === 'fetching' && mayBeInterrupted(store, work)) stop.abort(callerAway);
    }
    for (const [name, ended] of this.#ended)
      if (ended.store === store && !isAttemptOpen(store, ended.key)) this.#ended.delete(name);

    if (store.session === null) return;
    this.#sessions.add(store.session);
    if (store.writer === null || store.state.sessions.get(store.session) === null) return;
    for (const attempt of store.state.tasks.openOn(self)) {
      const running = this.#running.get(attemptId(attempt.key));
      if (running === undefined) {
        this.#adopt(store, attempt.key);
        continue;
      }
      const isLogBehind =
        attempt.state === 'unknown' || (running.state !== 'fetching' && stageOf(running) > stageOf(attempt));
      if (isLogBehind) this.#reporterFor(store).progressed(attempt.key, running.state);
    }
  }

  /** Starts an attempt that is not running here, or reports to its log why it cannot start. */
  #adopt(store: JobStore, key: AttemptKey): void {
    const { stores, self } = this.#options;
    const job = store.state.tasks.job(key.job);
    const task = store.state.tasks.task(key.job, key.index);
    const attempt = findAttemptByKey(task, key);
    if (job === null || task === null || attempt?.endedAt !== null || store.session === null) return;
    if (this.#running.has(attemptId(key)) || this.#ended.has(attemptId(key))) return;

    const decline = (outcome: AttemptOutcome): void => this.#report(store, key, { outcome, outputs: null });
    if (!this.#sessions.has(attempt.session)) return decline({ type: 'lost' });
    const { submitter, spec, taskCount, manifest, signature } = job;
    const work = { key, session: attempt.session, submitter, spec, taskCount, manifest, signature, round: task.round };
    if (stores.of(job.id) !== store) return decline({ type: 'rejected', reason: english(msg('run.jobNumberReused')) });
    // An attempt that was unreachable no longer counts towards `atOnce`, so another may have taken its place.
    if (lacksLease(store, work) || (traitsOf(spec).isExclusive && attempt.state === 'unknown'))
      return decline({ type: 'returned', reason: english(leaseLost) });
    if (mayBeInterrupted(store, work)) return decline({ type: 'returned', reason: english(callerAway) });
    // Another open attempt of the task wins if it is on this machine too, or if the log has lost track of only this one.
    const isRival = (other: Attempt): boolean =>
      other !== attempt &&
      isOpen(other) &&
      (other.node === self || (attempt.state === 'unknown' && other.state !== 'unknown'));
    if (attempt.startedAt !== null || task.attempts.some(isRival))
      return decline({ type: 'returned', reason: english(replaced) });

    if (attempt.state === 'unknown') this.#reporterFor(store).progressed(key, 'fetching');
    const done = this.#run({ work, store, stop: new AbortController(), state: 'fetching' });
    this.#unfinished.add(done);
    void done.then(() => this.#unfinished.delete(done));
  }

  async #run(running: RunningAttempt): Promise<void> {
    const { store, stop } = running;
    const { key, spec, submitter } = running.work;
    const reporter = this.#reporterFor(store);
    this.#running.set(attemptId(key), running);
    if (traitsOf(spec).isService) this.#services.add(running);
    const { clock, jobSecrets } = this.#options;
    if (jobSecrets !== undefined && isCommandHidden(spec)) {
      const whole = await jobSecrets.specForAttempt(key.job, running.work, stop.signal);
      running.work = { ...running.work, spec: whole, loggedSpec: spec };
    }
    const { work } = running;
    const enteredAt: Partial<Record<AttemptProgress['state'], number>> = {};
    const end = await this.#options.run({
      work,
      stop,
      isLeased: traitsOf(spec).isLeased,
      progressed: (state) => {
        running.state = state;
        enteredAt[state] ??= clock.now();
        if (isAttemptOpen(store, key)) reporter.progressed(key, state);
      },
      confirmStart: async () => {
        if (traitsOf(spec).confirmsStart) await this.#recordStart(running);
        running.isCleared = true;
      },
    });
    this.#running.delete(attemptId(key));
    this.#services.delete(running);
    const ranMs =
      enteredAt.running === undefined
        ? undefined
        : Math.max(0, Math.round((enteredAt.uploading ?? clock.now()) - enteredAt.running));
    const refined = refineOutcome(end.outcome, running);
    const outcome =
      jobSecrets !== undefined && hasPrivateReason(refined, spec)
        ? { ...refined, reason: jobSecrets.hideReason({ submitter, spec }, refined.reason) }
        : refined;
    this.#report(store, key, { ...end, outcome }, ranMs);
    await this.#options.cleanUp(work, end);
  }

  /**
   * Waits until the log has the attempt's start. Of two attempts, the one whose start comes later in the log sees the other's, and
   * gives way.
   */
  async #recordStart({ work: { key }, store, stop }: RunningAttempt): Promise<void> {
    const { clock, catchUp } = this.#options;
    const { signal } = stop;
    const isUpToDate = (): boolean => {
      const job = store.state.tasks.job(key.job);
      catchUp.observe();
      return job !== null && catchUp.awaitedWitness(job) === null;
    };
    const isRecorded = async (session: SessionId): Promise<boolean> => {
      const command = { type: 'attempts-progressed', session, changes: [{ ...key, state: 'running' }] } as const;
      const answer = await store.propose(command, { timeoutMs: noTimeoutMs, signal });
      return answer.ok && answer.value.type === 'tasks-changed' && answer.value.count === 1;
    };
    // Checked again afterwards, because this machine may have slept during the request, and then have answered it itself.
    while (!(store.session !== null && isUpToDate() && (await isRecorded(store.session)) && isUpToDate())) {
      await pause(clock, confirmRetryMs, signal);
      signal.throwIfAborted();
    }
    const task = store.state.tasks.task(key.job, key.index);
    const own = findAttemptByKey(task, key);
    if (task?.attempts.some((other) => other !== own && isOpen(other) && other.startedAt !== null))
      stop.abort(replaced);
    signal.throwIfAborted();
  }

  #report(store: JobStore, key: AttemptKey, { outcome, outputs, keepsLock }: AttemptEnd, ranMs?: number): void {
    if (!isAttemptOpen(store, key)) return;
    this.#ended.set(attemptId(key), { key, store });
    this.#reporterFor(store).finished(
      { ...key, outcome, outputs, ranMs, keepsLock },
      outcome.type === 'exited' && this.#running.size === 0,
    );
  }

  #reporterFor(store: JobStore): AttemptReporter {
    const { clock, logger, queued } = this.#options;
    const reporter =
      this.#reporters.get(store) ??
      new AttemptReporter({
        clock,
        logger,
        session: () => store.session,
        propose: (command) => store.propose(command, { timeoutMs: noTimeoutMs }),
        isAttemptOpen: (key) => isAttemptOpen(store, key),
        queued,
        hasWaiting: (job) => (store.state.tasks.job(job)?.counts.waiting ?? 0) > 0,
      });
    this.#reporters.set(store, reporter);
    return reporter;
  }
}

const attemptId = ({ job, index, token }: AttemptKey): string => `${job}.${index}#${token}`;

/** Other machines read the reasons that are about this one: its owner's rules, and packages that it cannot install. */
function hasPrivateReason(
  outcome: AttemptOutcome,
  spec: JobSpec,
): outcome is Extract<AttemptOutcome, { reason: string }> {
  // Only this refusal quotes a task's value.
  if (outcome.type === 'rejected') return codeOf(outcome.reason) === 'placement.onlyPlainNames';
  if (outcome.type !== 'broken') return outcome.type === 'returned';
  return spec.environment === undefined || !outcome.retryable || outcome.exitCode === undefined;
}

/** Whether the task may only run under a lease, and this machine no longer holds it. */
const lacksLease = (store: JobStore, { spec, session }: AttemptWork): boolean =>
  traitsOf(spec).isExclusive && !store.holdsLease(session);

/**
 * Whether a newer attempt of the same service is running, which happens when a lost machine returns. Neither attempt
 * would ever finish, so the older one stops.
 */
function isSurplusReplica({ state }: JobStore, { key, spec }: AttemptWork): boolean {
  const task = traitsOf(spec).isService ? state.tasks.task(key.job, key.index) : null;
  const attemptNumber = findAttemptByKey(task, key)?.number ?? Infinity;
  return task?.attempts.some((other) => other.state === 'running' && other.number > attemptNumber) === true;
}

/** Whether a `skein run` could have been interrupted without this machine being notified. */
const mayBeInterrupted = ({ state, owner, writer }: JobStore, { key }: AttemptWork): boolean =>
  state.tasks.job(key.job)?.attended === true && (writer === null || (owner !== null && writer !== owner));

/**
 * Adds what only the supervisor knows: whether the process ever started, and whether the task is to blame for being
 * stopped.
 */
function refineOutcome(outcome: AttemptOutcome, { state, stop, work, isCleared }: RunningAttempt): AttemptOutcome {
  // A rejection would exclude this machine from the job even after its pause.
  if (outcome.type === 'rejected' && codeOf(outcome.reason) === 'run.ownerRunsNothing')
    return { type: 'returned', reason: english(msg('machine.handedBack')) };
  const { mayRepeat, confirmsStart } = traitsOf(work.spec);
  const mustNotRunAgain = !mayRepeat && state !== 'fetching' && (isCleared === true || !confirmsStart);
  // The log would queue a task again that is handed back.
  if (outcome.type === 'returned' && mustNotRunAgain && confirmsStart)
    return { type: 'broken', reason: outcome.reason, retryable: true };
  const stopReason: unknown = stop.signal.reason;
  // The rejection keeps the job's other tasks away from this machine too.
  if (outcome.type === 'broken' && stopReason === stoppedByOwner)
    return mustNotRunAgain ? { type: 'cancelled' } : { type: 'rejected', reason: english(stoppedByOwner) };
  if (outcome.type !== 'broken' || mustNotRunAgain) return outcome;
  const wasMoved = stopReason instanceof PlannedMove && outcome.retryable;
  const wasStoppedBlamelessly = [leaseLost, callerAway, replaced].some((reason) => reason === stopReason);
  if (wasMoved || wasStoppedBlamelessly) return { type: 'returned', reason: outcome.reason };
  return mayRepeat ? outcome : { ...outcome, unstarted: true };
}

export const isAttemptOpen = ({ state }: Pick<JobStore, 'state'>, key: AttemptKey): boolean =>
  findAttemptByKey(state.tasks.task(key.job, key.index), key)?.endedAt === null;
