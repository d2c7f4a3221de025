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

/**
 * The pieces in the order in which they start. Each is a multiple of the fraction `unit`, so that it ends where the file can
 * be cut. The last one also has the remainder.
 */
export function planPieces(machines: readonly PlannedMachine[], unit: number): readonly PlannedShare[] {
  const unitCount = Math.max(1, Math.round(1 / unit));
  const pieces = apportion(machines, unitCount).flatMap(({ node, speed, units }) =>
    divide(units).map(({ from, length }) => ({ node, start: from / speed, share: length * unit })),
  );
  if (pieces.length > listedSizesMax) return planPieces(machines, 2 * unit);
  const remainder = 1 - unitCount * unit;
  return pieces
    .sort((one, other) => one.start - other.start)
    .map(({ node, share }, at) => ({ node, share: at === pieces.length - 1 ? share + remainder : share }));
}

/** D'Hondt's method: each unit goes to the slot that would finish it first, so a very slow one gets none. Fastest first. */
function apportion(machines: readonly PlannedMachine[], unitCount: number) {
  const total = machines.reduce((sum, { slots, speed }) => sum + slots * speed, 0);
  const slots = machines
    .toSorted((one, other) => other.speed - one.speed)
    .flatMap(({ node, slots: length, speed }) =>
      Array.from({ length }, () => ({ node, speed, units: Math.floor((unitCount * speed) / total) })),
    );
  const nextEnd = ({ units, speed }: (typeof slots)[number]): number => (units + 1) / speed;
  for (let given = slots.reduce((sum, { units }) => sum + units, 0); given < unitCount; given++)
    slots.reduce((best, slot) => (nextEnd(slot) < nextEnd(best) ? slot : best)).units++;
  return slots;
}

/** Divides one slot's units: a small piece that arrives at once, then larger ones, and then halves of what is left. */
function divide(units: number): readonly { readonly from: number; readonly length: number }[] {
  const pieces = [];
  const most = Math.ceil(pieceShare.most * units);
  const last = Math.ceil(pieceShare.last * units);
  for (let from = 0, limit = 1; from < units; limit *= growth) {
    const left = units - from;
    const length = left < 2 * last ? left : Math.min(limit, most, Math.ceil(left / 2));
    pieces.push({ from, length });
    from += length;
  }
  return pieces;
}

/** Gives the tasks from `first` on, which have these sizes, the machines that were planned for their parts of the file. */
export function placesOf(plan: readonly PlannedShare[], sizes: readonly number[], first = 0): PlannedPlace[] {
  const total = sizes.reduce((sum, size) => sum + size, 0);
  const places = new Map<NodeId, number[]>();
  let task = 0;
  let position = 0;
  let end = 0;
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
