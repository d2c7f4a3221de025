import { fail, ok, storedFailure, type Failure, type Result } from '../../../../shared/domain/failure.ts';
import { jobId, type JobId, type NodeId } from '../../../../shared/domain/ids.ts';
import type { JobSpec } from '../../../../shared/domain/task.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { firstLocalJob, sparedJobsMax } from '../../../core/machine/limits.ts';
import type { Command, CommandOf, CommandResult } from '../../../core/state-machine/command.ts';
import { dependenciesWithResults, describeUnmetDependencies } from '../../../core/tasks/job-dependencies.ts';
import { traitsOf } from '../../../core/tasks/job-kinds.ts';
import type { Measurements } from '../../../core/tasks/measurements.ts';
import type { Worker } from '../../../core/tasks/placement.ts';
import { validateJobSubmission } from '../../../core/tasks/validate-job.ts';
import { noTimeoutMs, type ProposeOptions } from '../../replica/replica.ts';
import { CatchUpGuard } from './catch-up-guard.ts';
import { cancelAbandonedCommand, JobReconciler } from './job-reconciler.ts';
import { Scheduler } from './scheduler.ts';
import { SchedulingView } from './scheduling-view.ts';
import { JobLogManager, type JobLogManagerOptions } from '../log/job-log-manager.ts';
import type { JobStore, JobStores } from '../log/job-store.ts';

/** How long an ordinary job waits for a short id from the consensus log before it takes a long, local one. */
const reserveNumberTimeoutMs = 1_500;

export interface JobManagerOptions extends JobLogManagerOptions {
  readonly consensus: JobStore;
  readonly sessionTtlMs: number;
  readonly loadOf: (node: NodeId) => number | null;
  readonly measured: Measurements;
  /** See `Worker`. */
  readonly wholeSpecOf?: Worker['wholeSpecOf'];
  readonly isOnline: () => boolean;
  readonly isOnlyMember: () => boolean;

  /** See `JobReconcilerOptions`. */
  readonly hasLeft?: (node: NodeId) => boolean;
  readonly fullMembers?: () => readonly NodeId[];
  readonly nameOf: (node: NodeId) => string;
  /** Whether enough voters are reachable that there is a coordinator, or soon will be. */
  readonly hasMajority: () => boolean;
  /** Why new jobs are refused at the moment; normally null. */
  readonly refusal: () => Failure | null;
  /** Whether results of a job of this machine have yet to reach their folder. */
  readonly isDelivering?: (job: JobId) => boolean;
}

interface JobSubmitOptions extends ProposeOptions {
  /** Awaited before the job is proposed. Not called if the log chooses the number. */
  readonly onNumber?: (job: JobId) => Promise<void>;
  /** Whether the job stays if `signal` aborts while it is proposed. */
  readonly outlivesCaller?: boolean;
}

/**
 * The entry point to this machine's job logs and its scheduler. It numbers a submitted job and appends it to the right
 * log, and starts and stops the parts that assign its tasks.
 */
export class JobManager {
  readonly stores: JobStores;
  readonly logs: JobLogManager;
  readonly view: SchedulingView;
  readonly catchUp: CatchUpGuard;
  readonly reconciler: JobReconciler;
  readonly #options: JobManagerOptions;
  readonly #scheduler: Scheduler;
  #lastLocalNumber: number | null = null;

  constructor(options: JobManagerOptions) {
    this.#options = options;
    this.stores = options.stores;
    this.logs = new JobLogManager(options);
    this.view = new SchedulingView(options);
    this.catchUp = new CatchUpGuard(options);
    this.#scheduler = new Scheduler({ ...options, view: this.view, catchUp: this.catchUp });
    this.reconciler = new JobReconciler({ ...options, isSubmitterPresent: (job) => this.view.isSubmitterPresent(job) });
  }

  /** Starts assigning. `logs` must have been started. */
  start(): void {
    this.catchUp.start(Math.max(...this.logs.all.map(({ storedAt }) => storedAt)));
    this.reconciler.start();
    this.#scheduler.start();
  }

  stop(): void {
    this.#scheduler.stop();
    this.reconciler.stop();
  }

  /** Whether this job's results should be held on disk because its submitter is away. */
  keepsResults(id: JobId): boolean {
    const job = this.stores.of(id)?.state.tasks.job(id);
    if (!job) return false;
    return !this.view.isSubmitterPresent(job);
  }

  /** Numbers a job and appends it to the log that it belongs in. */
  async submit(
    { undelivered = [], ...job }: CommandOf<'job-submitted'>,
    { onNumber, outlivesCaller, ...options }: JobSubmitOptions = {},
  ): Promise<Result<CommandResult>> {
    const { consensus, refusal } = this.#options;
    const ownLog = this.logs.own;
    const { spec } = job;
    const failure = validateJobSubmission(job) ?? refusal();
    if (failure !== null) return { ok: false, failure: storedFailure(failure) };

    const [number] = await Promise.all([this.#reserveNumber(spec, options), ownLog.prepare()]);
    if (!number.ok) return number;
    const { log } = traitsOf(spec);
    const prefersConsensus = log === 'consensus-if-possible' && job.attended !== true;
    const wantsConsensus = log === 'consensus' || (prefersConsensus && number.value !== undefined);
    const fitsConsensus = spec.assign !== 'balanced' && number.value !== undefined;
    // While the own log cannot be written, the consensus log stands in for it where it can.
    const store = wantsConsensus || (ownLog.writer === null && fitsConsensus) ? consensus : ownLog;
    if (store === ownLog && ownLog.writer === null && ownLog.failure !== null)
      return { ok: false, failure: ownLog.failure };

    const blocked = this.#startsBlocked(job, store) ? true : undefined;
    const id = number.value ?? this.#localNumber();
    const hasCallerLeft = (): boolean => options.signal?.aborted === true;
    if (id !== undefined) await onNumber?.(id);
    if (hasCallerLeft()) return fail('cancelled', msg('log.cancelledBeforeSending'));

    // The log must not forget the jobs whose results have yet to be delivered.
    const spared = undelivered.filter((other) => this.stores.of(other) === store).slice(0, sparedJobsMax);
    const command = { ...job, number: id, blocked, ...(spared.length > 0 && { undelivered: spared }) };
    const answer = await (job.attended === true
      ? submitAttended(store, command, options)
      : store.propose(command, options));
    if (hasCallerLeft() && id !== undefined && job.attended !== true && outlivesCaller !== true)
      this.#cancelOnArrival(store, id);
    return answer;
  }

  /** Whether a job waits for something that its log cannot see: earlier results, or a job in another log. */
  #startsBlocked(job: CommandOf<'job-submitted'>, store: JobStore): boolean {
    const inAnyLog = { job: (id: JobId) => this.stores.of(id)?.state.tasks.job(id) ?? null };
    const inOtherLogs = { job: (id: JobId) => (this.stores.of(id) === store ? null : inAnyLog.job(id)) };
    const awaitsResults = dependenciesWithResults(inAnyLog, job).some(
      ({ id, endedAt }) => endedAt === null || this.#options.isDelivering?.(id) === true,
    );
    return awaitsResults || describeUnmetDependencies(inOtherLogs, job.spec) !== null;
  }

  /** Cancels a job whose caller has left as soon as it is in the log, because a proposal that was sent cannot be withdrawn. */
  #cancelOnArrival(store: JobStore, id: JobId): void {
    const check = (): void => {
      if (store.state.tasks.job(id) === null) return;
      unsubscribe();
      void store.propose(cancelAbandonedCommand(id), { timeoutMs: noTimeoutMs });
    };
    const unsubscribe = this.stores.onEvent(check);
    check();
  }

  /**
   * An id for a job that the consensus log has not numbered; undefined if the job log has to choose it.
   *
   * Each run counts from a random number, because the log's own counter goes back when the home is restored from a backup. A log
   * accepts any unused number below that counter.
   */
  #localNumber(): JobId | undefined {
    const { nextJob } = this.logs.own.state.tasks;
    this.#lastLocalNumber ??= firstLocalJob + Math.floor(this.#options.random() * (nextJob - firstLocalJob));
    do this.#lastLocalNumber++;
    while (this.stores.of(jobId(this.#lastLocalNumber)) !== null);
    return this.#lastLocalNumber < nextJob ? jobId(this.#lastLocalNumber) : undefined;
  }

  /** Asks the consensus log for a short job id. The value is undefined if none is to be had and the job can do without. */
  async #reserveNumber(spec: JobSpec, options: ProposeOptions): Promise<Result<JobId | undefined>> {
    const { consensus, hasMajority } = this.#options;
    const isRequired = traitsOf(spec).log === 'consensus';
    if (!isRequired && !hasMajority()) return ok(undefined);

    let above = 0;
    for (const { state } of this.stores.all)
      for (const { id } of state.tasks.records()) if (id < firstLocalJob) above = Math.max(above, id);
    const answer = await consensus.propose(
      { type: 'job-numbered', above },
      isRequired ? options : { ...options, timeoutMs: reserveNumberTimeoutMs },
    );
    if (answer.ok) return ok(answer.value.type === 'job-accepted' ? answer.value.job : undefined);
    if (!isRequired) return ok(undefined);
    // A number that is reserved later stays unused, so the submission has definitely failed.
    const { code } = answer.failure;
    if (code !== 'no-coordinator' && code !== 'unknown-outcome') return answer;
    return fail('no-coordinator', msg('status.needsMajorityToSubmit'), msg('log.waitForMajority'));
  }
}

/** A proposal that was sent cannot be withdrawn, so a job whose caller has left in the meantime is cancelled as soon as it is accepted. */
async function submitAttended(
  store: JobStore,
  command: Command,
  { signal }: ProposeOptions,
): Promise<Result<CommandResult>> {
  const hasCallerLeft = (): boolean => signal?.aborted === true;
  if (hasCallerLeft()) return fail('cancelled', msg('log.cancelledBeforeSending'));
  const answer = await store.propose(command, { timeoutMs: noTimeoutMs });
  if (hasCallerLeft() && answer.ok && answer.value.type === 'job-accepted')
    void store.propose(cancelAbandonedCommand(answer.value.job));
  return answer;
}
