/**
 * Unblocks or cancels jobs that wait for something their own log cannot see: other logs, the delivery of results, removed
 * or refusing machines, and time. Once a second it looks at the unfinished jobs, and proposes at most one command for each.
 *
 * A job is recorded in a replicated log, which a `JobStore` gives access to. The log's "writer" is the machine that
 * currently appends to it; it is null while none is reachable. A job's "dependencies" are the jobs in its `spec.after`.
 * Results are "delivered" when they are in the submitter's results folder.
 */
import type { JobId, NodeId } from '../../../../shared/domain/ids.ts';
import { english, type Text } from '../../../../shared/language/message.ts';
import { msg, msgToStore } from '../../../../shared/language/msg.ts';
import { currentWording } from '../../../../shared/language/stored-text.ts';
import { reasonCharsMax } from '../../../core/machine/limits.ts';
import type { Command } from '../../../core/state-machine/command.ts';
import { pendingBlame } from '../../../core/state-machine/settle-blame.ts';
import {
  dependenciesWithResults,
  describeUnmetDependencies,
  jobDependenciesOf,
  findFailedDependency,
  describeFailedDependency,
} from '../../../core/tasks/job-dependencies.ts';
import { forbidsRepeat, traitsOf } from '../../../core/tasks/job-kinds.ts';
import { requeuedTasks, waitingTasks } from '../../../core/tasks/job-record.ts';
import { hasStarted, isJobAllowedOn, isOpen, type Job } from '../../../core/tasks/job.ts';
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
  /** Whether a machine that `isRemoved` has left by its own choice. */
  readonly hasLeft?: (node: NodeId) => boolean;
  /** The members that are not observers, also those that are offline. */
  readonly fullMembers?: () => readonly NodeId[];
  readonly nameOf: (node: NodeId) => string;
  /** Whether this machine is still delivering the results of a job that it submitted. */
  readonly isDelivering?: (job: JobId) => boolean;
  readonly isSubmitterPresent?: (job: Job) => boolean;
}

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
    // An attended job has a single task, for which a `skein run` waits. Those commands ended with the previous run of the node.
    for (const store of stores.all)
      for (const job of store.state.tasks.unfinishedJobs()) {
        const wasAttendedHere = job.submitter === self && job.attended === true;
        if (wasAttendedHere && !hasStarted(store.state.tasks.task(job.id, 0)))
          this.#propose(store, job, cancelAbandonedCommand(job.id));
      }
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
        const isResponsible = store.writer === self || job.submitter === self;
        if (!isResponsible || this.#pending.has(job.id)) continue;
        const command =
          this.#commandForRemovedNodes(job) ??
          this.#commandForRefusals(job) ??
          this.#commandForDependencies(job) ??
          this.#commandForBlame(store, job);
        if (command !== null) this.#propose(store, job, command);
      }
    }
  }

  #propose(store: JobStore, { id }: Job, command: Command): void {
    this.#pending.add(id);
    // A refusal resolves the promise too. If the command is still needed then, the next tick proposes it again.
    void store.propose(command, { timeoutMs: noTimeoutMs }).then(() => this.#pending.delete(id));
  }

  /** Cancels the job or task that can never run, because a machine that it needs has been removed from the swarm. */
  #commandForRemovedNodes(job: MutableJob): Command | null {
    const { isRemoved } = this.#options;
    const { spec, submitter } = job;
    // Null cancels all tasks.
    const cancelFor = (node: NodeId, indices: readonly number[] | null): Command =>
      cancelCommand(job, indices, this.#describeDeparture(node));
    // The grace period is only for workers, whose finished tasks may not be known yet.
    if (isRemoved(submitter)) return cancelFor(submitter, null);

    const allowedNodes = namedNodes(job);
    const [firstAllowed] = allowedNodes;
    if (firstAllowed !== undefined && allowedNodes.every((node) => this.#trackRemoval(node) === 'gone'))
      return cancelFor(firstAllowed, null);

    if (spec.eachMachine === true) {
      // Such a job has one task per machine: task i can only run on the i-th allowed machine.
      for (const { index } of waitingTasks(job)) {
        const node = allowedNodes[index];
        if (node !== undefined && this.#trackRemoval(node) === 'gone') return cancelFor(node, [index]);
      }
    } else if (!traitsOf(spec).mayRepeat) {
      // Such a job's tasks must not run twice. A task that is back in the queue with an attempt still open may be running
      // on that attempt's machine, so it waits for that machine.
      for (const { index, attempts } of requeuedTasks(job)) {
        const node = attempts.find((attempt) => isOpen(attempt) && forbidsRepeat(spec, attempt))?.node;
        if (node === undefined || this.#trackRemoval(node) !== 'gone') continue;
        const why = this.#describeDeparture(node);
        return cancelCommand(job, [index], msg('stored.mayHaveRun', { why }));
      }
    }
    return null;
  }

  #describeDeparture(node: NodeId): Text {
    const { hasLeft, nameOf } = this.#options;
    // Despite its id, the second message suits any machine.
    return msg(hasLeft?.(node) === true ? 'placement.machineLeft' : 'placement.submitterRemoved', {
      machine: nameOf(node),
    });
  }

  /** Cancels the rest of a job that every machine it allows has stopped or refused, once its other attempts have ended. */
  #commandForRefusals(job: MutableJob): Command | null {
    const { fullMembers, nameOf } = this.#options;
    const refusal = [...job.rejectedBy].at(-1);
    if (refusal === undefined) return null;
    const named = namedNodes(job);
    const nodes = named.length > 0 ? named : (fullMembers?.() ?? []).filter((node) => isJobAllowedOn(job.spec, node));
    const isOut = (node: NodeId): boolean => hasRefused(job, node) || this.#trackRemoval(node) === 'gone';
    if (nodes.length === 0 || !nodes.every(isOut)) return null;
    if ([...job.touched.values()].some(({ attempts }) => attempts.some(isOpen))) return null;
    const [node, stored] = refusal;
    const why = english(currentWording(stored));
    return cancelCommand(job, null, msg('placement.refusedEverywhere', { machine: nameOf(node), why }));
  }

  /**
   * Makes the log settle whether failures were the fault of tasks or of machines, once that is due. Only the writer
   * proposes this, because its clock stamps the entry. There is no command for the purpose: `job-unblocked` does nothing
   * to a job that is not blocked, but the log runs `settleBlame` after applying it.
   */
  #commandForBlame({ state, writer }: JobStore, job: MutableJob): Command | null {
    const { self, clock } = this.#options;
    const isDue = writer === self && job.blocked !== true && pendingBlame(state, job, clock.wall()) !== null;
    return isDue ? { type: 'job-unblocked', job: job.id } : null;
  }

  /** Notes when a machine was first seen to be removed. It is `gone` once that was `removalGraceMs` ago. */
  #trackRemoval(worker: NodeId): 'member' | 'just-removed' | 'gone' {
    const { isRemoved, clock } = this.#options;
    if (!isRemoved(worker)) {
      this.#removalSeenAt.delete(worker);
      return 'member';
    }
    const seenAt = this.#removalSeenAt.get(worker) ?? clock.now();
    this.#removalSeenAt.set(worker, seenAt);
    return clock.now() - seenAt >= removalGraceMs ? 'gone' : 'just-removed';
  }

  /** Cancels a job whose dependency has ended in the wrong way, or unblocks one whose dependencies are all met. */
  #commandForDependencies(job: Job): Command | null {
    const { self, stores, isDelivering, isSubmitterPresent } = this.#options;
    if (job.spec.after === undefined || job.counts.waiting === 0) return null;
    const jobs = { job: (id: JobId) => stores.of(id)?.state.tasks.job(id) ?? null };
    // A job may require a dependency to succeed or to fail, so even one that succeeded can have the wrong outcome.
    const wronglyEnded = findFailedDependency(jobs, job.spec);

    // The job also waits until its dependencies' results are delivered. Only the submitter sees that, so another machine
    // leaves the decision to the submitter while it is present. While it is away, its jobs go on without the results.
    const mayBeDelivering = (dependency: Job): boolean =>
      job.submitter === self ? isDelivering?.(dependency.id) === true : isSubmitterPresent?.(job) === true;
    const undelivered = dependenciesWithResults(jobs, job).filter(mayBeDelivering);

    if (wronglyEnded !== null) {
      // A dependency that succeeded still fails if its results are rejected on delivery.
      const mayStillFail = wronglyEnded.state === 'succeeded' && undelivered.includes(wronglyEnded);
      if (!mayStillFail) return cancelCommand(job, null, describeFailedDependency(wronglyEnded));
    }
    if (undelivered.length > 0) return null;

    // The submitter knew every dependency, so one that it no longer knows has ended. Another machine may just lack that
    // job's log.
    const knowsAll =
      job.submitter === self || jobDependenciesOf(job.spec).every(({ job: id }) => jobs.job(id) !== null);
    const isReady = job.blocked === true && knowsAll && describeUnmetDependencies(jobs, job.spec) === null;
    return isReady ? { type: 'job-unblocked', job: job.id } : null;
  }
}

/** A job may be restricted to one machine (`on`) or to several (`among`). The list is empty if any machine will do. */
const namedNodes = ({ spec }: Job): readonly NodeId[] => (spec.on === null ? (spec.among ?? []) : [spec.on]);

/** An owner who is still being asked has not refused. */
function hasRefused({ rejectedBy }: Job, node: NodeId): boolean {
  const asking = msgToStore('stored.refusedByOwner', { reason: english(msg('placement.awaitingApproval')) });
  return rejectedBy.has(node) && rejectedBy.get(node) !== asking;
}

/** The command that cancels the job of a `skein run` that has exited. */
export const cancelAbandonedCommand = (id: JobId): Command =>
  cancelCommand({ id }, null, msg('placement.attachedCommandExited'));

const cancelCommand = ({ id }: Pick<Job, 'id'>, indices: readonly number[] | null, reason: Text): Command => ({
  type: 'tasks-cancelled',
  job: id,
  indices,
  by: 'Skein',
  reason: english(reason).slice(0, reasonCharsMax),
});
