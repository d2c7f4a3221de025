import type { PostSource, TopicPost } from '../../core/topics/topic-order-buffer.ts';
import { bodyBytesMax } from './post-codec.ts';
import { rememberedTopicsMax } from './topic-history.ts';

/** For each topic. */
const sourcesMax = 64;
/** Enough for the largest message in each of the remembered topics. */
const totalBytesMax = 128 * 1_024 * 1_024;
const envelopeBytes = 512;
const predecessorBytes = 80;

/** An estimate, since encoding each post would be slow. A post keeps its whole batch in memory. */
const bytesOf = ({ after, batch, body }: TopicPost): number =>
  envelopeBytes + predecessorBytes * Object.keys(after).length + (batch === undefined ? body.length : bodyBytesMax);

/**
 * Retains the last post of each run of other machines, even after it has left the topic's history, and serves it in
 * catch-ups. While the publisher is off, only that post's number tells a subscriber how many posts it has missed.
 */
export class LastPosts {
  /** The topic and the source with the latest post come last. */
  readonly #topics = new Map<string, Map<PostSource, TopicPost>>();
  #bytes = 0;

  get topics(): Iterable<string> {
    return this.#topics.keys();
  }

  of(topic: string): readonly TopicPost[] {
    return [...(this.#topics.get(topic)?.values() ?? [])];
  }

  add(topic: string, post: TopicPost): void {
    const posts = this.#topics.get(topic) ?? new Map<PostSource, TopicPost>();
    const previous = posts.get(post.source);
    if (previous !== undefined && previous.number >= post.number) return;
    if (previous !== undefined) this.#drop(posts, previous);
    this.#topics.delete(topic);
    this.#topics.set(topic, posts.set(post.source, post));
    this.#bytes += bytesOf(post);

    for (const oldest of posts.values()) {
      if (posts.size <= sourcesMax) break;
      this.#drop(posts, oldest);
    }
    for (const [name, oldestTopic] of this.#topics) {
      if (this.#topics.size <= rememberedTopicsMax && this.#bytes <= totalBytesMax) break;
      for (const evicted of oldestTopic.values()) this.#drop(oldestTopic, evicted);
      this.#topics.delete(name);
    }
  }

  #drop(posts: Map<PostSource, TopicPost>, post: TopicPost): void {
    posts.delete(post.source);
    this.#bytes -= bytesOf(post);
  }
}
