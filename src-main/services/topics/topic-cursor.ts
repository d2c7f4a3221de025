import type { TopicHistoryItem } from './topic-history.ts';

type PostItem = Extract<TopicHistoryItem, { type: 'post' }>;

/** Totally ordered posts share one sequence: the revisions of the log. */
const totalSource = 'total';

/**
 * Revisions are not consecutive, so a cursor also counts the totally ordered posts in order to detect missed ones. A
 * client need not update that count, so the cursor records the revision at which it was taken.
 */
const countKey = 'total:count';
const countedAtKey = 'total:counted-at';

export const totalCountFields = (revision: number, count: number) => ({ [countKey]: count, [countedAtKey]: revision });

/** Returns the sequence that a post's number belongs to. Unordered posts have none: they are never redelivered. */
export const sequenceSourceOf = ({ order, post }: PostItem): string | undefined =>
  order === 'total' ? totalSource : post?.source;

/**
 * How far a subscriber has read, by source. A position in the history buffer would not do: after a restart the buffer
 * is refilled from other machines, in a different order.
 */
export class TopicCursor {
  readonly #read: Map<string, number>;
  readonly #since: number;
  /** For each source from which nothing has been read yet, the number of the last post that was skipped as too old. */
  readonly #tooOld = new Map<string, number>();
  /** How many posts were reported as dropped. They will also show as gaps, which must not be reported again. */
  #reportedDrops = 0;

  /** If a source's first post was published after `since`, its earlier ones count as missed. */
  constructor(read: Readonly<Record<string, number>> = {}, since = 0) {
    this.#read = new Map(Object.entries(read));
    this.#since = since;
  }

  get read(): Record<string, number> {
    return Object.fromEntries(this.#read);
  }

  /** Moves past a source's posts up to `number`. Returns how many of them were unread. */
  skipTo(source: string, number: number): number {
    const last = this.#read.get(source) ?? 0;
    if (number > last) this.#read.set(source, number);
    return Math.max(0, number - last);
  }

  /** Records that the subscriber was told about this many items that its buffer dropped. */
  dropped(count: number): void {
    this.#reportedDrops += count;
  }

  /**
   * Moves past `item` and returns what the subscriber gets: nothing for a duplicate or for a fetched post from before
   * `oldest`, otherwise the item, preceded by the size of any gap.
   */
  advance(item: TopicHistoryItem, oldest = 0): readonly TopicHistoryItem[] {
    // A `missed` item is not passed on: the number of the next post shows how much of the gap is new to this subscriber.
    if (item.type !== 'post') return [];
    const source = sequenceSourceOf(item);
    if (source === undefined) return [item];
    const last = this.#read.get(source);
    if (item.number <= (last ?? 0)) return [];
    // Clocks differ, so the time decides only until something of the source has been read.
    if (last === undefined && item.isLate === true && item.at < oldest) {
      this.#tooOld.set(source, item.number);
      return [];
    }
    this.#read.set(source, item.number);

    const numberIfFirst = item.at >= this.#since ? 0 : item.number;
    const previous = last ?? this.#tooOld.get(source) ?? numberIfFirst;
    const gap = source === totalSource ? this.#advanceTotal(item, last ?? 0) : item.number - previous - 1;
    const count = Math.max(0, gap) - this.#reportedDrops;
    this.#reportedDrops = Math.max(0, -count);

    // A post that follows newer ones of its publisher would be taken for the latest state, so it is reported as missed.
    if (item.isLate === true && this.#hasReadLaterRun(source))
      return [{ type: 'missed', sender: item.sender, count: Math.max(0, count) + 1 }];
    return count > 0 ? [{ type: 'missed', sender: item.sender, count }, item] : [item];
  }

  /** The sources of one machine differ only in their last component, which counts the starts of its node. */
  #hasReadLaterRun(source: string): boolean {
    const machine = source.slice(0, source.lastIndexOf('.') + 1);
    const runOf = (other: string): number => (other.startsWith(machine) ? Number(other.slice(machine.length)) : NaN);
    return [...this.#read].some(([other, number]) => number > 0 && runOf(other) > runOf(source));
  }

  /** Records the count of totally ordered posts, and returns how many of them were missed; 0 if that is unknown. */
  #advanceTotal({ number, totalCount }: PostItem, last: number): number {
    if (totalCount === undefined) return 0;
    const before = this.#read.get(countedAtKey) === last ? this.#read.get(countKey) : undefined;
    this.#read.set(countKey, totalCount).set(countedAtKey, number);
    return before === undefined ? 0 : totalCount - before - 1;
  }
}
