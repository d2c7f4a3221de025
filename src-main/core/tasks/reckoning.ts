import type { JobId, NodeId, WallTime } from '../../../shared/domain/ids.ts';
import type { Job, LiveAttempt } from './job.ts';
import { beganAt, type FilesOfJob } from './known-files.ts';
import type { Expected } from './run-times.ts';
import { offerFor, type Seat } from './seats.ts';
import { hasSpace, minus, noShare, plus, shareOf, wishOf, type Wish } from './share.ts';
import type { TaskTable } from './task-table.ts';

/** What is known of run times, and of what runs now. */
export interface RunningWork {
  readonly tasks: Pick<TaskTable, 'job' | 'task' | 'runningOn' | 'expected' | 'filesOf'>;
  /** The time by which attempts are noted; null: whatever runs is taken to have begun this moment. */
  readonly at: WallTime | null;
}

/** Estimates are no better than this, and a place that stays free is lost for certain. */
const doubtShare = 0.15;

/** Nothing is left free for less. */
const worthMs = 1_000;

/** What follows from a reckoning for the tasks that wait now. */
export interface Reckoned {
  readonly reckoning: Reckoning;
  /** Machines that had better take none of them, free though they are. */
  readonly tooSlow: ReadonlySet<NodeId>;
}

/** As much of a machine as one task takes. */
interface Place {
  /** With the files of the task. */
  readonly freeInMs: number;
  readonly runMs: number;
}

/**
 * When tasks of a job would be done at each machine: as soon as a place is free there, and they have run. As in list scheduling by
 * completion times, a free machine is passed over when others, though they are busy now, get through all that waits before it would be
 * done with one task.
 */
export class Reckoning {
  readonly #work: RunningWork;
  readonly #files: FilesOfJob | null;
  readonly #takes: Wish;
  readonly #expected: Expected;
  readonly #usualMs: number;
  readonly #long: number;
  readonly #expectedOf = new Map<JobId, Expected | null>();

  constructor(work: RunningWork, job: Pick<Job, 'id' | 'spec' | 'submitter'>) {
    const { id, spec } = job;
    this.#work = work;
    this.#files = work.tasks.filesOf(job);
    this.#takes = wishOf(job);
    this.#expected = work.tasks.expected({ id, spec });
    this.#usualMs = this.#expected.usualMs;
    this.#long = this.#expected.long;
  }

  /** For comparing free machines. One that nothing is known of is taken for one like the others. */
  runMs(node: NodeId): number {
    return this.#expected.msOn(node) ?? this.#usualMs;
  }

  /** How long the files of a task are on their way there. */
  wayMs(node: NodeId): number {
    return this.#files === null ? 0 : this.#files.wayMs(node);
  }

  /** How long a task takes there, with its files; null where nobody can say. */
  knownMs(node: NodeId): number | null {
    const runMs = this.#expected.isCertain ? this.#expected.msOn(node) : null;
    return runMs === null ? null : runMs + this.wayMs(node);
  }

  /** Where no such task has run yet, that takes at least as long as its files are on their way. */
  #leastMs(node: NodeId): number | null {
    const knownMs = this.knownMs(node);
    if (knownMs !== null || !this.#expected.isCertain) return knownMs;
    return this.wayMs(node) === 0 ? null : this.wayMs(node);
  }

  /** When one task more would be done there; null where nobody can say. */
  doneInMs(seat: Seat): number | null {
    const [first] = this.#expected.isCertain ? this.#placesAt(seat) : [];
    return first === undefined || first.freeInMs === Infinity ? null : first.freeInMs + first.runMs;
  }

  /** How long something that runs now goes on; null where nobody can say. */
  leftMs({ key, node }: Pick<LiveAttempt, 'key' | 'node'>): number | null {
    const { tasks, at } = this.#work;
    const attempt = tasks.task(key.job, key.index)?.attempts.at(-1);
    const spec = tasks.job(key.job)?.spec;
    const runMs = this.#certain(key.job)?.msOn(node) ?? null;
    if (runMs === null || attempt === undefined || spec === undefined) return null;
    const ranMs = at === null ? 0 : Math.max(0, at - beganAt(spec, attempt));
    // What is late will take as long again as it is late by now.
    return Math.abs(runMs - ranMs);
  }

  /** Machines that had better take none of what waits, free though they are. `rivals`: other jobs that wait for a place. */
  tooSlow(seats: readonly Seat[], job: Pick<Job, 'spec' | 'counts'>, rivals: Iterable<Job>): ReadonlySet<NodeId> {
    const known: { readonly seat: Seat; readonly runMs: number }[] = [];
    let [quickest, shortest, leastWay, slowest, slots] = [Infinity, Infinity, Infinity, 0, 0];
    for (const seat of seats) {
      const runMs = this.#leastMs(seat.worker.node);
      if (runMs === null) continue;
      const wayMs = this.wayMs(seat.worker.node);
      known.push({ seat, runMs: wayMs + (runMs - wayMs) / this.#expected.marginOn(seat.worker.node) });
      quickest = Math.min(quickest, runMs);
      shortest = Math.min(shortest, this.runMs(seat.worker.node));
      leastWay = Math.min(leastWay, this.wayMs(seat.worker.node));
      slowest = Math.max(slowest, runMs);
      slots += seat.worker.slots;
    }
    if (slowest - quickest < worthMs) return nowhere;
    const most = (slots * (this.#long * slowest - leastWay)) / (this.#takes.slots * shortest);
    const waiting = this.#waitingWork(job, rivals, most);
    if (waiting > most) return nowhere;
    const places = known.flatMap(({ seat }) => this.#placesAt(seat));
    known.sort((left, right) => left.runMs - right.runMs);
    const first = firstWhere(known, ({ runMs }) => this.#begunInTime(places, runMs) >= waiting);
    return new Set(known.slice(first).map(({ seat }) => seat.worker.node));
  }

  /** How many tasks other places begin, and end before a machine that takes `runMs` and begins now, long ones, too. */
  #begunInTime(places: readonly Place[], runMs: number): number {
    let tasks = 0;
    for (const place of places) {
      const last = this.#long * (runMs * (1 - doubtShare) - place.runMs);
      if (last >= place.freeInMs) tasks += 1 + Math.floor((last - place.freeInMs) / place.runMs);
    }
    return tasks;
  }

  /** What waits, counted in tasks of this job; beyond `most` nobody wants to know. */
  #waitingWork({ spec, counts }: Pick<Job, 'spec' | 'counts'>, rivals: Iterable<Job>, most: number): number {
    let work = spec.lock === null ? counts.waiting : 1;
    for (const rival of rivals) {
      if (work > most) break;
      const expected = this.#work.tasks.expected(rival);
      const weight = expected.isCertain ? expected.usualMs / this.#usualMs : 1;
      work += (rival.counts.waiting * weight * shareOf(rival.spec).cores) / this.#takes.cores;
    }
    return work;
  }

  /** The first to be free comes first. What others than this table knows of runs there may never end. */
  #placesAt({ worker, used }: Seat): readonly Place[] {
    const runMs = this.#expected.msOn(worker.node);
    if (runMs === null) return [];
    const running = this.#work.tasks
      .runningOn(worker.node)
      .map((attempt) => ({ takes: attempt.takes, leftMs: this.leftMs(attempt) ?? Infinity }))
      .sort((left, right) => left.leftMs - right.leftMs);
    const places: Place[] = [];
    const wayMs = this.wayMs(worker.node);
    const offer = offerFor(worker, this.#takes.submitter);
    let taken = used;
    for (const { takes, leftMs } of [{ takes: noShare, leftMs: 0 }, ...running]) {
      for (taken = minus(taken, takes); hasSpace(offer, taken, this.#takes); taken = plus(taken, this.#takes))
        places.push({ freeInMs: leftMs + wayMs, runMs });
    }
    return places;
  }

  /** What is known of another job by its own tasks. */
  #certain(id: JobId): Expected | null {
    const known = this.#expectedOf.get(id);
    if (known !== undefined) return known;
    const { tasks } = this.#work;
    const job = tasks.job(id);
    const expected = job === null ? null : tasks.expected(job);
    const certain = expected?.isCertain === true ? expected : null;
    this.#expectedOf.set(id, certain);
    return certain;
  }
}

export const nowhere: ReadonlySet<NodeId> = new Set();

/** The index from which on `is` holds; the length where it never does. */
function firstWhere<Element>(sorted: readonly Element[], is: (element: Element) => boolean): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    const element = sorted[middle];
    if (element !== undefined && is(element)) high = middle;
    else low = middle + 1;
  }
  return low;
}
