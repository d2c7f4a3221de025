import { tasksPerLongJobMax } from '../machine/limits.ts';

/** Identifies an attempt within its job. */
export const attemptName = (index: number, attempt: number): string => `${index}#${attempt}`;

export function parseAttemptName(name: string): { readonly index: number; readonly number: number } {
  const [index, number] = name.split('#').map(Number);
  return { index: index ?? NaN, number: number ?? NaN };
}

/**
 * A compact map from `attemptName` to a number. A job may have a million tasks, nearly all with a single attempt, so
 * first attempts take only eight bytes each.
 */
export class AttemptNumberMap {
  /** Values of first attempts, by task index; 0 means absent. */
  #first = new Float64Array(0);
  /** Values of all other attempts, by task index, in insertion order. */
  readonly #laterAttempts = new Map<number, Map<string, number>>();
  #size = 0;

  get size(): number {
    return this.#size;
  }

  get(name: string): number | undefined {
    const { index, number } = parseAttemptName(name);
    const value = number === 1 ? this.#first[index] : this.#laterAttempts.get(index)?.get(name);
    return value === 0 ? undefined : value;
  }

  has(name: string): boolean {
    return this.get(name) !== undefined;
  }

  /**
   * `value` must be positive. Names with an impossible task index are ignored, because they may come from a damaged
   * file.
   */
  set(name: string, value = 1): void {
    const { index, number } = parseAttemptName(name);
    if (!(index >= 0 && index < tasksPerLongJobMax)) return;
    if (!this.has(name)) this.#size += 1;
    this.#grow(index);
    if (number === 1) {
      this.#first[index] = value;
    } else {
      const later = this.#laterAttempts.get(index) ?? new Map<string, number>();
      later.set(name, value);
      this.#laterAttempts.set(index, later);
    }
  }

  delete(name: string): void {
    const { index, number } = parseAttemptName(name);
    if (!this.has(name)) return;
    this.#size -= 1;
    if (number === 1) this.#first[index] = 0;
    else this.#laterAttempts.get(index)?.delete(name);
  }

  ofTask(index: number): readonly string[] {
    const first = attemptName(index, 1);
    return [...(this.has(first) ? [first] : []), ...(this.#laterAttempts.get(index)?.keys() ?? [])];
  }

  /** Yields the names in task order, omitting the first `skip`. */
  *names(skip = 0): Generator<string, undefined> {
    if (this.#size === 0) return;
    let seen = 0;
    for (let index = 0; index < this.#first.length; index++) {
      if (this.#first[index] !== 0) {
        seen += 1;
        if (seen > skip) yield attemptName(index, 1);
      }
      for (const name of this.#laterAttempts.get(index)?.keys() ?? []) {
        seen += 1;
        if (seen > skip) yield name;
      }
    }
  }

  /** The first task from index `from` on that has an attempt with a matching value; -1 if there is none. */
  findTask(from: number, matches: (value: number) => boolean): number {
    for (let index = from; index < this.#first.length; index++) {
      const first = this.#first[index] ?? 0;
      if (first !== 0 && matches(first)) return index;
      const later = this.#laterAttempts.get(index);
      if (later !== undefined && [...later.values()].some(matches)) return index;
    }
    return -1;
  }

  #grow(index: number): void {
    if (index < this.#first.length) return;
    const grown = new Float64Array(Math.min(tasksPerLongJobMax, 2 * index + 1));
    grown.set(this.#first);
    this.#first = grown;
  }
}
