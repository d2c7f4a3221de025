import type { JobId, NodeId } from '../../../../shared/domain/ids.ts';
import type { Command } from '../../../core/state-machine/command.ts';
import { awaitedEnd, followedJobs, missedEnd, missedReason } from '../../../core/tasks/following.ts';
import { waitingAgain, waitingTasks } from '../../../core/tasks/job-record.ts';
import { hasStarted, isOpen, type Job } from '../../../core/tasks/job.ts';
import type { MutableJob } from '../../../core/tasks/mutable-job.ts';
import type { Clock } from '../../../ports/clock.ts';
import { untilAnsweredMs } from '../../log/replica.ts';
import type { JobStore, JobStores } from '../log/job-store.ts';

const tickMs = 1_000;

interface HousekeepingOptions {
  readonly self: NodeId;
  readonly stores: JobStores;
  readonly clock: Clock;
  readonly isRemoved: (node: NodeId) => boolean;
  readonly nameOf: (node: NodeId) => string;
}

/** Ends the waits that a log cannot resolve by itself: for jobs in other logs, and for machines that were removed. */
export class Housekeeping {
  readonly #options: HousekeepingOptions;
  readonly #pending = new Set<JobId>();
  #cancelTick: (() => void) | null = null;

  constructor(options: HousekeepingOptions) {
    this.#options = options;
  }

  start(): void {
    const { self, stores } = this.#options;
    // The commands that waited for these jobs ended with the previous run of the node.
    for (const store of stores.all)
      for (const job of store.state.tasks.records())
        if (
          job.endedAt === null &&
          job.submitter === self &&
          job.attended === true &&
          !hasStarted(store.state.tasks.task(job.id, 0))
        )
          this.#propose(store, job, abandonment(job.id));
    this.#tick();
  }

  stop(): void {
    this.#cancelTick?.();
  }

  #tick(): void {
    const { self, stores, clock } = this.#options;
    this.#cancelTick = clock.setTimer(tickMs, () => this.#tick());
    for (const store of stores.all)
      for (const job of store.writer === null ? [] : store.state.tasks.records()) {
        if (job.endedAt !== null || this.#pending.has(job.id) || (store.writer !== self && job.submitter !== self))
          continue;
        const command = this.#afterRemoval(job) ?? this.#afterOtherJobs(job);
        if (command !== null) this.#propose(store, job, command);
      }
  }

  #propose(store: JobStore, { id }: Job, command: Command): void {
    this.#pending.add(id);
    void store.propose(command, { timeoutMs: untilAnsweredMs }).then(() => this.#pending.delete(id));
  }

  #afterRemoval(job: MutableJob): Command | null {
    const { isRemoved, nameOf } = this.#options;
    const { spec, submitter } = job;
    const because = (node: NodeId, indices: readonly number[] | null): Command =>
      cancellation(job, indices, `${nameOf(node)} was removed from the swarm`);
    if (isRemoved(submitter)) return because(submitter, null);
    const allowed = spec.on === null ? (spec.among ?? []) : [spec.on];
    if (allowed[0] !== undefined && allowed.every(isRemoved)) return because(allowed[0], null);
    for (const { index, attempts } of spec.eachMachine === true
      ? waitingTasks(job)
      : spec.once === true
        ? waitingAgain(job)
        : []) {
      const awaited = spec.eachMachine === true ? allowed[index] : attempts.find(isOpen)?.node;
      if (awaited !== undefined && isRemoved(awaited)) return because(awaited, [index]);
    }
    return null;
  }

  #afterOtherJobs(job: Job): Command | null {
    const { self, stores } = this.#options;
    if (job.spec.after === undefined || job.counts.waiting === 0) return null;
    const jobs = { job: (id: JobId) => stores.of(id)?.state.tasks.job(id) ?? null };
    const missed = missedEnd(jobs, job.spec);
    if (missed !== null) return cancellation(job, null, missedReason(missed));
    // The submitter knew all these jobs, so one that it no longer knows has ended. Another machine may just lack its log.
    const knowsAll = job.submitter === self || followedJobs(job.spec).every(({ job: id }) => jobs.job(id) !== null);
    return job.blocked === true && knowsAll && awaitedEnd(jobs, job.spec) === null
      ? { type: 'job-unblocked', job: job.id }
      : null;
  }
}

/** Cancels the job of a `skein run` that has gone. */
export const abandonment = (id: JobId): Command => cancellation({ id }, null, 'nobody waits for it any more');

const cancellation = ({ id }: Pick<Job, 'id'>, indices: readonly number[] | null, reason: string): Command => ({
  type: 'tasks-cancelled',
  job: id,
  indices,
  by: 'Skein',
  reason,
});
