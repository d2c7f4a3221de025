import { blobsOfEnvironment } from '../../../../shared/domain/environment.ts';
import { fallbackOnFailure, toFailure, failureError } from '../../../../shared/domain/failure.ts';
import type { JobId, NodeId } from '../../../../shared/domain/ids.ts';
import { finalTaskStates, type JobManifest } from '../../../../shared/domain/task.ts';
import { codeOf } from '../../../../shared/language/message-codes.ts';
import { english, type Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { reasonCharsMax, tasksPerLongJobMax } from '../../../core/machine/limits.ts';
import { toCanonicalJson } from '../../../core/state-machine/canonical-json.ts';
import type { SwarmStateView } from '../../../core/state-machine/state.ts';
import { mayHoldJobFiles, type Job } from '../../../core/tasks/job.ts';
import { whyIneligible } from '../../../core/tasks/placement.ts';
import type { StoredFile } from '../../../ports/content-store.ts';
import { ConcurrencyLimiter } from '../../common/concurrency.ts';
import { EarliestTimer } from '../../common/earliest-timer.ts';
import { noSpaceForCopy, type Replicator, type ReplicatorOptions } from '../../files/copies/replicator.ts';
import { manifestInView } from '../../files/manifests/manifest-in-view.ts';
import type { ManifestParts } from '../../files/manifests/manifest-parts.ts';
import type { ManifestStore } from '../../files/manifests/manifest-store.ts';
import { requests } from '../../../formats/requests.ts';
import { copiedFilesOf, filesOf } from '../../../formats/staged-entries.ts';
import type { BlobExchange } from '../../files/transfer/blob-exchange.ts';
import { noTimeoutMs } from '../../replica/replica.ts';
import type { SchedulingView } from '../assign/scheduling-view.ts';
import { byExpectedUptime } from '../assign/uptime-order.ts';
import { batchBytes, planInputBatches, type InputBatch } from './input-batches.ts';
import type { JobStores } from '../log/job-store.ts';
import { chunksOf } from '../../files/manifests/shared-input-lists.ts';

/** The delay before copying starts. A job that ends sooner is not worth copying. */
const startDelayMs = 50;
/** Up to this size, inputs are copied even while someone waits for the job: that costs next to nothing. */
const undelayedBytesMax = 1_024 ** 2;
const retryMs = { failed: 2_000, evicted: 60_000 };
/** Progress is recorded in the job's log at most this often. */
const reportMs = 1_000;
/** At first, large copies leave a busy processor to the tasks: most jobs end before anyone closes a lid. */
const yielding = { forMs: 45_000, load: 0.6, sampleMs: 100 };
/** How many machines copy a job's inputs. Twice as many do if the inputs fit into one batch. */
const copiesWanted = 2;
/** For how many tasks at a time the list of inputs is requested. */
const parallelRequests = 4;

/** The machines that may hold a copy of a job's inputs: those able to run the job, the most likely to stay on first. */
export function inputReplicaCandidates(
  job: Job,
  view: SchedulingView,
  state: Pick<SwarmStateView, 'ranks' | 'sessions'>,
): readonly NodeId[] {
  if (view.needsSubmitter(job)) return [];
  const eligible = view
    .workers(job)
    .filter(
      (worker) =>
        worker.node !== job.submitter &&
        mayHoldJobFiles(job, worker.node, 'worker') &&
        whyIneligible(job, worker) === null,
    );
  // Machines with a complete copy come first, and those whose copy has failed come last.
  const rankByCopy = (node: NodeId): number => {
    const copy = job.copies.get(node);
    if (copy?.tasks === job.taskCount) return 0;
    return copy?.error ? 2 : 1;
  };
  return eligible
    .map(({ node }) => node)
    .sort(byExpectedUptime(state))
    .sort((left, right) => rankByCopy(left) - rankByCopy(right));
}

/** The connected machines in the order in which to ask them for a job's inputs. */
export function inputSources(job: Job | null, connected: readonly NodeId[]): readonly NodeId[] {
  // The submitter has all inputs, so it ranks above any copy.
  const tasksCopiedTo = (node: NodeId): number =>
    node === job?.submitter ? tasksPerLongJobMax + 1 : (job?.copies.get(node)?.tasks ?? 0);
  return connected.toSorted((left, right) => tasksCopiedTo(right) - tasksCopiedTo(left));
}

export interface InputCopiesOptions extends Pick<
  ReplicatorOptions,
  'self' | 'replica' | 'copies' | 'clock' | 'connected' | 'rpc'
> {
  readonly replicator: Replicator;
  readonly stores: JobStores;
  readonly view: SchedulingView;
  readonly exchange: BlobExchange;
  readonly manifests: ManifestStore;
  readonly parts: Pick<ManifestParts, 'inputsOf' | 'prepareShared'>;
  /** The processor's utilisation during the next `forMs`, from 0 to 1. */
  readonly measureLoad: (forMs: number) => Promise<number>;
}

/** Chooses which inputs of other machines' jobs to copy, so that their tasks can start while the submitter is away. */
export class InputCopies {
  readonly #options: InputCopiesOptions;
  readonly #jobs = new Map<JobId, JobCopy>();
  readonly #timer: EarliestTimer;
  #unsubscribe: (() => void) | null = null;

  constructor(options: InputCopiesOptions) {
    this.#options = options;
    this.#timer = new EarliestTimer(options.clock, () => this.#reconcile());
  }

  start(): void {
    this.#options.replicator.onHurry = () => this.#timer.within(0);
    this.#unsubscribe = this.#options.stores.onEvent((event) => {
      const type = event.type === 'applied' ? event.request?.command.type : null;
      if (type !== null && type !== 'job-submitted' && type !== 'tasks-retried') return;
      if (type !== 'job-submitted') for (const copy of this.#jobs.values()) copy.mayHaveReopened = true;
      this.#timer.within(startDelayMs);
    });
    this.#timer.within(startDelayMs);
  }

  stop(): void {
    this.#unsubscribe?.();
    this.#timer.stop();
    for (const copy of this.#jobs.values()) copy.drop();
  }

  #reconcile(): void {
    const { self, replica, view, copies } = this.#options;
    const state = replica.state();
    for (const [id, copy] of this.#jobs) {
      const isUnfinished = state.tasks.job(id)?.endedAt === null;
      if (isUnfinished) continue;
      this.#jobs.delete(id);
      copy.drop();
    }
    copies.evictInputs(copies.excess('inputs'));

    for (const job of state.tasks.unfinishedJobs()) {
      if (job.submitter === self) continue;
      this.#timer.within(reportMs);
      const candidates = inputReplicaCandidates(job, view, state);
      const isWanted = job.copies.has(self) || candidates.slice(0, 2 * copiesWanted).includes(self);
      if (isWanted && !this.#jobs.has(job.id)) this.#jobs.set(job.id, new JobCopy(job, this.#options));
      this.#jobs.get(job.id)?.update(job, candidates);
    }
  }
}

/** This machine's copy of one job's inputs. */
class JobCopy {
  /** Set when finished tasks may be unfinished again, as after a retry or a merge of logs. */
  mayHaveReopened = false;
  readonly #options: InputCopiesOptions;
  readonly #stop = new AbortController();
  readonly #startedAt: number;
  #job: Job;
  #candidates: readonly NodeId[] = [];
  #plan: { readonly manifest: JobManifest; readonly batches: readonly InputBatch[] } | null = null;
  #current: { readonly batch: InputBatch; readonly stop: AbortController; bytes: number } | null = null;
  /** After a restart: for how many tasks the log says that this machine has the inputs. Reset to 0 once they are pinned again. */
  #unverifiedTasks: number;
  #error: Text = '';
  #retryAt = 0;
  #isCopying = false;
  #isReporting = false;

  constructor(job: Job, options: InputCopiesOptions) {
    this.#job = job;
    this.#options = options;
    this.#startedAt = options.clock.now();
    this.#unverifiedTasks = job.copies.get(options.self)?.tasks ?? 0;
  }

  update(job: Job, candidates: readonly NodeId[]): void {
    this.#job = job;
    this.#candidates = candidates;
    this.#releaseFinished();
    void this.#report();
    if (!this.#isCopying && this.#options.clock.now() >= this.#retryAt) void this.#tryToCopy();
  }

  drop(): void {
    this.#stop.abort();
    for (const batch of this.#plan?.batches ?? []) this.#release(batch);
  }

  #releaseFinished(): void {
    for (const batch of this.#plan?.batches ?? []) {
      if (this.mayHaveReopened) batch.finished = 0;
      const isIncomplete = this.mayHaveReopened && batch.copied?.skipped.some((task) => this.#isOpen(task)) === true;
      while (batch.finished < batch.tasks.length && !this.#isOpen(firstOpenTask(batch))) batch.finished++;
      if (isIncomplete || !isNeeded(batch)) this.#release(batch);
    }
    this.mayHaveReopened = false;
  }

  #release(batch: InputBatch): void {
    if (this.#current?.batch === batch) this.#current.stop.abort();
    batch.copied?.claim.release();
    batch.copied = undefined;
  }

  #isOpen(task: number): boolean {
    return !finalTaskStates.has(this.#options.replica.state().tasks.task(this.#job.id, task)?.state ?? 'waiting');
  }

  async #tryToCopy(): Promise<void> {
    this.#isCopying = true;
    await this.#copy().catch((error: unknown) => this.#fail(error, retryMs.failed));
    this.#isCopying = false;
    this.#unverifiedTasks = 0;
    this.#current = null;
    await this.#report();
  }

  #fail(error: unknown, pauseMs: number): void {
    this.#error = toFailure(error).message;
    this.#retryAt = Math.max(this.#retryAt, this.#options.clock.now() + pauseMs);
  }

  async #copy(): Promise<void> {
    const { self, replica, manifests, exchange, copies, replicator, clock } = this.#options;
    if (this.#plan === null) {
      const hash = this.#job.manifest;
      const whole = (await manifests.read(hash)) ?? (await manifests.fetch(hash, exchange, this.#fetchOptions(0)));
      const isInView = whole.view !== undefined && replica.state().inventory.attributesOf(self)?.hasView === true;
      const manifest = isInView ? manifestInView(whole) : whole;
      this.#plan = { manifest, batches: planInputBatches(manifest) };
      this.#releaseFinished();
      if (this.#unverifiedTasks === 0 && totalBytes(this.#plan.batches) > undelayedBytesMax)
        await this.#awaitSubmitter();
    }

    const { manifest, batches } = this.#plan;
    const bytes = totalBytes(batches.filter(isNeeded));
    // Only a handover makes a partial copy, because refilling one as tasks finish would transfer all inputs a second time.
    const fitsBudget = bytes <= copies.inputBudget;
    let freeBytes = Infinity;
    if (!fitsBudget) {
      freeBytes = replicator.isHurried(this.#mainSource()) ? -copies.excess('inputs') : 0;
      this.#fail(failureError('disk-full', msg('status.inputsOverBudget')), 0);
    } else if (codeOf(this.#error) === 'status.inputsOverBudget') {
      this.#error = '';
    }

    for (const batch of batches) {
      if (!isMissing(batch)) continue;
      // A batch from before a restart is on disk already, and only has to be pinned again.
      const isNew = firstOpenTask(batch) >= this.#unverifiedTasks;
      if (isNew) {
        this.#unverifiedTasks = 0;
        freeBytes -= batch.bytes;
        if (freeBytes < 0 || !(await this.#isDue(batch, bytes > batchBytes))) return;
      }
      if (this.#stop.signal.aborted || clock.now() < this.#retryAt) return;
      await this.#fetch(manifest, batch, fitsBudget);
    }
  }

  /** Waits until the submitter allows the copy (see `CopyDelays`). If the submitter cannot be reached, the copy starts at once. */
  async #awaitSubmitter(): Promise<void> {
    const { rpc, connected } = this.#options;
    const { id, submitter } = this.#job;
    if (!connected().includes(submitter)) return;
    await rpc
      .ask(requests.awaitCopying, submitter, { ask: 'await', job: id }, this.#stop.signal)
      .catch(fallbackOnFailure(null));
  }

  /**
   * Whether this machine should fetch the batch now. To spare the submitter's link, only the first candidate fetches large
   * inputs from it, and the second waits until it can fetch them from the first.
   */
  async #isDue(batch: InputBatch, isLarge: boolean): Promise<boolean> {
    const { self, clock, replicator, view, measureLoad } = this.#options;
    const rank = this.#candidates.indexOf(self);
    if (rank < 0) return false;
    if (!isLarge) return true;

    const isSubmitterAway = !view.isSubmitterPresent(this.#job);
    const copiesFromFirst = rank > 0 && !isSubmitterAway && this.#error === '';
    if (rank >= copiesWanted || (copiesFromFirst && this.#holdersOf(lastTask(batch)).length === 0)) return false;

    const isUrgent = isSubmitterAway || replicator.isHurried(this.#mainSource());
    if (isUrgent || batch.bytes === 0 || clock.now() - this.#startedAt > yielding.forMs) return true;
    // A block of `split --pipe` is of no use without the process that feeds the pipe.
    const isPiped = this.#plan?.manifest.inPlace === true && this.#plan.manifest.stdin === 'file';
    if (isPiped) return false;
    const load = await measureLoad(yielding.sampleMs);
    return load < yielding.load || replicator.isHurried(this.#mainSource());
  }

  async #fetch(manifest: JobManifest, batch: InputBatch, clearsError: boolean): Promise<void> {
    const current = { batch, stop: new AbortController(), bytes: 0 };
    this.#current = current;
    const { signal } = current.stop;
    const { open = [], skipped = [] } = Object.groupBy(batch.tasks, (task) =>
      this.#isOpen(task) ? 'open' : 'skipped',
    );
    const onProgress = (bytes: number): void => {
      current.bytes += bytes;
      if (bytes > 0) this.#unverifiedTasks = 0;
      if (bytes >= 0 && clearsError && !signal.aborted) this.#error = '';
    };
    const onEvicted = (): void => {
      this.#release(batch);
      this.#fail(noSpaceForCopy(), retryMs.evicted);
    };
    try {
      const files = await this.#filesOf(manifest, batch.tasks.length === 0 ? null : open, signal);
      const options = {
        ...this.#fetchOptions(lastTask(batch), signal),
        owner: this.#mainSource(),
        onProgress,
        onEvicted,
      };
      batch.copied = { claim: await this.#options.replicator.fetch(files, { ...options, priority: 'copy' }), skipped };
      this.mayHaveReopened ||= skipped.some((task) => this.#isOpen(task));
      onProgress(0);
    } catch (error) {
      if (!signal.aborted) throw error;
    }
    if (signal.aborted) this.#release(batch);
    this.#current = null;
  }

  /** The files of these tasks. If `tasks` is null, the files that all tasks need. */
  async #filesOf(manifest: JobManifest, tasks: number[] | null, signal: AbortSignal): Promise<readonly StoredFile[]> {
    const { parts } = this.#options;
    const options = { ...this.#fetchOptions(0, signal), storesPart: true };
    if (tasks === null) {
      await parts.prepareShared(this.#job, manifest, options);
      const lists = [this.#job.manifest, ...chunksOf(manifest)].map((hash) => ({ hash, at: 0, bytes: 0 }));
      const packages = blobsOfEnvironment(manifest.environment).map(({ hash, bytes }) => ({ hash, at: 0, bytes }));
      return [...lists, ...filesOf(manifest.shared), ...copiedFilesOf(manifest), ...packages];
    }
    const limiter = new ConcurrencyLimiter(parallelRequests);
    const inputsOf = (task: number) => limiter.run(() => parts.inputsOf(this.#job, manifest, task, options));
    return filesOf((await Promise.all(tasks.map(inputsOf))).flat());
  }

  #fetchOptions(task: number, signal = this.#stop.signal) {
    const sources = () => [
      ...new Set([...this.#holdersOf(task), ...inputSources(this.#job, this.#options.connected())]),
    ];
    return { sources, signal, isAnnounced: this.#job.spec.private !== true, shouldGiveUp: () => true };
  }

  /** The connected machines that have a copy of this task's inputs. */
  #holdersOf(task: number): readonly NodeId[] {
    return this.#options.connected().filter((node) => (this.#job.copies.get(node)?.tasks ?? 0) > task);
  }

  /** The machine on which the job depends for its inputs. */
  #mainSource(): NodeId {
    return inputSources(this.#job, this.#options.connected())[0] ?? this.#job.submitter;
  }

  /** Records in the job's log how far this copy has got, if that has changed. */
  async #report(): Promise<void> {
    const { self, stores } = this.#options;
    const job = this.#job;
    const store = stores.of(job.id);
    const isProgressKnown =
      (this.#plan !== null || this.#error !== '') && this.#unverifiedTasks === 0 && !this.#stop.signal.aborted;
    if (this.#isReporting || !isProgressKnown || !store?.session) return;

    const missing = this.#plan?.batches.filter(isMissing) ?? [];
    const firstMissingTask = missing[0] === undefined ? job.taskCount : firstOpenTask(missing[0]);
    const tasks = this.#plan === null ? 0 : firstMissingTask;
    const bytesLeft = Math.max(0, totalBytes(missing) - Math.max(0, this.#current?.bytes ?? 0));
    const progress = {
      tasks,
      bytesLeft,
      error: tasks === job.taskCount ? '' : english(this.#error).slice(0, reasonCharsMax),
    };
    const isStandby = tasks === 0 && !job.copies.has(self) && this.#candidates.indexOf(self) >= copiesWanted;
    const isUnchanged = toCanonicalJson(progress) === toCanonicalJson(job.copies.get(self) ?? {});
    if (isStandby || isUnchanged) return;

    this.#isReporting = true;
    await store.propose(
      { type: 'inputs-copied', session: store.session, job: job.id, ...progress },
      { timeoutMs: noTimeoutMs },
    );
    this.#isReporting = false;
  }
}

const isNeeded = ({ tasks, finished }: InputBatch): boolean => tasks.length === 0 || finished < tasks.length;
const isMissing = (batch: InputBatch): boolean => batch.copied === undefined && isNeeded(batch);
const firstOpenTask = ({ tasks, finished }: InputBatch): number => tasks[finished] ?? 0;
const lastTask = ({ tasks }: InputBatch): number => tasks.at(-1) ?? 0;
const totalBytes = (batches: readonly InputBatch[]): number => batches.reduce((sum, { bytes }) => sum + bytes, 0);
