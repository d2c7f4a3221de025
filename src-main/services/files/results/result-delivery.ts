import type { JobSource } from '../../../../shared/contract/job-views.ts';
import type { JobId, NodeId } from '../../../../shared/domain/ids.ts';
import type { TaskRange } from '../../../../shared/domain/task-activity.ts';
import type { Text } from '../../../../shared/language/message.ts';
import { pendingStates, type ResultState } from '../../../core/delivery/result-states.ts';
import type { AttemptKey } from '../../../core/tasks/commands.ts';
import type { Job, Task } from '../../../core/tasks/job.ts';
import type { SubmissionRecord } from '../../../formats/job-records.ts';
import { resolveExisting } from '../paths/real-path.ts';
import { decidingAttemptName } from './records/attempt-names.ts';
import type { DeliveryIo } from './delivery-io.ts';
import { DeliveryLoop, type DeliveryLoopOptions } from './delivery-loop.ts';
import { describeDelivery, describeFolderWait, expiryOfDeferred, type ResultDeliveryState } from './delivery-view.ts';
import type { FolderChanges } from './folder-changes.ts';
import { hasRecord, isForgotten, tasksWithResultsIn, type DeliveryProblem, type OwnJob } from './own-job.ts';
import type { ResultPlacer } from './placing/result-placer.ts';

export interface ResultDeliveryOptions extends DeliveryLoopOptions {
  /** Called when `skein apply` has turned a failed job into a success. */
  readonly finishedByApply?: (job: JobId) => Promise<void>;
}

/**
 * What other services use to ask how far the results of this machine's jobs have got, and to act on them.
 * `DeliveryLoop` does the delivering.
 */
export class ResultDelivery {
  readonly #options: ResultDeliveryOptions;
  readonly #loop: DeliveryLoop;
  readonly #jobs: ReadonlyMap<JobId, OwnJob>;
  readonly #io: DeliveryIo;

  constructor(options: ResultDeliveryOptions) {
    this.#options = options;
    this.#loop = new DeliveryLoop(options);
    this.#jobs = this.#loop.jobs;
    this.#io = this.#loop.io;
  }

  start(): void {
    this.#loop.start();
  }

  /** See `DeliveryLoop.stop`. */
  stop(): Promise<void> {
    return this.#loop.stop();
  }

  /** Returns null for other machines' jobs, and for jobs that return no files or have created none so far. */
  stateOf(id: JobId): ResultDeliveryState | null {
    const job = this.#jobs.get(id);
    if (job === undefined) return null;
    return describeDelivery(job, [...this.#tasksIn(id, 'deferred')], this.#tasks);
  }

  /** Why a job or its results wait for their folder; null if they do not. */
  reasonOf(id: JobId): DeliveryProblem | null {
    const job = this.#jobs.get(id);
    const loggedJob = this.#tasks.job(id);
    return job === undefined || loggedJob === null ? null : describeFolderWait(job, loggedJob);
  }

  /** The finished jobs that must stay in the log, because their results can still be delivered or fetched. */
  jobsWithUndeliveredResults(): readonly JobId[] {
    const now = this.#options.clock.wall();
    const isOwed = ({ id, stateMachine: { pending, results } }: OwnJob): boolean =>
      pending > results.count('lost') ||
      (results.count('deferred') > 0 &&
        [...this.#tasksIn(id, 'deferred')].some((task) => expiryOfDeferred(task) > now));
    return [...this.#jobs.values()]
      .filter((job) => isOwed(job) && this.#tasks.job(job.id)?.endedAt !== null)
      .map(({ id }) => id);
  }

  /** The jobs whose results can still be delivered, with the tasks concerned. The jobs share `rangesMax` equally. */
  pendingTasks(rangesMax: number): (readonly [JobId, TaskRange[]])[] {
    const jobs = [...this.#jobs.values()].filter(
      ({ stateMachine }) => stateMachine.pending > stateMachine.results.count('lost'),
    );
    return jobs.map(({ id, stateMachine }) => [
      id,
      stateMachine.results.pendingRanges(Math.floor(rangesMax / jobs.length)),
    ]);
  }

  /** Called when a worker has agreed to send its deferred results of a job. Returns the number of tasks they belong to. */
  expectDeferredFrom(id: JobId, worker: NodeId): number {
    const tasks = [...this.#tasksIn(id, 'deferred')].filter(({ attempts }) => attempts.at(-1)?.node === worker);
    for (const task of tasks)
      this.#loop.step(this.#jobs.get(id), { type: 'requested', name: decidingAttemptName(task) });
    this.#options.changed();
    return tasks.length;
  }

  /** How the job's tasks get their files. */
  inputRulesOf(job: JobId): Partial<Pick<SubmissionRecord, 'view' | 'selection' | 'policy' | 'workflowStartedAt'>> {
    return this.#jobs.get(job)?.record ?? {};
  }

  /** The folder and files that a job works on, for the list of jobs. */
  sourceOf(job: JobId): JobSource | undefined {
    return this.#jobs.get(job)?.record?.source;
  }

  /**
   * Whether results of a job are on their way to its folder. Before `start` this is unknown, and the answer is true.
   */
  isDelivering(id: JobId): boolean {
    return !this.#loop.hasStarted || (this.stateOf(id)?.pending ?? 0) > 0;
  }

  /** Whether results of a job are being written, or its changes carried out. Results that wait for something do not count. */
  isWriting(id: JobId): boolean {
    const job = this.#jobs.get(id);
    if (job === undefined) return false;
    const { results } = job.stateMachine;
    if (results.count('locating', 'queued', 'placing') > 0) return true;
    return results.count(...pendingStates) === 0 && this.isDelivering(id);
  }

  /** Carries out the moves and deletions of a job with a lock between its tasks, since the lock's next holder must see them. */
  async settleEndedTasks(id: JobId): Promise<void> {
    const job = this.#jobs.get(id);
    if (job === undefined || !hasRecord(job) || this.#tasks.job(id)?.endedAt !== null) return;
    const { size } = job.record.unsettledTasks;
    if (size === (job.settledTasks ?? 0)) return;
    await this.#io.changes.settleEndedTasks(job);
    job.settledTasks = size;
  }

  /** What the views of a job's tasks need in order to hide the results of its other tasks. Null if its record is lost. */
  async writesOf({ id, manifest }: Pick<Job, 'id' | 'manifest'>) {
    const { records, undo } = this.#options;
    const record = await records.read(manifest);
    if (record === null) return null;
    const log = undo.logOf(id, manifest, await resolveExisting(record.folder));
    return { logs: () => [log], finishWrites: () => this.#io.finishWrites(id) };
  }

  /** The number of tasks whose results are not in their folder yet. */
  undelivered(job: JobId): number {
    const state = this.stateOf(job);
    return (state?.pending ?? 0) + (state?.deferred?.tasks ?? 0);
  }

  /** Applies or undoes a job's changes to its folder. See `FolderChanges.run`. */
  async applyOrUndo(...args: Parameters<FolderChanges['run']>): ReturnType<FolderChanges['run']> {
    const [id, job, { isPreview }] = args;
    const hadFailed = job?.state === 'failed';
    const outcome = await this.#io.changes.run(...args);
    if (isPreview) return outcome;
    if (hadFailed && this.#tasks.job(id)?.state === 'succeeded') await this.#options.finishedByApply?.(id);
    this.#options.delivered?.(id);
    this.#options.changed();
    return outcome;
  }

  undonePaths(...args: Parameters<FolderChanges['undonePaths']>): Promise<ReadonlySet<string>> {
    return this.#io.changes.undonePaths(...args);
  }

  /** The job that has last changed this folder, and has not been undone. */
  latestChangeIn(folder: string): Promise<JobId | null> {
    return this.#io.changes.latestIn(folder);
  }

  /** Gives up the undelivered results of a deleted job. */
  async discard(id: JobId): Promise<void> {
    const job = this.#jobs.get(id);
    if (job === undefined) return;
    this.#loop.step(job, { type: 'job-deleted' });
    job.record ??= await this.#options.records.read(job.manifest);
    if (hasRecord(job)) await this.#io.pieces.discard(job);
  }

  /** Whether an attempt's results are still to be written to their folder. */
  isPending(job: JobId, name: string): boolean {
    return this.#jobs.get(job)?.stateMachine.results.is(name, ...pendingStates) === true;
  }

  /** Whether a task that has succeeded may still fail, because its changes are only carried out when its job is settled. */
  mayStillFail(task: Task): boolean {
    const record = this.#jobs.get(task.job)?.record ?? null;
    if (task.state !== 'succeeded' || record === null) return false;
    const isOpen = record.unsettledTasks.has(task.index) || record.waiting.has(decidingAttemptName(task));
    return isOpen && (this.#tasks.job(task.job)?.endedAt === null || this.isDelivering(task.job));
  }

  /**
   * Returns the subfolder of the job's results folder that holds an attempt's results; null if they are directly in the
   * job's folder.
   */
  taskSubfolder(...args: Parameters<ResultPlacer['taskSubfolder']>): Promise<string | null> {
    return this.#io.placer.taskSubfolder(...args);
  }

  /** The subfolder for the files that a task has written if it is cancelled now; null if they get none, or do not come here. */
  async subfolderIfCancelled(id: JobId, index: number): Promise<string | null> {
    const job = this.#jobs.get(id);
    if (job === undefined || !hasRecord(job) || job.record.splits !== undefined) return null;
    return this.taskSubfolder(job, { index, failed: true, isCancelled: true });
  }

  /** Sets the reason why a job's results cannot be accepted yet; an empty string clears it. */
  setWaitReason(job: JobId, reason: Text): void {
    this.#loop.setWaitReason(job, reason);
  }

  /** Called when an attempt's results have arrived, possibly long after it ended. */
  received(attempt: AttemptKey): void {
    this.#loop.received(attempt);
  }

  /** The indices of the tasks whose results this machine has no record of, and can only get by running them again. */
  forgottenTasks(id: JobId): readonly number[] {
    const job = this.#jobs.get(id);
    if (job === undefined) return [];
    return [...this.#tasksIn(id, 'queued', 'placing', 'unwritable', 'awaited')].flatMap((task) =>
      isForgotten(job, decidingAttemptName(task)) ? task.index : [],
    );
  }

  /** Finished tasks whose results are still on other machines. */
  awaited(id: JobId): Generator<Task, undefined> {
    return this.#tasksIn(id, 'awaited', 'lost');
  }

  get #tasks() {
    return this.#options.replica.state().tasks;
  }

  #tasksIn(id: JobId, ...states: readonly ResultState[]): Generator<Task, undefined> {
    return tasksWithResultsIn(this.#jobs.get(id), this.#tasks, states);
  }
}
