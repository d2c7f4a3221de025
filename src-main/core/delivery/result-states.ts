import { AttemptNumberMap } from './attempt-map.ts';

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
/** Keeps the packed number exact, whatever size a worker reports. */
const bytesMax = 2 ** 40;

/** The state and size of each result of a job, by attempt name. Both share one number, because there may be a million. */
export class ResultStates {
  readonly #packed = new AttemptNumberMap();
  readonly #counts = new Map<ResultState | undefined, number>();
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
  }

  count(...wanted: readonly ResultState[]): number {
    return wanted.reduce((sum, state) => sum + (this.#counts.get(state) ?? 0), 0);
  }

  is(name: string, ...wanted: readonly (ResultState | undefined)[]): boolean {
    return wanted.includes(this.get(name));
  }

  /** In task order. */
  *names(...wanted: readonly ResultState[]): Generator<string, undefined> {
    if (this.count(...wanted) === 0) return;
    for (const name of this.#packed.names()) if (this.is(name, ...wanted)) yield name;
  }

  #tally(name: string, sign: 1 | -1): void {
    const state = this.get(name);
    this.#counts.set(state, (this.#counts.get(state) ?? 0) + sign);
    this.#bytes += sign * this.bytesOf(name);
  }
}
