/** Runs a limited number of operations at once; the others wait in order. */
export class UiConcurrencyLimiter {
  private readonly waiting: (() => void)[] = [];
  private free: number;

  constructor(concurrency: number) {
    this.free = concurrency;
  }

  async take(work: () => Promise<void>): Promise<void> {
    if (this.free > 0) this.free -= 1;
    else await new Promise<void>((resolve) => this.waiting.push(resolve));
    try {
      await work();
    } finally {
      const next = this.waiting.shift();
      if (next === undefined) this.free += 1;
      else next();
    }
  }
}
