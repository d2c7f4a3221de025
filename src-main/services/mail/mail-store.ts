import { FailureError, unwrapResult, makeFailure, type Failure, type Result } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Journal, OpenedJournal } from '../../ports/journal.ts';
import type { Logger } from '../../ports/logger.ts';
import { needsCompaction } from '../../store/compaction.ts';
import { MailState, type MailRecord } from './mail-state.ts';

const compactionSlackBytes = 8 * 1_024 * 1_024;
/** Interval between tries to reopen a journal that could not be read or written. */
const reopenMs = 5_000;

export interface MailStoreOptions {
  readonly open: () => Promise<Result<OpenedJournal>>;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly changed: () => void;
}

/** `isReloaded` means that the whole state was read from disk again, after a disk failure. */
type Listener = (isReloaded: boolean) => void;

/** Persists this machine's mail in a journal. A disk failure here stops only mail, which resumes when the disk recovers. */
export class MailStore {
  readonly #options: MailStoreOptions;
  readonly #listeners = new Set<Listener>();
  #state = new MailState();
  #journal: Journal | null = null;
  #opening: Promise<void> | null = null;
  #written: Promise<void> = Promise.resolve();
  #failure: Failure | null = null;
  #reopenAt = 0;
  #isCompacting = false;
  /** Size of the journal after the last compaction. */
  #compactedBytes = 0;

  constructor(options: MailStoreOptions) {
    this.#options = options;
  }

  get state(): MailState {
    return this.#state;
  }

  /** Resolves when everything in `state` is on disk, and rejects if it cannot be written. */
  get written(): Promise<void> {
    return this.#written;
  }

  /** Called after each change. */
  onChange(listener: Listener): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Resolves when messages can be read and stored; otherwise throws the reason. */
  async ready(): Promise<void> {
    if (this.#journal !== null) return;
    if (this.#failure !== null && this.#options.clock.now() < this.#reopenAt) throw new FailureError(this.#failure);
    await (this.#opening ??= this.#open().finally(() => (this.#opening = null)));
  }

  /**
   * Applies the records at once, and resolves when they and all earlier ones are on disk. Throws a FailureError on disk
   * errors.
   */
  commit(...records: readonly MailRecord[]): Promise<void> {
    const journal = this.#journal;
    if (journal === null) return Promise.reject(new FailureError(this.#failure ?? closed));
    for (const record of records) this.#state.apply(record);
    const written = new Promise<void>((resolve, reject) => {
      journal.append(records.map(encodeRecord), { sync: true }, (failure) => {
        if (failure === undefined) return resolve();
        this.#fail(journal, failure);
        reject(new FailureError(this.#failure ?? failure));
      });
    });
    this.#written = written;
    this.#compactIfNeeded(journal);
    if (records.length > 0) this.#notify();
    return written;
  }

  /** Stores the names that `nameOf` knows of the messages' senders and recipients. */
  async saveNames(nameOf: (node: NodeId) => string | undefined): Promise<void> {
    const records = [...this.#state.machines].flatMap((node): MailRecord[] => {
      const name = nameOf(node);
      return name === undefined || name === this.#state.names.get(node) ? [] : [{ type: 'named', node, name }];
    });
    if (records.length > 0) await this.commit(...records);
  }

  async close(): Promise<void> {
    await this.#opening?.catch(() => undefined);
    const journal = this.#journal;
    this.#journal = null;
    this.#failure = closed;
    this.#reopenAt = Infinity;
    await journal?.close();
  }

  async #open(): Promise<void> {
    const opened = await this.#options.open();
    if (!opened.ok) this.#fail(null, opened.failure);
    const { journal, records } = unwrapResult(opened);
    const state = new MailState();
    // The cast is safe: the journal guarantees the integrity of its records, all written by `encodeRecord`.
    for (const record of records) state.apply(JSON.parse(Buffer.from(record).toString('utf8')) as MailRecord);
    this.#state = state;
    this.#journal = journal;
    this.#written = Promise.resolve();
    this.#failure = null;
    this.#notify(true);
  }

  /**
   * Closes the journal after a failure. Memory may now be ahead of the disk, so everything is reloaded before further
   * use.
   */
  #fail(journal: Journal | null, { code, message }: Failure): void {
    if (this.#journal !== journal) return;
    const hint = code === 'corrupt' ? msg('messaging.restoreMailFolder') : msg('messaging.freeOrRepairDisk');
    this.#failure = { code, message: msg('messaging.storeFailed', { message }), hint };
    this.#reopenAt = this.#options.clock.now() + reopenMs;
    this.#journal = null;
    this.#options.logger.error('cannot open the mailbox journal', { code, reason: message });
    void journal?.close().catch(() => undefined);
    // Reopen on a timer, so that the outbox is sent even if no client asks. A corrupt journal needs manual repair.
    if (code !== 'corrupt') this.#options.clock.setTimer(reopenMs, () => void this.ready().catch(() => undefined));
  }

  #compactIfNeeded(journal: Journal): void {
    if (this.#isCompacting || !needsCompaction(journal.bytes, this.#compactedBytes, compactionSlackBytes)) return;
    this.#isCompacting = true;
    const records = this.#state.records();
    function* head(): Generator<Uint8Array> {
      for (const record of records) yield encodeRecord(record);
    }
    journal.replaceHead({ [Symbol.iterator]: head }, (failure) => {
      this.#isCompacting = false;
      this.#compactedBytes = journal.bytes;
      if (failure !== undefined) this.#fail(journal, failure);
    });
  }

  #notify(isReloaded = false): void {
    for (const listener of [...this.#listeners]) listener(isReloaded);
    this.#options.changed();
  }
}

const encodeRecord = (record: MailRecord): Uint8Array => Buffer.from(JSON.stringify(record));

const closed = makeFailure('not-running', msg('status.leavingOrStopping'));
