import { fail, FailureError, failureIn, valueOf } from '../../../shared/domain/failure.ts';
import type { ContentHash, JobId, NodeId } from '../../../shared/domain/ids.ts';
import { reasonCharsMax, tasksPerLongJobMax } from '../../core/machine/limits.ts';
import { sortedText } from '../../core/state-machine/sorted-text.ts';
import type { KnownState } from '../../core/state-machine/state.ts';
import type { InputCopy } from '../../core/tasks/commands.ts';
import { mayRead, type Job } from '../../core/tasks/job.ts';
import { whyNot } from '../../core/tasks/placement.ts';
import type { Clock } from '../../ports/clock.ts';
import type { ContentHold, ContentStore } from '../../ports/content-store.ts';
import { Gate } from '../common/concurrency.ts';
import { EarliestTimer } from '../common/earliest-timer.ts';
import type { ContentExchange } from '../files/content-exchange.ts';
import type { Manifests } from '../files/manifests.ts';
import { filesOf } from '../files/staged-entries.ts';
import { untilAnsweredMs, type Replica } from '../log/replica.ts';
import { bySteadiness } from './assign/steadiness.ts';
import type { SwarmView } from './assign/swarm-view.ts';
import type { JobStores } from './log/job-store.ts';

/** A job that ends within this time is not worth copying. */
const soonMs = 50;
const againMs = 2_000;
/** Progress is recorded in the job's log at most this often. */
const reportMs = 1_000;
/** Inputs are copied in the order of their tasks, this much at a time, so that a partial copy is of use. */
const batchBytes = 16 * 1_024 ** 2;

/** So many machines copy a job's inputs, and twice as many if they fit into one batch. */
const copiesWanted = 2;

/** The machines that may keep a job's inputs: those that may run it, the one most likely to stay on first. */
export function keepersOf(job: Job, view: SwarmView, state: Pick<KnownState, 'ranks' | 'sessions'>): readonly NodeId[] {
  if (view.needsSubmitter(job) || (!view.isResilient(job) && job.spec.assign !== 'decentralized')) return [];

  const able = view
    .workers(job)
    .filter((worker) => worker.node !== job.submitter && mayRead(job, worker.node) && whyNot(job, worker) === null);
  const fails = (node: NodeId): number => (job.copies.get(node)?.error ? 1 : 0);
  return able
    .map(({ node }) => node)
    .sort(bySteadiness(state))
    .sort((left, right) => fails(left) - fails(right));
}

/** The connected machines in the order in which to ask them for a job's inputs. */
export function inputSources(job: Job | null, connected: readonly NodeId[]): readonly NodeId[] {
  const has = (node: NodeId): number =>
    node === job?.submitter ? tasksPerLongJobMax + 1 : (job?.copies.get(node)?.tasks ?? 0);
  return connected.toSorted((left, right) => has(right) - has(left));
}

interface InputCopiesOptions {
  readonly self: NodeId;
  readonly stores: JobStores;
  readonly view: SwarmView;
  readonly replica: Pick<Replica, 'state'>;
  readonly store: ContentStore;
  readonly exchange: ContentExchange;
  readonly manifests: Manifests;
  readonly clock: Clock;
  readonly connected: () => readonly NodeId[];
  /** Whether the disk has room for so many bytes of others. */
  readonly takes: (bytes: number) => Promise<boolean>;
}

interface Copy {
  readonly hold: ContentHold;
  readonly stop: AbortController;
  /** Null before anything is known. */
  progress: InputCopy | null;
  isLarge: boolean;
  isCopying: boolean;
  isReporting: boolean;
  /** No new try before this time. */
  retryAt: number;
}

/** Copies the inputs of other machines' jobs ahead of need, so that their tasks can start while the submitter is away. */
export class InputCopies {
  readonly #options: InputCopiesOptions;
  readonly #copies = new Map<JobId, Copy>();
  /** Batches of different jobs take turns, and leave most of the bandwidth to running tasks. */
  readonly #downloads = new Gate(2);
  readonly #timer: EarliestTimer;
  #unsubscribe: (() => void) | null = null;

  constructor(options: InputCopiesOptions) {
    this.#options = options;
    this.#timer = new EarliestTimer(options.clock, () => this.#review());
  }

  start(): void {
    this.#unsubscribe = this.#options.stores.onEvent((event) => {
      const type = event.type === 'applied' ? event.request?.command.type : null;
      if (type === null || type === 'job-submitted' || type === 'tasks-retried') this.#timer.within(soonMs);
    });
    this.#timer.within(soonMs);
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

  #review(): void {
    const { self, replica, view, store, clock } = this.#options;
    const state = replica.state();
    for (const id of this.#copies.keys()) if (state.tasks.job(id)?.endedAt !== null) this.#drop(id);
    for (const job of state.tasks.records()) {
      if (job.endedAt !== null || job.submitter === self) continue;
      this.#timer.within(reportMs);
      let copy = this.#copies.get(job.id);
      // After a restart, what the log says that this machine has must be checked and held again.
      const rank = job.copies.has(self) ? 0 : keepersOf(job, view, state).indexOf(self);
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

  async #tryToCopy(job: Job, copy: Copy, onlyIfSmall: boolean): Promise<void> {
    const { clock } = this.#options;
    const startedAt = clock.now();
    copy.isCopying = true;
    try {
      await this.#copy(job, copy, onlyIfSmall);
    } catch (error) {
      const { tasks = 0, bytesLeft = 0 } = copy.progress ?? {};
      copy.progress = { tasks, bytesLeft, error: failureIn(error).message.slice(0, reasonCharsMax) };
    }
    // Checking a long list of files takes time, and should not be all that this machine does.
    copy.retryAt = clock.now() + againMs + Math.min(10 * againMs, 10 * (clock.now() - startedAt));
    copy.isCopying = false;
    this.#timer.within(0);
  }

  async #copy(job: Job, copy: Copy, onlyIfSmall: boolean): Promise<void> {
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
      if (!(await takes(bytes))) throw new FailureError(fail('disk-full', 'There is no room for them.').failure);
      valueOf(await this.#downloads.run(() => exchange.fetch([...hashes], { ...fetching, arrived })));
      bytesLeft -= bytes;
    }
    copy.progress = { tasks: job.taskCount, bytesLeft: 0, error: '' };
  }

  async #report(job: Job, copy: Copy): Promise<void> {
    const { self, stores, view } = this.#options;
    const store = stores.of(job.id);
    const { progress } = copy;
    if (copy.isReporting || progress === null || !store?.session || !view.isResilient(job)) return;
    if (sortedText(progress) === sortedText(job.copies.get(self) ?? {})) return;
    copy.isReporting = true;
    await store.propose(
      { type: 'inputs-copied', session: store.session, job: job.id, ...progress },
      { timeoutMs: untilAnsweredMs },
    );
    copy.isReporting = false;
  }
}
