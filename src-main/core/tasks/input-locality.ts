import type { JobId, NodeId, WallTime } from '../../../shared/domain/ids.ts';
import { formatIecSize } from '../../../shared/domain/byte-sizes.ts';
import type { JobFiles, JobSpec } from '../../../shared/domain/task.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { Job, Task } from './job.ts';

/** Number of input file sets tracked; the least recently used are evicted. */
const fileSetsMax = 1_000;
/** Assumed transfer rate before any transfer was measured: a good wireless network. */
const defaultBytesPerMs = 30_000;
/** Weight of the latest transfer in the moving average. */
const newestRateWeight = 0.5;
/** Smaller transfers say nothing about a machine's transfer rate. */
const significantBytesMin = 8 * 1_024 ** 2;

type JobIdentity = Pick<Job, 'id' | 'spec' | 'submitter'>;

/** Which machines have one job's input files. */
export class JobInputLocality {
  readonly #wantedBytes: number;
  readonly #sharedBytes: number;
  readonly #submitter: NodeId;
  readonly #holders: ReadonlySet<NodeId> | undefined;
  readonly #gathered: readonly Job[];
  readonly #rates: TransferRates;

  constructor(
    { sharedBytes, ownBytes }: JobFiles,
    submitter: NodeId,
    holders: ReadonlySet<NodeId> | undefined,
    gathered: readonly Job[],
    rates: TransferRates,
  ) {
    this.#wantedBytes = sharedBytes + ownBytes;
    this.#sharedBytes = sharedBytes;
    this.#submitter = submitter;
    this.#holders = holders;
    this.#gathered = gathered;
    this.#rates = rates;
  }

  /** Bytes of a task's inputs that the machine already has. */
  presentBytes(node: NodeId): number {
    if (node === this.#submitter) return this.#wantedBytes;
    if (this.#holders?.has(node) === true) return this.#sharedBytes;
    return this.#gathered.length === 0 ? 0 : this.#producedFraction(node) * this.#sharedBytes;
  }

  /** Estimated time to transfer the rest of a task's inputs to the machine. */
  transferMs(node: NodeId): number {
    return (this.#wantedBytes - this.presentBytes(node)) / this.#rates.to(node);
  }

  /**
   * A clause for the machine's description that says how much of the inputs it has; empty if little. It may have more
   * than is known here.
   */
  describe(node: NodeId): string {
    const present = this.presentBytes(node);
    return present < significantBytesMin ? '' : `, ${msg('placement.hasFiles', { amount: formatIecSize(present) })}`;
  }

  /** The fraction of the gathered results that the machine produced, and therefore has. */
  #producedFraction(node: NodeId): number {
    let [made, all] = [0, 0];
    for (const { tallies, counts } of this.#gathered) {
      made += tallies.get(node)?.done ?? 0;
      all += counts.succeeded;
    }
    return all === 0 ? 0 : Math.min(1, made / all);
  }
}

/** The input transfer rate to each machine, in bytes per millisecond. */
class TransferRates {
  readonly #known = new Map<NodeId, number>();
  #average = defaultBytesPerMs;

  to(node: NodeId): number {
    return this.#known.get(node) ?? this.#average;
  }

  record(node: NodeId, rate: number): void {
    const known = this.#known.get(node);
    this.#known.set(node, known === undefined ? rate : known + newestRateWeight * (rate - known));
    this.#average += newestRateWeight * (rate - this.#average);
  }
}

/**
 * Tracks which machines have the input files of jobs, and their transfer rates. This is inferred from where tasks ran,
 * so the log records nothing about single files. If a machine has since evicted the files, its task merely takes
 * longer.
 */
export class InputLocality {
  readonly #jobOf: (id: JobId) => Job | null;
  readonly #holders = new Map<string, Set<NodeId>>();
  readonly #rates = new TransferRates();
  /** Bytes that had to be transferred for the latest attempt of a task. */
  readonly #bytesToFetch = new WeakMap<Task, number>();

  constructor(jobOf: (id: JobId) => Job | null) {
    this.#jobOf = jobOf;
  }

  /** Returns null if the job does not declare its file sizes. */
  of({ spec: { files }, submitter }: JobIdentity): JobInputLocality | null {
    if (files === undefined) return null;
    const gathered = (files.gathered ?? []).flatMap((id) => this.#jobOf(id) ?? []);
    return new JobInputLocality(files, submitter, this.#holders.get(files.id), gathered, this.#rates);
  }

  /** Must be called before the machine has fetched any of the task's inputs. */
  onAssigned(job: JobIdentity, task: Task, node: NodeId): void {
    const { files } = job.spec;
    if (files === undefined) return;
    const present = this.of(job)?.presentBytes(node) ?? 0;
    this.#bytesToFetch.set(task, files.sharedBytes + files.ownBytes - present);
  }

  /** Called when a task's process has started, which means that its inputs have arrived. */
  onStarted({ spec }: JobIdentity, task: Task): void {
    const { node, assignedAt, startedAt } = task.attempts.at(-1) ?? {};
    const bytes = this.#bytesToFetch.get(task) ?? 0;
    if (node === undefined || assignedAt === undefined || !startedAt) return;
    this.recordHolder(spec, node);
    // With a lock, the time may include waiting for it and is not a transfer time.
    if (bytes >= significantBytesMin && spec.lock === null)
      this.#rates.record(node, bytes / Math.max(1, startedAt - assignedAt));
  }

  /** A machine that ran a task of a job has the job's shared inputs. */
  recordHolder({ files }: JobSpec, node: NodeId): void {
    if (files === undefined) return;
    const holders = this.#holders.get(files.id) ?? new Set();
    this.#holders.delete(files.id);
    this.#holders.set(files.id, holders.add(node));
    const [oldest] = this.#holders.size > fileSetsMax ? this.#holders.keys() : [];
    if (oldest !== undefined) this.#holders.delete(oldest);
  }
}

/**
 * When an attempt's run time starts. If the job's file sizes are known, transfer time is estimated separately and
 * excluded.
 */
export const runTimeStartOf = (
  { files }: JobSpec,
  { assignedAt, startedAt }: { readonly assignedAt: WallTime; readonly startedAt: WallTime | null },
): WallTime => (files === undefined ? assignedAt : (startedAt ?? assignedAt));
