import { TopicOrderBuffer } from '../../core/topics/topic-order-buffer.ts';
import type { AddressedPost } from './post-codec.ts';
import type { Subscription } from './subscription.ts';
import { rememberedTopicsMax, TopicHistory, topicsMax } from './topic-history.ts';

export interface Topic {
  readonly orderBuffer: TopicOrderBuffer;
  readonly history: TopicHistory;
}

/**
 * The topics that this machine keeps in memory, and the rules for evicting them. A topic is either retained with its
 * history, or known only by its marks: the number of the last post read from each source.
 */
export class TopicTable {
  readonly #subscribersOf: (name: string) => readonly Subscription[];
  readonly #retained = new Map<string, Topic>();
  /** Evicted topics keep their marks, so that their posts are not fetched and delivered again. Their histories are empty. */
  readonly #evicted = new Map<string, Topic>();
  /** The marks of fetched posts for which there was no room. They are fetched again only once they are wanted. */
  readonly #declined = new Map<string, Record<string, number>>();

  constructor(subscribersOf: (name: string) => readonly Subscription[]) {
    this.#subscribersOf = subscribersOf;
  }

  /** The topics that have a history. */
  get retained(): ReadonlyMap<string, Topic> {
    return this.#retained;
  }

  /** The topics whose history was dropped, in the order of their eviction. */
  get evictedNames(): readonly string[] {
    return [...this.#evicted.keys()];
  }

  get declinedNames(): readonly string[] {
    return [...this.#declined.keys()];
  }

  /** Returns a topic, and retains it if it is new or was evicted. That may evict another topic. */
  open(name: string): Topic {
    const existing = this.#retained.get(name);
    if (existing !== undefined) return existing;

    const topic = this.#evicted.get(name) ?? { orderBuffer: new TopicOrderBuffer(), history: new TopicHistory() };
    this.#evicted.delete(name);
    this.#declined.delete(name);
    this.#makeRoom();
    this.#retained.set(name, topic);
    return topic;
  }

  /** The order buffer of a retained or evicted topic. */
  orderBufferOf(name: string): TopicOrderBuffer | undefined {
    return (this.#retained.get(name) ?? this.#evicted.get(name))?.orderBuffer;
  }

  /** The history of a retained or evicted topic. */
  historyOf(name: string): TopicHistory | undefined {
    return (this.#retained.get(name) ?? this.#evicted.get(name))?.history;
  }

  /** Drops the marks of an evicted topic, so that the next catch-up fetches its history again. */
  forgetEvicted(name: string): void {
    this.#evicted.delete(name);
  }

  /** Old posts may only evict a topic if they have a subscriber. Otherwise every catch-up would evict another one. */
  wantsOldPosts(name: string): boolean {
    return this.#retained.has(name) || this.#retained.size < topicsMax || this.#subscribersOf(name).length > 0;
  }

  /** Records that a fetched post was not wanted, so that the next catch-up does not fetch it again. */
  decline({ topic: name, post }: AddressedPost): void {
    if (this.#declined.size >= rememberedTopicsMax && !this.#declined.has(name)) return;
    const number = Math.max(post.number, this.catchUpMarksOf(name)[post.source] ?? 0);
    this.#declined.set(name, { ...this.#declined.get(name), [post.source]: number });
  }

  /** The marks to send in a catch-up. Declined posts count as read for as long as they are not wanted. */
  catchUpMarksOf(name: string): Readonly<Record<string, number>> {
    const read = this.orderBufferOf(name)?.marks ?? {};
    const declined = this.#declined.get(name);
    return declined === undefined || this.wantsOldPosts(name) ? read : { ...read, ...declined };
  }

  /** A prefix may match any number of topics, so only a subscription by name protects a topic from eviction. */
  #makeRoom(): void {
    for (const [name, topic] of this.#retained) {
      if (this.#retained.size < topicsMax) break;
      if (topic.orderBuffer.isWaiting || this.#isSubscribedByName(name)) continue;
      this.#retained.delete(name);
      topic.history.clear();
      this.#evicted.set(name, topic);
    }

    for (const name of this.#evicted.keys()) {
      if (this.#evicted.size <= rememberedTopicsMax) break;
      this.#evicted.delete(name);
    }
  }

  #isSubscribedByName(name: string): boolean {
    return this.#subscribersOf(name).some(({ request }) => request.topic === name);
  }
}
