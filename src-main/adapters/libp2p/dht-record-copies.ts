import { createHash } from 'node:crypto';
import { setImmediate as yieldToOthers } from 'node:timers/promises';
import type { NodeId } from '../../../shared/domain/ids.ts';
import type { DhtCopies, DhtCopiesSummary, DhtCopy } from '../../ports/dht-copies.ts';
import { decodeDhtRecord } from './dht-record-format.ts';
import type { DhtRecordStore, StoredDhtRecord } from './dht-record-store.ts';

/** A copy seems younger by the time that it took to arrive. Without this margin, passing it back and forth would renew it. */
const sameRenewalMs = 60_000;

export interface DhtRecordCopiesOptions {
  readonly store: DhtRecordStore;
  readonly mayPublish: (id: NodeId) => boolean;
  readonly shouldHold: (holder: NodeId, record: StoredDhtRecord) => boolean;
  readonly now: () => number;
}

/** Copies records between holders. kad-dht's own put cannot do that: its receiver starts the two days afresh. */
export class DhtRecordCopies implements DhtCopies {
  readonly #options: DhtRecordCopiesOptions;

  constructor(options: DhtRecordCopiesOptions) {
    this.#options = options;
  }

  summariesFor(holder: NodeId): readonly DhtCopiesSummary[] {
    return this.#options.store.owners().flatMap((owner) => {
      const records = this.#recordsFor(holder, owner);
      return records.length === 0 ? [] : [this.#summarise(owner, records)];
    });
  }

  lacks({ owner, digest, meanAgeMs }: DhtCopiesSummary): boolean {
    const own = this.#summarise(owner, this.#options.store.of(owner));
    return own.digest !== digest || own.meanAgeMs - meanAgeMs > sameRenewalMs;
  }

  copiesFor(holder: NodeId, owner: NodeId): readonly DhtCopy[] {
    return this.#recordsFor(holder, owner).map((record) => ({
      signed: Buffer.from(record.bytes).toString(),
      ageMs: this.#ageOf(record),
    }));
  }

  async adopt(copies: readonly DhtCopy[]): Promise<void> {
    const { store, mayPublish, now } = this.#options;
    const arrivedAt = now();
    for (const { signed, ageMs } of copies) {
      await yieldToOthers();
      const bytes = Buffer.from(signed);
      const decoded = decodeDhtRecord(bytes);
      if (decoded === null || !mayPublish(decoded.record.owner)) continue;
      const copy = { ...decoded.record, bytes, renewedAt: arrivedAt - ageMs };
      const held = store.get(copy.owner, copy.name);
      const isKnown = held?.sequence === copy.sequence && copy.renewedAt - held.renewedAt <= sameRenewalMs;
      if (!isKnown && decoded.isAuthentic()) store.adopt(copy);
    }
  }

  /** An owner knows best which records it has. */
  #recordsFor(holder: NodeId, owner: NodeId): readonly StoredDhtRecord[] {
    const { store, mayPublish, shouldHold } = this.#options;
    if (holder === owner || !mayPublish(owner)) return [];
    return store.of(owner).filter((record) => shouldHold(holder, record));
  }

  #summarise(owner: NodeId, records: readonly StoredDhtRecord[]): DhtCopiesSummary {
    const versions = records.map(({ name, sequence }) => `${sequence} ${name}`).sort();
    const totalAgeMs = records.reduce((sum, record) => sum + this.#ageOf(record), 0);
    return {
      owner,
      digest: createHash('sha256').update(JSON.stringify(versions)).digest('hex'),
      meanAgeMs: Math.round(totalAgeMs / Math.max(1, records.length)),
    };
  }

  #ageOf({ renewedAt }: StoredDhtRecord): number {
    return Math.max(0, Math.round(this.#options.now() - renewedAt));
  }
}
