import { traitsOf } from '../job-kinds.ts';
import type { Job } from '../job.ts';
import { addResources, fitsCapacity, noResources, subtractResources, type TaskResources } from '../task-resources.ts';
import { allocatableTo, resourcesOn, type Reservation, type WorkerAllocation } from '../worker-choosers.ts';
import type { LockWait } from './lock-wait.ts';
import { ageMsOf, isPoolWorker, priorityValueOf, type SharedWork, type Shares } from './shares.ts';

/** Bounds the work of one pass. Later jobs reserve when the earlier ones have started. */
const reservationsPerMachineMax = 4;
/** Machines that have room within this time are equally good, and Python workers leave for a task that can start by then. */
export const soonMs = 10_000;
/** A task of unknown length only uses reserved room that would stay empty for this long. */
const unknownTaskMs = 15_000;
/** A task is old if it has run for this share of the time that the reservation's job has waited. */
const oldShare = 0.8;

/** A task that holds resources of a machine. */
interface Occupant {
  readonly job: Job;
  readonly takes: TaskResources;
  readonly ageMs: number;
  /** The expected time to its end. One that is late, or of unknown length, is assumed to need half as long again. */
  readonly leftMs: number;
  readonly isGuess: boolean;
}

/** How a machine comes to have room for a task. */
export interface Opening {
  readonly allocation: WorkerAllocation;
  /** The tasks that have ended by then. */
  readonly leaving: readonly Occupant[];
  readonly inMs: number;
}

/** Reserves room during one placement pass, as Slurm's backfill does: other tasks may use it if that delays nothing. */
export class Backfill {
  readonly #work: SharedWork;
  readonly #shares: Shares;
  readonly #occupants = new Map<WorkerAllocation, Occupant[]>();
  readonly #added = new Map<WorkerAllocation, Job[]>();

  constructor(work: SharedWork, shares: Shares) {
    this.#work = work;
    this.#shares = shares;
  }

  /** Gives one task of the job its resources. */
  add(job: Job, allocation: WorkerAllocation): void {
    allocation.used = addResources(allocation.used, resourcesOn(allocation.worker, job));
    this.#shares.add(job, allocation.worker);
    const added = this.#added.get(allocation) ?? [];
    added.push(job);
    this.#added.set(allocation, added);
  }

  /** Frees the resources of the tasks that the opening waits for. */
  vacate({ allocation, leaving }: Opening): void {
    for (const { job, takes } of leaving) {
      allocation.used = subtractResources(allocation.used, takes);
      this.#shares.add(job, allocation.worker, -1);
    }
    this.#occupants.set(
      allocation,
      this.#occupantsOf(allocation).filter((each) => !leaving.includes(each)),
    );
  }

  /** Reserves room for one task of the job on one of these machines, unless none will ever have it. */
  reserve(job: Job, among: readonly WorkerAllocation[], lockWait?: LockWait): void {
    const opening = this.findOpening(
      job,
      among.filter((allocation) => mayReserve(job, allocation, lockWait !== undefined)),
    );
    if (opening !== null) opening.allocation.reservations.push(this.#reservationOf(job, opening, lockWait));
  }

  /**
   * Finds the machine that has room first. The longer the job has waited, the less estimates count against how much room
   * is clear already, so that the choice comes to rest.
   */
  findOpening(
    job: Job,
    among: readonly WorkerAllocation[],
    stays = (other: Job) => outlasts(other, job),
  ): Opening | null {
    const equalMs = Math.max(soonMs, this.#shares.waitedMs(job) / 4);
    const [best = null] = among
      .flatMap((allocation) => this.#openingOn(allocation, job, stays) ?? [])
      .sort(
        (one, other) =>
          Math.max(equalMs, one.inMs) - Math.max(equalMs, other.inMs) || one.leaving.length - other.leaving.length,
      );
    return best;
  }

  #openingOn(allocation: WorkerAllocation, job: Job, stays: (other: Job) => boolean): Opening | null {
    const capacity = allocatableTo(allocation, job.submitter);
    const wanted = resourcesOn(allocation.worker, job);
    const leaving: Occupant[] = [];
    let { used } = allocation;
    for (const occupant of this.#occupantsOf(allocation)) {
      if (stays(occupant.job) || !isShortOf(occupant.takes, capacity, used, wanted)) continue;
      leaving.push(occupant);
      used = subtractResources(used, occupant.takes);
    }
    if (!fitsCapacity(capacity, used, wanted)) return null;
    // The task that frees a card also frees a slot, for which no other then has to end.
    const needed = leaving.toReversed().filter(({ takes }) => {
      const mayStay = fitsCapacity(capacity, addResources(used, takes), wanted);
      if (mayStay) used = addResources(used, takes);
      return !mayStay;
    });
    return { allocation, leaving: needed, inMs: needed[0]?.leftMs ?? 0 };
  }

  #reservationOf(job: Job, { allocation, leaving }: Opening, lockWait?: LockWait): Reservation {
    const { worker } = allocation;
    const capacity = allocatableTo(allocation, job.submitter);
    const wanted = resourcesOn(worker, job);
    const freed = leaving.map(({ takes }) => takes).reduce(addResources, noResources);
    // If guesses about young tasks counted, each task that was let in could justify the next.
    const trusted = leaving.filter(({ isGuess, ageMs }) => !isGuess || ageMs >= oldShare * this.#shares.waitedMs(job));
    const emptyMs = Math.max(0, ...trusted.map(({ leftMs }) => leftMs));
    const admits = (other: Job, used: TaskResources): boolean => {
      if (other.id === job.id || (lockWait?.exempts(other) ?? !this.#shares.precedes(job, other))) return true;
      // An owner who shares only a part of the machine keeps the use of all of it.
      if (other.submitter === worker.node && !fitsCapacity(capacity, noResources, allocation.offer)) return true;
      const takes = resourcesOn(worker, other);
      const isInTheWay = isShortOf(takes, capacity, addResources(subtractResources(used, freed), takes), wanted);
      return !isInTheWay || this.#longestMs(other, allocation) <= emptyMs;
    };
    return { job, worker, admits };
  }

  /** How long a task of the job may well hold its room. A job of unknown length is tried with one task. */
  #longestMs(job: Job, { worker }: WorkerAllocation): number {
    if (traitsOf(job.spec).isResident) return Infinity;
    if (isPoolWorker(job.spec)) return unknownTaskMs;
    const expected = this.#work.tasks.expected(job);
    if (expected.isCertain) return (expected.msOn(worker.node) ?? expected.typicalMs) * expected.longTaskFactor;
    const mayRunUnseen = [...job.where].some((node) => !this.#work.workers.some((each) => each.node === node));
    return this.#shares.liveTasksOf(job) === 0 && !mayRunUnseen ? unknownTaskMs : Infinity;
  }

  /** In the order in which they are expected to end. */
  #occupantsOf(allocation: WorkerAllocation): readonly Occupant[] {
    const { worker } = allocation;
    const { tasks } = this.#work;
    const occupantOf = (job: Job, takes: TaskResources, ageMs: number): Occupant => {
      const expected = tasks.expected(job);
      const dueInMs = (expected.isCertain ? (expected.msOn(worker.node) ?? expected.typicalMs) : 0) - ageMs;
      const leftMs = isPoolWorker(job.spec) ? 0 : Math.max(dueInMs, -dueInMs / 2);
      return { job, takes, ageMs, leftMs, isGuess: dueInMs <= 0 };
    };
    const occupants =
      this.#occupants.get(allocation) ??
      tasks.runningOn(worker.node).flatMap((attempt) => {
        const job = tasks.job(attempt.key.job);
        const takes = { ...attempt.takes, peakBytes: worker.memory?.heldBy(attempt) ?? 0 };
        return job === null ? [] : occupantOf(job, takes, ageMsOf(this.#work, job, attempt));
      });
    for (const job of this.#added.get(allocation)?.splice(0) ?? [])
      occupants.push(occupantOf(job, resourcesOn(worker, job), 0));
    this.#occupants.set(allocation, occupants);
    return occupants.sort((one, other) => one.leftMs - other.leftMs);
  }
}

/** Whether waiting for a task of `other` gains `job` nothing: it never ends, or its room goes to its own successor. */
export const outlasts = (other: Job, job: Job): boolean =>
  traitsOf(other.spec).isResident ||
  other.id === job.id ||
  (priorityValueOf(other) > priorityValueOf(job) &&
    ((other.counts.waiting > 0 && other.arranged?.held !== true) || isPoolWorker(other.spec)));

/** Whether `wanted` lacks a resource that `takes` includes. */
const isShortOf = (
  takes: TaskResources,
  capacity: TaskResources,
  used: TaskResources,
  wanted: TaskResources,
): boolean =>
  (Object.keys(takes) as (keyof TaskResources)[]).some(
    (name) => takes[name] > 0 && wanted[name] > 0 && used[name] + wanted[name] > capacity[name],
  );

/** A machine needs no reservation for a task that can start now, or fits into the room that is being cleared for another. */
function mayReserve(job: Job, allocation: WorkerAllocation, awaitsLock: boolean): boolean {
  const { worker, used, reservations } = allocation;
  const wanted = resourcesOn(worker, job);
  return (
    reservations.length < reservationsPerMachineMax &&
    (awaitsLock || !fitsCapacity(allocatableTo(allocation, job.submitter), used, wanted)) &&
    !reservations.some(
      (earlier) =>
        priorityValueOf(earlier.job) >= priorityValueOf(job) &&
        fitsCapacity(resourcesOn(worker, earlier.job), noResources, wanted),
    )
  );
}
