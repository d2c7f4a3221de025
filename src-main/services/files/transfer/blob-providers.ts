import { evictOldest } from '../../../../shared/domain/collections.ts';
import type { Result } from '../../../../shared/domain/failure.ts';
import type { ContentHash, NodeId } from '../../../../shared/domain/ids.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import type { DhtProviders } from '../../../ports/dht-providers.ts';
import type { Logger } from '../../../ports/logger.ts';
import { pause } from '../../common/backoff.ts';

/** A blob that is still in use is announced again after this long. */
const reannounceMs = 12 * 3_600_000;
const announcedMax = 64;
/** The most blobs that may wait to be announced, and the pause between announcements. */
const queuedMax = 16;
const announceIntervalMs = 1_000;
/** How long a lookup is cached: tasks that start together ask for the same blobs. */
const cacheMs = 2_000;
const cacheEntriesMax = 256;

export interface BlobProvidersOptions {
  readonly store: ContentStore;
  /** The DHT. */
  readonly table: {
    provide(content: ContentHash): Promise<Result<null>>;
    providers(content: ContentHash): Promise<DhtProviders>;
  };
  readonly ping: (node: NodeId) => Promise<Result<number>>;
  readonly clock: Clock;
  readonly logger: Logger;
}

export interface BlobProvider {
  readonly node: NodeId;
  readonly roundTripMs: number;
}

/** Announces and looks up providers of large blobs in the DHT. A machine announces a blob after sending or receiving it. */
export class BlobProviders {
  readonly #options: BlobProvidersOptions;
  readonly #announcedAt = new Map<ContentHash, number>();
  readonly #queue: ContentHash[] = [];
  readonly #cache = new Map<ContentHash, { readonly at: number; readonly holders: Promise<readonly BlobProvider[]> }>();
  readonly #stopping = new AbortController();
  #isAnnouncing = false;

  constructor(options: BlobProvidersOptions) {
    this.#options = options;
  }

  stop(): void {
    this.#stopping.abort();
  }

  /** Announces to all members that this machine has the blob. Best effort: runs in the background and may be skipped. */
  announce(content: ContentHash): void {
    const now = this.#options.clock.now();
    const last = this.#announcedAt.get(content);
    if (this.#queue.length >= queuedMax || (last !== undefined && now - last < reannounceMs)) return;
    this.#announcedAt.delete(content);
    this.#announcedAt.set(content, now);
    evictOldest(this.#announcedAt, announcedMax);
    this.#queue.push(content);
    if (!this.#isAnnouncing) void this.#drainQueue();
  }

  /** Returns the providers of a blob that are reachable now, lowest round-trip time first. */
  find(content: ContentHash): Promise<readonly BlobProvider[]> {
    const now = this.#options.clock.now();
    const cached = this.#cache.get(content);
    if (cached !== undefined && now - cached.at < cacheMs) return cached.holders;
    const holders = this.lookUp(content).then((found) => found ?? []);
    this.#cache.delete(content);
    this.#cache.set(content, { at: now, holders });
    evictOldest(this.#cache, cacheEntriesMax);
    return holders;
  }

  /** Like `find`, without the cache. Returns null if no other machine has answered. */
  async lookUp(content: ContentHash): Promise<readonly BlobProvider[] | null> {
    const { table, ping } = this.#options;
    const { nodes, isAnswered } = await table.providers(content);
    const near = await Promise.all(
      nodes.map(async (node) => {
        const answer = await ping(node);
        return answer.ok ? [{ node, roundTripMs: answer.value }] : [];
      }),
    );
    const reachable = near.flat().sort((left, right) => left.roundTripMs - right.roundTripMs);
    return isAnswered || reachable.length > 0 ? reachable : null;
  }

  async #drainQueue(): Promise<void> {
    const { table, store, clock, logger } = this.#options;
    this.#isAnnouncing = true;
    for (let content = this.#queue.shift(); content !== undefined; content = this.#queue.shift()) {
      if (this.#stopping.signal.aborted) return;
      const announced = (await store.has(content)) ? await table.provide(content) : null;
      if (announced?.ok === false)
        logger.debug('could not announce a blob in the DHT', { content, reason: announced.failure.message });
      await pause(clock, announceIntervalMs, this.#stopping.signal);
    }
    this.#isAnnouncing = false;
  }
}
