const sequencesMax = 100_000;

/**
 * Numbers the posts of one run, separately for each topic. The counters are kept apart from the histories, which can be
 * evicted, because subscribers would discard a post with a reused number as a duplicate.
 */
export class PostNumbers {
  readonly #last = new Map<string, number>();
  /** The highest number of any forgotten topic. New topics start above it. */
  #floor = 0;

  /** Returns the first of `count` new numbers. */
  take(topic: string, count: number): number {
    const last = this.#last.get(topic) ?? this.#floor;
    this.#last.set(topic, last + count);
    if (this.#last.size > sequencesMax) this.#forgetShortest(topic);
    return last + 1;
  }

  /** Forgets the half of the topics with the fewest posts. That keeps the floor low, which subscribers see as a gap. */
  #forgetShortest(except: string): void {
    const shortest = [...this.#last].filter(([topic]) => topic !== except).sort(([, one], [, other]) => one - other);
    for (const [topic, last] of shortest.slice(0, sequencesMax / 2)) {
      this.#floor = Math.max(this.#floor, last);
      this.#last.delete(topic);
    }
  }
}
