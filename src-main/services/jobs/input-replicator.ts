import { fail, FailureError, toFailure, unwrapResult } from '../../../shared/domain/failure.ts';
import type { ContentHash, JobId, NodeId } from '../../../shared/domain/ids.ts';
import { msg } from '../../../shared/language/msg.ts';
import { reasonCharsMax, tasksPerLongJobMax } from '../../core/machine/limits.ts';
import { toCanonicalJson } from '../../core/state-machine/canonical-json.ts';
import type { SwarmStateView } from '../../core/state-machine/state.ts';
import type { InputCopy } from '../../core/tasks/commands.ts';
import { mayReadJob, type Job } from '../../core/tasks/job.ts';
import { whyIneligible } from '../../core/tasks/placement.ts';
import type { Clock } from '../../ports/clock.ts';
import type { BlobPin, ContentStore } from '../../ports/content-store.ts';
import { ConcurrencyLimiter } from '../common/concurrency.ts';
import { EarliestTimer } from '../common/earliest-timer.ts';
import type { BlobExchange } from '../files/transfer/blob-exchange.ts';
import type { ManifestStore } from '../files/manifests/manifest-store.ts';
import { filesOf } from '../files/manifests/staged-entries.ts';
import { noTimeoutMs, type Replica } from '../replica/replica.ts';
import { byExpectedUptime } from './assign/uptime-order.ts';
import type { SchedulingView } from './assign/scheduling-view.ts';
import type { JobStores } from './log/job-store.ts';

/** The delay before copying starts. A job that ends sooner is not worth copying. */
const startDelayMs = 50;
const retryMs = 2_000;
/** Progress is recorded in the job's log at most this often. */
const reportMs = 1_000;
/** Inputs are copied in task order, this many bytes at a time, so that a partial copy is usable. */
const batchBytes = 16 * 1_024 ** 2;

/** How many machines copy a job's inputs. Twice as many do if the inputs fit into one batch. */
const copiesWanted = 2;

/** The machines that may hold a copy of a job's inputs: those able to run the job, the most likely to stay on first. */
export function inputReplicaCandidates(
  job: Job,
  view: SchedulingView,
  state: Pick<SwarmStateView, 'ranks' | 'sessions'>,
): readonly NodeId[] {
  if (view.needsSubmitter(job) || (!view.isResilient(job) && job.spec.assign !== 'decentralized')) return [];

  const able = view
    .workers(job)
    .filter(
      (worker) => worker.node !== job.submitter && mayReadJob(job, worker.node) && whyIneligible(job, worker) === null,
    );
  const fails = (node: NodeId): number => (job.copies.get(node)?.error ? 1 : 0);
  return able
    .map(({ node }) => node)
    .sort(byExpectedUptime(state))
    .sort((left, right) => fails(left) - fails(right));
}

/** The connected machines in the order in which to ask them for a job's inputs. */
export function inputSources(job: Job | null, connected: readonly NodeId[]): readonly NodeId[] {
  const has = (node: NodeId): number =>
    node === job?.submitter ? tasksPerLongJobMax + 1 : (job?.copies.get(node)?.tasks ?? 0);
  return connected.toSorted((left, right) => has(right) - has(left));
}

interface InputReplicatorOptions {
  readonly self: NodeId;
  readonly stores: JobStores;
  readonly view: SchedulingView;
  readonly replica: Pick<Replica, 'state'>;
  readonly store: ContentStore;
  readonly exchange: BlobExchange;
  readonly manifests: ManifestStore;
  readonly clock: Clock;
  readonly connected: () => readonly NodeId[];
  /** Whether the disk has capacity for this many bytes of other members' data. */
  readonly takes: (bytes: number) => Promise<boolean>;
}

interface CopyState {
  readonly hold: BlobPin;
  readonly stop: AbortController;
  /** Null until the first progress is known. */
  progress: InputCopy | null;
  isLarge: boolean;
  isCopying: boolean;
  isReporting: boolean;
  /** The earliest time of the next try. */
  retryAt: number;
}

/** Copies the inputs of other machines' jobs ahead of need, so that their tasks can start while the submitter is away. */
export class InputReplicator {
  readonly #options: InputReplicatorOptions;
  readonly #copies = new Map<JobId, CopyState>();
  /** Limits concurrent batches, so that jobs alternate and running tasks keep most of the bandwidth. */
  readonly #downloads = new ConcurrencyLimiter(2);
  readonly #timer: EarliestTimer;
  #unsubscribe: (() => void) | null = null;

  constructor(options: InputReplicatorOptions) {
    this.#options = options;
    this.#timer = new EarliestTimer(options.clock, () => this.#reconcile());
  }

  start(): void {
    this.#unsubscribe = this.#options.stores.onEvent((event) => {
      const type = event.type === 'applied' ? event.request?.command.type : null;
      if (type === null || type === 'job-submitted' || type === 'tasks-retried') this.#timer.within(startDelayMs);
    });
    this.#timer.within(startDelayMs);
  }

  stop(): void {
    this.#unsubscribe?.();
    this.#timer.stop();
    for (const id of this.#copies.keys()) this.#drop(id);
  }

  #drop(id: JobId): void {
    this.#copies.get(id)?.stop.abort();
    this.#copies.get(id)?.hold.release();
    this.#copies.delete(id);
  }

  #reconcile(): void {
    const { self, replica, view, store, clock } = this.#options;
    const state = replica.state();
    for (const id of this.#copies.keys()) if (state.tasks.job(id)?.endedAt !== null) this.#drop(id);
    for (const job of state.tasks.records()) {
      if (job.endedAt !== null || job.submitter === self) continue;
      this.#timer.within(reportMs);
      let copy = this.#copies.get(job.id);
      // After a restart, a copy that the log attributes to this machine must be verified and held again.
      const rank = job.copies.has(self) ? 0 : inputReplicaCandidates(job, view, state).indexOf(self);
      const isWanted = rank >= 0 && rank < (copy?.isLarge === true ? 1 : 2) * copiesWanted;
      if (copy === undefined && !isWanted) continue;
      copy ??= {
        hold: store.hold(),
        stop: new AbortController(),
        progress: null,
        isLarge: false,
        isCopying: false,
        isReporting: false,
        retryAt: 0,
      };
      this.#copies.set(job.id, copy);
      if (isWanted && !copy.isCopying && copy.progress?.tasks !== job.taskCount && clock.now() >= copy.retryAt)
        void this.#tryToCopy(job, copy, rank >= copiesWanted);
      void this.#report(job, copy);
    }
  }

  async #tryToCopy(job: Job, copy: CopyState, onlyIfSmall: boolean): Promise<void> {
    const { clock } = this.#options;
    const startedAt = clock.now();
    copy.isCopying = true;
    try {
      await this.#copy(job, copy, onlyIfSmall);
    } catch (error) {
      const { tasks = 0, bytesLeft = 0 } = copy.progress ?? {};
      copy.progress = { tasks, bytesLeft, error: toFailure(error).message.slice(0, reasonCharsMax) };
    }
    // Checking a long list of files is expensive, so the retry delay grows with the time it took.
    copy.retryAt = clock.now() + retryMs + Math.min(10 * retryMs, 10 * (clock.now() - startedAt));
    copy.isCopying = false;
    this.#timer.within(0);
  }

  async #copy(job: Job, copy: CopyState, onlyIfSmall: boolean): Promise<void> {
    const { replica, store, exchange, manifests, takes, connected } = this.#options;
    const { signal } = copy.stop;
    const sources = (): readonly NodeId[] => inputSources(replica.state().tasks.job(job.id), connected());
    const fetching = { sources, signal, isPublic: job.spec.private !== true, givesUp: () => true };
    const { shared, sharedIn, items } =
      (await manifests.read(job.manifest)) ?? (await manifests.fetch(job.manifest, exchange, fetching));
    signal.throwIfAborted();
    const files = [shared, ...items.map(({ inputs }) => inputs)].flatMap((entries, at) =>
      filesOf(entries).map(({ hash, bytes }) => ({ hash, bytes, task: Math.max(0, at - 1) })),
    );
    copy.hold.keep([job.manifest, ...(sharedIn === undefined ? [] : [sharedIn]), ...files.map(({ hash }) => hash)]);
    const missing = await store.missing(files.map(({ hash }) => hash));
    const wanted = files.filter(({ hash }) => missing.has(hash));
    let bytesLeft = wanted.reduce((sum, { bytes }) => sum + bytes, 0);
    copy.isLarge = bytesLeft > batchBytes;
    if (copy.isLarge && onlyIfSmall) return;
    for (let next = 0; next < wanted.length;) {
      const [tasks, hashes] = [wanted[next]?.task ?? 0, new Set<ContentHash>()];
      let [bytes, received] = [0, 0];
      for (let file = wanted[next]; file !== undefined && bytes < batchBytes; file = wanted[++next]) {
        hashes.add(file.hash);
        bytes += file.bytes;
      }
      copy.progress = { tasks, bytesLeft, error: copy.progress?.error ?? '' };
      if (copy.isLarge && !job.copies.has(this.#options.self)) void this.#report(job, copy);
      const arrived = (more: number): void => {
        copy.progress = { tasks, bytesLeft: bytesLeft - Math.min(bytes, (received += more)), error: '' };
      };
      if (!(await takes(bytes))) throw new FailureError(fail('disk-full', msg('status.noSpaceForInputs')).failure);
      unwrapResult(await this.#downloads.run(() => exchange.fetch([...hashes], { ...fetching, arrived })));
      bytesLeft -= bytes;
    }
    copy.progress = { tasks: job.taskCount, bytesLeft: 0, error: '' };
  }

  async #report(job: Job, copy: CopyState): Promise<void> {
    const { self, stores, view } = this.#options;
    const store = stores.of(job.id);
    const { progress } = copy;
    if (copy.isReporting || progress === null || !store?.session || !view.isResilient(job)) return;
    if (toCanonicalJson(progress) === toCanonicalJson(job.copies.get(self) ?? {})) return;
    copy.isReporting = true;
    await store.propose(
      { type: 'inputs-copied', session: store.session, job: job.id, ...progress },
      { timeoutMs: noTimeoutMs },
    );
    copy.isReporting = false;
  }
}
