import { setNewest } from '../../../shared/domain/collections.ts';
import type { JobId, NodeId } from '../../../shared/domain/ids.ts';
import { byteAmount } from '../../../shared/domain/byte-sizes.ts';
import type { JobFiles, JobSpec } from '../../../shared/domain/task.ts';
import { phrase, type Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { Job } from './job.ts';

/** Number of input file sets tracked; the least recently used are evicted. */
const fileSetsMax = 1_000;
/** Smaller amounts are not worth mentioning. */
const significantBytesMin = 8 * 1_024 ** 2;

type JobIdentity = Pick<Job, 'id' | 'spec' | 'submitter'>;

/** Which machines have one job's input files. */
export class JobInputLocality {
  readonly #wantedBytes: number;
  readonly #sharedBytes: number;
  readonly #submitter: NodeId;
  readonly #holders: ReadonlySet<NodeId> | undefined;
  readonly #gathered: readonly Job[];

  constructor(
    { sharedBytes, ownBytes }: JobFiles,
    submitter: NodeId,
    holders: ReadonlySet<NodeId> | undefined,
    gathered: readonly Job[],
  ) {
    this.#wantedBytes = sharedBytes + ownBytes;
    this.#sharedBytes = sharedBytes;
    this.#submitter = submitter;
    this.#holders = holders;
    this.#gathered = gathered;
  }

  /** Bytes of a task's inputs that the machine already has. */
  presentBytes(node: NodeId): number {
    if (node === this.#submitter) return this.#wantedBytes;
    if (this.#holders?.has(node) === true) return this.#sharedBytes;
    return this.#gathered.length === 0 ? 0 : this.#producedFraction(node) * this.#sharedBytes;
  }

  /** Bytes of the shared inputs that the machine lacks. */
  missingSharedBytes(node: NodeId): number {
    return Math.max(0, this.#sharedBytes - this.presentBytes(node));
  }

  /**
   * A clause for the machine's description that says how much of the inputs it has; empty if little. It may have more
   * than is known here.
   */
  describe(node: NodeId): Text {
    const present = this.presentBytes(node);
    return present < significantBytesMin ? '' : phrase`, ${msg('placement.hasFiles', { amount: byteAmount(present) })}`;
  }

  /** The fraction of the gathered results that the machine produced, and therefore has. */
  #producedFraction(node: NodeId): number {
    let made = 0;
    let all = 0;
    for (const { tallies, counts } of this.#gathered) {
      made += tallies.get(node)?.done ?? 0;
      all += counts.succeeded;
    }
    return all === 0 ? 0 : Math.min(1, made / all);
  }
}

/**
 * Tracks which machines have the shared input files of jobs. This is inferred from where tasks ran, so the log records
 * nothing about single files. If a machine has since evicted the files, its task merely takes longer.
 */
export class InputLocality {
  readonly #jobOf: (id: JobId) => Job | null;
  readonly #holders = new Map<string, Set<NodeId>>();

  constructor(jobOf: (id: JobId) => Job | null) {
    this.#jobOf = jobOf;
  }

  /** Returns null if the job does not declare its file sizes. */
  of({ spec: { files }, submitter }: JobIdentity): JobInputLocality | null {
    if (files === undefined) return null;
    const gathered = (files.gathered ?? []).flatMap((id) => this.#jobOf(id) ?? []);
    return new JobInputLocality(files, submitter, this.#holders.get(files.id), gathered);
  }

  /** A machine that ran a task of a job has the job's shared inputs. */
  recordHolder({ files }: JobSpec, node: NodeId): void {
    if (files === undefined) return;
    const holders = this.#holders.get(files.id) ?? new Set();
    setNewest(this.#holders, files.id, holders.add(node), fileSetsMax);
  }
}
