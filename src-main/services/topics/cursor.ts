import type { Shown } from './shelf.ts';

type ShownPost = Extract<Shown, { type: 'post' }>;

/** Totally ordered posts share one sequence: the revisions of the log. */
const totalSource = 'total';

/** The sequence that the number of a post belongs to. Unordered posts have none: they are never delivered again. */
export const sourceOf = ({ order, post }: ShownPost): string | undefined =>
  order === 'total' ? totalSource : post?.source;

/**
 * How far a subscriber has read, by source. A position on the shelf would not do: after a restart the shelf is refilled from
 * other machines, in another order.
 */
export class Cursor {
  readonly #read: Map<string, number>;
  /** Sources not heard since the subscription was resumed. Later gaps are reported by the feed. */
  readonly #unchecked: Set<string>;

  constructor(read: Readonly<Record<string, number>> = {}) {
    this.#read = new Map(Object.entries(read));
    this.#unchecked = new Set(this.#read.keys());
  }

  get read(): Record<string, number> {
    return Object.fromEntries(this.#read);
  }

  /** Moves past `item` and returns what the subscriber gets: nothing if it has it already, and first the size of any gap. */
  advance(item: Shown): readonly Shown[] {
    const source = item.type === 'post' ? sourceOf(item) : undefined;
    if (item.type !== 'post' || source === undefined) return [item];
    const last = this.#read.get(source) ?? 0;
    const isFirst = this.#unchecked.delete(source);
    if (item.number <= last) return [];
    this.#read.set(source, item.number);
    const count = isFirst && source !== totalSource ? item.number - last - 1 : 0;
    return count > 0 ? [{ type: 'missed', sender: item.sender, count }, item] : [item];
  }
}
