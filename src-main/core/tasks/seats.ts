import type { NodeId, SessionId } from '../../../shared/domain/ids.ts';
import { compareText } from '../../../shared/domain/ids.ts';
import type { AcceptLimits } from '../../../shared/domain/accept-limits.ts';
import type { MachineFacts } from '../../../shared/domain/machine-facts.ts';
import type { AcceptPolicy } from '../../../shared/domain/member.ts';
import type { Task } from './job.ts';
import { MinHeap } from './min-heap.ts';
import { distanceOf, placeOfNode, placeOfTask } from './nearness.ts';
import { hasSpace, lentOf, offerOf, times, type Share, type Wish } from './share.ts';

/** A machine with an open session, and what it offers. */
export interface Worker {
  readonly session: SessionId;
  readonly node: NodeId;
  readonly name: string;
  readonly slots: number;
  /** A hint: the owner's policy decides at the start. */
  readonly accepts: AcceptPolicy;
  /** Of what it accepts; absent for none. */
  readonly limits?: AcceptLimits | undefined;
  /** What it said that it can do; null before it has. */
  readonly facts?: MachineFacts | null;
}

/** Tasks that a machine may have for each of its slots: one that runs, and others that have their files there and go next. */
export const briefPerSlot = 2;
export const quickPerSlot = 6;
export const fleetingPerSlot = 24;
export const swiftPerSlot = 96;

/** A machine while one placement fills it. */
export interface Seat {
  readonly worker: Worker;
  /** What may be given away: all that it has, or so much again for the tasks that go next. */
  readonly offer: Share;
  /** What of that others than its owner may have. */
  readonly lent: Share;
  /** Its place in the round, which is the order of node ids. */
  readonly order: number;
  used: Share;
  /** How busy others than us keep it, as far as that can be told. */
  readonly foreignLoad: number;
}

/** The machines one job may use, indexed for the way it chooses. All kinds drop a full machine when they meet it. */
export interface Chooser {
  /** A machine with room that is not avoided, or null. Machines only fill up while a chooser lives. */
  choose(avoided: ReadonlySet<NodeId>, roundRobinFrom: number, task: Task): Seat | null;
  /** No machine has room, avoided or not. */
  isExhausted(): boolean;
}

export function seatsOf(
  workers: readonly Worker[],
  takenOn: (node: NodeId) => Share,
  loadOf: (node: NodeId) => number | null,
  perSlot: (worker: Worker) => number = () => 1,
): readonly Seat[] {
  return [...workers]
    .sort((left, right) => compareText(left.node, right.node))
    .map((worker, order) => {
      const used = takenOn(worker.node);
      const ours = worker.slots === 0 ? 1 : used.slots / worker.slots;
      const foreignLoad = Math.max(0, (loadOf(worker.node) ?? 0) - ours);
      const offer = times(offerOf(worker.slots, worker.facts), perSlot(worker));
      return { worker, order, offer, lent: lentOf(offer, worker.limits), used, foreignLoad };
    });
}

export const freeSlots = ({ offer, used }: Seat): number => Math.max(0, offer.slots - used.slots);

/** What a machine has for the work of somebody. */
export function offerFor({ node, slots, facts, limits }: Worker, submitter: NodeId): Share {
  const offer = offerOf(slots, facts);
  return node === submitter ? offer : lentOf(offer, limits);
}

export const offerTo = ({ worker, offer, lent }: Seat, submitter: NodeId): Share =>
  worker.node === submitter ? offer : lent;

const fits = (seat: Seat, wish: Wish): boolean => hasSpace(offerTo(seat, wish.submitter), seat.used, wish);

const takenShare = ({ worker, used }: Seat): number => used.slots / worker.slots;

/** The share of a machine that is taken: by its tasks and by whatever else keeps it busy. */
const busyness = (seat: Seat): number => takenShare(seat) + seat.foreignLoad;

/** Processors share heat and memory: a task is a little slower beside others, and has to wait where no slot is left. */
const crowdedShare = 0.25;

/** How long a task of `runMs` takes on a machine that is as busy as this one. */
export function crowdedMs(seat: Seat, runMs: number): number {
  const busy = busyness(seat);
  return runMs * (1 + crowdedShare * busy + Math.max(0, busy - 1));
}

interface Ranked {
  readonly seat: Seat;
  readonly cost: number;
}

/**
 * The machine that costs least first; by default the least busy one. A machine only gets busier while it stands here, and so must not
 * cost less: an entry that is out of date stands too far in front and is put right when it comes out, so no other needs a look.
 */
export class CheapestFirst implements Chooser {
  readonly #takes: Wish;
  readonly #costOf: (seat: Seat) => number;
  readonly #ranked = new MinHeap<Ranked>((left, right) => left.cost - right.cost || left.seat.order - right.seat.order);

  constructor(seats: readonly Seat[], takes: Wish, costOf = busyness) {
    this.#takes = takes;
    this.#costOf = costOf;
    for (const seat of seats) this.#ranked.push({ seat, cost: costOf(seat) });
  }

  choose(avoided: ReadonlySet<NodeId>): Seat | null {
    const passedOver: Ranked[] = [];
    let chosen: Seat | null = null;
    while (chosen === null && this.#settleFirst()) {
      const first = this.#ranked.peek();
      if (first === null) break;
      if (!avoided.has(first.seat.worker.node)) chosen = first.seat;
      else {
        passedOver.push(first);
        this.#ranked.pop();
      }
    }
    for (const ranked of passedOver) this.#ranked.push(ranked);
    return chosen;
  }

  isExhausted(): boolean {
    return !this.#settleFirst();
  }

  /** Makes the first entry one that is up to date and has room; false when there is none. */
  #settleFirst(): boolean {
    for (let first = this.#ranked.peek(); first !== null; first = this.#ranked.peek()) {
      const hasRoom = fits(first.seat, this.#takes);
      const now = this.#costOf(first.seat);
      if (hasRoom && now === first.cost) return true;
      this.#ranked.pop();
      if (hasRoom) this.#ranked.push({ seat: first.seat, cost: now });
    }
    return false;
  }
}

/** The machine of which most is taken, until it has no room: so others are left alone. */
export class FullestFirst implements Chooser {
  readonly #takes: Wish;
  #seats: readonly Seat[];

  constructor(seats: readonly Seat[], takes: Wish) {
    this.#takes = takes;
    // Whoever is chosen only gets fuller, and so stays in front.
    this.#seats = seats.toSorted((left, right) => takenShare(right) - takenShare(left) || left.order - right.order);
  }

  choose(avoided: ReadonlySet<NodeId>): Seat | null {
    if (this.isExhausted()) return null;
    return this.#seats.find((seat) => !avoided.has(seat.worker.node) && fits(seat, this.#takes)) ?? null;
  }

  isExhausted(): boolean {
    const [first] = this.#seats;
    if (first !== undefined && !fits(first, this.#takes))
      this.#seats = this.#seats.filter((seat) => fits(seat, this.#takes));
    return this.#seats.length === 0;
  }
}

/** The next machine after the last one used, in the order of node ids. */
export class InTurn implements Chooser {
  readonly #takes: Wish;
  readonly #seats: Seat[];

  constructor(seats: readonly Seat[], takes: Wish) {
    this.#takes = takes;
    this.#seats = [...seats];
  }

  choose(avoided: ReadonlySet<NodeId>, roundRobinFrom: number): Seat | null {
    let at = this.#firstFrom(roundRobinFrom);
    for (let left = this.#seats.length; left > 0; left--) {
      if (at >= this.#seats.length) at = 0;
      const seat = this.#seats[at];
      if (seat === undefined) return null;
      if (!fits(seat, this.#takes)) this.#seats.splice(at, 1);
      else if (avoided.has(seat.worker.node)) at += 1;
      else return seat;
    }
    return null;
  }

  isExhausted(): boolean {
    for (let last = this.#seats.at(-1); last !== undefined; last = this.#seats.at(-1)) {
      if (fits(last, this.#takes)) return false;
      this.#seats.pop();
    }
    return true;
  }

  #firstFrom(order: number): number {
    let [low, high] = [0, this.#seats.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#seats[middle]?.order ?? order) < order) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

/** For tasks that have a machine each. */
export class OwnMachine implements Chooser {
  readonly #takes: Wish;
  readonly #machines: readonly NodeId[];
  readonly #seats: ReadonlyMap<NodeId, Seat>;

  constructor(seats: readonly Seat[], takes: Wish, machines: readonly NodeId[]) {
    this.#takes = takes;
    this.#machines = machines;
    this.#seats = new Map(seats.map((seat) => [seat.worker.node, seat]));
  }

  choose(_avoided: ReadonlySet<NodeId>, _roundRobinFrom: number, { index }: Task): Seat | null {
    const node = this.#machines[index];
    const seat = node === undefined ? undefined : this.#seats.get(node);
    return seat !== undefined && fits(seat, this.#takes) ? seat : null;
  }

  isExhausted(): boolean {
    return ![...this.#seats.values()].some((seat) => fits(seat, this.#takes));
  }
}

/** The nearest machine with room, for each task in its own order of machines. */
export class NearestFirst implements Chooser {
  readonly #takes: Wish;
  readonly #jobName: string;
  #seats: readonly { readonly seat: Seat; readonly place: number }[];

  constructor(seats: readonly Seat[], takes: Wish, jobName: string) {
    this.#takes = takes;
    this.#jobName = jobName;
    this.#seats = seats.map((seat) => ({ seat, place: placeOfNode(seat.worker.node) }));
  }

  choose(avoided: ReadonlySet<NodeId>, _roundRobinFrom: number, task: Task): Seat | null {
    if (this.isExhausted()) return null;
    const place = placeOfTask(this.#jobName, task);
    let nearest: Seat | null = null;
    let least = Number.POSITIVE_INFINITY;
    for (const other of this.#seats) {
      const distance = distanceOf(place, other.place);
      if (distance >= least || avoided.has(other.seat.worker.node)) continue;
      [nearest, least] = [other.seat, distance];
    }
    return nearest;
  }

  isExhausted(): boolean {
    if (this.#seats.some(({ seat }) => !fits(seat, this.#takes)))
      this.#seats = this.#seats.filter(({ seat }) => fits(seat, this.#takes));
    return this.#seats.length === 0;
  }
}
