/** Sizes and places for the pieces of one file, so that all machines start at once and end together. */
import type { NodeId } from '../../../shared/domain/ids.ts';
import type { PlannedPlace } from '../../../shared/domain/task.ts';
import type { Job } from './job.ts';
import { listedSizesMax } from './task-sizes.ts';

export interface PlannedMachine {
  readonly node: NodeId;
  readonly slots: number;
  /** Of one slot. */
  readonly speed: number;
}

export interface PlannedShare {
  readonly node: NodeId;
  /** The fraction of the file. */
  readonly share: number;
}

/** A piece arrives while the previous one runs, so it may be only this many times as large. */
const growth = 3;
/** Of a slot's work. A machine that goes loses no more, and a wrong estimate can still be corrected. */
const pieceShare = { most: 0.3, last: 0.04 };

/** The pieces in the order in which they start. None is smaller than the fraction `least`. */
export function planPieces(machines: readonly PlannedMachine[], least: number): readonly PlannedShare[] {
  const slots = machines
    .flatMap((machine) => Array.from({ length: machine.slots }, () => machine))
    .sort((one, other) => other.speed - one.speed);
  let total = slots.reduce((sum, { speed }) => sum + speed, 0);
  // A slot whose share is less than a piece would only delay the end.
  while (slots.length > 1 && (slots.at(-1)?.speed ?? 0) / total < least) total -= slots.pop()?.speed ?? 0;
  const pieces = slots.flatMap(({ node, speed }) => {
    const own = speed / total;
    return fractionsOf(least / own).map(({ from, length }) => ({ node, from, share: own * length }));
  });
  if (pieces.length > listedSizesMax) return planPieces(machines, 1.25 * least);
  return pieces.sort((one, other) => one.from - other.from).map(({ node, share }) => ({ node, share }));
}

/** Divides one slot's work: a small piece that arrives at once, then larger ones, and then halves of what is left. */
function fractionsOf(least: number): readonly { readonly from: number; readonly length: number }[] {
  const pieces = [];
  const last = Math.max(least, pieceShare.last);
  let [from, limit] = [0, least];
  for (; 1 - from >= 2 * last; limit *= growth) {
    const length = Math.min(limit, Math.max(last, Math.min(pieceShare.most, (1 - from) / 2)));
    pieces.push({ from, length });
    from += length;
  }
  return [...pieces, { from, length: 1 - from }];
}

/** Gives the tasks from `first` on, which have these sizes, the machines that were planned for their parts of the file. */
export function placesOf(plan: readonly PlannedShare[], sizes: readonly number[], first = 0): PlannedPlace[] {
  const total = sizes.reduce((sum, size) => sum + size, 0);
  const places = new Map<NodeId, number[]>();
  let [task, position, end] = [0, 0, 0];
  for (const { node, share } of plan)
    for (end += share * total; position + (sizes[task] ?? Infinity) / 2 < end; position += sizes[task++] ?? 0)
      places.set(node, [...(places.get(node) ?? []), first + task]);
  return [...places].map(([node, tasks]) => ({ node, tasks }));
}

/** Keeps machines to their own pieces during one placement pass. A machine that has none left, or is far ahead, takes any. */
export class WaitingPieces {
  readonly #owners = new Map<number, NodeId>();
  /** In ascending order. */
  readonly #waiting = new Map<NodeId, Set<number>>();
  /** Two rounds of tasks. */
  readonly #leadMax: number;

  constructor(
    { spec }: Job,
    workers: readonly Pick<PlannedMachine, 'node' | 'slots'>[],
    isWaiting: (index: number) => boolean,
  ) {
    this.#leadMax = 2 * workers.reduce((sum, { slots }) => sum + slots, 0);
    for (const { node, tasks } of spec.files?.places ?? []) {
      if (!workers.some((worker) => worker.node === node)) continue;
      const waiting = tasks.filter(isWaiting);
      this.#waiting.set(node, new Set(waiting));
      for (const index of waiting) this.#owners.set(index, node);
    }
  }

  ownerOf(index: number): NodeId | undefined {
    return this.#owners.get(index);
  }

  mayTake(node: NodeId, index: number): boolean {
    const [next = Infinity] = this.#waiting.get(node) ?? [];
    return (this.#owners.get(index) ?? node) === node || next - index > this.#leadMax;
  }

  /** The task has been assigned, or its own machine would be too slow for it after all. */
  release(index: number): void {
    for (const waiting of this.#waiting.values()) waiting.delete(index);
    this.#owners.delete(index);
  }
}
