import { isDeferred, returnsFiles } from '../../../../shared/domain/created-files.ts';
import type { JobId, NodeId } from '../../../../shared/domain/ids.ts';
import { isSameText, type Text } from '../../../../shared/language/message.ts';
import { JobDelivery } from '../../../core/delivery/job-delivery.ts';
import type { DeliveryEffect, DeliveryInput } from '../../../core/delivery/messages.ts';
import { unplacedStates } from '../../../core/delivery/result-states.ts';
import type { NodeEvent } from '../../../core/node/messages.ts';
import type { CommandOf } from '../../../core/state-machine/command.ts';
import type { AttemptKey } from '../../../core/tasks/commands.ts';
import { isDeleted, priorityOf, type Job, type Task } from '../../../core/tasks/job.ts';
import { isLongJob } from '../../../core/tasks/long-jobs.ts';
import { pause } from '../../common/backoff.ts';
import { decidingAttemptName, deliveredStates, mayHaveResults, taskEndedBy } from './records/attempt-names.ts';
import { AwaitedResults, type AwaitedResultsOptions } from './awaited-results.ts';
import { DeliveryIo, type DeliveryIoOptions } from './delivery-io.ts';
import { needsSettling, progressOf } from './folder-changes.ts';
import {
  arrivalsOf,
  hasRecord,
  isExpected,
  undeliveredOfLongJob,
  unnoticedTasks,
  type DeliveryProblem,
  type OwnJob,
} from './own-job.ts';

/** How long shutdown waits for results that are being written. Interrupted ones are placed again after the next start. */
const shutdownGraceMs = 3_000;

type Input = DeliveryInput<DeliveryProblem>;

export interface DeliveryLoopOptions extends DeliveryIoOptions, AwaitedResultsOptions {
  readonly self: NodeId;
  /** Called when the result of `ResultDelivery.stateOf` may have changed. */
  readonly changed: () => void;
  /** Called when the results of an attempt are in their folder. */
  readonly delivered?: (job: JobId) => void;
  /** Called when a job has ended and none of its results is pending. */
  readonly completed?: (job: JobId) => void;
  /** Called when a job is removed from the log, so that its record and output text can be deleted. */
  readonly forgotten: (job: JobId) => Promise<void>;
  /**
   * Called when a job has left the log with undelivered results. `tasks` is the number of tasks that they belong to.
   */
  readonly dropped?: (job: JobId, tasks: number) => void;
}

/**
 * Runs one `JobDelivery` state machine for each job that this machine has submitted. It turns the log's events into
 * their inputs, and has `DeliveryIo` carry out their effects.
 */
export class DeliveryLoop {
  readonly io: DeliveryIo;
  readonly #options: DeliveryLoopOptions;
  readonly #jobs = new Map<JobId, OwnJob>();
  readonly #cancelTimers = new Set<() => void>();
  readonly #stopping = new AbortController();
  readonly #running = new Set<Promise<void>>();
  /** Job objects are replaced when they change, so one that is still the same after a snapshot needs no new scan. */
  readonly #scanned = new WeakSet<Job>();
  readonly #awaited: AwaitedResults;
  #unsubscribe: (() => void) | null = null;

  constructor(options: DeliveryLoopOptions) {
    this.#options = options;
    this.#awaited = new AwaitedResults(options, {
      jobs: this.#jobs,
      stopping: this.#stopping.signal,
      track: (job, work) => this.#track(job, work),
      markLost: (job, name) => this.step(job, { type: 'lost', name }),
    });
    this.io = new DeliveryIo(options, this.#stopping.signal, (task) => this.#onTaskEnded(task));
  }

  start(): void {
    this.#unsubscribe = this.#options.replica.onJobEvent((event) => this.#onEvent(event));
    this.#track(null, this.io.changes.recover());
    this.#scan();
  }

  /** Starts no further placements, and waits up to `shutdownGraceMs` for the running ones to finish and be recorded. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    this.#awaited.stop();
    for (const cancel of this.#cancelTimers) cancel();
    this.#unsubscribe?.();
    const gracePeriod = new AbortController();
    const { clock, logger } = this.#options;
    void Promise.all(this.#running).then(() => gracePeriod.abort());
    if (await pause(clock, shutdownGraceMs, gracePeriod.signal))
      logger.warn('stopped while results were being placed', { waitedMs: shutdownGraceMs });
  }

  get jobs(): ReadonlyMap<JobId, OwnJob> {
    return this.#jobs;
  }

  get hasStarted(): boolean {
    return this.#unsubscribe !== null;
  }

  /** Sets the reason why a job's results cannot be accepted yet; an empty string clears it. */
  setWaitReason(job: JobId, reason: Text): void {
    const ownJob = this.#jobs.get(job);
    if (ownJob === undefined || isSameText(ownJob.waitReason, reason)) return;
    ownJob.waitReason = reason;
    this.#options.changed();
  }

  /** Called when an attempt's results have arrived, possibly long after it ended. */
  received({ job, index }: AttemptKey): void {
    const task = this.#tasks.task(job, index);
    if (task !== null) this.#onTaskEnded(task);
  }

  /** Feeds an input to the job's state machine, and starts the resulting effects. */
  step(job: OwnJob | undefined, input: Input): void {
    if (job === undefined) return;
    const loggedJob = this.#tasks.job(job.id);
    const effects = job.stateMachine.step(input, {
      isHeld: loggedJob?.arranged?.held === true,
      hasWaitingTasks: (loggedJob?.counts.waiting ?? 0) > 0,
      hasEnded: loggedJob?.endedAt !== null,
    });
    if (this.#stopping.signal.aborted) return;
    for (const effect of effects) this.#track(job.id, this.#perform(job, effect));
    if (job.stateMachine.results.count('awaited') > 0) this.#awaited.checkSoon();
    this.#settle(job);
  }

  get #tasks() {
    return this.#options.replica.state().tasks;
  }

  async #perform(job: OwnJob, effect: DeliveryEffect): Promise<void> {
    const { changed, delivered, dropped, hasSpaceFor, clock, logger } = this.#options;
    switch (effect.type) {
      case 'locate': {
        const location = await this.io.locate(job, effect.name);
        this.step(job, { type: 'located', name: effect.name, location });
        if (location.at !== 'home') changed();
        const { outputs = null } = taskEndedBy(this.#tasks, job.id, effect.name) ?? {};
        if (location.at === 'worker' && isDeferred(job.spec, outputs)) await this.#awaited.requestLarge(job);
        return;
      }
      case 'place': {
        const outcome = await this.io.place(job, effect.name);
        // A placement that a shutdown has interrupted must still count as pending.
        if (this.#stopping.signal.aborted && outcome.type !== 'placed') return;
        this.step(job, { type: 'placement-ended', name: effect.name, outcome });
        if (outcome.type === 'placed') delivered?.(job.id);
        this.#reportIfComplete(job.id);
        return changed();
      }
      case 'check-folder': {
        const hasRecovered = await this.io.hasFolderRecovered(job);
        return this.step(job, { type: 'folder-checked', hasRecovered });
      }
      case 'check-home': {
        const hasSpace = await hasSpaceFor(effect.bytes).catch(() => false);
        return this.step(job, { type: 'home-checked', isShort: !hasSpace });
      }
      case 'hold':
      case 'release':
      case 'disown-hold': {
        const ok = await this.io.changeHold(job, effect.type);
        this.step(job, { type: 'hold-changed', ok, ownsHold: job.record?.ownsHold === true });
        return changed();
      }
      case 'report-dropped':
        logger.warn('a job left the log with undelivered results', { job: job.id, tasks: effect.results });
        return dropped?.(job.id, effect.results);
      case 'set-timer': {
        const cancel = clock.setTimer(effect.afterMs, () => {
          this.#cancelTimers.delete(cancel);
          this.step(job, { type: 'timer', timer: effect.timer });
        });
        this.#cancelTimers.add(cancel);
      }
    }
  }

  /** Registers background work, so that `stop` waits for it and its errors are logged. */
  #track(job: JobId | null, work: Promise<void>): void {
    const running: Promise<void> = work
      .catch((error: unknown) =>
        this.#options.logger.error('unexpected error while delivering results', { job, reason: String(error) }),
      )
      .then(() => {
        this.#running.delete(running);
      });
    this.#running.add(running);
  }

  #onEvent(event: NodeEvent): void {
    if (event.type === 'state-replaced') this.#scan();
    if (event.type !== 'applied') return;
    const { self } = this.#options;
    const command = event.request?.command;
    if (command?.type === 'tasks-retried' || command?.type === 'results-rejected')
      this.#dropReopened(this.#jobs.get(command.job));
    if (command?.type === 'job-arranged') this.#onJobArranged(command);
    for (const change of event.events) {
      if (change.type === 'attempt-ended' && change.submitter === self) {
        this.setWaitReason(change.key.job, '');
        this.received(change.key);
      }
      if (change.type === 'job-submitted' && change.submitter === self) this.#open(change.job);
      if (change.type === 'job-removed') this.#track(change.job, this.#forget(change.job));
    }
    for (const change of event.events) if (change.type === 'attempt-ended') this.#reportIfComplete(change.key.job);
    // Cancelling the tasks that still wait ends a job without ending an attempt.
    if (command?.type === 'tasks-cancelled') this.#reportIfComplete(command.job);
  }

  #reportIfComplete(id: JobId): void {
    const job = this.#jobs.get(id);
    if (job?.stateMachine.pending !== 0 || this.#tasks.job(id)?.endedAt === null) return;
    if (hasRecord(job)) this.io.placer.forget(job.record);
    if (!this.#settle(job) && job.stateMachine.pending === 0) this.#options.completed?.(id);
  }

  /** Starts to settle an ended job (see `FolderChanges`) if that is due. Returns whether a settlement is under way. */
  #settle(job: OwnJob): boolean {
    const loggedJob = this.#tasks.job(job.id);
    if (loggedJob === null || !hasRecord(job)) return false;
    if (job.stateMachine.pending === 0) this.#catchUp(job, loggedJob);
    if (job.stateMachine.pending > 0 || !needsSettling(loggedJob, job.record)) return false;
    const progress = progressOf(loggedJob, job.record);
    if (job.settlingAt === progress || this.#stopping.signal.aborted) return true;
    job.settlingAt = progress;
    const { settlement } = job.record;
    const settling = this.io.changes.settle(job);
    this.#track(
      job.id,
      settling.then(() => {
        // If a settlement was recorded, allow another: a retry may bring the job to the same progress again.
        if (job.record.settlement !== settlement) job.settlingAt = undefined;
        this.#options.delivered?.(job.id);
        this.#reportIfComplete(job.id);
        this.#options.changed();
      }),
    );
    return true;
  }

  #onJobArranged({ job: id, by, held, priority }: CommandOf<'job-arranged'>): void {
    const job = this.#jobs.get(id);
    if (job === undefined) return;
    const isUsersHold = held && by !== 'Skein' && priority === (job.priority ?? null);
    job.priority = priority ?? undefined;
    this.step(job, { type: isUsersHold ? 'held-by-user' : 'job-changed' });
  }

  #onTaskEnded(task: Task): void {
    const job = mayHaveResults(task) ? this.#open(task.job) : undefined;
    if (job === undefined) return;
    const name = decidingAttemptName(task);
    if (!isExpected(job, task)) {
      const hasCreatedNothing = task.state === 'succeeded' && job.spec.createdFiles === true;
      const hasSentNothing = job.record?.received.has(name) === false;
      if (hasCreatedNothing || hasSentNothing) return;
    }
    if (job.record?.delivered.has(name) !== true) this.step(job, { type: 'ended', name });
  }

  /** Forgets the undelivered results of tasks that have been retried or rejected. */
  #dropReopened(job: OwnJob | undefined): void {
    if (job === undefined) return;
    for (const name of [...job.stateMachine.results.names(...unplacedStates)])
      if (taskEndedBy(this.#tasks, job.id, name) === null) this.step(job, { type: 'reopened', name });
    this.step(job, { type: 'job-changed' });
  }

  /** Picks up tasks that ended while this machine was offline, or before it stopped. */
  #scan(): void {
    for (const loggedJob of this.#tasks.jobs()) {
      if (loggedJob.submitter !== this.#options.self || this.#scanned.has(loggedJob)) continue;
      this.#scanned.add(loggedJob);
      const job = this.#open(loggedJob.id);
      if (job === undefined) continue;
      job.priority = priorityOf(loggedJob);
      this.#dropReopened(job);
      if (isLongJob(job)) this.#scanLong(job, loggedJob);
      else
        for (const state of deliveredStates)
          for (const task of this.#tasks.tasksPage(job.id, 0, job.taskCount, state).tasks) this.#onTaskEnded(task);
      this.#settle(job);
    }
  }

  #scanLong(job: OwnJob, loggedJob: Job): void {
    for (const located of undeliveredOfLongJob(job, loggedJob, this.#tasks))
      this.step(job, { type: 'located', ...located });
  }

  /** Does not wait for the events of tasks that have ended, so that a job is not settled without their results. */
  #catchUp(job: OwnJob, loggedJob: Job): void {
    if (job.record === null) return;
    const tasks = unnoticedTasks(job, this.#tasks);
    job.caughtUpTo = arrivalsOf(job, loggedJob);
    for (const task of tasks) this.#onTaskEnded(task);
  }

  /** Returns the job's delivery state, and creates it on first use. Undefined if the job is unknown or returns no files. */
  #open(id: JobId): OwnJob | undefined {
    const opened = this.#jobs.get(id);
    if (opened !== undefined) return opened;
    const loggedJob = this.#tasks.job(id);
    if (loggedJob === null || !returnsFiles(loggedJob.spec)) return undefined;

    const { taskCount, manifest, spec, submittedAt } = loggedJob;
    const job: OwnJob = {
      id,
      taskCount,
      manifest,
      spec,
      submittedAt,
      knownSince: this.#options.clock.now(),
      stateMachine: new JobDelivery(),
      record: null,
      waitReason: '',
      priority: priorityOf(loggedJob),
    };
    this.#jobs.set(id, job);
    if (isDeleted(loggedJob)) this.step(job, { type: 'job-deleted' });
    else if (isLongJob(job)) this.step(job, { type: 'opening' });

    const opening = this.io.findRecord(job).then(() => {
      if (isLongJob(job)) this.#scanLong(job, this.#tasks.job(id) ?? loggedJob);
      this.step(job, { type: 'opened', ownsHold: job.record?.ownsHold === true });
      this.#options.changed();
    });
    this.#track(id, opening);
    return job;
  }

  async #forget(id: JobId): Promise<void> {
    const job = this.#jobs.get(id);
    this.step(job, { type: 'job-evicted' });
    this.#jobs.delete(id);
    await this.#options.forgotten(id);
    if (job !== undefined && hasRecord(job)) await this.io.pieces.discard(job);
  }
}
