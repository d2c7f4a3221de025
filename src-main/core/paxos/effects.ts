import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Effect } from '../machine/effect.ts';
import type { PaxosDurableRecord } from './durable-records.ts';
import type { PaxosMessage } from './messages.ts';

/** The effects of Paxos. It sets no timers and emits no events; the node that embeds it does. */
export type PaxosEffect<Payload> = Extract<
  Effect<NodeId, PaxosMessage<Payload>, PaxosDurableRecord<Payload>, never, never>,
  { type: 'persist' | 'record' | 'send' }
>;

/** Collects effects in the order in which they must be carried out. */
export class EffectList<Payload> {
  #effects: PaxosEffect<Payload>[] = [];

  send(to: NodeId, message: PaxosMessage<Payload>): void {
    this.#effects.push({ type: 'send', to, message });
  }

  /** Adds a write barrier: all later effects wait until these records are on disk. */
  persist(...facts: PaxosDurableRecord<Payload>[]): void {
    this.#effects.push({ type: 'persist', facts });
  }

  record(...facts: PaxosDurableRecord<Payload>[]): void {
    this.#effects.push({ type: 'record', facts });
  }

  take(): PaxosEffect<Payload>[] {
    const taken = this.#effects;
    this.#effects = [];
    return taken;
  }
}
