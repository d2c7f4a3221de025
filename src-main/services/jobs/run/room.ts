import { FailureError, fail } from '../../../../shared/domain/failure.ts';
import { hasSpace, minus, noShare, plus, type Share } from '../../../core/tasks/share.ts';

/** What this machine has for tasks, and what of that for those of others. */
export interface Offer {
  readonly all: Share;
  readonly lent: Share;
}

interface Waiting {
  readonly takes: Share;
  readonly isGuest: boolean;
  readonly start: () => void;
}

/**
 * The room of this machine for tasks. Work that needs more than all of it runs alone. First come, first served; only where others may
 * have no more, the owner's own goes before them.
 */
export class Room {
  readonly #offer: () => Offer;
  #used = noShare;
  readonly #waiting = new Set<Waiting>();

  constructor(offer: () => Offer) {
    this.#offer = offer;
  }

  get used(): Share {
    return this.#used;
  }

  /** How many pieces of work wait for room. */
  get waiting(): number {
    return this.#waiting.size;
  }

  async use<Value>(takes: Share, isGuest: boolean, signal: AbortSignal, work: () => Promise<Value>): Promise<Value> {
    await this.#enter(takes, isGuest, signal);
    try {
      return await work();
    } finally {
      this.#used = minus(this.#used, takes);
      this.#admit();
    }
  }

  /** Work stands still: others may have what it does not need for that. */
  lend(takes: Share): void {
    this.#used = minus(this.#used, takes);
    this.#admit();
  }

  /** It goes on, whoever else has begun meanwhile. */
  takeBack(takes: Share): void {
    this.#used = plus(this.#used, takes);
  }

  #enter(takes: Share, isGuest: boolean, signal: AbortSignal): Promise<void> {
    return new Promise((resolve, reject) => {
      if (signal.aborted) {
        reject(new FailureError(fail('cancelled', 'The work was given up before it began.').failure));
        return;
      }
      const leave = (): void => {
        this.#waiting.delete(entry);
        reject(new FailureError(fail('cancelled', 'The work was given up before it began.').failure));
      };
      const entry: Waiting = {
        takes,
        isGuest,
        start: () => {
          signal.removeEventListener('abort', leave);
          resolve();
        },
      };
      signal.addEventListener('abort', leave, { once: true });
      this.#waiting.add(entry);
      this.#admit();
    });
  }

  #admit(): void {
    let isLentOut = false;
    for (const next of this.#waiting) {
      if (next.isGuest && isLentOut) continue;
      const { all, lent } = this.#offer();
      const isAlone = this.#used.slots <= 0;
      if (!isAlone && !hasSpace(all, this.#used, next.takes)) return;
      if (!isAlone && next.isGuest && !hasSpace(lent, this.#used, next.takes)) {
        isLentOut = true;
        continue;
      }
      this.#waiting.delete(next);
      this.#used = plus(this.#used, next.takes);
      next.start();
    }
  }
}
