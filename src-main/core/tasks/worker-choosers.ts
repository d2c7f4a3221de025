import { firstIndex } from '../../../shared/domain/collections.ts';
import { compareText, type NodeId, type SessionId } from '../../../shared/domain/ids.ts';
import type { AcceptLimits } from '../../../shared/domain/accept-limits.ts';
import type { MachineAttributes } from '../../../shared/domain/machine-attributes.ts';
import type { AcceptPolicy } from '../../../shared/domain/member.ts';
import type { Job, LiveAttempt, Task } from './job.ts';
import { MinHeap } from '../machine/min-heap.ts';
import { nameKeyOf } from './command-kinds.ts';
import { hashDistance, hashOfNode, hashOfTask } from './hash-distance.ts';
import {
  fitsCapacity,
  sharedCapacity,
  machineCapacity,
  scaleResources,
  type TaskResources,
  resourcesPerTask,
} from './task-resources.ts';

/** A machine with an open session, and its capacity. */
export interface Worker {
  readonly session: SessionId;
  readonly node: NodeId;
  readonly name: string;
  readonly slots: number;
  /** Only a scheduling hint: the worker checks its owner's policy again when the task starts. */
  readonly accepts: AcceptPolicy;
  /** Limits on the work that the machine accepts; absent if there are none. */
  readonly limits?: AcceptLimits | undefined;
  /** The machine's published attributes; null until it has published them. */
  readonly facts?: MachineAttributes | null;
  readonly memory?: WorkerMemory | undefined;
  /**
   * For a machine that allows exact commands: a job's specification with its arguments, if the machine that assigns can
   * decrypt them. The state machine never has this.
   */
  readonly wholeSpecOf?: ((job: Pick<Job, 'spec' | 'submitter'>) => Job['spec']) | undefined;
}

/** What the scheduler knows about one machine's memory. */
export interface WorkerMemory {
  /** What its tasks may use together. */
  readonly budgetBytes: number;
  /** The part of the budget that its attempts hold. */
  takenBytes(): number;
  /** How many graphics cards the other programs leave for a job with these needs. */
  freeGpus(needs?: readonly string[]): number;
  heldBy(attempt: LiveAttempt): number;
  /** The expected peak of the job's tasks there; 0 if they are light or unknown. */
  peakOf(job: Job): number;
  /** Whether a task of the job fits there, or has no better chance anywhere else. */
  isPlaceFor(job: Job, neededBytes?: number): boolean;
}

/** The resources of one task on this machine. One that exceeds the memory of the best machine takes all of it. */
export function resourcesOn({ memory }: Worker, job: Job): TaskResources {
  const resources = resourcesPerTask(job.spec);
  const bytes = memory?.peakOf(job) ?? 0;
  if (memory === undefined || bytes === 0) return resources;
  return { ...resources, peakBytes: memory.isPlaceFor(job) ? Math.min(bytes, memory.budgetBytes) : Infinity };
}

/** Adds to what a machine's attempts take according to the log the memory that they are expected to use. */
export const withExpectedMemory = ({ memory }: Worker, taken: TaskResources): TaskResources => ({
  ...taken,
  peakBytes: taken.peakBytes + (memory?.takenBytes() ?? 0),
});

function capacityOf({ slots, facts, memory }: Worker): TaskResources {
  const capacity = machineCapacity(slots, facts);
  if (memory === undefined) return capacity;
  return { ...capacity, peakBytes: memory.budgetBytes, gpus: Math.min(capacity.gpus, memory.freeGpus()) };
}

/** Prefetch depths: the tasks that a worker may hold per slot. One runs, and the others fetch their files and run next. */
export const shortTasksPerSlot = 2;
export const quickTasksPerSlot = 6;
export const tinyTasksPerSlot = 24;
export const adaptiveTasksPerSlotMax = 96;

/** Room that is being cleared on a machine for a job's next task. */
export interface Reservation {
  readonly job: Job;
  readonly worker: Worker;
  /** Whether a task of another job may start there in addition to `used`. */
  admits(other: Job, used: TaskResources): boolean;
}

/** A worker's capacity and usage during one placement pass. */
export interface WorkerAllocation {
  readonly worker: Worker;
  /** The assignable capacity: the machine's resources multiplied by the prefetch depth. */
  readonly offer: TaskResources;
  /** The part of `offer` available to other members' tasks. */
  readonly shared: TaskResources;
  /** The worker's position in the round robin, which is ordered by node id. */
  readonly order: number;
  used: TaskResources;
  readonly reservations: Reservation[];
  /** Estimated load from processes other than Skein's tasks. */
  readonly foreignLoad: number;
}

/**
 * Picks a worker for each task of one job according to a placement policy. Choosers drop a full worker when they
 * encounter it.
 */
export interface WorkerChooser {
  /** Returns a worker with capacity that is not avoided, or null. Workers only fill up during a chooser's lifetime. */
  choose(avoided: ReadonlySet<NodeId>, roundRobinFrom: number, task: Task): WorkerAllocation | null;
  /** Whether no worker has capacity, avoided or not. */
  isExhausted(): boolean;
}

export function createAllocations(
  workers: readonly Worker[],
  takenOn: (node: NodeId) => TaskResources,
  loadOf: (node: NodeId) => number | null,
  perSlot: (worker: Worker) => number = () => 1,
  reserved: readonly Reservation[] = [],
): readonly WorkerAllocation[] {
  return [...workers]
    .sort((left, right) => compareText(left.node, right.node))
    .map((worker, order) => {
      const used = withExpectedMemory(worker, takenOn(worker.node));
      const ours = worker.slots === 0 ? 1 : used.slots / worker.slots;
      const foreignLoad = Math.max(0, (loadOf(worker.node) ?? 0) - ours);
      const offer = scaleResources(capacityOf(worker), perSlot(worker));
      const reservations = reserved.filter((each) => each.worker.node === worker.node);
      return { worker, order, offer, shared: sharedCapacity(offer, worker.limits), used, reservations, foreignLoad };
    });
}

export const freeSlots = ({ offer, used }: WorkerAllocation): number => Math.max(0, offer.slots - used.slots);

/** The capacity that a worker makes available to this submitter. */
export const capacityFor = (worker: Worker, submitter: NodeId): TaskResources =>
  worker.node === submitter ? capacityOf(worker) : sharedCapacity(capacityOf(worker), worker.limits);

export const allocatableTo = ({ worker, offer, shared }: WorkerAllocation, submitter: NodeId): TaskResources =>
  worker.node === submitter ? offer : shared;

export const noMachines: ReadonlySet<NodeId> = new Set();

export const isUnreserved = ({ reservations, used }: WorkerAllocation, job: Job): boolean =>
  reservations.every((each) => each.admits(job, used));

export const fits = (allocation: WorkerAllocation, job: Job): boolean =>
  fitsCapacity(allocatableTo(allocation, job.submitter), allocation.used, resourcesOn(allocation.worker, job)) &&
  isUnreserved(allocation, job);

const usedFraction = ({ worker, used }: WorkerAllocation): number => used.slots / worker.slots;

/** The fraction of a machine used by its tasks and by other load. */
const busyness = (allocation: WorkerAllocation): number => usedFraction(allocation) + allocation.foreignLoad;

/** Cores share cooling and memory, so a task runs a little slower beside others, and has to wait if no slot is left. */
const contentionFactor = 0.25;

/** How long a task of `runMs` takes under this worker's current load. */
export function runMsUnderLoad(allocation: WorkerAllocation, runMs: number): number {
  const busy = busyness(allocation);
  return runMs * (1 + contentionFactor * busy + Math.max(0, busy - 1));
}

interface Ranked {
  readonly allocation: WorkerAllocation;
  readonly cost: number;
}

/**
 * Chooses the worker with the lowest cost, by default the least busy. Workers only get busier, so costs must never
 * decrease: a stale heap entry is then too near the top and is corrected when it surfaces, and no other entry needs
 * updating.
 */
export class CheapestFirstChooser implements WorkerChooser {
  readonly #job: Job;
  readonly #costOf: (allocation: WorkerAllocation) => number;
  readonly #ranked = new MinHeap<Ranked>(
    (left, right) => left.cost - right.cost || left.allocation.order - right.allocation.order,
  );

  constructor(allocations: readonly WorkerAllocation[], job: Job, costOf = busyness) {
    this.#job = job;
    this.#costOf = costOf;
    for (const allocation of allocations) this.#ranked.push({ allocation, cost: costOf(allocation) });
  }

  choose(avoided: ReadonlySet<NodeId>): WorkerAllocation | null {
    const passedOver: Ranked[] = [];
    let chosen: WorkerAllocation | null = null;
    while (chosen === null && this.#refreshTop()) {
      const first = this.#ranked.peek();
      if (first === null) break;
      if (!avoided.has(first.allocation.worker.node)) chosen = first.allocation;
      else {
        passedOver.push(first);
        this.#ranked.pop();
      }
    }
    for (const ranked of passedOver) this.#ranked.push(ranked);
    return chosen;
  }

  isExhausted(): boolean {
    return !this.#refreshTop();
  }

  /** Makes the top entry one that is up to date and has capacity. Returns false if there is none. */
  #refreshTop(): boolean {
    for (let first = this.#ranked.peek(); first !== null; first = this.#ranked.peek()) {
      const hasRoom = fits(first.allocation, this.#job);
      const now = this.#costOf(first.allocation);
      if (hasRoom && now === first.cost) return true;
      this.#ranked.pop();
      if (hasRoom) this.#ranked.push({ allocation: first.allocation, cost: now });
    }
    return false;
  }
}

/** Chooses the fullest worker until it has no capacity, which leaves the others idle. */
export class FullestFirstChooser implements WorkerChooser {
  readonly #job: Job;
  #allocations: readonly WorkerAllocation[];

  constructor(allocations: readonly WorkerAllocation[], job: Job) {
    this.#job = job;
    // A chosen worker only gets fuller, so it stays in front and one sort is enough.
    this.#allocations = allocations.toSorted(
      (left, right) => usedFraction(right) - usedFraction(left) || left.order - right.order,
    );
  }

  choose(avoided: ReadonlySet<NodeId>): WorkerAllocation | null {
    if (this.isExhausted()) return null;
    return (
      this.#allocations.find((allocation) => !avoided.has(allocation.worker.node) && fits(allocation, this.#job)) ??
      null
    );
  }

  isExhausted(): boolean {
    const [first] = this.#allocations;
    if (first !== undefined && !fits(first, this.#job))
      this.#allocations = this.#allocations.filter((allocation) => fits(allocation, this.#job));
    return this.#allocations.length === 0;
  }
}

/** Chooses the next worker after the last one used, in node id order. */
export class RoundRobinChooser implements WorkerChooser {
  readonly #job: Job;
  readonly #allocations: WorkerAllocation[];

  constructor(allocations: readonly WorkerAllocation[], job: Job) {
    this.#job = job;
    this.#allocations = [...allocations];
  }

  choose(avoided: ReadonlySet<NodeId>, roundRobinFrom: number): WorkerAllocation | null {
    let at = this.#firstFrom(roundRobinFrom);
    for (let left = this.#allocations.length; left > 0; left--) {
      if (at >= this.#allocations.length) at = 0;
      const allocation = this.#allocations[at];
      if (allocation === undefined) return null;
      if (!fits(allocation, this.#job)) this.#allocations.splice(at, 1);
      else if (avoided.has(allocation.worker.node)) at += 1;
      else return allocation;
    }
    return null;
  }

  isExhausted(): boolean {
    for (let last = this.#allocations.at(-1); last !== undefined; last = this.#allocations.at(-1)) {
      if (fits(last, this.#job)) return false;
      this.#allocations.pop();
    }
    return true;
  }

  #firstFrom(order: number): number {
    return firstIndex(this.#allocations.length, (at) => (this.#allocations[at]?.order ?? order) >= order);
  }
}

/** For `eachMachine` jobs, in which every task has its own machine. */
export class FixedMachineChooser implements WorkerChooser {
  readonly #job: Job;
  readonly #machines: readonly NodeId[];
  readonly #allocations: ReadonlyMap<NodeId, WorkerAllocation>;

  constructor(allocations: readonly WorkerAllocation[], job: Job, machines: readonly NodeId[]) {
    this.#job = job;
    this.#machines = machines;
    this.#allocations = new Map(allocations.map((allocation) => [allocation.worker.node, allocation]));
  }

  choose(_avoided: ReadonlySet<NodeId>, _roundRobinFrom: number, { index }: Task): WorkerAllocation | null {
    const node = this.#machines[index];
    const allocation = node === undefined ? undefined : this.#allocations.get(node);
    return allocation !== undefined && fits(allocation, this.#job) ? allocation : null;
  }

  isExhausted(): boolean {
    return ![...this.#allocations.values()].some((allocation) => fits(allocation, this.#job));
  }
}

/** Chooses the worker with capacity that is nearest to each task by hash distance. */
export class NearestFirstChooser implements WorkerChooser {
  readonly #job: Job;
  #allocations: readonly { readonly allocation: WorkerAllocation; readonly place: number }[];

  constructor(allocations: readonly WorkerAllocation[], job: Job) {
    this.#job = job;
    this.#allocations = allocations.map((allocation) => ({ allocation, place: hashOfNode(allocation.worker.node) }));
  }

  choose(avoided: ReadonlySet<NodeId>, _roundRobinFrom: number, task: Task): WorkerAllocation | null {
    if (this.isExhausted()) return null;
    const place = hashOfTask(nameKeyOf(this.#job.spec), task);
    let nearest: WorkerAllocation | null = null;
    let least = Number.POSITIVE_INFINITY;
    for (const other of this.#allocations) {
      const distance = hashDistance(place, other.place);
      if (distance >= least || avoided.has(other.allocation.worker.node)) continue;
      nearest = other.allocation;
      least = distance;
    }
    return nearest;
  }

  isExhausted(): boolean {
    if (this.#allocations.some(({ allocation }) => !fits(allocation, this.#job)))
      this.#allocations = this.#allocations.filter(({ allocation }) => fits(allocation, this.#job));
    return this.#allocations.length === 0;
  }
}
