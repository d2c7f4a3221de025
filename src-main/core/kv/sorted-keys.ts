import { firstIndex } from '../../../shared/domain/collections.ts';
import type { KvKey } from '../../../shared/domain/ids.ts';

/** Keys from `from` (inclusive) to `to` (exclusive); a null `to` means no upper bound. */
export interface KeyRange {
  readonly from: string;
  readonly to: string | null;
}

const highestUnit = '\uffff';

/** Returns the range of all keys that start with `prefix`. */
export function prefixRange(prefix: string): KeyRange {
  let end = prefix;
  while (end.endsWith(highestUnit)) end = end.slice(0, -1);
  if (end === '') return { from: prefix, to: null };
  return { from: prefix, to: end.slice(0, -1) + String.fromCharCode(end.charCodeAt(end.length - 1) + 1) };
}

export const isInKeyRange = ({ from, to }: KeyRange, key: string): boolean => key >= from && (to === null || key < to);

/** A block that grows beyond this is split in two. */
const blockKeysMax = 512;

interface KeyPosition {
  readonly block: number;
  readonly index: number;
}

/**
 * A set of keys sorted by code unit and stored in blocks, so that an insertion shifts only the keys of one block.
 * Ranges are read block by block.
 */
export class SortedKeys {
  /** No block is empty. */
  readonly #blocks: KvKey[][] = [];

  /** `sorted` must be sorted and free of duplicates. */
  constructor(sorted: readonly KvKey[] = []) {
    for (let start = 0; start < sorted.length; start += blockKeysMax / 2) {
      this.#blocks.push(sorted.slice(start, start + blockKeysMax / 2));
    }
  }

  add(key: KvKey): void {
    const { block: at, index } = this.#lowerBound(key);
    const block = this.#blocks[at];
    if (block === undefined) {
      // The key sorts after all others: append it to the last block, if there is one.
      const last = this.#blocks.at(-1);
      if (last === undefined) this.#blocks.push([key]);
      else last.push(key);
    } else if (block[index] !== key) block.splice(index, 0, key);
    this.#splitIfLarge(Math.min(at, this.#blocks.length - 1));
  }

  remove(key: KvKey): void {
    const { block: at, index } = this.#lowerBound(key);
    const block = this.#blocks[at];
    if (block?.[index] !== key) return;
    block.splice(index, 1);
    if (block.length === 0) this.#blocks.splice(at, 1);
  }

  count({ from, to }: KeyRange): number {
    const end =
      to === null ? this.#rankOf({ block: this.#blocks.length, index: 0 }) : this.#rankOf(this.#lowerBound(to));
    return Math.max(0, end - this.#rankOf(this.#lowerBound(from)));
  }

  /** Returns the first `limit` keys of the range. */
  list(range: KeyRange, limit: number): readonly KvKey[] {
    const found: KvKey[] = [];
    const start = this.#lowerBound(range.from);
    for (let at = start.block; at < this.#blocks.length; at++) {
      for (const key of (this.#blocks[at] ?? []).slice(at === start.block ? start.index : 0)) {
        if (found.length >= limit || !isInKeyRange(range, key)) return found;
        found.push(key);
      }
    }
    return found;
  }

  /** Returns the keys at positions `from` (inclusive) to `to` (exclusive). */
  page(from: number, to: number): readonly KvKey[] {
    const found: KvKey[] = [];
    let start = 0;
    for (const block of this.#blocks) {
      if (start >= to) break;
      if (start + block.length > from) found.push(...block.slice(Math.max(0, from - start), to - start));
      start += block.length;
    }
    return found;
  }

  /** Returns the position of the first key not less than `key`, or a position past the last block if there is none. */
  #lowerBound(key: string): KeyPosition {
    const block = firstIndex(this.#blocks.length, (at) => (this.#blocks[at]?.at(-1) ?? '') >= key);
    const keys = this.#blocks[block] ?? [];
    return { block, index: firstIndex(keys.length, (at) => (keys[at] ?? '') >= key) };
  }

  #rankOf({ block, index }: KeyPosition): number {
    let rank = index;
    for (let at = 0; at < block; at++) rank += this.#blocks[at]?.length ?? 0;
    return rank;
  }

  #splitIfLarge(at: number): void {
    const block = this.#blocks[at];
    if (block === undefined || block.length <= blockKeysMax) return;
    this.#blocks.splice(at + 1, 0, block.splice(blockKeysMax / 2));
  }
}
