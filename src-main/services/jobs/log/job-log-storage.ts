import {
  FailureError,
  unwrapResult,
  failureError,
  type Failure,
  type Result,
} from '../../../../shared/domain/failure.ts';
import { slot, type NodeId } from '../../../../shared/domain/ids.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { LogCopy, type LogEntry, type LogSnapshot, type LogUpdate } from '../../../core/job-log/log-copy.ts';
import type { Journal, OpenedJournal } from '../../../ports/journal.ts';
import { encodeLogEntry, decodeLogEntry } from '../../../runtime/entry-codec.ts';
import { needsCompaction } from '../../../store/compaction.ts';

const compactionSlackBytes = 8 * 1_024 * 1_024;
/**
 * Each job and each incremental snapshot in the journal costs a pass over all listed jobs at the next start. So the journal is
 * also compacted after this many jobs, unless the snapshot is much larger than what it would replace.
 */
const replayedJobsMax = 250;
/** Replaying an incremental snapshot counts as replaying this many jobs. */
const jobsPerSnapshot = 25;
/** Compacting for a faster replay needs the journal to have grown by this factor. */
const growthMin = 1.125;
const partBytes = 1_024 * 1_024;
/** The first byte of a record: an entry, a part of a snapshot, or its last part. */
const recordKinds = { entry: 0, part: 1, lastPart: 2 } as const;

/** The folder of one job log. */
export interface JobLogFolder {
  open(): Promise<Result<OpenedJournal>>;
  /** Moves the folder out of the way, so that `open` starts an empty log. */
  setAside(): Promise<void>;
}

/** A job log on disk: a full snapshot, followed by entries and incremental snapshots. */
export class JobLogStorage {
  readonly #folder: Pick<JobLogFolder, 'open'>;
  /** Writes are chained to this promise, which keeps them in order. Null before the first, and after a failure. */
  #journal: Promise<Journal> | null = null;
  #closing: Promise<void> = Promise.resolve();
  #compactedBytes = 0;
  /** The cost of replaying the journal after its full snapshot, in jobs. */
  #replayedJobs = 0;
  /** Whether the next write must start from a full snapshot. */
  #needsSnapshot = true;

  constructor(folder: Pick<JobLogFolder, 'open'>) {
    this.#folder = folder;
  }

  /** Returns the stored copy and the time of its last entry, or null if there is none. Throws a FailureError. */
  async load(owner: NodeId): Promise<{ readonly copy: LogCopy; readonly updatedAt: number } | null> {
    await this.close();
    const { journal, records } = unwrapResult(await this.#folder.open());
    this.#journal = Promise.resolve(journal);
    let copy: LogCopy | null = null;
    let updatedAt = 0;
    this.#replayedJobs = 0;
    const parts: Uint8Array[] = [];
    for (const record of records) {
      const kind = record[0];
      const body = record.subarray(1);
      if (kind === recordKinds.entry) {
        const logged = unwrapResult(decodeLogEntry(body));
        updatedAt = logged.at;
        if (isSubmission({ logged })) this.#replayedJobs += 1;
        const applied = copy?.apply({ slot: slot(copy.slot + 1), logged });
        if (!applied) throw failureError('corrupt', msg('status.jobLogDamaged'));
      } else parts.push(body);
      if (kind !== recordKinds.lastPart) continue;
      const text = Buffer.concat(parts.splice(0));
      if (copy === null) this.#compactedBytes = text.length;
      else this.#replayedJobs += jobsPerSnapshot;
      // The journal has verified the bytes, and `restore` checks the state.
      copy = unwrapResult(LogCopy.restore(owner, JSON.parse(text.toString('utf8')) as LogSnapshot, copy));
    }
    this.#needsSnapshot = copy === null || parts.length > 0;
    return copy === null ? null : { copy, updatedAt };
  }

  /** Must be called before `update` is applied to `copy`. Rejects with a FailureError; the next call then rewrites the log. */
  async append(copy: LogCopy, update: LogUpdate, sync: boolean): Promise<void> {
    this.#journal ??= this.#closing.then(async () => unwrapResult(await this.#folder.open()).journal);
    const opening = this.#journal;

    // `head` is a full snapshot that replaces everything in the journal.
    const isFullSnapshot = update.type === 'snapshot' && update.snapshot.jobs === undefined;
    let head: LogSnapshot | null = null;
    if (isFullSnapshot) head = update.snapshot;
    else if (this.#needsSnapshot) head = copy.snapshot();
    this.#needsSnapshot = false;
    if (head !== null) this.#replayedJobs = 0;
    if (!isFullSnapshot)
      this.#replayedJobs += update.type === 'snapshot' ? jobsPerSnapshot : update.entries.filter(isSubmission).length;

    try {
      const journal = await opening;
      const writes: Promise<void>[] = [];
      if (head !== null) {
        const headUpdate: LogUpdate = { type: 'snapshot', snapshot: head };
        writes.push(promisifyWrite((done) => journal.replaceHead(encodeRecords(headUpdate), done)));
      }
      if (!isFullSnapshot) writes.push(promisifyWrite((done) => journal.append(encodeRecords(update), { sync }, done)));
      await Promise.all(writes);

      if (head !== null) this.#compactedBytes = journal.bytes;
      const isSlowToReplay = this.#replayedJobs >= replayedJobsMax && journal.bytes >= growthMin * this.#compactedBytes;
      const isTooLarge = needsCompaction(journal.bytes, this.#compactedBytes, compactionSlackBytes);
      if (isSlowToReplay || isTooLarge) {
        this.#needsSnapshot = true;
        this.#compactedBytes = journal.bytes;
      }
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

const isSubmission = ({ logged }: Pick<LogEntry, 'logged'>): boolean => logged.request.command.type === 'job-submitted';

const promisifyWrite = (write: (done: (failure?: Failure) => void) => void): Promise<void> =>
  new Promise((resolve, reject) =>
    write((failure) => (failure === undefined ? resolve() : reject(new FailureError(failure)))),
  );

function encodeRecords(update: LogUpdate): readonly Uint8Array[] {
  const record = (kind: number, bytes: Uint8Array): Uint8Array => Buffer.concat([Uint8Array.of(kind), bytes]);
  if (update.type === 'entries')
    return update.entries.map(({ logged }) => record(recordKinds.entry, encodeLogEntry(logged)));
  const text = Buffer.from(JSON.stringify(update.snapshot));
  const count = Math.ceil(text.length / partBytes);
  return Array.from({ length: count }, (_, at) =>
    record(
      at === count - 1 ? recordKinds.lastPart : recordKinds.part,
      text.subarray(at * partBytes, (at + 1) * partBytes),
    ),
  );
}
