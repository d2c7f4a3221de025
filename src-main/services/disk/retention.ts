import { stat } from 'node:fs/promises';
import type { ContentHash, NodeId } from '../../../shared/domain/ids.ts';
import type { Clock } from '../../ports/clock.ts';
import type { ContentStore, KeptContents } from '../../ports/content-store.ts';
import type { Logger } from '../../ports/logger.ts';
import { folderName } from '../files/attempt-folder.ts';
import { ownerIn, pruneFolders, pruneTexts } from '../files/ended-folders.ts';
import { smallBytesMax, smallUnusedMsMax, unusedMsMax } from '../common/keeping-times.ts';
import { keptContents, reasonsToKeep, wantedContents, type Reasons } from './kept-contents.ts';
import type { Replica } from '../log/replica.ts';
import { pruneSuspects } from './suspect-home.ts';
import { PromisedCopies } from '../files/promised-copies.ts';
import { SubmissionRecords } from '../files/submission-records.ts';
import type { SwarmHome } from '../common/home-paths.ts';

const firstLookMs = 60_000;
const lookMs = 3_600_000;
/** Output text of ended attempts. One alone may have written 128 MiB. */
const textBytesMax = 2 * 1_024 ** 3;

const isOutOfUse = ({ bytes, unusedMs }: { readonly bytes: number; readonly unusedMs: number }): boolean =>
  unusedMs >= (bytes <= smallBytesMax ? smallUnusedMsMax : unusedMsMax);

export interface RetentionOptions {
  readonly self: NodeId;
  readonly home: SwarmHome;
  readonly store: ContentStore;
  /** Null while this machine has not read its log, or is in no swarm. */
  readonly replica: () => Replica | null;
  /** Whether it also knows of all jobs that it gives out itself. */
  readonly knowsOwnJobs: () => boolean;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Removes what the work of others and of this machine has left and nobody uses, and gives more of it up where the disk is full. */
export class Retention {
  readonly #options: RetentionOptions;
  readonly #records: SubmissionRecords;
  readonly #copies: PromisedCopies;
  /** Submissions that the log did not have an hour ago. */
  #unknown: ReadonlySet<ContentHash> = new Set();
  /** The date of the folder of all attempts when their texts were last weighed, with none running. */
  #weighedAsOfMs: number | undefined;
  #cancel: (() => void) | null = null;

  constructor(options: RetentionOptions) {
    this.#options = options;
    this.#records = new SubmissionRecords(options.home.submissions);
    this.#copies = new PromisedCopies(options.home.copies);
  }

  start(): void {
    this.#later(firstLookMs);
  }

  stop(): void {
    this.#cancel?.();
  }

  /**
   * For this machine itself, which cannot work without: removes what is of least use until `bytes` of the disk are free
   * again. Contents that another machine has go first, then those of finished jobs, the output texts of old attempts,
   * and journals put aside but the latest. Answers the bytes freed.
   */
  async makeRoom(bytes: number): Promise<number> {
    const { store, home, logger } = this.#options;
    let freed = await store.prune(bytes, () => this.#kept());
    if (freed < bytes) freed += await pruneFolders(home.attempts, (name) => this.#isLive(name), bytes - freed);
    if (freed < bytes) freed += await pruneSuspects(home, 1);
    if (freed > 0) logger.info('room was made on the disk', { bytes: freed, wanted: bytes });
    return freed;
  }

  /** For new contents: only old ones make room, and none where all of them would not be enough. Answers the bytes freed. */
  async dropContents(bytes: number): Promise<number> {
    const { store } = this.#options;
    return bytes > store.bytes ? 0 : store.prune(bytes, () => this.#kept());
  }

  async #tidy(): Promise<void> {
    const { store } = this.#options;
    await this.#pruneTexts();
    await this.#forgetSubmissions();
    await store.prune(Number.MAX_SAFE_INTEGER, async () => wantedContents(await this.reasons()), isOutOfUse);
  }

  /** To weigh thousands of folders takes seconds: not again while they are the same, and nothing was written into them. */
  async #pruneTexts(): Promise<void> {
    const { self, home, replica } = this.#options;
    const tasks = replica()?.state().tasks;
    // Without the log nobody knows whose they are.
    if (tasks === undefined) return;
    const changedMs = (await stat(home.attempts).catch(() => null))?.mtimeMs;
    if (changedMs === this.#weighedAsOfMs) return;
    const isAtRest = tasks.openOn(self).length === 0;
    const isLive = (name: string): boolean => this.#isLive(name);
    await pruneTexts(home.attempts, isLive, (name) => ownerIn(tasks, name), textBytesMax);
    this.#weighedAsOfMs = isAtRest ? changedMs : undefined;
  }

  /** Those of jobs that are no longer in the log, or had not come to it at the last look either. */
  async #forgetSubmissions(): Promise<void> {
    const replica = this.#options.replica();
    // What this machine knows of the log may be older than a record.
    if (replica === null || !this.#options.knowsOwnJobs() || !(await replica.readIndex()).ok) return;
    const known = new Set(
      replica
        .state()
        .tasks.jobs()
        .map((job) => job.manifest),
    );
    const unknown = (await this.#records.all()).filter((manifest) => !known.has(manifest));
    for (const manifest of unknown) if (this.#unknown.has(manifest)) await this.#records.forget(manifest);
    this.#unknown = new Set(unknown);
  }

  async #kept(): Promise<KeptContents> {
    return keptContents(await this.reasons());
  }

  /** What must stay, and why. */
  reasons(): Promise<Reasons> {
    const { self, store, replica, clock } = this.#options;
    const tasks = () => replica()?.state().tasks ?? null;
    return reasonsToKeep({ self, store, records: this.#records, copies: this.#copies, tasks, clock });
  }

  /** Whether the folder is that of an attempt that runs here. */
  #isLive(name: string): boolean {
    const { self, replica } = this.#options;
    const live = replica()?.state().tasks.openOn(self) ?? [];
    return live.some(({ key }) => folderName(key) === name);
  }

  #later(afterMs: number): void {
    this.#cancel = this.#options.clock.setTimer(afterMs, () => {
      this.#tidy()
        .catch((error: unknown) => this.#options.logger.warn('tidying up failed', { reason: String(error) }))
        .finally(() => this.#later(lookMs));
    });
  }
}
