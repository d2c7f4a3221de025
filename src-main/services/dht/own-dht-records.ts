import { dhtValueBytesMax } from '../../../shared/contract/dht.ts';
import { FailureError, fail, ok, unwrapResult, failureError, type Result } from '../../../shared/domain/failure.ts';
import { wallTime, type WallTime } from '../../../shared/domain/ids.ts';
import { msg } from '../../../shared/language/msg.ts';
import { dhtBytesMax, dhtRecordsMax } from '../../core/machine/limits.ts';
import { records } from '../../formats/records.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Logger } from '../../ports/logger.ts';
import { StoredRecord, type ValueOfRecord } from '../../store/record.ts';

/** The DHT expires records that are not renewed. */
const renewEveryMs = 3_600_000;
const firstRenewalMs = 10_000;
/** Retry delay for a record that no other machine has stored. */
const retryAfterMs = 60_000;
/** A removal is republished for as long as a machine that missed it may retain the record. */
const removalRetentionMs = 48 * 3_600_000;

export interface OwnDhtRecord {
  readonly value: string;
  /** When the record was put; a later record replaces it on every machine that sees both. */
  readonly at: WallTime;
}

export interface OwnDhtRecordsOptions {
  readonly home: string;
  readonly clock: Clock;
  readonly logger: Logger;
  /** A null value removes the record. */
  readonly put: (name: string, value: Uint8Array | null, sequence: number) => Promise<Result<null>>;
  /** Whether this machine's role lets it publish. */
  readonly mayPublish: () => boolean;
}

/** This machine's records in the DHT, renewed until they are removed. */
export class OwnDhtRecords {
  readonly #options: OwnDhtRecordsOptions;
  readonly #file: StoredRecord<ValueOfRecord<typeof records.dhtRecords>>;
  readonly #records = new Map<string, OwnDhtRecord>();
  /** When each name was removed, oldest first. */
  readonly #removals = new Map<string, WallTime>();
  /** When another machine last stored each record. */
  readonly #publishedAt = new WeakMap<OwnDhtRecord, WallTime>();
  #cancel: (() => void) | null = null;
  #isStopped = false;

  private constructor(options: OwnDhtRecordsOptions) {
    this.#options = options;
    this.#file = new StoredRecord(records.dhtRecords, options.home, options);
  }

  static async open(options: OwnDhtRecordsOptions): Promise<OwnDhtRecords> {
    const own = new OwnDhtRecords(options);
    for (const [name, entry] of Object.entries((await own.#file.read()) ?? {}))
      if (entry?.value === null) own.#removals.set(name, entry.at);
      else if (entry !== null && own.#records.size < dhtRecordsMax)
        own.#records.set(name, { ...entry, value: entry.value });
    return own;
  }

  get list(): ReadonlyMap<string, OwnDhtRecord> {
    return this.#records;
  }

  start(): void {
    this.#renewAfter(firstRenewalMs);
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancel?.();
  }

  async put(name: string, value: string): Promise<OwnDhtRecord> {
    if (!this.#options.mayPublish())
      throw failureError('not-authorised', msg('messaging.observersMayNotPutRecords'), msg('node.askForOtherRole'));
    unwrapResult(this.#checkLimits(name, value));
    const record = { value, at: this.#nextSequence(name) };
    this.#removals.delete(name);
    this.#records.set(name, record);
    await this.#save();
    let published = await this.#publish(name, record);
    // A machine that missed a removal still counts that record against this machine's quota.
    if (!published.ok && (await this.#publishRemovals())) published = await this.#publish(name, record);
    if (published.ok) return record;
    this.#renewAfter(retryAfterMs);
    throw new FailureError({
      ...published.failure,
      code: 'unknown-outcome',
      hint: msg('messaging.recordWillBeRetried'),
    });
  }

  /** `published` is false if no other machine has stored the removal yet. */
  async remove(name: string): Promise<{ readonly removed: boolean; readonly published?: boolean }> {
    if (!this.#records.has(name)) return { removed: false };
    const at = this.#nextSequence(name);
    this.#records.delete(name);
    this.#removals.set(name, at);
    for (const old of [...this.#removals.keys()].slice(0, -dhtRecordsMax)) this.#removals.delete(old);
    await this.#save();
    return { removed: true, published: (await this.#options.put(name, null, at)).ok };
  }

  #checkLimits(name: string, value: string): Result<null> {
    const bytes = Buffer.byteLength(value);
    if (bytes > dhtValueBytesMax)
      return fail('limit-reached', msg('messaging.recordTooLarge', { bytes, max: dhtValueBytesMax }));
    const hint = msg('messaging.removeRecord');
    if (!this.#records.has(name) && this.#records.size >= dhtRecordsMax)
      return fail('limit-reached', msg('messaging.tooManyRecords', { max: dhtRecordsMax }), hint);
    let total = Buffer.byteLength(name) + bytes;
    for (const [other, record] of this.#records) if (other !== name) total += Buffer.byteLength(other + record.value);
    if (total > dhtBytesMax)
      return fail('limit-reached', msg('messaging.recordsTooLarge', { bytes: total, max: dhtBytesMax }), hint);
    return ok(null);
  }

  #nextSequence(name: string): WallTime {
    const last = this.#records.get(name)?.at ?? this.#removals.get(name) ?? 0;
    return wallTime(Math.max(this.#options.clock.wall(), last + 1));
  }

  async #publish(name: string, record: OwnDhtRecord): Promise<Result<null>> {
    const result = await this.#options.put(name, Buffer.from(record.value, 'utf8'), record.at);
    if (result.ok) this.#publishedAt.set(record, this.#options.clock.wall());
    return result;
  }

  /**
   * Republishes removals, newest first, stopping at the first that is not stored, since the rest would probably fail
   * too. Returns whether any was stored.
   */
  async #publishRemovals(): Promise<boolean> {
    let isAnyStored = false;
    for (const [name, at] of [...this.#removals].reverse()) {
      if (this.#options.clock.wall() - at > removalRetentionMs) this.#removals.delete(name);
      else if (this.#removals.get(name) !== at) continue;
      else if ((await this.#options.put(name, null, at)).ok) isAnyStored = true;
      else break;
    }
    return isAnyStored;
  }

  #renewAfter(ms: number): void {
    this.#cancel?.();
    if (!this.#isStopped) this.#cancel = this.#options.clock.setTimer(ms, () => void this.#renew());
  }

  async #renew(): Promise<void> {
    this.#renewAfter(renewEveryMs);
    await this.#publishRemovals();
    for (const [name, record] of this.#records) {
      const ageMs = this.#options.clock.wall() - (this.#publishedAt.get(record) ?? -Infinity);
      if (ageMs >= 0 && ageMs < renewEveryMs / 2) continue;
      const done = await this.#publish(name, record);
      if (done.ok) continue;
      this.#options.logger.debug('could not republish a DHT record', { name, reason: done.failure.message });
      if (done.failure.code === 'limit-reached') continue;
      // The rest would probably fail too. This record goes last, so that it cannot hold them up for ever.
      if (this.#records.get(name) === record && this.#records.delete(name)) this.#records.set(name, record);
      return this.#renewAfter(retryAfterMs);
    }
  }

  /** A removal is stored as an entry whose value is null. */
  async #save(): Promise<void> {
    const removals = [...this.#removals].map(([name, at]) => [name, { value: null, at }] as const);
    await this.#file.write({ ...Object.fromEntries(this.#records), ...Object.fromEntries(removals) });
  }
}
