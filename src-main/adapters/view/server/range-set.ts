/** From `start` up to, but without, `end`. */
export interface Range {
  readonly start: number;
  readonly end: number;
}

/** A set of byte offsets that starts as one range, and only shrinks. */
export class RangeSet {
  /** Sorted, and none is empty or touches another. */
  readonly #ranges: Range[];

  constructor(end: number) {
    this.#ranges = end > 0 ? [{ start: 0, end }] : [];
  }

  get ranges(): readonly Range[] {
    return this.#ranges;
  }

  /** The parts of the set between `start` and `end`. */
  within(start: number, end: number): Range[] {
    const parts: Range[] = [];
    for (let at = this.#firstAfter(start); start < end; at++) {
      const range = this.#ranges[at];
      if (range === undefined || range.start >= end) break;
      parts.push({ start: Math.max(range.start, start), end: Math.min(range.end, end) });
    }
    return parts;
  }

  remove(start: number, end: number): void {
    const count = this.within(start, end).length;
    if (count === 0) return;
    const at = this.#firstAfter(start);
    const before = { start: this.#ranges[at]?.start ?? start, end: start };
    const after = { start: end, end: this.#ranges[at + count - 1]?.end ?? end };
    this.#ranges.splice(at, count, ...[before, after].filter((range) => range.start < range.end));
  }

  /** How many offsets directly before `offset` are not in the set. */
  gapBefore(offset: number): number {
    const at = this.#firstAfter(offset);
    if ((this.#ranges[at]?.start ?? offset) < offset) return 0;
    return offset - (this.#ranges[at - 1]?.end ?? 0);
  }

  /** The index of the first range that ends after `offset`. */
  #firstAfter(offset: number): number {
    let low = 0;
    let high = this.#ranges.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#ranges[middle]?.end ?? 0) > offset) high = middle;
      else low = middle + 1;
    }
    return low;
  }
}
