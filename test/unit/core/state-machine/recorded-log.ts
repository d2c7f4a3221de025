/** Reads and replays the logs in `test/fixtures/logs`, whose README describes them. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { brotliDecompressSync } from 'node:zlib';
import { unwrapResult } from '../../../../shared/domain/failure.ts';
import { slot, type NodeId, type Slot, type WallTime } from '../../../../shared/domain/ids.ts';
import { LogCopy, type LogSnapshot } from '../../../../src-main/core/job-log/log-copy.ts';
import { mergeLogs } from '../../../../src-main/core/job-log/merge-logs.ts';
import { apply } from '../../../../src-main/core/state-machine/apply.ts';
import { restoreSnapshot, takeSnapshot } from '../../../../src-main/core/state-machine/snapshot.ts';
import { stateDigest } from '../../../../src-main/core/state-machine/state-digest.ts';
import { createState, type SwarmState } from '../../../../src-main/core/state-machine/state.ts';
import { decodeLogEntry } from '../../../../src-main/runtime/entry-codec.ts';
import { decodeJournal } from '../../../../src-main/wire/journal-records.ts';

/** Records are in hex. A digest is the start of the state's digest after the step. */
export type RecordedStep =
  | { readonly type: 'journal-snapshot'; readonly records: readonly string[] }
  | { readonly type: 'job-log-snapshot'; readonly snapshot: LogSnapshot; readonly digest?: string }
  | { readonly type: 'entries'; readonly records: readonly string[]; readonly digest: string }
  | {
      readonly type: 'merge';
      readonly other: LogSnapshot;
      readonly at: WallTime;
      readonly isOwner: boolean;
      readonly digest: string;
    };

export interface RecordedLog {
  /** The owner of a job log; absent in a consensus log. */
  readonly owner?: NodeId;
  /** The first step is a snapshot. */
  readonly steps: readonly RecordedStep[];
}

const folder = join(import.meta.dirname, '../../../fixtures/logs');
const digestChars = 12;

export const recordedLogNames = readdirSync(folder).filter((name) => name.endsWith('.json.br'));

export const readRecordedLog = (name: string): RecordedLog =>
  JSON.parse(brotliDecompressSync(readFileSync(join(folder, name))).toString()) as RecordedLog;

const toBytes = (record: string): Uint8Array => Buffer.from(record, 'hex');

/** One machine's copy of a recorded log. */
export class Replay {
  readonly #owner: NodeId | undefined;
  #state: SwarmState = createState();
  #slot: Slot = slot(0);

  constructor({ owner }: RecordedLog) {
    this.#owner = owner;
  }

  get digest(): string {
    return stateDigest(this.#state, this.#slot).slice(0, digestChars);
  }

  get snapshot(): string {
    return takeSnapshot(this.#state);
  }

  /** Goes on from a snapshot that this version has written. */
  restart(): void {
    this.#state = unwrapResult(restoreSnapshot(this.snapshot));
  }

  play(step: RecordedStep): void {
    switch (step.type) {
      case 'journal-snapshot':
        return this.#readJournal(step.records);
      case 'job-log-snapshot':
        return this.#adopt(unwrapResult(LogCopy.restore(this.#jobLog.owner, step.snapshot, this.#jobLog)));
      case 'entries':
        return this.#owner === undefined ? this.#readJournal(step.records) : this.#readJobLog(step.records);
      case 'merge': {
        const other = unwrapResult(LogCopy.restore(this.#jobLog.owner, step.other));
        this.#state = mergeLogs(this.#jobLog, other, step.at, step.isOwner);
        this.#slot = slot(Math.max(this.#slot, other.slot) + 1);
      }
    }
  }

  get #jobLog(): LogCopy {
    if (this.#owner === undefined) throw new Error('this is not a job log');
    return new LogCopy(this.#owner, this.#state, this.#slot);
  }

  #adopt(copy: Pick<LogCopy, 'state' | 'slot'>): void {
    this.#state = copy.state;
    this.#slot = copy.slot;
  }

  #readJournal(records: readonly string[]): void {
    const { snapshot, facts } = unwrapResult(decodeJournal(records.map(toBytes)));
    if (snapshot !== null)
      this.#adopt({ state: unwrapResult(restoreSnapshot(snapshot.state.toString())), slot: snapshot.slot });
    for (const { firstSlot, entries } of facts.filter((fact) => fact.type === 'learned'))
      for (const [offset, entry] of entries.entries()) {
        this.#slot = slot(firstSlot + offset);
        if (entry.type === 'payload') apply(this.#state, this.#slot, entry.payload);
      }
  }

  #readJobLog(records: readonly string[]): void {
    const copy = this.#jobLog;
    for (const record of records) {
      const logged = unwrapResult(decodeLogEntry(toBytes(record)));
      if (copy.apply({ slot: slot(copy.slot + 1), logged }) === null)
        throw new Error(`the job log refuses ${logged.request.command.type} after slot ${copy.slot}`);
    }
    this.#adopt(copy);
  }
}
