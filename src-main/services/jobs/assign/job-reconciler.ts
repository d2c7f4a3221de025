import type { JobId, NodeId } from '../../../../shared/domain/ids.ts';
import { english, type Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { Command } from '../../../core/state-machine/command.ts';
import { pendingBlame } from '../../../core/state-machine/settle-blame.ts';
import {
  dependenciesWithResults,
  describeUnmetDependencies,
  jobDependenciesOf,
  findFailedDependency,
  describeFailedDependency,
} from '../../../core/tasks/job-dependencies.ts';
import { traitsOf } from '../../../core/tasks/job-kinds.ts';
import { requeuedTasks, waitingTasks } from '../../../core/tasks/job-record.ts';
import { hasStarted, isOpen, type Job } from '../../../core/tasks/job.ts';
import type { MutableJob } from '../../../core/tasks/mutable-job.ts';
import type { Clock } from '../../../ports/clock.ts';
import { noTimeoutMs } from '../../replica/replica.ts';
import type { JobStore, JobStores } from '../log/job-store.ts';

const tickMs = 1_000;
/** A machine may learn that a worker has left before it has merged the log in which that worker finished its tasks. */
const removalGraceMs = 5_000;

interface JobReconcilerOptions {
  readonly self: NodeId;
  readonly stores: JobStores;
  readonly clock: Clock;
  readonly isRemoved: (node: NodeId) => boolean;
  readonly nameOf: (node: NodeId) => string;
  readonly isDelivering?: (job: JobId) => boolean;
  readonly isSubmitterPresent?: (job: Job) => boolean;
}

/** Unblocks or cancels tasks that wait for something their own log cannot see: other logs, results, removed machines, and time. */
export class JobReconciler {
  readonly #options: JobReconcilerOptions;
  /** The jobs for which a proposal is waiting for its answer. */
  readonly #pending = new Set<JobId>();
  readonly #removalSeenAt = new Map<NodeId, number>();
  #cancelTick: (() => void) | null = null;

  constructor(options: JobReconcilerOptions) {
    this.#options = options;
  }

  start(): void {
    const { self, stores } = this.#options;
    // The CLI commands that waited for these attended jobs ended with the previous run of the node.
    for (const store of stores.all)
      for (const job of store.state.tasks.unfinishedJobs())
        if (job.submitter === self && job.attended === true && !hasStarted(store.state.tasks.task(job.id, 0)))
          this.#propose(store, job, cancelAbandonedCommand(job.id));
    this.#tick();
  }

  stop(): void {
    this.#cancelTick?.();
  }

  /** Called when all results of a job are delivered, so that the jobs which depend on it need not wait for the next tick. */
  onDelivered(id: JobId): void {
    for (const store of this.#options.stores.all) {
      if (store.writer === null) continue;
      for (const job of store.state.tasks.waitingJobs()) {
        if (job.blocked !== true || job.submitter !== this.#options.self || this.#pending.has(job.id)) continue;
        if (!jobDependenciesOf(job.spec).some((dependency) => dependency.job === id)) continue;
        const command = this.#commandForDependencies(job);
        if (command !== null) this.#propose(store, job, command);
      }
    }
  }

  #tick(): void {
    const { self, stores, clock } = this.#options;
    this.#cancelTick = clock.onTick(tickMs, () => this.#tick());
    for (const store of stores.all) {
      if (store.writer === null) continue;
      for (const job of store.state.tasks.unfinishedJobs()) {
        if (this.#pending.has(job.id) || (store.writer !== self && job.submitter !== self)) continue;
        const command =
          this.#commandForRemovedNodes(job) ?? this.#commandForDependencies(job) ?? this.#commandForBlame(store, job);
        if (command !== null) this.#propose(store, job, command);
      }
    }
  }

  #propose(store: JobStore, { id }: Job, command: Command): void {
    this.#pending.add(id);
    void store.propose(command, { timeoutMs: noTimeoutMs }).then(() => this.#pending.delete(id));
  }

  /** Cancels the job or task that can never run, because a machine that it needs has been removed from the swarm. */
  #commandForRemovedNodes(job: MutableJob): Command | null {
    const { isRemoved, nameOf } = this.#options;
    const { spec, submitter } = job;
    const cancelFor = (node: NodeId, indices: readonly number[] | null): Command =>
      cancelCommand(job, indices, msg('placement.submitterRemoved', { machine: nameOf(node) }));
    if (isRemoved(submitter)) return cancelFor(submitter, null);
    const allowed = spec.on === null ? (spec.among ?? []) : [spec.on];
    if (allowed[0] !== undefined && allowed.every((node) => this.#isGone(node))) return cancelFor(allowed[0], null);

    const isEachMachine = spec.eachMachine === true;
    if (!isEachMachine && traitsOf(spec).mayRepeat) return null;
    // Each of these tasks waits for one machine: its own, or the one on which it may still be running.
    for (const { index, attempts } of isEachMachine ? waitingTasks(job) : requeuedTasks(job)) {
      const awaited = isEachMachine ? allowed[index] : attempts.find(isOpen)?.node;
      if (awaited !== undefined && this.#isGone(awaited)) return cancelFor(awaited, [index]);
    }
    return null;
  }

  /**
   * Makes the log settle whether failures were the fault of tasks or of machines, once that is due. Only the writer
   * proposes this, because its clock stamps the entry.
   */
  #commandForBlame({ state, writer }: JobStore, job: MutableJob): Command | null {
    const { self, clock } = this.#options;
    const isDue = writer === self && job.blocked !== true && pendingBlame(state, job, clock.wall()) !== null;
    return isDue ? { type: 'job-unblocked', job: job.id } : null;
  }

  /** Whether a machine has been known to be removed for at least `removalGraceMs`. */
  #isGone(worker: NodeId): boolean {
    const { isRemoved, clock } = this.#options;
    if (!isRemoved(worker)) this.#removalSeenAt.delete(worker);
    else if (!this.#removalSeenAt.has(worker)) this.#removalSeenAt.set(worker, clock.now());
    return clock.now() - (this.#removalSeenAt.get(worker) ?? Infinity) >= removalGraceMs;
  }

  /** Cancels a job whose dependency has failed, or unblocks one whose dependencies are all met. */
  #commandForDependencies(job: Job): Command | null {
    const { self, stores, isDelivering, isSubmitterPresent } = this.#options;
    if (job.spec.after === undefined || job.counts.waiting === 0) return null;
    const jobs = { job: (id: JobId) => stores.of(id)?.state.tasks.job(id) ?? null };
    const failedDependency = findFailedDependency(jobs, job.spec);
    // Only the submitter sees its results arrive. While it is away, its jobs go on without them.
    const isAwaited = ({ id }: Job): boolean =>
      (job.submitter === self ? isDelivering?.(id) : isSubmitterPresent?.(job)) === true;
    const awaited = dependenciesWithResults(jobs, job).filter(isAwaited);
    if (failedDependency !== null && !(failedDependency.state === 'succeeded' && awaited.includes(failedDependency)))
      return cancelCommand(job, null, describeFailedDependency(failedDependency));
    if (awaited.length > 0) return null;
    // The submitter knew every dependency, so one that it no longer knows has ended. Another machine may just lack that
    // job's log.
    const knowsAll =
      job.submitter === self || jobDependenciesOf(job.spec).every(({ job: id }) => jobs.job(id) !== null);
    const isReady = job.blocked === true && knowsAll && describeUnmetDependencies(jobs, job.spec) === null;
    return isReady ? { type: 'job-unblocked', job: job.id } : null;
  }
}

/** The command that cancels the job of a `skein run` that has exited. */
export const cancelAbandonedCommand = (id: JobId): Command =>
  cancelCommand({ id }, null, msg('placement.attachedCommandExited'));

const cancelCommand = ({ id }: Pick<Job, 'id'>, indices: readonly number[] | null, reason: Text): Command => ({
  type: 'tasks-cancelled',
  job: id,
  indices,
  by: 'Skein',
  reason: english(reason),
});
