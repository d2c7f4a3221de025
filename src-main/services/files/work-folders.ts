import { mkdir, rename } from 'node:fs/promises';
import { FailureError, type Result } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import type { StagedEntry } from '../../../shared/domain/task.ts';
import type { Clock } from '../../ports/clock.ts';
import type { ContentStore, Marks } from '../../ports/content-store.ts';
import type { Logger } from '../../ports/logger.ts';
import { readFailure } from '../common/file-failure.ts';
import { removeTree } from '../common/remove-folder.ts';
import { succeeds } from '../common/succeeds.ts';
import { removeWork, type AttemptFolder } from './attempt-folder.ts';
import { bytesOf, filesOf, isSameList } from './staged-entries.ts';
import { VacantFolders } from './vacant-folders.ts';

/** Fewer and smaller files are written as quickly as those that are there are looked through. */
const handedFilesMin = 100;
const handedBytesMin = 16 * 1_024 * 1_024;
const sparesMax = 8;
/** The next task comes at once, the next job after a look at the results. */
const spareMs = 60_000;
/** A task that took longer gains nothing by a used folder, and may leave much that the next one would wait for. */
const briefMs = 1_000;

export interface TaskInputs {
  readonly submitter: NodeId;
  /** What all tasks of the job get. */
  readonly shared: readonly StagedEntry[];
  readonly own: readonly StagedEntry[];
}

/** A folder with what tasks share. */
interface Handed extends Pick<TaskInputs, 'submitter' | 'shared'> {
  /** Of the shared files that are there. */
  readonly marks: Marks;
}

interface Used extends Handed {
  readonly since: number;
}

interface Coming extends Handed {
  readonly done: Promise<void>;
}

interface Spare extends Handed {
  readonly folder: AttemptFolder;
  readonly forget: () => void;
}

export interface WorkFoldersOptions {
  readonly store: ContentStore;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * The folders in which programs run. Each begins with its inputs and nothing else. Where tasks share many files or large ones,
 * the folder of one that has ended becomes that of the next: only what the first has changed is written again. Those of
 * other tasks are emptied for it, where they follow each other quickly.
 */
export class WorkFolders {
  readonly #options: WorkFoldersOptions;
  readonly #used = new Map<string, Used>();
  readonly #vacant: VacantFolders;
  #spares: readonly Spare[] = [];
  /** On their way to become spares: the next task may come before they are. */
  #coming: readonly Coming[] = [];

  constructor(options: WorkFoldersOptions) {
    this.#options = options;
    this.#vacant = new VacantFolders(options);
  }

  /** Throws a FailureError that names the file. */
  async prepare(folder: AttemptFolder, inputs: TaskInputs): Promise<void> {
    const { submitter, shared } = inputs;
    const isTaken = !isWorthHanding(shared) && (await this.#vacant.take(folder, submitter));
    const marks = isTaken ? new Map() : await this.#begin(folder, submitter, shared);
    const placed = await this.#fill(folder, inputs, marks);
    this.#used.set(folder.work, { submitter, shared, marks: placed, since: this.#options.clock.now() });
  }

  /** Writes what is not there yet. Answers the marks of the shared files where they are worth handing on. */
  async #fill({ work }: AttemptFolder, { shared, own }: TaskInputs, marks: Marks): Promise<Marks> {
    const { store } = this.#options;
    const isHanded = isWorthHanding(shared);
    const isShared = new Set(own.length === 0 ? [] : shared.map(({ path }) => path));
    const alone = own.filter(({ path }) => !isShared.has(path));
    const missing = [...shared.filter(({ path }) => !marks.has(path)), ...alone];
    if (missing.length === 0) return marks;
    const first = await store.unpack(missing, work, isHanded);
    const isFull = !first.ok && first.failure.code === 'disk-full';
    const placed = !isFull || this.#spares.length === 0 ? first : await this.#fillAlone(work, [...shared, ...alone]);
    if (!placed.ok) throw new FailureError(placed.failure);
    const all = new Map([...marks, ...placed.value]);
    for (const { path } of alone) all.delete(path);
    return all;
  }

  /** Folders that wait for a task may have what this one lacks on the disk. */
  async #fillAlone(work: string, entries: readonly StagedEntry[]): Promise<Result<Marks>> {
    const { store } = this.#options;
    await this.#remove(this.#spares);
    const emptied = await store.strip(work, new Map());
    return emptied.ok ? store.unpack(entries, work, true) : emptied;
  }

  /**
   * Frees the disk of a task's files, or keeps those that the next one needs. Its program must have ended by itself for that.
   * `moreFollow`: other tasks are about to begin. Answers whether the folder for its output text is still there.
   */
  async release(folder: AttemptFolder, hasEnded: boolean, moreFollow = false): Promise<boolean> {
    const { clock, logger } = this.#options;
    const used = hasEnded ? this.#used.get(folder.work) : undefined;
    this.#used.delete(folder.work);
    if (used?.marks.size === 0 && moreFollow && clock.now() - used.since < briefMs)
      return (await this.#vacant.offer(folder, used.submitter)) !== 'root';
    await (used === undefined || used.marks.size === 0 ? removeWork(folder, logger) : this.#keep(folder, used));
    return true;
  }

  async #keep(folder: AttemptFolder, used: Handed): Promise<void> {
    const coming = { ...used, done: this.#handOn(folder, used) };
    this.#coming = [...this.#coming, coming];
    await coming.done.finally(() => (this.#coming = this.#coming.filter((other) => other !== coming)));
  }

  async #handOn(folder: AttemptFolder, used: Handed): Promise<void> {
    const { store, clock, logger } = this.#options;
    const stripped = await store.strip(folder.work, used.marks);
    if (!stripped.ok || stripped.value.size === 0) return removeWork(folder, logger);
    const forget = clock.setTimer(spareMs, () => void this.#remove([spare]));
    const spare: Spare = { ...used, marks: stripped.value, folder, forget };
    this.#spares = [...this.#spares, spare];
    await this.#remove(this.#spares.slice(0, -sparesMax));
  }

  /** Once every program has ended. */
  async stop(): Promise<void> {
    await this.#vacant.removeAll();
    await this.#remove(this.#spares);
  }

  /** Makes the folder, or finds one that has some of the shared files. Answers their marks. */
  async #begin({ root, work }: AttemptFolder, submitter: NodeId, shared: readonly StagedEntry[]): Promise<Marks> {
    try {
      // Almost always new: looking for old files to remove costs more than making the folder.
      await mkdir(root, { mode: 0o700 }).catch(() => removeTree(root));
      const isFit = (other: Handed): boolean => other.submitter === submitter && isSameList(other.shared, shared);
      const coming = this.#spares.some(isFit) ? undefined : this.#coming.find(isFit);
      // Another task that comes now waits for another one, or for none.
      this.#coming = this.#coming.filter((other) => other !== coming);
      await coming?.done.catch(() => undefined);
      const spare = this.#spares.findLast(isFit);
      if (spare !== undefined) {
        this.#drop([spare]);
        await mkdir(root, { recursive: true, mode: 0o700 });
        // Where the disk was full it has been removed.
        if (await succeeds(rename(spare.folder.work, work))) return spare.marks;
      }
      await mkdir(work, { recursive: true, mode: 0o700 });
      return new Map();
    } catch (error) {
      throw new FailureError(readFailure(root, error), { cause: error });
    }
  }

  #drop(spares: readonly Spare[]): void {
    for (const { forget } of spares) forget();
    this.#spares = this.#spares.filter((spare) => !spares.includes(spare));
  }

  async #remove(spares: readonly Spare[]): Promise<void> {
    this.#drop(spares);
    for (const { folder } of spares) await removeWork(folder, this.#options.logger);
  }
}

export const isWorthHanding = (entries: readonly StagedEntry[]): boolean =>
  entries.length >= handedFilesMin || bytesOf(filesOf(entries)) >= handedBytesMin;
