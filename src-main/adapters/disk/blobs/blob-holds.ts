import type { ContentHash } from '../../../../shared/domain/ids.ts';
import type { BlobPin } from '../../../ports/content-store.ts';

/** Reference counts that protect blobs in use from eviction. */
export class BlobHolds {
  /** The number of holds on each blob. */
  readonly #holds = new Map<ContentHash, number>();
  /** The number of running sweeps. `#released` collects the holds released since the first of them started. */
  #sweeps = 0;
  #released: ContentHash[] = [];

  has(hash: ContentHash): boolean {
    return this.#holds.has(hash);
  }

  hold(): BlobPin {
    const held = new Set<ContentHash>();
    return {
      keep: (hashes) => {
        for (const hash of hashes) {
          if (held.has(hash)) continue;
          held.add(hash);
          this.#holds.set(hash, (this.#holds.get(hash) ?? 0) + 1);
        }
      },
      release: () => {
        const released = [...held];
        held.clear();
        if (this.#sweeps === 0) this.#decrement(released);
        else this.#released = this.#released.concat(released);
      },
    };
  }

  #decrement(hashes: readonly ContentHash[]): void {
    for (const hash of hashes) {
      const others = (this.#holds.get(hash) ?? 1) - 1;
      if (others === 0) this.#holds.delete(hash);
      else this.#holds.set(hash, others);
    }
  }

  /** Runs a sweep. Holds that are released meanwhile stay in force until all sweeps have finished. */
  async deferReleases<Value>(sweep: () => Promise<Value>): Promise<Value> {
    this.#sweeps += 1;
    try {
      return await sweep();
    } finally {
      this.#sweeps -= 1;
      if (this.#sweeps === 0) this.#decrement(this.#released.splice(0));
    }
  }
}
