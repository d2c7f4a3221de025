import { NotFoundError } from '@libp2p/interface';
import { Record as DhtRecord, type KadDHTComponents } from '@libp2p/kad-dht';
import { base32 } from 'multiformats/bases/base32';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { dhtBytesMax, dhtRecordsMax } from '../../core/machine/limits.ts';
import { withOverrides } from './connections.ts';
import { hashTableRecordMs } from './limits.ts';
import { dhtRecordKey, parseDhtRecord, type SignedDhtRecord } from './dht-record-format.ts';

type Datastore = KadDHTComponents['datastore'];

export interface StoredDhtRecord extends SignedDhtRecord {
  /** The record as its owner signed it. */
  readonly bytes: Uint8Array;
  /** When the owner last published it, by this machine's clock. */
  readonly renewedAt: number;
}

/** Told of each stored record, and whether that version was stored already. A put is confirmed when this resolves. */
export type DhtRecordListener = (record: StoredDhtRecord, isRenewal: boolean) => Promise<void>;

/** kad-dht appends the record's key in base32. */
const datastorePrefix = '/dht/record/';
/**
 * Owners renew their records every hour, so a record of this age may be evicted. That is needed because its
 * tombstone may never have arrived.
 */
const evictableAfterMs = 3 * 3_600_000;

const sizeOf = ({ name, value }: SignedDhtRecord): number => Buffer.byteLength(name) + (value?.length ?? 0);
const isExpired = ({ renewedAt }: StoredDhtRecord, now: number): boolean => now - renewedAt > hashTableRecordMs;

/**
 * The DHT records stored on this machine. By default kad-dht stores any number, lets an old record overwrite a newer
 * one, and checks a record's age only when another machine asks for it.
 */
export class DhtRecordStore {
  /** Records by owner and name. */
  readonly #records = new Map<NodeId, Map<string, StoredDhtRecord>>();
  readonly #now: () => number;
  #listener: DhtRecordListener | null = null;

  /** `now` is the wall clock, because a monotonic clock stops while the machine sleeps. */
  constructor(now: () => number = Date.now) {
    this.#now = now;
  }

  listen(listener: DhtRecordListener | null): void {
    this.#listener = listener;
  }

  get(owner: NodeId, name: string): StoredDhtRecord | undefined {
    return this.#unexpired(owner).get(name);
  }

  owners(): readonly NodeId[] {
    return [...this.#records.keys()];
  }

  /** Removals come first, because they make room for the others in a store that has missed them. */
  of(owner: NodeId): readonly StoredDhtRecord[] {
    const records = [...this.#unexpired(owner).values()];
    return [...records.filter(({ value }) => value === null), ...records.filter(({ value }) => value !== null)];
  }

  /** Stores what an owner publishes now. Throws if it refuses the record, which kad-dht passes on to the sender. */
  put(record: SignedDhtRecord, bytes: Uint8Array): Promise<void> {
    const stored = { ...record, bytes, renewedAt: this.#now() };
    const refusal = this.#makeRoom(stored);
    if (refusal !== null) throw refusal;
    return this.#store(stored);
  }

  /**
   * Stores a record that kad-dht delivers. From anyone but its owner, it is a reader's repair of an outdated copy. That
   * takes over the age of the copy, so that reading never extends a record's life.
   */
  async receive(sender: NodeId, { key, value: bytes }: DhtRecord): Promise<void> {
    const record = parseDhtRecord(key, bytes);
    if (record === null) throw new Error('not a record signed by its owner');
    if (sender === record.owner) return this.put(record, bytes);
    const held = this.get(record.owner, record.name);
    if (held !== undefined && held.sequence < record.sequence)
      this.adopt({ ...record, bytes, renewedAt: held.renewedAt });
  }

  /** Stores a copy from the disk or from another holder, which keeps its age. One that is refused is dropped. */
  adopt(copy: StoredDhtRecord): void {
    if (!isExpired(copy, this.#now()) && this.#makeRoom(copy) === null) void this.#store(copy);
  }

  /** Returns why the record cannot be stored; null if it can. */
  #makeRoom(record: StoredDhtRecord): Error | null {
    const records = this.#unexpired(record.owner);
    if (record.sequence < (records.get(record.name)?.sequence ?? 0)) return new Error('a newer record is stored');
    const isTombstone = record.value === null;
    const sameKind = [...records.values()]
      .filter(({ name, value }) => name !== record.name && (value === null) === isTombstone)
      .sort((left, right) => left.renewedAt - right.renewedAt);
    let count = sameKind.length + 1;
    let size = sameKind.reduce((sum, other) => sum + sizeOf(other), sizeOf(record));
    for (const oldest of sameKind) {
      if (count <= dhtRecordsMax && size <= dhtBytesMax) break;
      const isStale = this.#now() - oldest.renewedAt > evictableAfterMs && oldest.renewedAt <= record.renewedAt;
      if (!isTombstone && !isStale) return new Error('too many records of one machine');
      records.delete(oldest.name);
      count -= 1;
      size -= sizeOf(oldest);
    }
    return null;
  }

  async #store(record: StoredDhtRecord): Promise<void> {
    const records = this.#unexpired(record.owner);
    const isRenewal = records.get(record.name)?.sequence === record.sequence;
    records.delete(record.name);
    this.#records.set(record.owner, records.set(record.name, record));
    await this.#listener?.(record, isRenewal);
  }

  /** A datastore for kad-dht that keeps records here and everything else in `datastore`. */
  wrapDatastore(datastore: Datastore, self: NodeId): Datastore {
    const put: Datastore['put'] = (key, bytes, options) => {
      if (!key.toString().startsWith(datastorePrefix)) return datastore.put(key, bytes, options);
      return this.receive(self, DhtRecord.deserialize(bytes)).then(() => key);
    };
    const get: Datastore['get'] = (key, options) => {
      if (!key.toString().startsWith(datastorePrefix)) return datastore.get(key, options);
      const path = Buffer.from(base32.baseDecode(key.toString().slice(datastorePrefix.length))).toString('utf8');
      const [, , owner, ...name] = path.split('/');
      const stored = this.get(owner as NodeId, name.join('/'));
      if (stored === undefined) throw new NotFoundError();
      return new DhtRecord(
        dhtRecordKey(stored.owner, stored.name),
        stored.bytes,
        new Date(stored.renewedAt),
      ).serialize();
    };
    return withOverrides(datastore, { put, get });
  }

  #unexpired(owner: NodeId): Map<string, StoredDhtRecord> {
    const records = this.#records.get(owner) ?? new Map<string, StoredDhtRecord>();
    const now = this.#now();
    for (const [name, record] of records) if (isExpired(record, now)) records.delete(name);
    return records;
  }
}
