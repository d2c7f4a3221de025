import type { JobId, NodeId } from '../../../../shared/domain/ids.ts';
import type { Job } from '../../../core/tasks/job.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { JobStore, JobStores } from '../log/job-store.ts';
import { bySteadiness } from './steadiness.ts';

/** A gap this long between two observations means that the machine slept. */
const sleepMs = 5_000;
/** Long enough to reconnect and to merge what the others have done. */
const catchUpMs = 6_000;
/** After this long, other machines' jobs have more likely ended than not. */
const staleMs = 3_600_000;

export interface CatchUpOptions {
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
export class CatchUp {
  readonly #options: CatchUpOptions;
  /** The unfinished jobs that this machine knew when it came back. */
  #earlierJobs: ReadonlySet<JobId> = new Set();
  #until = 0;
  #isStale = false;
  #observedAt = 0;
  #onlineAt = 0;
  #wasOnline = true;

  constructor(options: CatchUpOptions) {
    this.#options = options;
  }

  /** `lastActiveAt`: the last time that an earlier run is known to have been active. */
  start(lastActiveAt: number): void {
    this.#onlineAt = lastActiveAt;
    this.observe();
  }

  /** Must be called about once a second, and before every decision. */
  observe(): void {
    const { clock, stores, isOnline, connected, consensus } = this.#options;
    // The monotonic clock may stop during sleep.
    const [wall, online] = [clock.wall(), isOnline()];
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
    [this.#observedAt, this.#wasOnline] = [wall, online];
    if (online) this.#onlineAt = wall;
  }

  holds({ id, submitter, copies }: Job): boolean {
    const { self, clock, stores, consensus, isOnlyMember } = this.#options;
    const store = stores.of(id);
    // What another writer sends is up to date, and so is the consensus log.
    if (store?.writer !== self || store.owner === null) return false;
    // When the router is off, every machine is alone. Beside the submitter only one goes on, or all would run the same tasks.
    if (
      !this.#wasOnline &&
      submitter !== self &&
      [submitter, ...copies.keys()].sort(bySteadiness(consensus.state))[0] !== self
    )
      return true;
    return (
      this.#earlierJobs.has(id) &&
      !isOnlyMember() &&
      (clock.now() < this.#until || (this.#isStale && submitter !== self))
    );
  }
}
