import { fallbackOnFailure } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { requests } from '../../formats/requests.ts';
import type { Clock } from '../../ports/clock.ts';
import type { DhtCopies } from '../../ports/dht-copies.ts';
import { pause } from '../common/backoff.ts';
import { KeyedMutex } from '../common/concurrency.ts';
import type { PeerRpc } from '../common/peer-rpc.ts';

/** A put misses a member that has connected but is not yet in the owner's routing table, so records are compared twice. */
const secondRoundMs = 5_000;

export interface RecordHandoverOptions {
  readonly copies: DhtCopies;
  readonly rpc: PeerRpc;
  readonly clock: Clock;
  readonly transport: {
    connected(): readonly NodeId[];
    watchPeers(watcher: (node: NodeId, isConnected: boolean) => void): void;
  };
}

/** When two members connect, each fetches the DHT records and removals that it should hold and has missed. */
export class RecordHandover {
  readonly #options: RecordHandoverOptions;
  readonly #owners = new KeyedMutex();
  readonly #stopping = new AbortController();

  constructor(options: RecordHandoverOptions) {
    this.#options = options;
  }

  start(): void {
    const { copies, rpc, transport } = this.#options;
    rpc.serve(requests.dhtSummaries, (_request, { peer }) => ({ summaries: [...copies.summariesFor(peer)] }));
    rpc.serve(requests.dhtCopies, ({ owner }, { peer }) => ({ copies: [...copies.copiesFor(peer, owner)] }));
    transport.watchPeers((node, isConnected) => {
      if (isConnected) void this.#onConnected(node);
    });
    for (const node of transport.connected()) void this.#onConnected(node);
  }

  stop(): void {
    this.#stopping.abort();
  }

  async #onConnected(node: NodeId): Promise<void> {
    await this.#fetchFrom(node).catch(fallbackOnFailure(null));
    if (await pause(this.#options.clock, secondRoundMs, this.#stopping.signal))
      await this.#fetchFrom(node).catch(fallbackOnFailure(null));
  }

  async #fetchFrom(node: NodeId): Promise<void> {
    const { copies, rpc } = this.#options;
    const { signal } = this.#stopping;
    const { summaries } = await rpc.ask(requests.dhtSummaries, node, {}, signal);
    for (const summary of summaries) {
      const { owner } = summary;
      // Several members connect at once, and most have the same records.
      await this.#owners.run(owner, async () => {
        if (!copies.lacks(summary)) return;
        const missed = await rpc.ask(requests.dhtCopies, node, { owner }, signal);
        await copies.adopt(missed.copies);
      });
    }
  }
}
