import { join } from 'node:path';
import type { ContentHash, NodeId } from '../../../shared/domain/ids.ts';
import type { Clock } from '../../ports/clock.ts';
import { jobsMax } from '../../core/machine/limits.ts';
import type { NodeEvent } from '../../core/node/messages.ts';
import { listOwn, removeTree } from '../../os/own-folders.ts';
import {
  packedFileBytesMax,
  type ContentStore,
  type RetainedBlobs,
  type UnneededBlob,
} from '../../ports/content-store.ts';
import type { Logger } from '../../ports/logger.ts';
import { msUntilFullHour } from '../common/full-hour.ts';
import { attemptFolderName } from '../files/task-folders/attempt-folder.ts';
import {
  attemptFolderOwner,
  pruneAttemptFolders,
  pruneAttemptFoldersToSize,
} from '../files/task-folders/attempt-folder-retention.ts';
import { firstSweepMs, smallBytesMax, smallUnusedMsMax, unusedMsMax } from '../common/retention-periods.ts';
import {
  classifyRetainedBlobs,
  findRetentionReasons,
  retainAllWantedBlobs,
  type RetentionReasons,
} from './retained-blobs.ts';
import type { Replica } from '../replica/replica.ts';
import { pruneQuarantinedJournals } from './journal-quarantine.ts';
import { SubmissionRecords } from '../files/results/records/submission-records.ts';
import type { SwarmHome } from '../common/home-paths.ts';

/** A busy machine also sweeps whenever this many jobs have left the log. */
const jobsPerSweep = jobsMax / 2;
/** A submission is recorded before its job is in the log. */
const unknownSubmissionMs = 30 * 60_000;
/** Limit on the retained stdout and stderr of all ended attempts. A single attempt may have written 128 MiB. */
const outputTextBytesMax = 2 * 1_024 ** 3;

const isOutOfUse = ({ bytes, unusedMs }: UnneededBlob): boolean =>
  unusedMs >= (bytes <= smallBytesMax ? smallUnusedMsMax : unusedMsMax);

/** Each job leaves a few tiny blobs, which no quota of bytes would ever limit. */
const isSurplus = ({ bytes, newer }: UnneededBlob): boolean => bytes <= packedFileBytesMax && newer >= 2 * jobsMax;

export interface RetentionOptions {
  readonly self: NodeId;
  readonly home: SwarmHome;
  readonly store: ContentStore;
  /** Null while this machine has not read its log, or is in no swarm. */
  readonly replica: () => Replica | null;
  /** Whether the replica also includes all jobs that this machine schedules itself. */
  readonly knowsOwnJobs: () => boolean;
  /** The records of the running peer, if there is one. */
  readonly records?: () => SubmissionRecords | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Periodically deletes unused data left by jobs, whoever submitted them, and deletes more when the disk is full. */
export class Retention {
  readonly #options: RetentionOptions;
  /** Since when submissions have been missing from the log. */
  #unknown: ReadonlyMap<ContentHash, number> = new Map();
  readonly #attemptSizes = new Map<string, number>();
  #removedJobs = 0;
  #sweeping: Promise<void> = Promise.resolve();
  #cancel: (() => void) | null = null;

  constructor(options: RetentionOptions) {
    this.#options = options;
  }

  /** An instance caches what it has read, so a second one that was kept would miss later results. */
  get #records(): SubmissionRecords {
    return this.#options.records?.() ?? new SubmissionRecords(this.#options.home.submissions);
  }

  start(): void {
    this.#scheduleSweep(firstSweepMs);
  }

  stop(): void {
    this.#cancel?.();
  }

  onJobEvent(event: NodeEvent): void {
    if (event.type !== 'applied') return;
    for (const { type } of event.events)
      if (type === 'job-removed' && ++this.#removedJobs % jobsPerSweep === 0)
        void this.#sweep((blob) => isOutOfUse(blob) || isSurplus(blob));
  }

  /**
   * Frees `bytes` of disk space that this machine needs to keep working, least useful data first: blobs that another
   * machine has, blobs of finished jobs, output text of old attempts, and all but the latest quarantined journal.
   * Returns the bytes freed.
   */
  async freeSpace(bytes: number): Promise<number> {
    const { store, home, logger } = this.#options;
    let freed = await store.prune(bytes, () => this.#retainedBlobs());
    if (freed < bytes) freed += await pruneAttemptFolders(home.attempts, (name) => this.#isLive(name), bytes - freed);
    if (freed < bytes) freed += await pruneQuarantinedJournals(home, 1);
    if (freed > 0) logger.info('deleted old files to free disk space', { bytes: freed, wanted: bytes });
    return freed;
  }

  /**
   * Makes space for new blobs by evicting old blobs only, and none if even all of them would not be enough. Returns the
   * bytes freed.
   */
  async evictBlobs(bytes: number): Promise<number> {
    const { store } = this.#options;
    return bytes > store.bytes ? 0 : store.prune(bytes, () => this.#retainedBlobs());
  }

  #sweep(mayGo: (blob: UnneededBlob) => boolean): Promise<void> {
    const { store, logger, knowsOwnJobs } = this.#options;
    const sweep = async (): Promise<void> => {
      const replica = this.#options.replica();
      // The local log may be older than the files, so catch up first.
      if (replica !== null && knowsOwnJobs() && (await replica.readIndex()).ok) {
        await this.#forgetSubmissions(replica);
        await this.#removeUnlistedOutput(replica);
      }
      await this.#pruneTexts();
      await store.prune(Number.MAX_SAFE_INTEGER, async () => retainAllWantedBlobs(await this.reasons()), mayGo);
    };
    return (this.#sweeping = this.#sweeping
      .then(sweep)
      .catch((error: unknown) => logger.warn('cleanup failed', { reason: String(error) })));
  }

  /** Nobody can ask for the output of a job that has left the log. The names in both folders start with the job's number. */
  async #removeUnlistedOutput(replica: Replica): Promise<void> {
    const { home, logger } = this.#options;
    for (const folder of [home.attempts, home.tails])
      for (const name of await listOwn(folder))
        // The machine may have joined another swarm meanwhile, with other jobs.
        if (replica === this.#options.replica() && attemptFolderOwner(replica.state().tasks, name) === null)
          await removeTree(join(folder, name)).catch((error: unknown) =>
            logger.warn('could not delete the output of an old job', { reason: String(error) }),
          );
  }

  async #pruneTexts(): Promise<void> {
    const { home, replica } = this.#options;
    const tasks = replica()?.state().tasks;
    // Without the log, the attempts' owners are unknown.
    if (tasks === undefined) return this.#attemptSizes.clear();
    await pruneAttemptFoldersToSize(
      home.attempts,
      (name) => this.#isLive(name),
      (name) => attemptFolderOwner(tasks, name),
      outputTextBytesMax,
      this.#attemptSizes,
    );
  }

  /** Deletes the submission records whose jobs have been missing from the log since an earlier sweep. */
  async #forgetSubmissions(replica: Replica): Promise<void> {
    const now = this.#options.clock.now();
    const known = new Set(
      replica
        .state()
        .tasks.jobs()
        .map((job) => job.manifest),
    );
    const recorded = [...(await this.#records.all()), ...(await this.#records.parts.manifests())];
    const unknown = recorded.filter((manifest) => !known.has(manifest));
    this.#unknown = new Map(unknown.map((manifest) => [manifest, this.#unknown.get(manifest) ?? now]));
    for (const [manifest, since] of this.#unknown)
      if (now - since >= unknownSubmissionMs) await this.#records.forget(manifest);
  }

  async #retainedBlobs(): Promise<RetainedBlobs> {
    return classifyRetainedBlobs(await this.reasons());
  }

  /** Returns the blobs that must be retained, by reason. */
  reasons(): Promise<RetentionReasons> {
    const { self, store, replica, clock } = this.#options;
    const tasks = () => replica()?.state().tasks ?? null;
    return findRetentionReasons({ self, store, records: this.#records, tasks, clock });
  }

  /** Whether the named folder belongs to an attempt that is running on this machine. */
  #isLive(name: string): boolean {
    const { self, replica } = this.#options;
    const live = replica()?.state().tasks.openOn(self) ?? [];
    return live.some(({ key }) => attemptFolderName(key) === name);
  }

  #scheduleSweep(afterMs: number): void {
    this.#cancel = this.#options.clock.setTimer(afterMs, () => {
      void this.#sweep(isOutOfUse).finally(() => this.#scheduleSweep(msUntilFullHour(this.#options.clock.wall())));
    });
  }
}
