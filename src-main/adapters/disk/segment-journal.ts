import { join } from 'node:path';
import { ok, makeFailure, type Failure, type Result } from '../../../shared/domain/failure.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Journal, OpenedJournal } from '../../ports/journal.ts';
import { diskFailure, isDiskFull } from './disk-failure.ts';
import { realFileSystem, type JournalFileSystem } from './journal-file-system.ts';
import {
  encodeMarker,
  encodeRecords,
  frameHeaderBytes,
  frameTypes,
  markerBytes,
  recordBytesMax,
} from './journal-format.ts';
import {
  createSegment,
  obsoleteNames,
  recoverJournal,
  type OpenSegment,
  type RecoveredJournal,
} from './journal-recovery.ts';
import { lockFile, type ProcessLock } from './process-lock.ts';

export interface JournalOptions {
  /** The lock file that keeps two processes from writing one journal; null if the caller already holds a lock. */
  readonly lockPath?: string | null;
  /** A segment that grows past this size is sealed and a new one is started. */
  readonly segmentBytesMax?: number;
  readonly files?: JournalFileSystem;
  /**
   * Called when a write fails for lack of space. Returns true if it freed some, in which case the write is retried once
   * from its start. A failed sync is never retried, whatever the reason.
   */
  readonly freeSpace?: () => Promise<boolean>;
  /** Schedules a one-shot timer and returns a function that cancels it. */
  readonly setTimer?: SetTimer;
}

type SetTimer = Clock['setTimer'];

/**
 * Does not keep the process alive: deferred records are written when the journal closes, and may safely be lost in a
 * crash.
 */
const systemTimer: SetTimer = (afterMs, fire) => {
  const timer = setTimeout(fire, afterMs).unref();
  return () => clearTimeout(timer);
};

type Done = (failure?: Failure) => void;
type Work =
  | {
      readonly type: 'append';
      readonly records: readonly Uint8Array[];
      readonly sync: boolean;
      readonly bytes: number;
      readonly done: Done;
    }
  | {
      readonly type: 'replace-head';
      readonly head: Iterable<Uint8Array>;
      readonly bytes: 0;
      readonly done: Done;
    };
type Append = Extract<Work, { type: 'append' }>;

const segmentBytesDefault = 64 * 1_024 * 1_024;
/** The largest single write: big enough for many appends to share a sync, small enough to keep latency even. */
const batchBytesMax = 8 * 1_024 * 1_024;
/**
 * A segment is extended with zeros in steps of this size. A sync then writes only the records, and need not wait for
 * the file system to record a new file length.
 */
const preallocationBytes = 256 * 1_024;
/** How long appends that need no sync, and the marker after a sync, may wait to share the next write. */
const groupWriteMs = 20;
/**
 * The limit on bytes accepted but not yet written. Callers wait for `done`, so reaching it means that the disk has
 * stalled.
 */
const waitingBytesMax = 256 * 1_024 * 1_024;

/**
 * Opens or creates the journal in `dir` and reads all its records. Fails with `already-exists` (another process holds
 * it), `corrupt` (naming the file and offset), `disk-full` or `disk-failed`.
 */
export async function openJournal(dir: string, options: JournalOptions = {}): Promise<Result<OpenedJournal>> {
  const files = options.files ?? realFileSystem;
  const lockPath = options.lockPath === undefined ? join(dir, 'lock') : options.lockPath;
  const lock: Result<ProcessLock | null> = lockPath === null ? ok(null) : lockFile(lockPath);
  if (!lock.ok) return lock;
  try {
    const recovered = await recoverJournal(files, dir);
    if (!recovered.ok) {
      lock.value?.release();
      return recovered;
    }
    const { records, tornBytes, created } = recovered.value;
    const segmentBytesMax = options.segmentBytesMax ?? segmentBytesDefault;
    const freeSpace = options.freeSpace ?? (() => Promise.resolve(false));
    const { setTimer = systemTimer } = options;
    const environment = { files, dir, lock: lock.value, segmentBytesMax, freeSpace, setTimer };
    const journal = new SegmentJournal(environment, recovered.value);
    return ok({ journal, records, tornBytes, created });
  } catch (error) {
    lock.value?.release();
    return { ok: false, failure: diskFailure(error, 'opening the journal in', dir) };
  }
}

interface JournalEnvironment {
  readonly files: JournalFileSystem;
  readonly dir: string;
  readonly lock: ProcessLock | null;
  readonly segmentBytesMax: number;
  readonly freeSpace: () => Promise<boolean>;
  readonly setTimer: SetTimer;
}

/** A journal with group commit: all records appended while the disk is busy share the next write and sync. */
class SegmentJournal implements Journal {
  readonly #environment: JournalEnvironment;
  #segment: OpenSegment;
  /** Bytes of sealed segments of this generation. */
  #sealedBytes: number;
  readonly #waiting: Work[] = [];
  #waitingBytes = 0;
  #running: Promise<void> | null = null;
  /** True if the marker for the last sync has not been written yet. */
  #owesMarker = false;
  /** The disk had no space to preallocate this segment. Retrying on every write would cost more than it saves. */
  #preallocationFailed = false;
  /** Cancels the timer of the deferred group write. */
  #cancelGroupWrite: (() => void) | null = null;
  #failure: Failure | null = null;
  #closing: Promise<void> | null = null;

  constructor(environment: JournalEnvironment, recovered: RecoveredJournal) {
    this.#environment = environment;
    this.#segment = recovered.segment;
    this.#sealedBytes = recovered.bytes - recovered.segment.position;
  }

  get bytes(): number {
    return this.#sealedBytes + this.#segment.position;
  }

  append(records: readonly Uint8Array[], options: { readonly sync: boolean }, done: Done): void {
    this.#accept({ type: 'append', records, sync: options.sync, bytes: framedBytes(records), done });
  }

  replaceHead(head: Iterable<Uint8Array>, done: Done): void {
    this.#accept({ type: 'replace-head', head, bytes: 0, done });
  }

  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  #accept(work: Work): void {
    const refusal = this.#refusal(work);
    if (refusal !== null) {
      // A refusal because the journal is closed must not fail the work accepted earlier.
      if (refusal.code !== 'not-running') this.#failure ??= refusal;
      // Work accepted earlier completes first, so that callbacks run in the order of the calls.
      if (this.#waiting.length > 0) this.#running ??= this.#run();
      const before = this.#running ?? Promise.resolve();
      void before.finally(() => setImmediate(() => work.done(refusal)));
      return;
    }
    this.#waiting.push(work);
    this.#waitingBytes += work.bytes;
    if (work.type === 'append' && !work.sync) this.#scheduleGroupWrite();
    else this.#running ??= this.#run();
  }

  /**
   * Defers a small write so that it can share the next one, because a separate write would slow down commits more than
   * the bytes do.
   */
  #scheduleGroupWrite(): void {
    this.#cancelGroupWrite ??= this.#environment.setTimer(groupWriteMs, () => {
      this.#cancelGroupWrite = null;
      this.#running ??= this.#run();
    });
  }

  #refusal(work: Work): Failure | null {
    if (this.#failure !== null) return this.#failure;
    if (this.#closing !== null) return makeFailure('not-running', `the journal in ${this.#environment.dir} is closed`);
    if (work.type === 'append' && work.records.some((record) => record.byteLength > recordBytesMax)) {
      return makeFailure('limit-reached', `a journal record is longer than ${String(recordBytesMax)} bytes`);
    }
    if (work.type === 'append' && this.#waitingBytes + work.bytes > waitingBytesMax) {
      return makeFailure(
        'limit-reached',
        `more than ${String(waitingBytesMax)} bytes wait for the disk of ${this.#environment.dir}`,
      );
    }
    return null;
  }

  async #run(): Promise<void> {
    do {
      const batch = this.#takeBatch();
      // Always await, so that no callback runs synchronously inside its own call.
      const failure = await (this.#failure ?? this.#execute(batch));
      if (failure !== null) this.#failure ??= failure;
      for (const work of batch) invokeCallback(work.done, failure);
    } while (this.#waiting.length > 0);
    this.#running = null;
  }

  /** Takes consecutive appends that fit in one write, or a single head replacement. */
  #takeBatch(): readonly Work[] {
    let count = 0;
    let bytes = 0;
    for (const work of this.#waiting) {
      const alone = work.type === 'replace-head';
      if (count > 0 && (alone || bytes + work.bytes > batchBytesMax)) break;
      count += 1;
      bytes += work.bytes;
      if (alone) break;
    }
    this.#waitingBytes -= bytes;
    return this.#waiting.splice(0, count);
  }

  async #execute(batch: readonly Work[]): Promise<Failure | null> {
    const first = batch[0];
    try {
      if (first?.type === 'replace-head') await this.#replace(first.head);
      else await this.#write(batch.filter((work): work is Append => work.type === 'append'));
      return null;
    } catch (error) {
      const failure = diskFailure(error, 'writing the journal in', this.#environment.dir);
      // A journal file that has vanished is a disk failure, not an ordinary `not-found`.
      return failure.code === 'not-found' ? { ...failure, code: 'disk-failed' } : failure;
    }
  }

  async #write(appends: readonly Append[]): Promise<void> {
    const segment = this.#segment;
    await this.#writeFrames(
      segment,
      appends.flatMap((append) => append.records),
    );
    if (appends.some((append) => append.sync)) {
      await segment.file.sync();
      // The marker is written after the sync. Written with its batch, it could reach the disk first, and an ordinary
      // power cut would look like corruption.
      this.#owesMarker = true;
      this.#scheduleGroupWrite();
    }
    if (segment.position >= this.#environment.segmentBytesMax) await this.#nextSegment();
  }

  /** Writes the pending marker of the last sync, if any, and these records in one write. */
  async #writeFrames(segment: OpenSegment, records: readonly Uint8Array[]): Promise<void> {
    const { header, position } = segment;
    const marker = this.#owesMarker ? encodeMarker(header.nonce, position) : null;
    const frames = encodeRecords(header.nonce, position + (marker?.byteLength ?? 0), records);
    const bytes = marker === null ? frames : Buffer.concat([marker, frames]);
    if (bytes.byteLength === 0) return;
    if (position + bytes.byteLength <= segment.length || !(await this.#writePreallocating(segment, bytes)))
      await this.#retryIfDiskFull(() => segment.file.write(bytes, position));
    this.#owesMarker = false;
    segment.position += bytes.byteLength;
    segment.length = Math.max(segment.length, segment.position);
  }

  /**
   * Writes the bytes and preallocates space after them. Returns false, with the bytes still to be written, if nothing
   * can be preallocated.
   */
  async #writePreallocating(segment: OpenSegment, bytes: Uint8Array): Promise<boolean> {
    const end = segment.position + bytes.byteLength;
    const length = Math.min(
      Math.ceil(end / preallocationBytes) * preallocationBytes,
      this.#environment.segmentBytesMax,
    );
    if (this.#preallocationFailed || length <= end) return false;
    const grown = Buffer.alloc(length - segment.position);
    grown.set(bytes);
    try {
      await segment.file.write(grown, segment.position);
    } catch (error) {
      if (!isDiskFull(error)) throw error;
      // Give back the partly preallocated space, which other writers may need.
      await segment.file.truncate(segment.length);
      this.#preallocationFailed = true;
      return false;
    }
    segment.length = length;
    return true;
  }

  /**
   * Retries once after freeing space. Only for work that is safe to repeat: a write at a fixed offset, or the creation
   * of a new file.
   */
  async #retryIfDiskFull<Value>(work: () => Promise<Value>): Promise<Value> {
    try {
      return await work();
    } catch (error) {
      if (!isDiskFull(error) || !(await this.#environment.freeSpace())) throw error;
      return work();
    }
  }

  async #nextSegment(): Promise<void> {
    const { files, dir } = this.#environment;
    const full = this.#segment;
    const { nonce, generation, index } = full.header;
    await full.file.sync();
    await this.#retryIfDiskFull(() =>
      full.file.write(encodeMarker(nonce, full.position, frameTypes.seal), full.position),
    );
    full.position += markerBytes;
    // The seal also serves as the marker.
    this.#owesMarker = false;
    if (full.length > full.position) await full.file.truncate(full.position);
    await full.file.sync();
    this.#segment = await this.#retryIfDiskFull(() => createSegment(files, dir, { generation, index: index + 1 }, []));
    this.#preallocationFailed = false;
    this.#sealedBytes += full.position;
    await full.file.close();
  }

  async #replace(head: Iterable<Uint8Array>): Promise<void> {
    const { files, dir } = this.#environment;
    const old = this.#segment;
    const generation = old.header.generation + 1;
    this.#segment = await this.#retryIfDiskFull(() => createSegment(files, dir, { generation, index: 0 }, head));
    this.#preallocationFailed = false;
    this.#owesMarker = false;
    this.#sealedBytes = 0;
    await old.file.close();
    // The new generation is now authoritative. If a crash interrupts this clean-up, the next open finishes it.
    for (const name of obsoleteNames(await files.list(dir), generation)) await files.remove(join(dir, name));
  }

  async #close(): Promise<void> {
    await this.#running;
    // Write the deferred appends and the marker of the last sync.
    await (this.#running = this.#run());
    this.#cancelGroupWrite?.();
    try {
      if (this.#failure === null) await this.#segment.file.sync();
    } catch (error) {
      this.#failure = diskFailure(error, 'closing the journal in', this.#environment.dir);
    } finally {
      await this.#segment.file.close().finally(() => this.#environment.lock?.release());
    }
  }
}

function framedBytes(records: readonly Uint8Array[]): number {
  return records.reduce((sum, record) => sum + frameHeaderBytes + record.byteLength, 0);
}

/**
 * An exception from a callback is a bug in the caller. It is rethrown asynchronously, so that the remaining callbacks
 * still run.
 */
function invokeCallback(done: Done, failure: Failure | null): void {
  try {
    if (failure === null) done();
    else done(failure);
  } catch (error) {
    setImmediate(() => {
      throw error;
    });
  }
}
