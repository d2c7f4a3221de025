import type { ReplayStart } from './dropped-posts.ts';
import { totalSource, type PostItem, type TopicHistoryItem } from './topic-history.ts';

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
  readonly #replay: ReplayStart | null;
  /** For each source from which nothing has been read yet, the number of the last post that was skipped. */
  readonly #skipped = new Map<string, number>();
  /** How many posts were reported as dropped. They will also show as gaps, which must not be reported again. */
  #reportedDrops = 0;

  /**
   * If a source's first post was published after `since`, its earlier ones count as missed. Otherwise they do only for a
   * subscriber that has asked for a `replay`.
   */
  constructor(read: Readonly<Record<string, number>> = {}, since = 0, replay: ReplayStart | null = null) {
    this.#replay = replay;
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

  /** Records that the posts of a source before its first one in the history need no further report. */
  startAt(item: PostItem): void {
    const source = item.post?.source;
    if (source !== undefined && !this.#skipped.has(source)) this.#skipped.set(source, item.number - 1);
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
      this.#skipped.set(source, item.number);
      return [];
    }
    this.#read.set(source, item.number);

    const previous = last ?? this.#skipped.get(source) ?? this.#numberBeforeFirst(item);
    const gap = source === totalSource ? this.#advanceTotal(item, last ?? 0) : item.number - previous - 1;
    const count = Math.max(0, gap) - this.#reportedDrops;
    this.#reportedDrops = Math.max(0, -count);

    // A post that follows newer ones of its publisher would be taken for the latest state, so it is reported as missed.
    if (item.isLate === true && this.#hasReadLaterRun(source))
      return [{ type: 'missed', sender: item.sender, count: Math.max(0, count) + 1 }];
    if (count <= 0) return [item];
    const missed = { type: 'missed', sender: item.sender, count } as const;
    // Nothing tells when the posts before the first fetched one were sent.
    const mayBeOlder = last === undefined && item.at < this.#since && Number.isFinite(this.#replay?.since);
    return [mayBeOlder ? { ...missed, isUpperBound: true } : missed, item];
  }

  /** The number of the last post that the subscriber does not want, of a source whose first post has just arrived. */
  #numberBeforeFirst({ at, number }: PostItem): number {
    if (at >= this.#since) return 0;
    if (this.#replay === null) return number;
    return this.#replay.since === Infinity ? Math.max(0, this.#replay.from - 1) : 0;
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
