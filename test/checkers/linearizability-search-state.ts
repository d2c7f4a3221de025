import type { Operation } from './history.ts';

const none = -1;

/**
 * Calls and returns in time order, as a doubly linked list from which operations are removed and restored (Lowe 2017,
 * section 3.1). Operation i has its call at position i and its return at n + i; an operation with an unknown outcome
 * has no return. At equal times calls come before returns, so operations that touch count as overlapping.
 */
export class EntryList {
  /** Sorted by start time. */
  readonly operations: readonly Operation[];
  readonly #next: Int32Array;
  readonly #previous: Int32Array;
  readonly #head: number;

  constructor(operations: readonly Operation[]) {
    this.operations = operations.toSorted((left, right) => left.start - right.start);
    const count = this.operations.length;
    this.#head = 2 * count;
    this.#next = new Int32Array(2 * count + 1).fill(none);
    this.#previous = new Int32Array(2 * count + 1).fill(none);
    const entries = this.operations.flatMap(({ start, end }, index) => [
      { at: start, entry: index },
      ...(end === null ? [] : [{ at: end, entry: count + index }]),
    ]);
    entries.sort(
      (left, right) =>
        left.at - right.at || Number(left.entry >= count) - Number(right.entry >= count) || left.entry - right.entry,
    );
    let last = this.#head;
    for (const { entry } of entries) {
      this.#next[last] = entry;
      this.#previous[entry] = last;
      last = entry;
    }
  }

  /** The first entry, or -1. */
  get first(): number {
    return this.after(this.#head);
  }

  after(entry: number): number {
    return this.#next[entry] ?? none;
  }

  isCall(entry: number): boolean {
    return entry !== none && entry < this.operations.length;
  }

  operation(index: number): Operation {
    const operation = this.operations[index];
    if (operation === undefined) throw new Error(`there is no operation ${index}`);
    return operation;
  }

  /** Returns the operation that returns at this entry, or null at the end of the list. */
  operationOfReturn(entry: number): Operation | null {
    return entry === none ? null : this.operation(entry - this.operations.length);
  }

  takeOut(index: number): void {
    this.#unlink(index);
    if (this.operation(index).end !== null) this.#unlink(this.operations.length + index);
  }

  /** Undoes the latest `extractFiles` that was not undone yet. */
  putBack(index: number): void {
    if (this.operation(index).end !== null) this.#relink(this.operations.length + index);
    this.#relink(index);
  }

  #unlink(entry: number): void {
    const previous = this.#previous[entry] ?? none;
    const next = this.#next[entry] ?? none;
    this.#next[previous] = next;
    if (next !== none) this.#previous[next] = previous;
  }

  #relink(entry: number): void {
    const previous = this.#previous[entry] ?? none;
    const next = this.#next[entry] ?? none;
    this.#next[previous] = entry;
    if (next !== none) this.#previous[next] = entry;
  }
}

const bitsPerChar = 15;

/** The set of operations linearized so far, with an exact string encoding that is short when the set has no gaps. */
export class LinearizedSet {
  /** Each operation's number among the required (answered) operations, or -1 if it is optional. */
  readonly #numbers: Int32Array;
  readonly #isPlaced: Uint8Array;
  readonly #optional = new Set<number>();
  /** The required operations that have a rank, sorted by rank. */
  readonly #ranked: readonly { readonly number: number; readonly rank: number }[];
  #lowestRanked = 0;
  #lowest = 0;
  #highest = none;
  /** The number of answered operations that are not linearized yet. */
  requiredLeft = 0;

  constructor(operations: readonly Operation[], rankOf: (operation: Operation) => number | null) {
    this.#numbers = Int32Array.from(operations, ({ end }) => (end === null ? none : this.requiredLeft++));
    this.#isPlaced = new Uint8Array(this.requiredLeft + 1);
    this.#ranked = operations
      .map((operation, index) => ({ number: this.#numbers[index] ?? none, rank: rankOf(operation) ?? none }))
      .filter(({ number, rank }) => number !== none && rank !== none)
      .sort((left, right) => left.rank - right.rank);
  }

  /** Whether a required operation of a lower rank is not linearized yet. It could never follow an operation of `rank`. */
  wouldSkipRank(rank: number): boolean {
    while (this.#isPlaced[this.#ranked[this.#lowestRanked]?.number ?? none] === 1) this.#lowestRanked += 1;
    const lowest = this.#ranked[this.#lowestRanked];
    return lowest !== undefined && lowest.rank < rank;
  }

  add(index: number): void {
    const number = this.#numbers[index] ?? none;
    if (number === none) {
      this.#optional.add(index);
      return;
    }
    this.requiredLeft -= 1;
    this.#isPlaced[number] = 1;
    if (number > this.#highest) this.#highest = number;
    while (this.#isPlaced[this.#lowest] === 1) this.#lowest += 1;
  }

  remove(index: number): void {
    const number = this.#numbers[index] ?? none;
    if (number === none) {
      this.#optional.delete(index);
      return;
    }
    this.requiredLeft += 1;
    this.#isPlaced[number] = 0;
    while (this.#lowestRanked > 0 && this.#isPlaced[this.#ranked[this.#lowestRanked - 1]?.number ?? none] === 0)
      this.#lowestRanked -= 1;
    if (number < this.#lowest) this.#lowest = number;
    while (this.#highest >= 0 && this.#isPlaced[this.#highest] === 0) this.#highest -= 1;
  }

  /** Encodes the set as the first gap, a bitmap from there to the highest member, and the optional operations. */
  text(): string {
    let text = `${this.#lowest}:`;
    for (let from = this.#lowest; from <= this.#highest; from += bitsPerChar) {
      let bits = 0;
      for (let bit = 0; bit < bitsPerChar && from + bit <= this.#highest; bit++)
        bits |= (this.#isPlaced[from + bit] ?? 0) << bit;
      text += String.fromCharCode(bits);
    }
    if (this.#optional.size > 0) text += `+${[...this.#optional].sort((left, right) => left - right).join(',')}`;
    return `${text};`;
  }
}
