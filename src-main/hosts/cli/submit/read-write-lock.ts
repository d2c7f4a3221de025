/** A first-come, first-served readers-writer lock: work runs concurrently unless it is exclusive. */
export class ReadWriteLock {
  readonly #admitted = new Set<Promise<void>>();
  #lastExclusive: Promise<unknown> = Promise.resolve();

  async run(isExclusive: boolean, work: () => Promise<void>): Promise<void> {
    const running = (isExclusive ? Promise.allSettled(this.#admitted) : this.#lastExclusive).then(work);
    if (isExclusive) this.#lastExclusive = running.catch(() => undefined);
    this.#admitted.add(running);
    try {
      await running;
    } finally {
      this.#admitted.delete(running);
    }
  }
}
