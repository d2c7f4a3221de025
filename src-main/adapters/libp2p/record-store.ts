import { NotFoundError } from '@libp2p/interface';
import { Record as DhtRecord, type KadDHTComponents } from '@libp2p/kad-dht';
import { base32 } from 'multiformats/bases/base32';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { overriding } from './connections.ts';
import { hashTableRecordMs, hashTableRecordsMax, hashTableTombstonesMax } from './limits.ts';
import { parseRecord, type TableRecord } from './table-records.ts';

type Datastore = KadDHTComponents['datastore'];

interface Stored extends TableRecord {
  /** As kad-dht serialised it. */
  readonly bytes: Uint8Array;
  readonly storedAt: number;
}

/** kad-dht appends the record's key in base32. */
const datastorePrefix = '/dht/record/';
/** Owners renew their records every hour, so one of this age may make room: older versions remove records without a tombstone. */
const evictableAfterMs = 3 * 3_600_000;

/**
 * The hash table's records on this machine. Left to itself, kad-dht stores any number, lets an old record overwrite a newer one,
 * and checks a record's age only when another machine asks for it.
 */
export class RecordStore {
  /** By owner and name, the least recently stored first. */
  readonly #records = new Map<NodeId, Map<string, Stored>>();
  readonly #now: () => number;

  /** `now` is the wall clock, because a monotonic one stands still while the machine sleeps. */
  constructor(now: () => number = Date.now) {
    this.#now = now;
  }

  get(owner: NodeId, name: string): Stored | undefined {
    return this.#unexpired(owner).get(name);
  }

  /** Throws if it refuses the record, which kad-dht passes on to the sender. */
  put(record: TableRecord, bytes: Uint8Array): void {
    const records = this.#unexpired(record.owner);
    if (record.sequence < (records.get(record.name)?.sequence ?? 0)) throw new Error('a newer record is stored');
    const isTombstone = record.value === null;
    const alike = [...records.values()].filter(
      ({ name, value }) => name !== record.name && (value === null) === isTombstone,
    );
    const [oldest] = alike;
    if (oldest !== undefined && alike.length >= (isTombstone ? hashTableTombstonesMax : hashTableRecordsMax)) {
      if (!isTombstone && this.#now() - oldest.storedAt <= evictableAfterMs)
        throw new Error('too many records of one machine');
      records.delete(oldest.name);
    }
    records.delete(record.name);
    this.#records.set(record.owner, records.set(record.name, { ...record, bytes, storedAt: this.#now() }));
  }

  /** A datastore for kad-dht that keeps records here and everything else in `datastore`. */
  over(datastore: Datastore): Datastore {
    const put: Datastore['put'] = (key, bytes, options) => {
      if (!key.toString().startsWith(datastorePrefix)) return datastore.put(key, bytes, options);
      const envelope = DhtRecord.deserialize(bytes);
      const record = parseRecord(envelope.key, envelope.value);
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
    return overriding(datastore, { put, get });
  }

  #unexpired(owner: NodeId): Map<string, Stored> {
    const records = this.#records.get(owner) ?? new Map<string, Stored>();
    for (const [name, { storedAt }] of records) if (this.#now() - storedAt > hashTableRecordMs) records.delete(name);
    return records;
  }
}
