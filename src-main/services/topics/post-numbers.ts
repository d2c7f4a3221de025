const sequencesMax = 100_000;

/** Numbers the posts of one run by topic. It outlasts the topics' histories, since subscribers drop a number that is used again. */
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

  /** Forgets half of the topics. Taking those with the fewest posts keeps the floor, which looks like a gap, low. */
  #forgetShortest(except: string): void {
    const shortest = [...this.#last].filter(([topic]) => topic !== except).sort(([, one], [, other]) => one - other);
    for (const [topic, last] of shortest.slice(0, sequencesMax / 2)) {
      this.#floor = Math.max(this.#floor, last);
      this.#last.delete(topic);
    }
  }
}
