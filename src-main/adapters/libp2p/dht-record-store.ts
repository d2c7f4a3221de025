import { NotFoundError } from '@libp2p/interface';
import { Record as DhtRecord, type KadDHTComponents } from '@libp2p/kad-dht';
import { base32 } from 'multiformats/bases/base32';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { dhtBytesMax, dhtRecordsMax } from '../../core/machine/limits.ts';
import { withOverrides } from './connections.ts';
import { hashTableRecordMs } from './limits.ts';
import { parseDhtRecord, type SignedDhtRecord } from './dht-record-format.ts';

type Datastore = KadDHTComponents['datastore'];

interface Stored extends SignedDhtRecord {
  /** The record as kad-dht serialised it. */
  readonly bytes: Uint8Array;
  readonly storedAt: number;
}

/** kad-dht appends the record's key in base32. */
const datastorePrefix = '/dht/record/';
/**
 * Owners renew their records every hour, so a record of this age may be evicted. That is needed because older versions
 * remove records without a tombstone.
 */
const evictableAfterMs = 3 * 3_600_000;

const sizeOf = ({ name, value }: SignedDhtRecord): number => Buffer.byteLength(name) + (value?.length ?? 0);

/**
 * The DHT records stored on this machine. By default kad-dht stores any number, lets an old record overwrite a newer
 * one, and checks a record's age only when another machine asks for it.
 */
export class DhtRecordStore {
  /** Records by owner and name, least recently stored first. */
  readonly #records = new Map<NodeId, Map<string, Stored>>();
  readonly #now: () => number;

  /** `now` is the wall clock, because a monotonic clock stops while the machine sleeps. */
  constructor(now: () => number = Date.now) {
    this.#now = now;
  }

  get(owner: NodeId, name: string): Stored | undefined {
    return this.#unexpired(owner).get(name);
  }

  /** Throws if it refuses the record, which kad-dht passes on to the sender. */
  put(record: SignedDhtRecord, bytes: Uint8Array): void {
    const records = this.#unexpired(record.owner);
    if (record.sequence < (records.get(record.name)?.sequence ?? 0)) throw new Error('a newer record is stored');
    const isTombstone = record.value === null;
    const sameKind = [...records.values()].filter(
      ({ name, value }) => name !== record.name && (value === null) === isTombstone,
    );
    let count = sameKind.length + 1;
    let size = sameKind.reduce((sum, other) => sum + sizeOf(other), sizeOf(record));
    for (const oldest of sameKind) {
      if (count <= dhtRecordsMax && size <= dhtBytesMax) break;
      if (!isTombstone && this.#now() - oldest.storedAt <= evictableAfterMs)
        throw new Error('too many records of one machine');
      records.delete(oldest.name);
      count -= 1;
      size -= sizeOf(oldest);
    }
    records.delete(record.name);
    this.#records.set(record.owner, records.set(record.name, { ...record, bytes, storedAt: this.#now() }));
  }

  /** A datastore for kad-dht that keeps records here and everything else in `datastore`. */
  wrapDatastore(datastore: Datastore): Datastore {
    const put: Datastore['put'] = (key, bytes, options) => {
      if (!key.toString().startsWith(datastorePrefix)) return datastore.put(key, bytes, options);
      const envelope = DhtRecord.deserialize(bytes);
      const record = parseDhtRecord(envelope.key, envelope.value);
      if (record === null) throw new Error('not a record signed by its owner');
      this.put(record, bytes);
      return key;
    };
    const get: Datastore['get'] = (key, options) => {
      if (!key.toString().startsWith(datastorePrefix)) return datastore.get(key, options);
      const path = Buffer.from(base32.baseDecode(key.toString().slice(datastorePrefix.length))).toString('utf8');
      const [, , owner, ...name] = path.split('/');
      const stored = this.get(owner as NodeId, name.join('/'));
      if (stored === undefined) throw new NotFoundError();
      return stored.bytes;
    };
    return withOverrides(datastore, { put, get });
  }

  #unexpired(owner: NodeId): Map<string, Stored> {
    const records = this.#records.get(owner) ?? new Map<string, Stored>();
    for (const [name, { storedAt }] of records) if (this.#now() - storedAt > hashTableRecordMs) records.delete(name);
    return records;
  }
}
