import { defersLargeResults } from '../../../formats/earlier-policy.ts';
import { isDeferred } from '../../../../shared/domain/created-files.ts';
import { FailureError, failureError } from '../../../../shared/domain/failure.ts';
import type { ContentHash, JobId, NodeId } from '../../../../shared/domain/ids.ts';
import type { Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { parseAttemptName } from '../../../core/delivery/attempt-map.ts';
import type { PlacementOutcome, ResultLocation } from '../../../core/delivery/messages.ts';
import { priorityOf, type Task } from '../../../core/tasks/job.ts';
import { filesOf, totalFileBytes } from '../../../formats/staged-entries.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { RetainedBlobs } from '../../../ports/content-store.ts';
import { pause } from '../../common/backoff.ts';
import { ConcurrencyLimiter } from '../../common/concurrency.ts';
import { readFailure } from '../../common/file-failure.ts';
import { expireSoon } from '../../common/retention-periods.ts';
import { succeeds } from '../../common/succeeds.ts';
import { readOutputList } from '../manifests/manifest-codec.ts';
import { runsWindows } from '../manifests/windows-modes.ts';
import { createFolder } from '../writer/create-folder.ts';
import { taskEndedBy, wasCancelled } from './records/attempt-names.ts';
import { absenceOf, freeBytesAt, knownExistingPartOf } from './placing/destination.ts';
import { FolderChanges } from './folder-changes.ts';
import { hasRecord, isExpected, isForgotten, type DeliveryProblem, type OwnJob } from './own-job.ts';
import { PieceResults, type PieceResultsOptions } from './placing/piece-results.ts';
import type { ResultPlacerOptions } from './placing/placing-context.ts';
import { ResultPlacer, type PlacedResults } from './placing/result-placer.ts';
import type { ResultsJob } from './placing/results-job.ts';
import { formatPlacementError } from './placing/results-folder-errors.ts';
import type { RecordedAttempt } from './records/submission-records.ts';

/** How many tasks' large results are written at a time. */
const concurrentPlacementsMax = 4;
/** Small results are limited by latency, not by the disk. With a lower limit, their delivery falls behind short tasks. */
const concurrentSmallPlacementsMax = 64;
const smallResults = { bytes: 64 * 1_024, fileCount: 8 };
const rereadMs = 5_000;
/**
 * A full disk is retried early only if at least this much has been freed. Smaller changes are noise from other
 * programs.
 */
const freedBytesMin = 1_024 ** 2;
const fullDiskCodes: ReadonlySet<unknown> = new Set(['disk-full', 'ENOSPC', 'EDQUOT']);

const hasSmallResults = ({ outputs }: Task): boolean =>
  outputs !== null && outputs.bytes <= smallResults.bytes && outputs.fileCount <= smallResults.fileCount;

type Outcome = PlacementOutcome<DeliveryProblem>;

export interface DeliveryIoOptions extends PieceResultsOptions, ResultPlacerOptions {
  /** Returns the blobs that the store must retain, not counting this attempt's results. */
  readonly retainedBlobsExcept: (attempt: RecordedAttempt) => Promise<RetainedBlobs>;
  /** Called when a write to the home has failed, so that the space reserved for a full disk is released. */
  readonly reportNoSpace?: () => Promise<unknown>;
  readonly clock: Clock;
  readonly changed: () => void;
  readonly folderCreated?: () => void;
}

/**
 * Carries out the effects of the `JobDelivery` state machine: finds results, writes them to their folder, and holds or
 * releases the job. Errors are returned as outcomes for the state machine, and not thrown.
 */
export class DeliveryIo {
  readonly placer: ResultPlacer;
  readonly pieces: PieceResults;
  readonly changes: FolderChanges;
  readonly #options: DeliveryIoOptions;
  readonly #stopping: AbortSignal;
  readonly #placements = new ConcurrencyLimiter(concurrentPlacementsMax);
  readonly #smallPlacements = new ConcurrencyLimiter(concurrentSmallPlacementsMax);
  readonly #freeBytesWhenFull = new WeakMap<OwnJob, number>();
  readonly #writing = new Map<Promise<unknown>, JobId>();
  readonly #reading = new WeakMap<OwnJob, Promise<void>>();

  constructor(options: DeliveryIoOptions, stopping: AbortSignal, onJoined: (task: Task) => void) {
    this.#options = options;
    this.#stopping = stopping;
    this.pieces = new PieceResults(options, onJoined);
    this.placer = new ResultPlacer(options);
    this.changes = new FolderChanges(options, this.placer, (...postponed) => this.#placePostponed(...postponed));
  }

  /**
   * Loads `job.record`. It stays null if the record is lost, and a new one is written when results arrive. An
   * unreadable record is retried until it can be read, because only it says which results have been delivered.
   */
  async findRecord(job: OwnJob): Promise<void> {
    if (job.record !== null) return;
    const reading = this.#reading.get(job) ?? this.#readRecord(job).finally(() => this.#reading.delete(job));
    this.#reading.set(job, reading);
    await reading;
  }

  async #readRecord(job: OwnJob): Promise<void> {
    const { records, replica, clock, logger, changed } = this.#options;
    let reason: Text | undefined;
    do {
      try {
        job.record ??= await records.read(job.manifest);
        break;
      } catch (error) {
        const isAlreadyShown = job.waitReason === reason;
        if (isAlreadyShown) continue;
        reason = readFailure((error as NodeJS.ErrnoException).path ?? job.manifest, error).message;
        job.waitReason = reason;
        logger.warn('could not read the record of a job', { job: job.id, reason });
        changed();
      }
    } while ((await pause(clock, rereadMs, this.#stopping)) && replica.state().tasks.job(job.id) !== null);
    if (job.waitReason === reason) job.waitReason = '';
  }

  async locate(job: OwnJob, name: string): Promise<ResultLocation> {
    await this.findRecord(job);
    if (job.record?.delivered.has(name) === true) return { at: 'folder' };
    const isReceived = (): boolean => job.record?.received.has(name) === true;
    const treatAsMissing = (error: unknown): false => {
      this.#options.logger.warn('could not read stored results', { job: job.id, attempt: name, reason: String(error) });
      return false;
    };
    const isStored =
      isReceived() || (await this.#isInStore(this.#task(job, name)?.outputs?.manifest).catch(treatAsMissing));

    // The task may have been retried, or its results may have arrived, while the store was being read.
    const task = this.#task(job, name);
    if (task === null) return { at: 'nowhere' };
    if (isStored || isReceived()) {
      // Pieces of a split file do not count as backlog, because they are moved out of a home that is short of space.
      const isPiece = job.record?.splits !== undefined;
      return { at: 'home', bytes: isPiece ? 0 : (task.outputs?.bytes ?? 0) };
    }
    if (!isExpected(job, task)) return { at: 'nowhere' };
    // `place` will report that these results are no longer on record.
    if (isForgotten(job, name)) return { at: 'home', bytes: 0 };
    const waitsForFetch = defersLargeResults(job.record) && isDeferred(job.spec, task.outputs);
    return { at: waitsForFetch ? 'worker-until-fetched' : 'worker' };
  }

  async place(job: OwnJob, name: string): Promise<Outcome> {
    await this.findRecord(job);
    const task = this.#task(job, name);
    if (task === null) return { type: 'obsolete' };
    if (!hasRecord(job) || isForgotten(job, name)) return forgottenOutcome(job.id);
    return this.#place(job, task, name).catch((error: unknown) => this.#describeFailure(job, name, error));
  }

  /** Resolves when the placements of a job that are under way have ended. */
  async finishWrites(job: JobId): Promise<void> {
    await Promise.allSettled(this.#writing.keys().filter((writing) => this.#writing.get(writing) === job));
  }

  /** Whether a missing folder is back, or a full disk has gained space. */
  async hasFolderRecovered(job: OwnJob): Promise<boolean> {
    if (job.record === null || (await absenceOf(job.record)) !== null) return false;
    if (job.stateMachine.results.count('no-folder') > 0) return true;
    return (await freeBytesAt(job.record.folder)) >= (this.#freeBytesWhenFull.get(job) ?? Infinity) + freedBytesMin;
  }

  /** Returns whether it succeeded. Ownership is recorded before a hold, and cleared after a release. */
  async changeHold(job: OwnJob, change: 'hold' | 'release' | 'disown-hold'): Promise<boolean> {
    const { replica } = this.#options;
    const held = change === 'hold';
    if (held && job.record?.ownsHold !== true && !(await this.#recordHold(job, true))) return false;
    const loggedJob = replica.state().tasks.job(job.id);
    if (loggedJob !== null && change !== 'disown-hold') {
      const priority = priorityOf(loggedJob) ?? null;
      const answer = await replica.propose({ type: 'job-arranged', job: job.id, by: 'Skein', held, priority });
      if (!answer.ok) return false;
    }
    return held || this.#recordHold(job, false);
  }

  /**
   * A hold that is not recorded would never be released after a restart. So if this fails, the hold waits for the next
   * try.
   */
  async #recordHold({ manifest }: OwnJob, isOwned: boolean): Promise<boolean> {
    const isRecorded = await succeeds(this.#options.records.recordHold(manifest, isOwned));
    if (!isRecorded) await this.#options.reportNoSpace?.();
    return isRecorded;
  }

  async #place(job: OwnJob & ResultsJob, task: Task, name: string): Promise<Outcome> {
    const { records, store, replica, retainedBlobsExcept } = this.#options;
    const { manifest } = job;
    const attempt = { index: task.index, name, failed: task.state !== 'succeeded' };
    if (job.record.splits !== undefined) await this.#prepareFolder(job);
    if (!(await this.pieces.isReady(job, attempt, this.#stopping)))
      return { type: this.#task(job, name) === null ? 'obsolete' : 'joining' };

    const list = (await records.listOf(manifest, name)) ?? task.outputs?.manifest;
    if (list === undefined) return forgottenOutcome(job.id);
    const worker = task.attempts.at(-1)?.node;
    const isFromWindows = worker !== undefined && runsWindows(replica.state(), worker);
    const write = async (): Promise<PlacedResults | null> => {
      if (this.#stopping.aborted || !job.stateMachine.results.is(name, 'placing')) return null;
      await this.#prepareFolder(job);
      const writing = this.placer.place(job, {
        ...attempt,
        list,
        isCancelled: wasCancelled(task, name),
        isFromWindows,
        isForeign: worker !== undefined && this.#isForeign(worker),
        isOnSubmitter: worker === replica.self,
        hadView: worker !== undefined && job.record.view !== undefined && this.#hasView(worker),
        retainedBlobs: () => retainedBlobsExcept({ manifest, name }),
      });
      this.#writing.set(writing, job.id);
      return writing.finally(() => this.#writing.delete(writing));
    };
    const placed = await (hasSmallResults(task) ? this.#smallPlacements : this.#placements).run(write);
    if (placed === null) return { type: 'obsolete' };

    await records.recordRemarks(manifest, placed.remarks);
    // Only a task in a view can write outside the results folder.
    if (job.record.view !== undefined) await records.recordPlaces(manifest, placed.places);
    await records.recordDelivered(manifest, name);
    store.placed(placed.contents);
    if (!attempt.failed) await this.pieces.discard(job, task.index);
    await succeeds(expireSoon(store, placed.contents));
    return { type: 'placed' };
  }

  async #placePostponed(job: ResultsJob, name: string, paths: ReadonlySet<string>): Promise<void> {
    const { records, replica } = this.#options;
    const { manifest } = job;
    const { index } = parseAttemptName(name);
    const list = await records.listOf(manifest, name);
    if (list === null) throw failureError('not-found', msg('results.manifestGone'));
    const worker = replica.state().tasks.task(job.id, index)?.attempts.at(-1)?.node;
    const isFromWindows = worker !== undefined && runsWindows(replica.state(), worker);
    await this.#prepareFolder(job);
    const task = { index, name, failed: false, list, isFromWindows };
    await records.recordRemarks(manifest, await this.placer.placePostponed(job, task, paths));
  }

  #hasView(worker: NodeId): boolean {
    return this.#options.replica.state().inventory.attributesOf(worker)?.hasView === true;
  }

  /** Whether a worker is known to have another system or processor than this machine. */
  #isForeign(worker: NodeId): boolean {
    const { sessions, inventory } = this.#options.replica.state();
    const machine = sessions.ofNode(worker)?.capacity ?? inventory.attributesOf(worker);
    const { os = process.platform, arch = process.arch } = machine ?? {};
    return os !== process.platform || arch !== process.arch;
  }

  /** Creates the results folder if it has never existed. Throws if it has, and is missing now. */
  async #prepareFolder({ manifest, record }: ResultsJob): Promise<void> {
    const absence = await absenceOf(record);
    if (absence !== null) throw new FolderAbsentError(absence);
    if (record.existing === record.folder) return;
    await createFolder(record.folder, record.umask, knownExistingPartOf(record));
    this.#options.folderCreated?.();
    await this.#options.records.recordFolderCreated(manifest);
  }

  async #describeFailure(job: OwnJob & ResultsJob, name: string, error: unknown): Promise<Outcome> {
    const { records, store, logger } = this.#options;
    const bytes = await records
      .listOf(job.manifest, name)
      .then(async (list) => totalFileBytes(await readOutputList(store, list ?? [])))
      .catch(() => 0);
    // A folder that vanishes in the middle of a write causes all kinds of errors.
    const absence = error instanceof FolderAbsentError ? error.problem : await absenceOf(job.record);
    if (absence !== null) return { type: 'no-folder', reason: absence, bytes };
    const failure = error instanceof FailureError ? error.failure : null;
    const reason = failure?.message ?? formatPlacementError(error);
    const code = failure === null ? (error as NodeJS.ErrnoException).code : failure.code;
    const type = fullDiskCodes.has(code) ? 'no-space' : 'unwritable';
    if (job.stateMachine.reasonFor(type) === undefined)
      logger.warn('outputs could not be placed', { job: job.id, attempt: name, reason });
    if (type === 'no-space') this.#freeBytesWhenFull.set(job, await freeBytesAt(job.record.folder));
    return { type, reason: { reason, hint: '' }, bytes };
  }

  #task({ id }: OwnJob, name: string): Task | null {
    return taskEndedBy(this.#options.replica.state().tasks, id, name);
  }

  /** Results may be in the store without a record, because early versions wrote none. */
  async #isInStore(list: ContentHash | undefined): Promise<boolean> {
    const { store } = this.#options;
    if (list === undefined || !(await store.has(list))) return false;
    return (await store.missing(filesOf(await readOutputList(store, list)).map(({ hash }) => hash))).size === 0;
  }
}

class FolderAbsentError extends Error {
  readonly problem: DeliveryProblem;

  constructor(problem: DeliveryProblem) {
    super();
    this.problem = problem;
  }
}

const forgottenOutcome = (job: JobId): Outcome => ({
  type: 'unwritable',
  reason: { reason: msg('results.submissionForgotten', { job }), hint: '' },
  bytes: 0,
});
