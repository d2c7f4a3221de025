import { join } from 'node:path';
import { noteBytesMax } from '../../../shared/contract/table.ts';
import { FailureError, fail, valueOf, type Result } from '../../../shared/domain/failure.ts';
import { wallTime, type WallTime } from '../../../shared/domain/ids.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Logger } from '../../ports/logger.ts';
import { readSmallFile, writeFileAtomically } from '../../swarm/atomic-file.ts';
import { parseJson } from '../common/node-record.ts';
import { isRecord } from '../common/stream-messages.ts';

/** What each machine has room for in the others. */
export const recordsMax = 16;
/** The table forgets what nobody renews. */
const renewEveryMs = 3_600_000;
const firstRenewalMs = 10_000;
/** After a record that no other machine has stored. */
const retryAfterMs = 60_000;
/** A removal is repeated for as long as a machine that missed it may keep the record. */
const removalKeptMs = 48 * 3_600_000;
const removalsMax = 64;
/** JSON takes up to six bytes for one of a value. */
const fileBytesMax = 1_024 * 1_024;

export interface OwnRecord {
  readonly value: string;
  /** When it was put; a later one replaces it wherever both come. */
  readonly at: WallTime;
}

export interface OwnRecordsOptions {
  readonly home: string;
  readonly clock: Clock;
  readonly logger: Logger;
  /** A null value removes the record. */
  readonly put: (name: string, value: Uint8Array | null, sequence: number) => Promise<Result<null>>;
  /** Whether this machine's role lets it publish. */
  readonly mayPublish: () => boolean;
}

/** This machine's records in the hash table, renewed for as long as it wants them there. */
export class OwnRecords {
  readonly #options: OwnRecordsOptions;
  readonly #path: string;
  readonly #records = new Map<string, OwnRecord>();
  /** When each name was removed, the oldest first. */
  readonly #removals = new Map<string, WallTime>();
  #cancel: (() => void) | null = null;
  #isStopped = false;

  private constructor(options: OwnRecordsOptions, path: string) {
    this.#options = options;
    this.#path = path;
  }

  static async open(options: OwnRecordsOptions): Promise<OwnRecords> {
    const own = new OwnRecords(options, join(options.home, 'table.json'));
    const found = await readSmallFile(own.#path, fileBytesMax);
    const stored = found.ok && found.value !== null ? parseJson(found.value.toString('utf8')) : null;
    for (const [name, entry] of Object.entries(isRecord(stored) ? stored : {})) {
      const { value, at } = isRecord(entry) ? entry : {};
      if (typeof at !== 'number') continue;
      if (value === null) own.#removals.set(name, wallTime(at));
      else if (typeof value === 'string' && own.#records.size < recordsMax)
        own.#records.set(name, { value, at: wallTime(at) });
    }
    return own;
  }

  get list(): ReadonlyMap<string, OwnRecord> {
    return this.#records;
  }

  start(): void {
    this.#renewAfter(firstRenewalMs);
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancel?.();
  }

  async put(name: string, value: string): Promise<OwnRecord> {
    if (!this.#options.mayPublish())
      throw new FailureError(
        fail(
          'not-authorised',
          'Observers may read the notes of others, and publish none.',
          'Ask an admin for another role.',
        ).failure,
      );
    if (!this.#records.has(name) && this.#records.size >= recordsMax)
      throw new FailureError(
        fail('limit-reached', `This machine has ${recordsMax} records in the table.`, 'Remove one: skein dht rm NAME')
          .failure,
      );
    const bytes = Buffer.byteLength(value);
    if (bytes > noteBytesMax)
      throw new FailureError(
        fail('limit-reached', `The note has ${bytes} bytes in UTF-8; the limit is ${noteBytesMax}.`).failure,
      );
    const record = { value, at: this.#nextSequence(name) };
    this.#removals.delete(name);
    this.#records.set(name, record);
    await this.#keep();
    let published = await this.#publish(name, record);
    // A machine that missed a removal still counts that record against this machine's quota.
    if (!published.ok && (await this.#publishRemovals())) published = await this.#publish(name, record);
    if (published.ok) return record;
    this.#renewAfter(retryAfterMs);
    throw new FailureError({ ...published.failure, hint: 'This machine keeps the note and tries again every minute.' });
  }

  /** `published` is false if no other machine has stored the removal yet. */
  async remove(name: string): Promise<{ readonly removed: boolean; readonly published?: boolean }> {
    if (!this.#records.has(name)) return { removed: false };
    const at = this.#nextSequence(name);
    this.#records.delete(name);
    this.#removals.set(name, at);
    for (const old of [...this.#removals.keys()].slice(0, -removalsMax)) this.#removals.delete(old);
    await this.#keep();
    return { removed: true, published: (await this.#options.put(name, null, at)).ok };
  }

  #nextSequence(name: string): WallTime {
    const last = this.#records.get(name)?.at ?? this.#removals.get(name) ?? 0;
    return wallTime(Math.max(this.#options.clock.wall(), last + 1));
  }

  #publish(name: string, { value, at }: OwnRecord): Promise<Result<null>> {
    return this.#options.put(name, Buffer.from(value, 'utf8'), at);
  }

  /** The latest first, and only until one is not stored: older versions refuse them all. Returns whether any was stored. */
  async #publishRemovals(): Promise<boolean> {
    let isAnyStored = false;
    for (const [name, at] of [...this.#removals].reverse()) {
      if (this.#options.clock.wall() - at > removalKeptMs) this.#removals.delete(name);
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
      const done = await this.#publish(name, record);
      if (done.ok) continue;
      this.#options.logger.debug('a record was not renewed', { name, reason: done.failure.message });
      if (done.failure.code !== 'limit-reached') this.#renewAfter(retryAfterMs);
    }
  }

  /** Older versions skip the entries whose value is null. */
  async #keep(): Promise<void> {
    const removals = [...this.#removals].map(([name, at]) => [name, { value: null, at }] as const);
    const entries = Object.fromEntries<object>([...this.#records, ...removals]);
    valueOf(await writeFileAtomically(this.#path, `${JSON.stringify(entries)}\n`));
  }
}
