import type { JobId, NodeId } from '../../../../shared/domain/ids.ts';
import type { Job } from '../../../core/tasks/job.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { JobStore, JobStores } from '../log/job-store.ts';
import { byExpectedUptime } from './uptime-order.ts';

/** A gap this long between two observations means that the machine slept. */
const sleepMs = 5_000;
/** Long enough to reconnect and merge what other machines did in the meantime. */
const catchUpMs = 6_000;
/** After an absence this long, other machines' jobs have probably ended. */
const staleMs = 3_600_000;

export interface CatchUpGuardOptions {
  readonly self: NodeId;
  readonly stores: JobStores;
  readonly consensus: JobStore;
  readonly clock: Clock;
  readonly connected: () => readonly NodeId[];
  readonly isOnline: () => boolean;
  /** Whether the swarm has no other member. */
  readonly isOnlyMember: () => boolean;
}

/** Keeps a machine that was off, asleep or offline from starting tasks that others may have run in the meantime. */
export class CatchUpGuard {
  readonly #options: CatchUpGuardOptions;
  /** The unfinished jobs that this machine knew when it came back. */
  #earlierJobs: ReadonlySet<JobId> = new Set();
  #until = 0;
  #isStale = false;
  #observedAt = 0;
  #onlineAt = 0;
  #wasOnline = true;

  constructor(options: CatchUpGuardOptions) {
    this.#options = options;
  }

  /** `lastActiveAt` is the last time that an earlier run is known to have been active. */
  start(lastActiveAt: number): void {
    this.#onlineAt = lastActiveAt;
    this.observe();
  }

  /** Must be called about once a second, and before every decision. */
  observe(): void {
    const { clock, stores, isOnline, connected, consensus } = this.#options;
    // The monotonic clock may stop during sleep.
    const wall = clock.wall();
    const online = isOnline();
    if (wall - this.#observedAt > sleepMs || (online && !this.#wasOnline)) {
      const jobs = stores.all.flatMap(({ owner, state }) => (owner === null ? [] : state.tasks.jobs()));
      this.#earlierJobs = new Set(jobs.flatMap(({ id, endedAt }) => (endedAt === null ? id : [])));
      this.#until = clock.now() + catchUpMs;
      this.#isStale ||= wall - this.#onlineAt > staleMs;
    }
    if (this.#isStale && clock.now() >= this.#until && (connected().length > 0 || consensus.writer !== null)) {
      this.#isStale = false;
      this.#until = clock.now() + catchUpMs / 3;
    }
    this.#observedAt = wall;
    this.#wasOnline = online;
    if (online) this.#onlineAt = wall;
  }

  holds({ id, submitter, copies }: Job): boolean {
    const { self, clock, stores, consensus, isOnlyMember } = this.#options;
    const store = stores.of(id);
    // A log written by another machine is up to date, and so is the consensus log.
    if (store?.writer !== self || store.owner === null) return false;
    // When the router is off, every machine is isolated. Only one machine besides the submitter continues, or all would
    // run the same tasks.
    if (
      !this.#wasOnline &&
      submitter !== self &&
      [submitter, ...copies.keys()].sort(byExpectedUptime(consensus.state))[0] !== self
    )
      return true;
    return (
      this.#earlierJobs.has(id) &&
      !isOnlyMember() &&
      (clock.now() < this.#until || (this.#isStale && submitter !== self))
    );
  }
}
