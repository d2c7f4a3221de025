import type { JobId, NodeId } from '../../../../shared/domain/ids.ts';
import type { Job } from '../../../core/tasks/job.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { JobStore, JobStores } from '../log/job-store.ts';
import { byExpectedUptime } from './uptime-order.ts';

/** A gap this long between two observations means that the machine slept. */
const sleepMs = 5_000;
/** Long enough to reconnect and merge what other machines did in the meantime. */
const catchUpMs = 6_000;
/** The further wait when a machine that was away for long has reached another one. */
const afterContactMs = catchUpMs / 3;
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
  #holdUntil = 0;
  /** Whether this machine was away for longer than `staleMs`, and has not reached another machine since. */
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
    const hasSlept = wall - this.#observedAt > sleepMs;
    const isBackOnline = online && !this.#wasOnline;
    if (hasSlept || isBackOnline) {
      const jobs = stores.all.flatMap(({ owner, state }) => (owner === null ? [] : state.tasks.jobs()));
      this.#earlierJobs = new Set(jobs.flatMap(({ id, endedAt }) => (endedAt === null ? id : [])));
      this.#holdUntil = clock.now() + catchUpMs;
      this.#isStale ||= wall - this.#onlineAt > staleMs;
    }

    const hasContact = (): boolean => connected().length > 0 || consensus.writer !== null;
    if (this.#isStale && clock.now() >= this.#holdUntil && hasContact()) {
      this.#isStale = false;
      this.#holdUntil = clock.now() + afterContactMs;
    }

    this.#observedAt = wall;
    this.#wasOnline = online;
    if (online) this.#onlineAt = wall;
  }

  /** Whether this machine must not assign the job's tasks yet. */
  holdsBack({ id, submitter, copies }: Job): boolean {
    const { self, clock, stores, consensus, isOnlyMember } = this.#options;
    const store = stores.of(id);
    // A log written by another machine is up to date, and so is the consensus log.
    if (store?.writer !== self || store.owner === null) return false;
    // When the router is off, every machine is isolated. Only one machine besides the submitter continues, or all would
    // run the same tasks.
    if (!this.#wasOnline && submitter !== self) {
      const [likeliestToStayOn] = [submitter, ...copies.keys()].sort(byExpectedUptime(consensus.state));
      if (likeliestToStayOn !== self) return true;
    }

    if (!this.#earlierJobs.has(id) || isOnlyMember()) return false;
    return clock.now() < this.#holdUntil || (this.#isStale && submitter !== self);
  }
}
