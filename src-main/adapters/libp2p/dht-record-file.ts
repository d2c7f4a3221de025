import { setTimeout as pause } from 'node:timers/promises';
import { parseJson } from '../../../shared/domain/json.ts';
import { heldDhtRecordLine, lineLogs } from '../../formats/records.ts';
import type { Logger } from '../../ports/logger.ts';
import { Compactor } from '../../store/compaction.ts';
import { LineLog } from '../../store/line-log.ts';
import { decodeDhtRecord } from './dht-record-format.ts';
import type { DhtRecordStore, StoredDhtRecord } from './dht-record-store.ts';

/** How far the times of renewal on disk may fall behind. A crash takes at most this from a record's two days. */
export const renewalLagMsMax = 6 * 3_600_000;
/** An owner renews all its records in a row, and they share one write. */
const renewalRoundMs = 60_000;
/** kad-dht's sender gives up after 400 ms or more, so a slow disk must not hold up the answer for longer. */
const syncWaitMs = 250;
const compactionSlackLines = 256;

const keyOf = ({ owner, name }: StoredDhtRecord): string => `${owner}/${name}`;
const lineOf = ({ renewedAt, bytes }: StoredDhtRecord): string =>
  JSON.stringify([renewedAt, Buffer.from(bytes).toString()]);

/**
 * Keeps the records of a store on disk. A new version or a removal is appended at once. Renewals are only noted, so that an
 * idle disk can rest, and are saved together every few hours and at the end. Disk errors are logged: others hold copies.
 */
export class DhtRecordFile {
  readonly #store: DhtRecordStore;
  readonly #log: LineLog;
  readonly #logger: Logger;
  /** The time of renewal that the file has for each record. */
  readonly #savedTimes = new Map<string, number>();
  readonly #compactor = new Compactor({
    slack: compactionSlackLines,
    liveSize: () => this.#savedTimes.size,
    rewrite: () => this.#rewrite(),
  });
  #unwritten: StoredDhtRecord[] = [];
  #isBehind = false;
  #writing: Promise<void> = Promise.resolve();
  #timer: NodeJS.Timeout | null = null;

  constructor(store: DhtRecordStore, home: string, logger: Logger) {
    this.#store = store;
    this.#log = new LineLog(lineLogs.heldDhtRecords, home, '');
    this.#logger = logger;
  }

  /** Fills the store from the file, and follows it from then on. */
  async open(): Promise<void> {
    await this.#enqueue(() => this.#read());
    this.#store.listen((record, isRenewal) => this.#onStored(record, isRenewal));
  }

  async close(): Promise<void> {
    this.#store.listen(null);
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
    await this.#enqueue(async () => {
      if (this.#isBehind) await this.#compactor.compact();
      await this.#log.close();
    });
  }

  /** The signatures were checked before the records were written. */
  async #read(): Promise<void> {
    for await (const { line } of this.#log.lines()) {
      const fields = heldDhtRecordLine.safeParse(parseJson(line.toString())).data;
      if (fields === undefined) continue;
      const [renewedAt, signed] = fields;
      const bytes = Buffer.from(signed);
      const decoded = decodeDhtRecord(bytes);
      if (decoded !== null) this.#store.adopt({ ...decoded.record, bytes, renewedAt });
      this.#compactor.count(1);
    }
    this.#noteSaved(this.#all());
    // Values that were replaced or removed, or have expired, do not stay on disk.
    if (this.#compactor.size > this.#savedTimes.size) await this.#compactor.compact();
  }

  async #onStored(record: StoredDhtRecord, isRenewal: boolean): Promise<void> {
    if (!isRenewal) {
      this.#unwritten.push(record);
      return Promise.race([this.#enqueue(() => this.#append()), pause(syncWaitMs, undefined, { ref: false })]);
    }
    this.#isBehind = true;
    if (record.renewedAt - (this.#savedTimes.get(keyOf(record)) ?? -Infinity) <= renewalLagMsMax) return;
    this.#timer ??= setTimeout(() => {
      this.#timer = null;
      void this.#enqueue(() => this.#compactor.compact());
    }, renewalRoundMs).unref();
  }

  async #append(): Promise<void> {
    const records = this.#unwritten.splice(0);
    if (records.length === 0) return;
    await this.#compactor.write(records.length, async () => {
      await this.#log.append(records.map(lineOf).join('\n'), true);
      this.#noteSaved(records);
    });
  }

  async #rewrite(): Promise<void> {
    const records = this.#all();
    this.#isBehind = false;
    await this.#log.replace(records.map((record) => `${lineOf(record)}\n`).join(''));
    this.#savedTimes.clear();
    this.#noteSaved(records);
  }

  #all(): readonly StoredDhtRecord[] {
    return this.#store.owners().flatMap((owner) => this.#store.of(owner));
  }

  #noteSaved(records: readonly StoredDhtRecord[]): void {
    for (const record of records) this.#savedTimes.set(keyOf(record), record.renewedAt);
  }

  #enqueue(work: () => Promise<void>): Promise<void> {
    this.#writing = this.#writing.then(work).catch((error: unknown) => {
      this.#isBehind = true;
      this.#logger.warn('could not keep the records of the hash table on disk', { reason: String(error) });
    });
    return this.#writing;
  }
}
