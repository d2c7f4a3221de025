import type { NodeId } from '../../../../shared/domain/ids.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { BlobClient } from './blob-protocol.ts';

/** A pool of idle blob connections, because opening one takes longer than fetching a small blob. */
export class BlobClientPool {
  readonly #clock: Clock;
  readonly #idleMs: number;
  /** Idle clients, most recently used last, each with the function that cancels its idle timer. */
  readonly #idle = new Map<BlobClient, () => void>();

  constructor(clock: Clock, idleMs: number) {
    this.#clock = clock;
    this.#idleMs = idleMs;
  }

  /** Takes a client out of the pool for exclusive use until it is released. Its connection may have broken while idle. */
  acquire(source: NodeId): BlobClient | null {
    const client = [...this.#idle.keys()].findLast(({ peer }) => peer === source);
    if (client === undefined) return null;
    const cancelTimer = this.#idle.get(client);
    cancelTimer?.();
    this.#idle.delete(client);
    return client;
  }

  release(client: BlobClient): void {
    const expire = (): void => {
      this.#idle.delete(client);
      client.close();
    };
    this.#idle.set(client, this.#clock.setTimer(this.#idleMs, expire));
  }
}
