import type { NodeId, WallTime } from '../../../shared/domain/ids.ts';
import type { Instant } from '../machine/time.ts';

/** Identifies one run of a node process, which numbers its posts from 1. */
export type PostSource = string;

export interface TopicPost {
  readonly sender: NodeId;
  readonly source: PostSource;
  readonly number: number;
  readonly at: WallTime;
  /**
   * Vector clock of the posts that the sender had read, all of which must be delivered first. Empty if only per-sender
   * order is required.
   */
  readonly after: Readonly<Record<PostSource, number>>;
  readonly body: string;
  /** The sender's signature, needed because a member that missed the post gets it from others. */
  readonly signature: string;
  /** The message that the signature covers, if that has several posts. */
  readonly batch?: object;
}

/** What subscribers receive: a post, or the number of a sender's posts that were lost. */
export type TopicDelivery =
  | { readonly type: 'post'; readonly post: TopicPost }
  | { readonly type: 'missed'; readonly sender: NodeId; readonly count: number };

export interface PostGap {
  readonly source: PostSource;
  readonly sender: NodeId;
  readonly from: number;
  readonly to: number;
}

/** How long a post is buffered while waiting for its predecessors. */
export const reorderTimeoutMs = 2_000;
const bufferedPostsMax = 1_000;

type SourceFilter = (source: PostSource) => boolean;

interface BufferedPost {
  readonly post: TopicPost;
  readonly since: Instant;
  readonly awaitsUnknown: SourceFilter;
}

/**
 * Orders the posts of one topic: each sender's in sequence, and each post after those listed in its `after`. Missing
 * posts are waited for until a timeout.
 */
export class TopicOrderBuffer {
  /** The last delivered post number of each source. */
  readonly #read = new Map<PostSource, number>();
  #waiting: BufferedPost[] = [];

  /**
   * The last delivered post number of each source: a new reader's starting point, and the basis for catching up with a
   * member that was offline.
   */
  get marks(): Readonly<Record<PostSource, number>> {
    return Object.fromEntries(this.#read);
  }

  /** Tracks a source from its first post on. */
  trackSource(source: PostSource): void {
    if (!this.#read.has(source)) this.#read.set(source, 0);
  }

  hasRead({ source, number }: TopicPost): boolean {
    return number <= (this.#read.get(source) ?? 0);
  }

  /** The machines whose posts are waiting, and which are most likely to have what is missing. */
  get waitingSenders(): readonly NodeId[] {
    return this.#waiting.map(({ post }) => post.sender);
  }

  /**
   * Adds a post and returns the events that can be delivered now. Of the sources in its `after` that this machine has
   * never heard from, it waits only for those that `awaitsUnknown` accepts, since their posts may be gone everywhere.
   */
  accept(post: TopicPost, now: Instant, awaitsUnknown: SourceFilter = () => false): readonly TopicDelivery[] {
    const { source, number } = post;
    const read = this.#read.get(source);
    if (this.hasRead(post) || this.#waiting.some((each) => each.post.source === source && each.post.number === number))
      return [];
    // The first post seen from a source is the starting point; earlier ones do not count as missed.
    if (read === undefined) this.#read.set(source, number - 1);
    this.#waiting.push({ post, since: now, awaitsUnknown });
    return this.drain(now);
  }

  /** Returns the buffered posts that are next in order or have timed out. */
  drain(now: Instant): readonly TopicDelivery[] {
    const events: TopicDelivery[] = [];
    for (;;) {
      const at = this.#waiting.findIndex((each) => this.#isNext(each.post) && this.#hasCausalPredecessors(each));
      const late = at >= 0 ? at : this.#overdue(now);
      const [next] = late < 0 ? [] : this.#waiting.splice(late, 1);
      if (next === undefined) return events;
      const { post } = next;
      const missed = post.number - (this.#read.get(post.source) ?? 0) - 1;
      if (missed > 0) events.push({ type: 'missed', sender: post.sender, count: missed });
      this.#read.set(post.source, post.number);
      events.push({ type: 'post', post });
    }
  }

  /** Returns the ranges of missing posts, which other members may still have. */
  gaps(): readonly PostGap[] {
    const first = new Map<PostSource, TopicPost>();
    for (const { post } of this.#waiting) {
      const known = first.get(post.source);
      if (known === undefined || post.number < known.number) first.set(post.source, post);
    }
    return [...first.values()].flatMap(({ source, sender, number }) => {
      const from = (this.#read.get(source) ?? 0) + 1;
      return from < number ? [{ source, sender, from, to: number - 1 }] : [];
    });
  }

  get isWaiting(): boolean {
    return this.#waiting.length > 0;
  }

  #isNext({ source, number }: TopicPost): boolean {
    return number === (this.#read.get(source) ?? 0) + 1;
  }

  #hasCausalPredecessors({ post: { after, source }, awaitsUnknown }: BufferedPost): boolean {
    return Object.entries(after).every(([other, number]) => {
      const read = this.#read.get(other);
      return other === source || (read === undefined ? !awaitsUnknown(other) : read >= number);
    });
  }

  /** Returns the buffer index of a post that has timed out, or of any if the buffer is full, or of its earliest predecessor; -1 for none. */
  #overdue(now: Instant): number {
    const isFull = this.#waiting.length > bufferedPostsMax;
    let found = this.#waiting.findIndex(({ since }) => isFull || now - since >= reorderTimeoutMs);
    const moveToEarlier = (lastBefore: (best: TopicPost, source: PostSource) => number): void =>
      this.#waiting.forEach(({ post }, at) => {
        const best = this.#waiting[found]?.post;
        if (best !== undefined && post.number <= lastBefore(best, post.source)) found = at;
      });
    if (found < 0) return found;
    moveToEarlier((best, source) => best.after[source] ?? 0);
    moveToEarlier((best, source) => (source === best.source ? best.number - 1 : 0));
    return found;
  }
}
