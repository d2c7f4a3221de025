/** Lets work run side by side, except work that has to run alone: a readers-writer lock, first come, first served. */
export class SharedGate {
  readonly #admitted = new Set<Promise<void>>();
  #lastAlone: Promise<unknown> = Promise.resolve();

  async run(isAlone: boolean, work: () => Promise<void>): Promise<void> {
    const running = (isAlone ? Promise.allSettled(this.#admitted) : this.#lastAlone).then(work);
    if (isAlone) this.#lastAlone = running.catch(() => undefined);
    this.#admitted.add(running);
    try {
      await running;
    } finally {
      this.#admitted.delete(running);
    }
  }
}
