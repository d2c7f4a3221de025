/** Greater than every message id. */
const idsPerPriority = 2 ** 40;
export const priorityMax = 9;

/**
 * A binary heap of ready message ids, ordered by priority, then age. The output order does not depend on the heap's
 * layout.
 */
export class ReadyMessageHeap {
  readonly #ranks: number[] = [];

  add(id: number, priority: number): void {
    const ranks = this.#ranks;
    ranks.push((priorityMax - priority) * idsPerPriority + id);
    for (let at = ranks.length - 1; at > 0;) {
      const parent = (at - 1) >> 1;
      if (!this.#swapIfLower(at, parent)) break;
      at = parent;
    }
  }

  /** Removes and returns the next message id; null if the heap is empty. */
  take(): number | null {
    const ranks = this.#ranks;
    const [first] = ranks;
    const last = ranks.pop();
    if (first === undefined || last === undefined) return null;
    if (ranks.length > 0) {
      ranks[0] = last;
      this.#siftDown();
    }
    return first % idsPerPriority;
  }

  clear(): void {
    this.#ranks.length = 0;
  }

  #siftDown(): void {
    for (let at = 0; ;) {
      const left = 2 * at + 1;
      const lower = this.#rank(left + 1) < this.#rank(left) ? left + 1 : left;
      if (!this.#swapIfLower(lower, at)) return;
      at = lower;
    }
  }

  #rank(at: number): number {
    return this.#ranks[at] ?? Number.POSITIVE_INFINITY;
  }

  #swapIfLower(below: number, above: number): boolean {
    const [lower, upper] = [this.#rank(below), this.#rank(above)];
    if (lower >= upper) return false;
    this.#ranks[above] = lower;
    this.#ranks[below] = upper;
    return true;
  }
}
