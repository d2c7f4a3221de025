import type { AddressedPost } from './post-codec.ts';

/** Less than a subscription's buffer, since all early posts are delivered at once. */
const postsMax = 4_000;
const charsMax = 16 * 1_024 * 1_024;

/**
 * Buffers the ordered posts that arrive by broadcast before this node's first catch-up. If they were delivered right
 * away, the older posts of their senders could no longer be delivered in order, and would be reported as missed.
 */
export class EarlyPosts {
  /** Null once the posts have been released. */
  #posts: AddressedPost[] | null = [];
  #chars = 0;

  get isBuffering(): boolean {
    return this.#posts !== null;
  }

  get isFull(): boolean {
    return this.#posts !== null && (this.#posts.length >= postsMax || this.#chars >= charsMax);
  }

  add(addressed: AddressedPost): void {
    this.#posts?.push(addressed);
    this.#chars += addressed.post.body.length;
  }

  /** Ends the buffering for good, and returns the buffered posts in the order in which they arrived. */
  release(): readonly AddressedPost[] {
    const posts = this.#posts ?? [];
    this.#posts = null;
    return posts;
  }
}
