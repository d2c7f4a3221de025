import type { QueryEvent } from '@libp2p/kad-dht';
import { nodeId, type NodeId } from '../../../shared/domain/ids.ts';

/** One query of a DHT lookup; `asked` is the queried peer. */
export interface LookupStep {
  readonly asked: NodeId;
  /** When the query was sent, relative to the start of the lookup. */
  readonly atMs: number;
  /** The response time; null if the peer has not answered. */
  readonly tookMs: number | null;
  /** The closer peers that the response listed. */
  readonly told: readonly NodeId[];
}

/** Builds the trace of a lookup from kad-dht's query events. */
export class DhtLookupTrace {
  readonly #startedAt = performance.now();
  readonly #steps = new Map<NodeId, LookupStep>();

  record(event: QueryEvent): void {
    const now = performance.now() - this.#startedAt;
    if (event.name === 'SEND_QUERY') {
      const asked = nodeId(event.to.toString());
      if (!this.#steps.has(asked)) this.#steps.set(asked, { asked, atMs: now, tookMs: null, told: [] });
    } else if (event.name === 'PEER_RESPONSE') {
      const step = this.#steps.get(nodeId(event.from.toString()));
      const told = event.closer.map(({ id }) => nodeId(id.toString()));
      if (step?.tookMs === null) this.#steps.set(step.asked, { ...step, tookMs: now - step.atMs, told });
    }
  }

  /** The steps in the order in which the queries were sent. */
  get list(): readonly LookupStep[] {
    return [...this.#steps.values()];
  }
}
