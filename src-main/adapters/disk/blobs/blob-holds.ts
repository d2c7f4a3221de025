import type { ContentHash } from '../../../../shared/domain/ids.ts';
import type { BlobPin } from '../../../ports/content-store.ts';

/** Reference counts that protect blobs in use from eviction. */
export class BlobHolds {
  /** The number of holds on each blob. */
  readonly #holds = new Map<ContentHash, number>();
  /** The number of running sweeps. `#released` collects the holds released since the first of them started. */
  #sweeps = 0;
  #released: ContentHash[] = [];
  /** The held blobs that had a hold other than a task's since they were last free. */
  readonly #heldOtherwise = new Set<ContentHash>();
  /** Whatever records a blob as needed holds it first, so no record needs these. */
  readonly #cachedInputs = new Set<ContentHash>();

  /** Call when a large blob has entered the store. */
  arrived(hash: ContentHash): void {
    if (this.has(hash) && !this.#heldOtherwise.has(hash)) this.#cachedInputs.add(hash);
  }

  removed(hash: ContentHash): void {
    this.#cachedInputs.delete(hash);
  }

  /** Whether the blob is here only as the input of tasks, and one of them holds it. */
  isSoleInput(hash: ContentHash): boolean {
    return this.#cachedInputs.has(hash) && this.#holds.get(hash) === 1;
  }

  has(hash: ContentHash): boolean {
    return this.#holds.has(hash);
  }

  hold(purpose?: 'task-input'): BlobPin {
    const held = new Set<ContentHash>();
    const release = (): void => {
      const released = [...held];
      held.clear();
      if (this.#sweeps === 0) this.#decrement(released);
      else this.#released = this.#released.concat(released);
    };
    return {
      keep: (hashes) => {
        for (const hash of hashes) {
          if (held.has(hash)) continue;
          held.add(hash);
          this.#holds.set(hash, (this.#holds.get(hash) ?? 0) + 1);
          if (purpose === 'task-input') continue;
          this.#heldOtherwise.add(hash);
          this.#cachedInputs.delete(hash);
        }
      },
      release,
      [Symbol.dispose]: release,
    };
  }

  #decrement(hashes: readonly ContentHash[]): void {
    for (const hash of hashes) {
      const others = (this.#holds.get(hash) ?? 1) - 1;
      if (others === 0) for (const held of [this.#holds, this.#heldOtherwise]) held.delete(hash);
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
