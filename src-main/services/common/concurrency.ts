import { addAbortListener } from 'node:events';
import { compareText } from '../../../shared/domain/ids.ts';

/** Limits how many operations run concurrently; the others wait in FIFO order. */
export class ConcurrencyLimiter {
  readonly #limit: number;
  #running = 0;
  readonly #waiting: (() => void)[] = [];

  constructor(limit: number) {
    this.#limit = limit;
  }

  async run<Value>(work: () => Promise<Value>): Promise<Value> {
    if (this.#running >= this.#limit) await new Promise<void>((resolve) => this.#waiting.push(resolve));
    else this.#running++;
    try {
      return await work();
    } finally {
      // Hand the slot directly to the next waiter, so that a newcomer cannot take it first.
      const next = this.#waiting.shift();
      if (next === undefined) this.#running--;
      else next();
    }
  }
}

/**
 * A separate concurrency limit per key, so that one busy key does not delay the others. Work never starts synchronously,
 * so a caller may be in the middle of changing the state that the work reads.
 */
export class KeyedLimiter {
  readonly #limit: number;
  readonly #limiters = new Map<string, { readonly gate: ConcurrencyLimiter; uses: number }>();

  constructor(limit: number) {
    this.#limit = limit;
  }

  async run<Value>(key: string, work: () => Promise<Value>): Promise<Value> {
    const mine = this.#limiters.get(key) ?? { gate: new ConcurrencyLimiter(this.#limit), uses: 0 };
    this.#limiters.set(key, mine);
    mine.uses++;
    try {
      return await mine.gate.run(() => Promise.resolve().then(work));
    } finally {
      mine.uses--;
      if (mine.uses === 0) this.#limiters.delete(key);
    }
  }
}

/** Serialises operations that have the same key. */
export class KeyedMutex extends KeyedLimiter {
  constructor() {
    super(1);
  }

  /** Holds the mutexes of all `keys` at once. They are acquired in sorted order to avoid deadlock. */
  runAll<Value>(keys: readonly string[], work: () => Promise<Value>): Promise<Value> {
    const inOrder = [...new Set(keys)].sort(compareText);
    return inOrder.reduceRight((inner, key) => () => this.run(key, inner), work)();
  }
}

/** Stops waiting for work that others share, and throws the reason of `signal`. The work goes on. */
export async function unlessAborted<Value>(work: Promise<Value>, signal: AbortSignal): Promise<Value> {
  const { promise: aborted, reject } = Promise.withResolvers<never>();
  using _ = addAbortListener(signal, () => reject(signal.reason));
  return await Promise.race([work, aborted]);
}

/** Runs `work` on the items in order, `limit` at a time. After an error no more start, and it is thrown once all have ended. */
export async function forEachConcurrently<Item>(
  items: readonly Item[],
  limit: number,
  work: (item: Item) => Promise<unknown>,
): Promise<void> {
  const remaining = items.values();
  const errors = new Array<unknown>();
  const lane = async (): Promise<void> => {
    for (const item of remaining)
      if (errors.length === 0) await work(item).catch((error: unknown) => errors.push(error));
  };
  await Promise.all(Array.from({ length: Math.min(limit, items.length) }, lane));
  if (errors.length > 0) throw errors[0];
}
