import type { NodeId, WallTime } from '../../../shared/domain/ids.ts';
import type { TopicOrder } from '../../../shared/domain/topic-order.ts';
import type { TopicPost } from '../../core/topics/topic-order-buffer.ts';
import { DroppedPosts, type Checkpoint, type MissedPosts, type ReplayStart } from './dropped-posts.ts';

export type TopicHistoryItem =
  | {
      readonly type: 'post';
      readonly sender: NodeId;
      readonly at: WallTime;
      readonly order: TopicOrder;
      readonly number: number;
      readonly body: string;
      /** For the order `total`: how many such posts the topic has had, including this one. */
      readonly totalCount?: number;
      /** The post as received, for machines that missed it; null if it is in the log or is unordered. */
      readonly post: TopicPost | null;
      /** Whether it came from a catch-up or from the disk, and so may be of any age. */
      readonly isLate?: boolean;
    }
  | MissedPosts;

export type PostItem = Extract<TopicHistoryItem, { type: 'post' }>;

/** Totally ordered posts share one sequence: the revisions of the log. */
export const totalSource = 'total';

/** How many topics have a history on one machine. */
export const topicsMax = 200;
/** For how many topics a machine keeps the last post numbers after it has dropped their history. */
export const rememberedTopicsMax = 2_000;
/** The limits of one topic's history. */
export const itemsMax = 1_000;
export const charsMax = 1_024 * 1_024;

/** A bounded buffer of a topic's latest items, in the order in which this machine delivered them. */
export class TopicHistory {
  /** Counts the items that have left the buffer too. */
  readonly totals = { received: 0, missed: 0 };
  #items: TopicHistoryItem[] = [];
  readonly #dropped = new DroppedPosts();
  #chars = 0;
  /** Position of the oldest item still in the buffer; positions are consecutive. */
  #first = 0;

  /** The position that the next item will get. */
  get end(): number {
    return this.#first + this.#items.length;
  }

  get items(): readonly TopicHistoryItem[] {
    return this.#items;
  }

  add(item: TopicHistoryItem): void {
    this.#items.push(item);
    if (item.type === 'post') this.totals.received += 1;
    else this.totals.missed += item.count;
    this.#chars += lengthOf(item);
    while (this.#items.length > itemsMax || this.#chars > charsMax) this.#dropOldest();
  }

  /** Drops all items, but remembers how many posts there were. */
  clear(): void {
    while (this.#items.length > 0) this.#dropOldest();
  }

  /**
   * The posts from `start` on that a replay lacks, because they have left the buffer or were never in it. `latestTotal` is the
   * topic's latest post of the order `total`, of which the log still knows.
   */
  missedSince(start: ReplayStart, latestTotal: PostItem | null): readonly MissedPosts[] {
    const ends = new Map<string, Checkpoint>();
    for (const item of this.#items.toReversed()) {
      if (item.type !== 'post') continue;
      const checkpoint = this.#checkpointOf(item);
      ends.set(checkpoint.sequence, checkpoint);
    }
    if (latestTotal !== null && !ends.has(totalSource)) {
      const latest = this.#checkpointOf(latestTotal);
      if (latest.position > this.#dropped.lastPosition(totalSource)) this.#dropped.add(latest);
    }
    return this.#dropped.missedSince(start, ends);
  }

  /** Returns a copy of the items from this position on. */
  from(position: number): TopicHistoryItem[] {
    return this.#items.slice(Math.max(0, position - this.#first));
  }

  /** Returns the position of the first post whose own sequence number is at least `number`. */
  positionOfPost(number: number): number {
    const found = this.#items.findIndex((item) => item.type === 'post' && item.number >= number);
    return found < 0 ? this.end : this.#first + found;
  }

  /** Returns the position of the first post sent at or after `at`. */
  positionAtTime(at: number): number {
    const found = this.#items.findIndex((item) => item.type === 'post' && item.at >= at);
    return found < 0 ? this.end : this.#first + found;
  }

  #dropOldest(): void {
    const oldest = this.#items.shift();
    if (oldest === undefined) return;
    this.#chars -= lengthOf(oldest);
    this.#first += 1;
    if (oldest.type === 'post') this.#dropped.add(this.#checkpointOf(oldest));
  }

  /** For the oldest post of its sequence that has not been dropped. */
  #checkpointOf({ order, post, sender, number, at, totalCount = 0 }: PostItem): Checkpoint {
    if (order === 'total') return { sequence: totalSource, sender: null, position: totalCount, number, at };
    if (post !== null) return { sequence: post.source, sender, position: number, number, at };
    // Unordered posts are never fetched, so only those that have arrived count.
    return { sequence: sender, sender, position: this.#dropped.lastPosition(sender) + 1, number, at };
  }
}

const lengthOf = (item: TopicHistoryItem): number => (item.type === 'post' ? item.body.length : 0);
