/**
 * A job with large inputs starts before they have all been read. Its manifest lists them as unread, and each task's
 * files follow in a signed part of the manifest. This file produces those parts on the submitter: when a worker asks
 * for one, in a background copy, or as a cut yields pieces.
 */
import { assert } from '../../../../../shared/assert.ts';
import { byteAmount } from '../../../../../shared/domain/byte-sizes.ts';
import { FailureError, unwrapResult, failureError } from '../../../../../shared/domain/failure.ts';
import type { ContentHash } from '../../../../../shared/domain/ids.ts';
import type { StagedFile } from '../../../../../shared/domain/task.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { SignedPart } from '../../../../formats/fields.ts';
import type { JobSources, SourceFile } from '../../../../formats/job-inputs.ts';
import { isSameList, stagedFile } from '../../../../formats/staged-entries.ts';
import type { Clock } from '../../../../ports/clock.ts';
import type { BlobPin, ContentStore, StagingOptions } from '../../../../ports/content-store.ts';
import type { Signer } from '../../../../swarm/signature.ts';
import { pause } from '../../../common/backoff.ts';
import { forEachConcurrently, KeyedLimiter, KeyedMutex, unlessAborted } from '../../../common/concurrency.ts';
import { EarliestTimer } from '../../../common/earliest-timer.ts';
import {
  findSource,
  findUnchangedSource,
  firstUnavailable,
  referenceSource,
  UnreadableInputError,
} from '../../../files/inputs/source-files.ts';
import { signPart, type JobWithParts } from '../../../files/manifests/manifest-parts.ts';
import { filesOfPart } from '../../../files/manifests/part-store.ts';
import { waitForEntriesToSettle } from '../../../files/manifests/store-entries.ts';
import { splitFileOf } from '../../../files/pieces/file-format.ts';
import type { Pieces } from '../../../files/pieces/pieces.ts';
import type { SubmissionRecords } from '../../../files/results/records/submission-records.ts';
import type { Replica } from '../../../replica/replica.ts';
import type { AbsentInputs } from '../../inputs/absent-inputs.ts';

const diskPollMs = 500;
/** A worker may ask for its inputs this long before its attempt appears in this machine's log. */
const releaseDelayMs = 500;
/** More reads at once make a hard disk seek, and delay the first task. */
const concurrentReads = 3;
/**
 * A piece is extracted once the disk has this many times its size free: for the piece, for a task that uses it here,
 * and for results.
 */
const freeSpacePerPiece = 4;

export interface InputReaderOptions {
  readonly signer: Signer;
  readonly replica: Pick<Replica, 'state' | 'onJobEvent'>;
  readonly store: ContentStore;
  readonly records: SubmissionRecords;
  readonly pieces: Pick<Pieces, 'extract'>;
  readonly absentInputs: Pick<AbsentInputs, 'holdJob'>;
  readonly clock: Clock;
  /** Whether the disk has space for so many more bytes. */
  readonly hasSpaceFor: (bytes: number) => Promise<boolean>;
}

/** A task's index, or null for the shared inputs. */
type PartIndex = number | null;

interface OpenJob extends JobWithParts {
  sources: Promise<JobSources | undefined>;
  readonly stop: AbortController;
  /** The files read so far by path, so that all tasks get the same version of a file. */
  readonly versions: Map<string, StagedFile>;
  /** The tasks that get each file, by path. Only built once a file has been touched. */
  readers?: ReadonlyMap<string, readonly { readonly task: number }[]>;
  /** Protects each task's blobs from deletion until the task has started. */
  readonly pins: Map<PartIndex, { readonly pin: BlobPin; readonly since: number }>;
  /** Set while `copyAll` runs. */
  copying: Pick<StagingOptions, 'progress' | 'onUnstableFile'> | null;
  bytesToCopy: number;
}

/** Reads the unread inputs of this machine's jobs and signs their parts of the manifest, first for tasks that wait. */
export class InputReader {
  readonly #options: InputReaderOptions;
  readonly #jobs = new Map<ContentHash, OpenJob>();
  /**
   * For each job whose files are being cut, a promise per task. It resolves when the task's part is published or the
   * cut ends.
   */
  readonly #cuts = new Map<ContentHash, Map<number, PromiseWithResolvers<void>>>();
  readonly #locks = new KeyedMutex();
  readonly #reads = new KeyedLimiter(concurrentReads);
  /** The reads that workers are waiting for. The background copy gives way to them. */
  readonly #urgentReads = new Set<Promise<unknown>>();
  readonly #timer: EarliestTimer;
  readonly #unsubscribe: () => void;

  constructor(options: InputReaderOptions) {
    this.#options = options;
    this.#timer = new EarliestTimer(options.clock, () => this.#releaseUnused());
    this.#unsubscribe = options.replica.onJobEvent(() => this.#releaseSoon());
  }

  stop(): void {
    this.#unsubscribe();
    this.#timer.stop();
    for (const job of this.#jobs.values()) this.#close(job);
  }

  /** Whether the disk has space for `bytes` besides the copies in progress. */
  hasRoomFor(bytes: number): Promise<boolean> {
    return this.#options.hasSpaceFor([...this.#jobs.values()].reduce((sum, job) => sum + job.bytesToCopy, bytes));
  }

  /** Undefined if all of the job's inputs were copied before it was submitted. */
  async sourcesOf(manifest: ContentHash): Promise<JobSources | undefined> {
    return (await this.#options.records.readSources(manifest)) ?? undefined;
  }

  /** Until the result is disposed, the job's tasks wait for `publish`. */
  duringCut(manifest: ContentHash): Disposable {
    this.#cuts.set(manifest, new Map());
    return {
      [Symbol.dispose]: () => {
        for (const { resolve } of this.#cuts.get(manifest)?.values() ?? []) resolve();
        this.#cuts.delete(manifest);
      },
    };
  }

  /** Gives a task its piece. Without one, the task is surplus. Throws on disk errors. */
  async publish(manifest: ContentHash, task: number, piece: StagedFile | undefined): Promise<void> {
    const { records, signer } = this.#options;
    await records.parts.put(manifest, signPart(signer, manifest, task, piece === undefined ? [] : [piece]));
    this.#publicationOf(manifest, task)?.resolve();
  }

  /** Makes inputs ready to be fetched, and returns their part. Throws an UnreadableInputError if the files are to blame. */
  async read(job: JobWithParts, task: PartIndex): Promise<SignedPart | null> {
    const { isCut = false, isPredicted = false } = (await this.#open(job).sources) ?? {};
    if (task === null || !(isCut || isPredicted)) return this.#read(job, task);

    await this.#publicationOf(job.manifest, task)?.promise;
    const isAbandoned = isPredicted || (await this.#wasCutInterrupted(job.manifest, task));
    const part = isAbandoned ? null : await this.#options.records.parts.get(job.manifest, task);
    if (part === null) throw new UnreadableInputError(msg('split.notScanned'), false);
    return part;
  }

  /**
   * Whether the cut of a task's file never finished. Its pieces are then not worth running, since their results cannot
   * be joined.
   */
  async #wasCutInterrupted(manifest: ContentHash, task: number): Promise<boolean> {
    if (this.#cuts.has(manifest)) return false;
    return splitFileOf((await this.#options.records.read(manifest))?.splits, task)?.isBeingCut === true;
  }

  #publicationOf(manifest: ContentHash, task: number): PromiseWithResolvers<void> | undefined {
    const tasks = this.#cuts.get(manifest);
    if (tasks?.has(task) === false) tasks.set(task, Promise.withResolvers());
    return tasks?.get(task);
  }

  async #read(partedJob: JobWithParts, task: PartIndex): Promise<SignedPart | null> {
    const { store, clock, absentInputs } = this.#options;
    const job = this.#open(partedJob);
    const pin = store.hold();
    const reading = this.#reads.run(job.manifest, () => this.#readPart(job, task, pin));
    this.#urgentReads.add(reading);
    try {
      const part = await reading;
      job.stop.signal.throwIfAborted();
      job.pins.get(task)?.pin.release();
      job.pins.set(task, { pin, since: clock.now() });
      this.#releaseSoon();
      return part;
    } catch (error) {
      pin.release();
      if (job.stop.signal.aborted) return null;
      if (!(error instanceof FailureError)) throw error;
      const missing = await firstUnavailable(await sourcesFor(job, task), store.statReader);
      if (missing === null)
        throw error instanceof UnreadableInputError ? error : new UnreadableInputError(error.failure.message, false);
      throw await absentInputs.holdJob(job, { task, source: missing });
    } finally {
      this.#urgentReads.delete(reading);
    }
  }

  /** Resolves once all inputs are copied and recorded, or the job is cancelled. Throws a FailureError. */
  async copyAll(
    partedJob: JobWithParts,
    { signal, ...copying }: Pick<StagingOptions, 'progress' | 'onUnstableFile'> & { readonly signal: AbortSignal },
  ): Promise<void> {
    const { store } = this.#options;
    const job = this.#open(partedJob);
    job.copying = copying;
    try {
      const { tasks = [] } = (await job.sources) ?? {};
      const sizes = tasks.map((files) => files.reduce((sum, { bytes }) => sum + bytes, 0));
      const uncopiedBytesByPath = new Map(
        tasks.flat().map(({ path, bytes }) => [path, job.versions.has(path) ? 0 : bytes]),
      );
      job.bytesToCopy = [...uncopiedBytesByPath.values()].reduce((sum, bytes) => sum + bytes, 0);

      // Large tasks tend to start first.
      const order = [...sizes.entries()].filter(([, bytes]) => bytes > 0).sort(([, one], [, other]) => other - one);
      const copy = async ([task, bytes]: [number, number]): Promise<void> => {
        await Promise.allSettled(this.#urgentReads);
        signal.throwIfAborted();
        const hold = store.hold();
        const part = await this.#readPart(job, task, hold).finally(() => hold.release());
        if (part === null || (await store.missing(filesOfPart(part).map(({ hash }) => hash))).size > 0)
          throw failureError('disk-full', msg('submit.copyDoesNotFit', { size: byteAmount(bytes) }));
      };
      await unlessAborted(forEachConcurrently(order, concurrentReads - 1, copy), signal);
    } catch (error) {
      if (this.#options.replica.state().tasks.job(job.id)?.state === 'cancelled') return;
      throw signal.aborted ? failureError('cancelled', msg('disk.readingCancelled')) : error;
    } finally {
      job.copying = null;
      job.bytesToCopy = 0;
      this.#releaseSoon();
    }
  }

  #readPart(job: OpenJob, task: PartIndex, hold: BlobPin): Promise<SignedPart | null> {
    const { store, records, signer } = this.#options;
    const options = { hold, signal: job.stop.signal };
    return this.#locks.run(`${job.id}.${task}`, async () => {
      const sources = await sourcesFor(job, task);
      if (task === null) {
        for (const source of sources) await referenceSource(source, store, options);
        return null;
      }
      const storedPart = await records.parts.get(job.manifest, task);
      if (sources.length === 0) return storedPart;

      const signedFiles = storedPart === null ? [] : filesOfPart(storedPart);
      const files: StagedFile[] = [];
      for (const [position, source] of sources.entries()) {
        const read = (): Promise<StagedFile> => this.#readFile(job, source, signedFiles[position], options);
        files.push(await this.#locks.run(`${job.id}/${source.absolute}`, read));
      }
      if (isSameList(files, signedFiles)) return storedPart;

      const part = signPart(signer, job.manifest, task, files);
      await records.parts.put(job.manifest, part);
      return part;
    });
  }

  /**
   * Makes one input available as a blob: extracts a piece, references the file in place, or copies it. `signed` is the
   * version that the task's part already promises, if it has one.
   */
  async #readFile(
    job: OpenJob,
    source: SourceFile,
    signed: StagedFile | undefined,
    options: { readonly hold: BlobPin; readonly signal: AbortSignal },
  ): Promise<StagedFile> {
    const { store, hasSpaceFor, pieces, clock } = this.#options;
    const { piece } = source;
    const earlierVersion = signed ?? (piece === undefined ? job.versions.get(source.path) : undefined);
    options.signal.throwIfAborted();
    if (earlierVersion !== undefined) {
      options.hold.keep([earlierVersion.hash]);
      if (await store.has(earlierVersion.hash)) return earlierVersion;
    }

    const { copy } = (await job.sources) ?? {};
    if (piece !== undefined && piece.type !== 'range') {
      // Waiting for space helps only while some task's inputs are pinned, since those will be released.
      const hasTaskPins = (): boolean => job.pins.size > (job.pins.has(null) ? 1 : 0);
      while (hasTaskPins() && !(await hasSpaceFor(freeSpacePerPiece * piece.bytes)))
        await pause(clock, diskPollMs, options.signal);
      const file = await findUnchangedSource(source, store, options);
      const stored = await pieces
        .extract(file, piece, options)
        .finally(() => findUnchangedSource(source, store, options));
      return stagedFile(source, stored);
    }

    const readsInPlace =
      earlierVersion !== undefined ||
      copy === 'never' ||
      (copy === 'if-room' && !(await hasSpaceFor(2 * source.bytes)));
    if (readsInPlace) {
      const current =
        earlierVersion === undefined && piece === undefined ? await this.#withCurrentTime(job, source) : source;
      const stored = await referenceSource({ ...current, hash: earlierVersion?.hash ?? current.hash }, store, options);
      const referenced = earlierVersion ?? stagedFile(current, stored);
      if (copy === 'never' && piece === undefined) job.versions.set(source.path, referenced);
      return referenced;
    }

    const file = await findSource(source, store.statReader);
    const [stored] = unwrapResult(await store.stage([file], { ...options, ...job.copying }));
    assert(stored !== undefined, 'a staged file has a blob');
    job.versions.set(source.path, stagedFile(file, stored));
    job.bytesToCopy = Math.max(0, job.bytesToCopy - source.bytes);
    return stagedFile(file, stored);
  }

  /**
   * Accepts a newer modification time for a file that no task has got yet, unless the file is still being written. Its
   * size must still match.
   */
  async #withCurrentTime(job: OpenJob, source: SourceFile): Promise<SourceFile> {
    const { store, records } = this.#options;
    const file = await findSource(source, store.statReader);
    if (file.modifiedMs === source.modifiedMs) return source;
    // Another task may have got the file before a restart.
    const { tasks = [] } = (await job.sources) ?? {};
    job.readers ??= Map.groupBy(
      tasks.flatMap((files, task) => files.map(({ path }) => ({ path, task }))),
      ({ path }) => path,
    );
    for (const { task } of job.readers.get(source.path) ?? []) {
      const part = await records.parts.get(job.manifest, task);
      if (part !== null) return { ...source, hash: filesOfPart(part).find(({ path }) => path === source.path)?.hash };
    }
    let { modifiedMs } = file;
    await waitForEntriesToSettle([file], store.statReader, () => {
      modifiedMs = source.modifiedMs;
    });
    return { ...source, modifiedMs };
  }

  #open({ id, submitter, manifest }: JobWithParts): OpenJob {
    const job = this.#jobs.get(manifest) ?? {
      id,
      submitter,
      manifest,
      sources: this.sourcesOf(manifest),
      stop: new AbortController(),
      versions: new Map(),
      pins: new Map(),
      copying: null,
      bytesToCopy: 0,
    };
    this.#jobs.set(manifest, job);
    this.#releaseSoon();
    return job;
  }

  #releaseSoon(): void {
    if (this.#jobs.size > 0) this.#timer.within(releaseDelayMs);
  }

  #releaseUnused(): void {
    const { replica, clock } = this.#options;
    const { tasks } = replica.state();
    for (const job of this.#jobs.values()) {
      const loggedJob = tasks.job(job.id);
      // Only cancellation stops a copy that is in progress.
      const isOver = job.copying === null ? loggedJob?.endedAt !== null : loggedJob?.state === 'cancelled';
      if (isOver) this.#close(job);
      for (const [task, { pin, since }] of job.pins) {
        const isWaiting =
          task === null ||
          tasks.task(job.id, task)?.attempts.some(({ state }) => state === 'assigned' || state === 'fetching') === true;
        const isNew = clock.now() - since < releaseDelayMs;
        if (isNew) this.#releaseSoon();
        if (isWaiting || isNew) continue;
        pin.release();
        job.pins.delete(task);
      }
    }
  }

  #close({ manifest, stop, pins }: OpenJob): void {
    stop.abort();
    for (const { pin } of pins.values()) pin.release();
    pins.clear();
    this.#jobs.delete(manifest);
  }
}

async function sourcesFor(job: OpenJob, task: PartIndex): Promise<readonly SourceFile[]> {
  const sources = await job.sources;
  return (task === null ? sources?.shared : sources?.tasks[task]) ?? [];
}
