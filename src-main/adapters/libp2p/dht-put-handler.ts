import type { PeerId } from '@libp2p/interface';
import { Record as DhtRecord, type KadDHT, type ValidateFn } from '@libp2p/kad-dht';
import { nodeId } from '../../../shared/domain/ids.ts';
import { dhtRecordNamespace } from './dht-record-format.ts';
import type { DhtRecordStore } from './dht-record-store.ts';

interface PutMessage {
  readonly record?: Uint8Array;
}

/** kad-dht has this property but omits it from its types. */
interface WithPutHandler {
  readonly rpc: { handlers: { PUT_VALUE: { handle(peer: PeerId, message: PutMessage): Promise<PutMessage> } } };
}

/**
 * Tells the store who has sent a record, which kad-dht's own handler does not. Readers repair outdated copies with the
 * same message with which owners renew theirs.
 */
export function handlePuts(table: KadDHT, store: DhtRecordStore, validators: Record<string, ValidateFn>): void {
  (table as unknown as WithPutHandler).rpc.handlers.PUT_VALUE = {
    async handle(peer, message) {
      if (message.record === undefined) throw new Error('a put without a record');
      const envelope = DhtRecord.deserialize(message.record);
      await validators[dhtRecordNamespace]?.(envelope.key, envelope.value);
      await store.receive(nodeId(peer.toString()), envelope);
      return message;
    },
  };
}
