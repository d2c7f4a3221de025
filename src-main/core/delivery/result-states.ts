/** The states that a task's results pass through on the submitter, and a compact table of them for `JobDelivery`. */
import type { TaskRange } from '../../../shared/domain/task-activity.ts';
import { AttemptNumberMap, parseAttemptName } from './attempt-map.ts';

/** Why a result that is on this machine could not be placed. `unwritable` stands for every other error. */
export const blockedStates = ['no-folder', 'no-space', 'unwritable'] as const;
export type BlockedState = (typeof blockedStates)[number];

/** The results that take space in the submitter's home until they are placed. */
export const backlogStates = ['queued', 'placing', ...blockedStates] as const;
/** The results that keep `skein wait` from succeeding. */
export const pendingStates = ['locating', 'awaited', 'lost', ...backlogStates] as const;
export const unplacedStates = [...pendingStates, 'deferred', 'joining'] as const;
const states = [...unplacedStates, 'placed'] as const;

/** See "Delivery" in docs/protocols/files.md. */
export type ResultState = (typeof states)[number];

const radix = states.length + 1;
/** Sizes are capped so that the packed number stays an exact integer, whatever size a worker reports. */
const bytesMax = 2 ** 40;

/**
 * The state and size of each result of a job, by attempt name. A job may have a million results, so both are packed
 * into one number: `bytes * radix + (index in states) + 1`.
 */
export class ResultStates {
  readonly #packed = new AttemptNumberMap();
  readonly #counts = new Map<ResultState | undefined, number>();
  /**
   * For each state, a task index below which no result has that state. Searches start there, and skip the placed
   * results.
   */
  readonly #searchFrom = new Map<ResultState | undefined, number>();
  #bytes = 0;

  get bytes(): number {
    return this.#bytes;
  }

  get(name: string): ResultState | undefined {
    return states[((this.#packed.get(name) ?? 0) % radix) - 1];
  }

  bytesOf(name: string): number {
    return Math.floor((this.#packed.get(name) ?? 0) / radix);
  }

  set(name: string, state: ResultState | undefined, bytes = 0): void {
    this.#tally(name, -1);
    if (state === undefined) this.#packed.delete(name);
    else this.#packed.set(name, Math.min(bytes, bytesMax) * radix + states.indexOf(state) + 1);
    this.#tally(name, 1);
    const { index } = parseAttemptName(name);
    if (index >= 0 && index < this.#startOf(state)) this.#searchFrom.set(state, index);
  }

  count(...wanted: readonly ResultState[]): number {
    return wanted.reduce((sum, state) => sum + (this.#counts.get(state) ?? 0), 0);
  }

  is(name: string, ...wanted: readonly (ResultState | undefined)[]): boolean {
    return wanted.includes(this.get(name));
  }

  /** The attempts whose results are in one of the `wanted` states, in task order. */
  *names(...wanted: readonly ResultState[]): Generator<string, undefined> {
    for (const index of this.#tasks(wanted))
      for (const name of this.#packed.ofTask(index)) if (this.is(name, ...wanted)) yield name;
  }

  /**
   * The tasks with pending results, as ranges of indices. If more than `max` ranges are needed, the last one is widened
   * and includes other tasks too.
   */
  pendingRanges(max: number): TaskRange[] {
    const ranges: [first: number, last: number][] = [];
    let remaining = this.count(...pendingStates);
    for (const index of this.#tasks(pendingStates)) {
      const range = ranges.at(-1);
      if (range !== undefined && (range[1] === index - 1 || ranges.length >= max)) range[1] = index;
      else ranges.push([index, index]);
      remaining -= 1;
      if (remaining === 0) break;
    }
    return ranges;
  }

  *#tasks(wanted: readonly ResultState[]): Generator<number, undefined> {
    if (this.count(...wanted) === 0) return;
    const isWanted = [false, ...states.map((state) => wanted.includes(state))];
    const matches = (value: number): boolean => isWanted[value % radix] === true;
    let index = this.#packed.findTask(Math.min(...wanted.map((state) => this.#startOf(state))), matches);
    for (const state of wanted) this.#searchFrom.set(state, Math.max(index, this.#startOf(state)));
    for (; index >= 0; index = this.#packed.findTask(index + 1, matches)) yield index;
  }

  #startOf(state: ResultState | undefined): number {
    return this.#searchFrom.get(state) ?? Infinity;
  }

  /** Adds a result to the totals, or subtracts it. */
  #tally(name: string, sign: 1 | -1): void {
    const state = this.get(name);
    this.#counts.set(state, (this.#counts.get(state) ?? 0) + sign);
    this.#bytes += sign * this.bytesOf(name);
  }
}
