import { deferredMs, isDeferred, returnsFiles } from '../../../shared/domain/created-files.ts';
import { FailureError, fail } from '../../../shared/domain/failure.ts';
import type { ContentHash, JobId, NodeId } from '../../../shared/domain/ids.ts';
import type { Attempt, JobSpec } from '../../../shared/domain/task.ts';
import { tasksPerJobMax } from '../../core/machine/limits.ts';
import type { NodeEvent } from '../../core/node/messages.ts';
import type { AttemptKey } from '../../core/tasks/commands.ts';
import { decidingNumber, type Job, type Task } from '../../core/tasks/job.ts';
import { isLong } from '../../core/tasks/long-jobs.ts';
import type { Clock } from '../../ports/clock.ts';
import type { ContentStore, KeptContents } from '../../ports/content-store.ts';
import type { Logger } from '../../ports/logger.ts';
import { pause } from '../common/backoff.ts';
import { Gate } from '../common/concurrency.ts';
import { EarliestTimer } from '../common/earliest-timer.ts';
import { letGoSoon } from '../common/keeping-times.ts';
import type { Replica } from '../log/replica.ts';
import { attemptNamed, ByAttempt, resultName } from './attempt-numbers.ts';
import { keptResultMsMax } from './kept-results.ts';
import { readOutputList } from './manifest.ts';
import type { Manifests } from './manifests.ts';
import { ResultPlacer, type ResultsJob } from './result-placer.ts';
import { placingWords } from './results-place.ts';
import { filesOf } from './staged-entries.ts';
import {
  remarksMax,
  type RecordedAttempt,
  type ResultList,
  type SubmissionHistory,
  type SubmissionRecords,
} from './submission-records.ts';
import { runsWindows } from './windows-modes.ts';

const placementsAtOnce = 4;
/**
 * Attempts of one job whose results are being placed or wait to be tried again, as while their folder cannot be written to. More are only
 * counted: each of these takes a kilobyte.
 */
const usualInHandMax = 100_000;
const firstRetryMs = 1_000;
const longestRetryMs = 60_000;
/** Between checks whether results on other machines can still come. */
const sweepMs = 15_000;
/** How long an end waits for results that are being written. What is cut off is placed again after the next start. */
const lastPlacementsMs = 3_000;

export interface DeliveryOptions {
  readonly self: NodeId;
  readonly replica: Replica;
  readonly store: ContentStore;
  readonly records: SubmissionRecords;
  readonly manifests: Manifests;
  readonly clock: Clock;
  readonly logger: Logger;
  /** What the store must keep, but for the results of this attempt. */
  readonly keptBesides: (attempt: RecordedAttempt) => Promise<KeptContents>;
  readonly inHandMax?: number;
  readonly isRemoved?: (node: NodeId) => boolean;
  /** Called when what `stateOf` answers may have changed. */
  readonly changed: () => void;
  /** Called when a job is no longer remembered: its kept texts may go. */
  readonly forgotten: (job: JobId) => Promise<void>;
}

export interface DeliveryState {
  readonly delivered: number;
  readonly pending: number;
  readonly folder: string;
  readonly error: string;
  /** What people should know of where results lie, in sentences. */
  readonly remarks: string[];
  /** Large results that wait on their workers until they are fetched. */
  readonly deferred?: {
    readonly tasks: number;
    readonly files: number;
    readonly bytes: number;
    readonly workers: readonly NodeId[];
    readonly expiresAt: number;
  };
}

interface DeferredResult {
  readonly worker: NodeId;
  readonly files: number;
  readonly bytes: number;
  readonly expiresAt: number;
}

interface JobDelivery {
  readonly id: JobId;
  readonly taskCount: number;
  readonly manifest: ContentHash;
  readonly spec: JobSpec;
  record: SubmissionHistory | null;
  /** Attempts that have brought something which does not lie in its folder yet. */
  readonly pending: ByAttempt;
  /** Those of them that ended while this machine was away, and whose results have not arrived yet. */
  readonly elsewhere: ByAttempt;
  /** By attempt; these are not pending until they are fetched. */
  readonly deferred: Map<string, DeferredResult>;
  readonly inHand: Set<string>;
  /** Whether some were turned away because too many were in hand. */
  hasMore: boolean;
  error: string;
  waits: string;
}

/** An attempt that has ended. */
interface Ended {
  readonly index: number;
  /** As `attemptName` says it. */
  readonly name: string;
  readonly failed: boolean;
  /** The document that lists what it brought, where the log names one. */
  readonly list: ContentHash | null;
}

/** Ends of a task after which it has something to bring. */
const deliveredStates = ['succeeded', 'failed', 'timed-out'] as const;
export const isBrought = ({ state }: Task): boolean => deliveredStates.some((each) => each === state);

const summaryOf = (results: readonly DeferredResult[]): NonNullable<DeliveryState['deferred']> => ({
  tasks: results.length,
  files: results.reduce((sum, { files }) => sum + files, 0),
  bytes: results.reduce((sum, { bytes }) => sum + bytes, 0),
  workers: [...new Set(results.map(({ worker }) => worker))],
  expiresAt: results.reduce((first, { expiresAt }) => Math.min(first, expiresAt), Infinity),
});

const hasRecord = (delivery: JobDelivery): delivery is JobDelivery & ResultsJob => delivery.record !== null;

/**
 * Puts the outputs of this machine's own jobs into their folder once the end of the task stands in the log, each exactly
 * as stored, and again after a restart for whatever is not noted as placed. What a failed task left goes to a folder that
 * says so.
 */
export class Delivery {
  readonly #options: DeliveryOptions;
  readonly #jobs = new Map<JobId, Promise<JobDelivery>>();
  readonly #states = new Map<JobId, JobDelivery>();
  readonly #gate = new Gate(placementsAtOnce);
  readonly #placer: ResultPlacer;
  readonly #inHandMax: number;
  readonly #stopping = new AbortController();
  readonly #underWay = new Set<Promise<void>>();
  /** Jobs that a snapshot left as they were need not be scanned again. */
  readonly #scanned = new WeakSet<Job>();
  readonly #sweep: EarliestTimer;
  #unsubscribe: (() => void) | null = null;

  constructor(options: DeliveryOptions) {
    this.#options = options;
    this.#sweep = new EarliestTimer(options.clock, () => this.#rerunLost());
    this.#inHandMax = options.inHandMax ?? usualInHandMax;
    this.#placer = new ResultPlacer(options.store, options.records, options.manifests);
  }

  start(): void {
    this.#unsubscribe = this.#options.replica.onJobEvent((event) => this.#heard(event));
    this.#scan();
  }

  /** No more results begin to be placed; those that have begun are finished and noted, unless they take long. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    this.#sweep.stop();
    this.#unsubscribe?.();
    const patience = new AbortController();
    const { clock, logger } = this.#options;
    void Promise.all(this.#underWay).then(() => patience.abort());
    if (await pause(clock, lastPlacementsMs, patience.signal))
      logger.warn('stopped while results were being placed', { waitedMs: lastPlacementsMs });
  }

  /** Null for jobs that bring back no files, or have created none so far, and for those of other machines. */
  stateOf(job: JobId): DeliveryState | null {
    const state = this.#states.get(job);
    if (state === undefined) return null;
    const { spec, record, pending, deferred } = state;
    const delivered = record?.delivered.size ?? 0;
    const error = state.error === '' ? state.waits : state.error;
    if (spec.createdFiles === true && delivered + pending.size + deferred.size === 0 && error === '') return null;
    return {
      delivered,
      pending: pending.size,
      folder: record?.folder ?? '',
      error,
      remarks: (record?.remarks ?? []).slice(0, remarksMax),
      ...(deferred.size === 0 ? {} : { deferred: summaryOf([...deferred.values()]) }),
    };
  }

  /** A worker has agreed to send its deferred results of a job. Returns how many tasks they are of. */
  expect(job: JobId, worker: NodeId): number {
    const delivery = this.#states.get(job);
    if (delivery === undefined) return 0;
    const names = [...delivery.deferred].flatMap(([name, result]) => (result.worker === worker ? name : []));
    for (const name of names) {
      delivery.deferred.delete(name);
      this.#await(delivery, name);
    }
    this.#options.changed();
    return names.length;
  }

  /** Whether results of an attempt are here and not in their folder yet. */
  isPending(job: JobId, name: string): boolean {
    return this.#states.get(job)?.pending.has(name) === true;
  }

  /** The folder in that of the job in which the results of an attempt lie; null where they lie in that itself. */
  ownFolder(...wanted: Parameters<ResultPlacer['ownFolder']>): Promise<string | null> {
    return this.#placer.ownFolder(...wanted);
  }

  /** Says why results of a job are not taken in yet; empty once they are. */
  waits(job: JobId, reason: string): void {
    const state = this.#states.get(job);
    if (state === undefined || state.waits === reason) return;
    state.waits = reason;
    this.#options.changed();
  }

  /** The results of an attempt have arrived, possibly long after it ended. */
  received({ job, index }: AttemptKey): void {
    const task = this.#options.replica.state().tasks.task(job, index);
    if (task !== null) this.#begin(task);
  }

  /** Finished tasks whose results are still on other machines. */
  *awaited(job: JobId): Generator<Task, undefined> {
    for (const name of this.#states.get(job)?.elsewhere.names() ?? []) {
      const task = this.#endedAs(job, name);
      if (task !== null) yield task;
    }
  }

  /** Runs tasks again whose results can no longer come: their machine was removed, or has dropped them by now. */
  #rerunLost(): void {
    const { replica, clock, isRemoved, changed } = this.#options;
    const isLost = ({ node, endedAt }: Attempt): boolean =>
      isRemoved?.(node) === true || clock.wall() - (endedAt ?? 0) > keptResultMsMax;
    for (const delivery of this.#states.values()) {
      if (delivery.elsewhere.size === 0) continue;
      this.#sweep.within(sweepMs);
      const { id: job } = delivery;
      const indices = [...this.awaited(job)].flatMap(({ index, attempts }) =>
        attempts.slice(-1).some(isLost) ? index : [],
      );
      if (indices.length === 0) continue;
      const { once, messages } = replica.state().tasks.job(job)?.spec ?? {};
      if (once === true || messages !== undefined)
        delivery.error = 'Some results were lost with the machine that made them.';
      else void replica.propose({ type: 'tasks-retried', job, indices: indices.slice(0, tasksPerJobMax), by: 'Skein' });
      changed();
    }
  }

  /** The results of tasks that were reopened are no longer expected. */
  #dropOutdated(job: JobId): void {
    const delivery = this.#states.get(job);
    for (const name of [...(delivery?.elsewhere.names() ?? []), ...(delivery?.deferred.keys() ?? [])]) {
      if (this.#endedAs(job, name) !== null) continue;
      delivery?.deferred.delete(name);
      delivery?.elsewhere.delete(name);
      delivery?.pending.delete(name);
    }
  }

  #heard(event: NodeEvent): void {
    if (event.type === 'state-replaced') this.#scan();
    if (event.type !== 'applied') return;
    const { replica, self } = this.#options;
    if (event.request?.command.type === 'tasks-retried') this.#dropOutdated(event.request.command.job);
    for (const change of event.events) {
      if (change.type === 'attempt-ended' && change.submitter === self) {
        this.waits(change.key.job, '');
        const task = replica.state().tasks.task(change.key.job, change.key.index);
        if (task !== null) this.#begin(task);
      }
      if (change.type === 'job-submitted' && change.submitter === self) void this.#jobOf(change.job);
      if (change.type === 'job-removed') {
        this.#forget(change.job).catch((error: unknown) =>
          this.#options.logger.warn('a removed job left files behind', { job: change.job, reason: String(error) }),
        );
      }
    }
  }

  /** Whatever succeeded while this machine was away, or before it stopped. */
  #scan(): void {
    const { replica, self } = this.#options;
    for (const job of replica.state().tasks.jobs()) {
      if (job.submitter !== self || !returnsFiles(job.spec) || this.#scanned.has(job)) continue;
      this.#scanned.add(job);
      this.#dropOutdated(job.id);
      const opening = this.#jobOf(job.id);
      if (isLong(job)) void opening?.then((delivery) => this.#resume(delivery, job));
      else
        for (const state of deliveredStates)
          for (const task of replica.state().tasks.tasksPage(job.id, 0, job.taskCount, state).tasks) this.#begin(task);
    }
  }

  /** The tasks of a long job are only unpacked, block by block, if the record cannot have all their results. */
  #resume(delivery: JobDelivery, { id, counts, extraAttempts }: Job): void {
    const { received, delivered } = delivery.record ?? {};
    if (received === undefined) return;
    if (received.size < counts.succeeded + counts.failed + counts['timed-out'] + extraAttempts)
      for (const portion of this.#options.replica.state().tasks.begunTasks(id))
        for (const task of portion.tasks())
          if (task.state === 'succeeded' && !received.has(resultName(task))) this.#await(delivery, resultName(task));
    if (received.size === delivered?.size) return;
    for (const name of received.names())
      if (delivered?.has(name) === false && this.#endedAs(delivery.id, name) !== null) delivery.pending.set(name);
    this.#goOn(delivery);
  }

  /** Begins with attempts that were too many to be in hand at once. */
  #goOn(delivery: JobDelivery): void {
    let room = this.#inHandMax - delivery.inHand.size;
    delivery.hasMore = false;
    for (const name of delivery.pending.names()) {
      if (delivery.inHand.has(name) || delivery.elsewhere.has(name)) continue;
      if (room-- <= 0) {
        delivery.hasMore = true;
        return;
      }
      const task = this.#endedAs(delivery.id, name);
      if (task === null) delivery.pending.delete(name);
      else this.#begin(task);
    }
  }

  /** The task whose latest attempt this is, if that has ended and may have brought something. */
  #endedAs(job: JobId, name: string): Task | null {
    const { index, number } = attemptNamed(name);
    const task = this.#options.replica.state().tasks.task(job, index);
    return task !== null && decidingNumber(task) === number && isBrought(task) ? task : null;
  }

  #begin(task: Task): void {
    if (!isBrought(task)) return;
    const delivering = this.#deliver(task.job, resultName(task), task).catch((error: unknown) => {
      this.#options.logger.error('a delivery failed in a way that was not foreseen', {
        job: task.job,
        index: task.index,
        reason: String(error),
      });
    });
    this.#underWay.add(delivering);
    void delivering.then(() => this.#underWay.delete(delivering));
  }

  async #deliver(jobId: JobId, name: string, task: Task): Promise<void> {
    const { replica, records } = this.#options;
    const job = replica.state().tasks.job(jobId);
    const opening = this.#jobOf(jobId);
    if (job === null || opening === null) return;
    // Known at once, so that whoever waits for the job waits for its results.
    const list = task.outputs?.manifest ?? null;
    const isExpected = list !== null || (isLong(job) && task.state === 'succeeded');
    if (!isExpected && task.state === 'succeeded' && job.spec.createdFiles === true) return;
    if (isExpected || records.isWaiting(job.manifest, name)) this.#states.get(jobId)?.pending.set(name);
    const delivery = await opening;
    const { pending, inHand, record } = delivery;
    const isReceived = (): boolean => record?.received.has(name) === true;
    const isHere = isReceived() || (isExpected && record === null) || (await this.#isInStore(list)) || isReceived();
    const isAwaited = delivery.elsewhere.has(name);
    delivery.elsewhere.delete(name);
    delivery.deferred.delete(name);
    if ((!isExpected && !isHere) || record?.delivered.has(name) === true) return pending.delete(name);
    if (!isHere && !isAwaited && isDeferred(job.spec, task.outputs)) return this.#defer(delivery, name, task);
    if (!isHere) return this.#await(delivery, name);
    pending.set(name);
    if (inHand.has(name)) return;
    if (inHand.size >= this.#inHandMax) {
      delivery.hasMore = true;
      return;
    }
    inHand.add(name);
    await this.#bring(delivery, { index: task.index, name, failed: task.state !== 'succeeded', list });
    inHand.delete(name);
    if (delivery.hasMore && inHand.size < this.#inHandMax / 2 && this.#isWanted(delivery)) this.#goOn(delivery);
  }

  /** Tries until the results lie in their folder, or nobody wants them any more. */
  async #bring(delivery: JobDelivery, task: Ended): Promise<void> {
    const { records, store, changed, clock, logger } = this.#options;
    const { id, manifest } = delivery;
    let waitMs = firstRetryMs;
    while (this.#isWanted(delivery)) {
      try {
        const list = (await records.listOf(manifest, task.name)) ?? task.list;
        const contents = await this.#gate.run(async () =>
          this.#stopping.signal.aborted ? null : this.#place(delivery, { ...task, list }),
        );
        if (contents === null) return;
        await records.noteDelivered(manifest, task.name);
        store.placed(contents);
        await letGoSoon(store, contents);
        delivery.pending.delete(task.name);
        delivery.error = '';
        changed();
        return;
      } catch (error) {
        delivery.error = error instanceof FailureError ? error.failure.message : placingWords(error);
        logger.warn('outputs could not be placed', { job: id, index: task.index, reason: delivery.error });
        changed();
      }
      await pause(clock, waitMs, this.#stopping.signal);
      waitMs = Math.min(2 * waitMs, longestRetryMs);
    }
  }

  #isWanted({ id }: JobDelivery): boolean {
    return !this.#stopping.signal.aborted && this.#states.has(id);
  }

  #await({ pending, elsewhere }: JobDelivery, name: string): void {
    pending.set(name);
    elsewhere.set(name);
    this.#sweep.within(sweepMs);
  }

  #defer({ pending, deferred }: JobDelivery, name: string, { attempts, outputs }: Task): void {
    const attempt = attempts.at(-1);
    pending.delete(name);
    if (attempt !== undefined)
      deferred.set(name, {
        worker: attempt.node,
        files: outputs?.fileCount ?? 0,
        bytes: outputs?.bytes ?? 0,
        expiresAt: (attempt.endedAt ?? 0) + deferredMs,
      });
    this.#options.changed();
  }

  /** Results may be here without being on record: early versions kept none. */
  async #isInStore(list: ContentHash | null): Promise<boolean> {
    const { store } = this.#options;
    if (list === null || !(await store.has(list))) return false;
    return (await store.missing(filesOf(await readOutputList(store, list)).map(({ hash }) => hash))).size === 0;
  }

  async #place(
    delivery: JobDelivery,
    { list, ...task }: Pick<Ended, 'index' | 'name' | 'failed'> & { readonly list: ResultList | null },
  ): Promise<readonly ContentHash[]> {
    const { record, manifest } = delivery;
    if (record === null || list === null)
      throw new FailureError(
        fail('not-found', 'The record of where the outputs go is lost; they stay in the content store.').failure,
      );
    const { contents, remarks } = await this.#placer.place(
      { ...delivery, record },
      {
        ...task,
        list,
        isFromWindows: this.#ranOnWindows(delivery.id, task),
        kept: () => this.#options.keptBesides({ manifest, name: task.name }),
      },
      [...this.#states.values()].filter(hasRecord),
    );
    await this.#options.records.noteRemarks(manifest, remarks);
    return contents;
  }

  #ranOnWindows(job: JobId, { index, name }: Pick<Ended, 'index' | 'name'>): boolean {
    const state = this.#options.replica.state();
    const attempt = state.tasks.task(job, index)?.attempts.find(({ number }) => number === attemptNamed(name).number);
    return attempt !== undefined && runsWindows(state, attempt.node);
  }

  #jobOf(jobId: JobId): Promise<JobDelivery> | null {
    const known = this.#jobs.get(jobId);
    const job = this.#options.replica.state().tasks.job(jobId);
    if (known !== undefined) return known;
    if (job === null || !returnsFiles(job.spec)) return null;
    const delivery: JobDelivery = {
      id: jobId,
      taskCount: job.taskCount,
      manifest: job.manifest,
      spec: job.spec,
      record: null,
      pending: new ByAttempt(),
      elsewhere: new ByAttempt(),
      deferred: new Map(),
      inHand: new Set(),
      hasMore: false,
      error: '',
      waits: '',
    };
    this.#states.set(jobId, delivery);
    const { records } = this.#options;
    const opening = (async () => {
      const known = await records.read(job.manifest).catch(() => null);
      delivery.record = known;
      this.#options.changed();
      return delivery;
    })();
    this.#jobs.set(jobId, opening);
    return opening;
  }

  async #forget(job: JobId): Promise<void> {
    const state = this.#states.get(job);
    this.#jobs.delete(job);
    this.#states.delete(job);
    await this.#options.forgotten(job);
    if (state !== undefined) await this.#options.records.forget(state.manifest);
  }
}
