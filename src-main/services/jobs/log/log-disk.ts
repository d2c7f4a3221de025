import { fail, FailureError, valueOf, type Failure, type Result } from '../../../../shared/domain/failure.ts';
import { slot, type NodeId } from '../../../../shared/domain/ids.ts';
import { LogCopy, type LogSnapshot, type LogUpdate } from '../../../core/job-log/log-copy.ts';
import type { Journal, OpenedJournal } from '../../../ports/journal.ts';
import { entryBytes, readEntry } from '../../../runtime/entry-codec.ts';

/** The journal is compacted when it has grown to twice its compacted size plus this. */
const spareBytes = 8 * 1_024 * 1_024;
const partBytes = 1_024 * 1_024;
/** The first byte of a record: an entry, a part of a snapshot, or its last part. */
const kinds = { entry: 0, part: 1, lastPart: 2 } as const;

/** The folder of one job log. */
export interface LogFolder {
  open(): Promise<Result<OpenedJournal>>;
  /** Moves it out of the way, so that `open` starts an empty one. */
  setAside(): Promise<void>;
}

/** A job log on disk: a full snapshot, followed by entries and incremental snapshots. */
export class LogDisk {
  readonly #folder: Pick<LogFolder, 'open'>;
  /** Writes are chained to this promise, which keeps them in order. Null before the first, and after a failure. */
  #journal: Promise<Journal> | null = null;
  #closing: Promise<void> = Promise.resolve();
  #compactedBytes = 0;
  /** Whether the next write must start from a full snapshot. */
  #needsSnapshot = true;

  constructor(folder: Pick<LogFolder, 'open'>) {
    this.#folder = folder;
  }

  /** Returns the stored copy and the time of its last entry, or null if there is none. Throws a FailureError. */
  async load(owner: NodeId): Promise<{ readonly copy: LogCopy; readonly updatedAt: number } | null> {
    await this.close();
    const { journal, records } = valueOf(await this.#folder.open());
    this.#journal = Promise.resolve(journal);
    let copy: LogCopy | null = null;
    let updatedAt = 0;
    const parts: Uint8Array[] = [];
    for (const record of records) {
      const [kind, body] = [record[0], record.subarray(1)];
      if (kind === kinds.entry) {
        const logged = valueOf(readEntry(body));
        updatedAt = logged.at;
        if (!copy?.apply({ slot: slot(copy.slot + 1), logged }))
          throw new FailureError(fail('corrupt', 'A job log is damaged.').failure);
      } else parts.push(body);
      if (kind !== kinds.lastPart) continue;
      const text = Buffer.concat(parts.splice(0));
      if (copy === null) this.#compactedBytes = text.length;
      // The journal has verified the bytes, and `restore` checks the state.
      copy = valueOf(LogCopy.restore(owner, JSON.parse(text.toString('utf8')) as LogSnapshot, copy));
    }
    this.#needsSnapshot = copy === null || parts.length > 0;
    return copy && { copy, updatedAt };
  }

  /** Must be called before `update` is applied to `copy`. Rejects with a FailureError; the next call then rewrites the log. */
  async append(copy: LogCopy, update: LogUpdate, sync: boolean): Promise<void> {
    const opening = (this.#journal ??= this.#closing.then(async () => valueOf(await this.#folder.open()).journal));
    const isFull = update.type === 'snapshot' && update.snapshot.jobs === undefined;
    const head = isFull ? update.snapshot : this.#needsSnapshot ? copy.snapshot() : null;
    this.#needsSnapshot = false;
    try {
      const journal = await opening;
      await Promise.all([
        head && written((done) => journal.replaceHead(recordsOf({ type: 'snapshot', snapshot: head }), done)),
        isFull || written((done) => journal.append(recordsOf(update), { sync }, done)),
      ]);
      if (head !== null) this.#compactedBytes = journal.bytes;
      if (journal.bytes < 2 * this.#compactedBytes + spareBytes) return;
      this.#needsSnapshot = true;
      this.#compactedBytes = journal.bytes;
    } catch (error) {
      if (this.#journal === opening) void this.close();
      throw error;
    }
  }

  close(): Promise<void> {
    // A journal that failed to open or to write has already reported that.
    if (this.#journal !== null) this.#closing = this.#journal.then((journal) => journal.close()).catch(() => undefined);
    this.#journal = null;
    this.#needsSnapshot = true;
    return this.#closing;
  }
}

const written = (write: (done: (failure?: Failure) => void) => void): Promise<void> =>
  new Promise((resolve, reject) =>
    write((failure) => (failure === undefined ? resolve() : reject(new FailureError(failure)))),
  );

function recordsOf(update: LogUpdate): readonly Uint8Array[] {
  const record = (kind: number, bytes: Uint8Array): Uint8Array => Buffer.concat([Uint8Array.of(kind), bytes]);
  if (update.type === 'entries') return update.entries.map(({ logged }) => record(kinds.entry, entryBytes(logged)));
  const text = Buffer.from(JSON.stringify(update.snapshot));
  const count = Math.ceil(text.length / partBytes);
  return Array.from({ length: count }, (_, at) =>
    record(at === count - 1 ? kinds.lastPart : kinds.part, text.subarray(at * partBytes, (at + 1) * partBytes)),
  );
}
