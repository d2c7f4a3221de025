import type { TopicHistoryItem } from './topic-history.ts';

type PostItem = Extract<TopicHistoryItem, { type: 'post' }>;

/** Totally ordered posts share one sequence: the revisions of the log. */
const totalSource = 'total';

/** Returns the sequence that a post's number belongs to. Unordered posts have none: they are never redelivered. */
export const sequenceSourceOf = ({ order, post }: PostItem): string | undefined =>
  order === 'total' ? totalSource : post?.source;

/**
 * How far a subscriber has read, by source. A position in the history buffer would not do: after a restart the buffer
 * is refilled from other machines, in a different order.
 */
export class TopicCursor {
  readonly #read: Map<string, number>;
  /** Sources with no post since the subscription was resumed. Later gaps are reported by the feed. */
  readonly #unchecked: Set<string>;

  constructor(read: Readonly<Record<string, number>> = {}) {
    this.#read = new Map(Object.entries(read));
    this.#unchecked = new Set(this.#read.keys());
  }

  get read(): Record<string, number> {
    return Object.fromEntries(this.#read);
  }

  /**
   * Moves past `item` and returns what the subscriber gets: nothing for a duplicate, otherwise the item, preceded by
   * the size of any gap.
   */
  advance(item: TopicHistoryItem): readonly TopicHistoryItem[] {
    const source = item.type === 'post' ? sequenceSourceOf(item) : undefined;
    if (item.type !== 'post' || source === undefined) return [item];
    const last = this.#read.get(source) ?? 0;
    const isFirst = this.#unchecked.delete(source);
    if (item.number <= last) return [];
    this.#read.set(source, item.number);
    const count = isFirst && source !== totalSource ? item.number - last - 1 : 0;
    return count > 0 ? [{ type: 'missed', sender: item.sender, count }, item] : [item];
  }
}
