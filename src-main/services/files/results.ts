import { constants, type Stats } from 'node:fs';
import { lstat, open, type FileHandle } from 'node:fs/promises';
import { basename, dirname, join, relative, sep } from 'node:path';
import type { ResultFile, ResultPage, ResultRef } from '../../../shared/contract/results.ts';
import { readableName } from '../../../shared/domain/file-names.ts';
import { FailureError, fail, unlessFailure } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import type { StagedEntry } from '../../../shared/domain/task.ts';
import { decidingNumber, type Job } from '../../core/tasks/job.ts';
import type { ContentStore } from '../../ports/content-store.ts';
import { systemPath } from '../../system-path.ts';
import { readFailure } from '../common/file-failure.ts';
import type { Replica } from '../log/replica.ts';
import { attemptNamed } from './attempt-numbers.ts';
import type { Delivery } from './delivery.ts';
import { realPath } from './folder-walk.ts';
import { holdablePath } from './foreign-names.ts';
import { readOutputList } from './manifest.ts';
import { nameFrom } from './result-folder.ts';
import { wordsOf } from './result-placer.ts';
import { filesOf } from './staged-entries.ts';
import type { SubmissionHistory, SubmissionRecords } from './submission-records.ts';

/** Files after which a page of results ends, with those of its last task. */
const pageFiles = 200;
/** Tasks looked at for one page: they may all have brought nothing. */
const pageTasks = 1_000;

interface Brought {
  readonly name: string;
  readonly index: number;
  readonly folder: string;
}

/** What became of something that a task brought. */
interface Found extends Pick<ResultFile, 'place' | 'bytes' | 'state'> {
  readonly entry: StagedEntry;
}

export interface ResultsParts {
  readonly self: NodeId;
  readonly replica: Replica;
  readonly store: ContentStore;
  readonly delivery: Delivery;
  readonly submissions: SubmissionRecords;
}

/** Results of one job of this machine, in its folder. */
export class JobResults {
  readonly folder: string;
  readonly #parts: ResultsParts;
  readonly #job: Job;
  readonly #history: SubmissionHistory;

  private constructor(parts: ResultsParts, job: Job, history: SubmissionHistory) {
    this.#parts = parts;
    this.#job = job;
    this.#history = history;
    this.folder = history.folder;
  }

  /** Null where the results of the job are not on this machine. */
  static async of(parts: ResultsParts, job: Job): Promise<JobResults | null> {
    const history = job.submitter === parts.self ? await parts.submissions.read(job.manifest) : null;
    return history === null ? null : new JobResults(parts, job, history);
  }

  async page(from: number): Promise<ResultPage> {
    /** By their place: tasks may have written over each other. */
    const files = new Map<string, ResultFile>();
    let at = from;
    for (const name of this.#history.delivered.names(from)) {
      if (at === from + pageTasks || files.size >= pageFiles) return { files: [...files.values()], next: at };
      at += 1;
      const brought = await this.#broughtBy(name);
      const found = filesOf(await this.#entriesOf(brought)).map((file) => this.#find(brought, file));
      for (const { entry, place, bytes, state } of await Promise.all(found)) {
        const name = readableName(this.nameOf(place));
        files.set(place, { task: brought.index, path: entry.path, name, place, bytes, state });
      }
    }
    return { files: [...files.values()], next: null };
  }

  /** All that the job brought, also links and folders. */
  async *everything(): AsyncGenerator<Found> {
    for (const name of this.#history.delivered.names()) {
      const brought = await this.#broughtBy(name);
      for (const entry of await this.#entriesOf(brought)) yield this.#find(brought, entry);
    }
  }

  /** Where the first files lie that an attempt brought, and how many there are. */
  async placesOf(name: string): Promise<{ readonly places: readonly string[]; readonly count: number }> {
    if (!this.#history.received.has(name)) return { places: [], count: 0 };
    const brought = await this.#broughtBy(name);
    const files = filesOf(await this.#entriesOf(brought));
    const found = await Promise.all(files.slice(0, pageFiles).map((file) => this.#find(brought, file)));
    return { places: found.map(({ place }) => place), count: files.length };
  }

  /** Where a result lies now. Throws `not-found` for whatever is none, or is gone. */
  async find({ task, path }: Pick<ResultRef, 'task' | 'path'>): Promise<Found> {
    for (const name of this.#history.received.ofTask(task).toReversed()) {
      if (!this.#history.delivered.has(name)) continue;
      const brought = await this.#broughtBy(name);
      const file = filesOf(await this.#entriesOf(brought)).find((each) => each.path === path);
      const found = file === undefined ? null : await this.#find(brought, file);
      if (found !== null && found.state !== 'gone') return found;
    }
    const message = `${readableName(path)} of task ${this.#job.id}.${task} is not in ${readableName(this.folder)}.`;
    throw new FailureError(fail('not-found', message, 'It may have been moved or removed.').failure);
  }

  /** A place as it is called in the folder of the job. */
  nameOf = (place: string): string => relative(this.folder, place).split(sep).join('/');

  async #broughtBy(name: string): Promise<Brought> {
    const { index, number } = attemptNamed(name);
    const { id, taskCount, manifest } = this.#job;
    const task = this.#parts.replica.state().tasks.task(id, index);
    const failed = task?.state !== 'succeeded' || decidingNumber(task) !== number;
    const job = { id, taskCount, manifest, record: this.#history };
    const own = await this.#parts.delivery.ownFolder(job, { index, failed });
    return { name, index, folder: join(this.folder, own ?? '') };
  }

  /** None where the list had to make room on the disk. */
  async #entriesOf({ name }: Brought): Promise<readonly StagedEntry[]> {
    const list = await this.#parts.submissions.listOf(this.#job.manifest, name);
    return list === null ? [] : readOutputList(this.#parts.store, list).catch(unlessFailure([]));
  }

  /** Under its name, or the one it has where another file was there first or came later. */
  async #find({ index, folder }: Brought, entry: StagedEntry): Promise<Found> {
    const wanted = join(folder, holdablePath(entry.path, process.platform));
    const { id, taskCount } = this.#job;
    for (const place of [nameFrom(wanted, wordsOf({ id, taskCount }, index)), wanted]) {
      const found = await lstat(systemPath(place)).catch(() => null);
      if (found === null || !isOfType(entry, found)) continue;
      return { entry, place, bytes: found.size, state: isAsBrought(entry, found) ? 'there' : 'changed' };
    }
    return { entry, place: wanted, bytes: entry.type === 'file' ? entry.bytes : 0, state: 'gone' };
  }
}

function isOfType({ type }: StagedEntry, found: Stats): boolean {
  if (type === 'file') return found.isFile();
  return type === 'link' ? found.isSymbolicLink() : found.isDirectory();
}

const isAsBrought = (entry: StagedEntry, { size, mtimeMs }: Stats): boolean =>
  entry.type !== 'file' ||
  (size === entry.bytes && (entry.modifiedMs === null || Math.abs(mtimeMs - entry.modifiedMs) < 1));

/** Its folder as it really is. Throws `not-authorised` where a link that lies there now leads out of that of the job. */
export async function withinFolder(results: JobResults, place: string): Promise<string> {
  const [root, folder] = await Promise.all([realPath(results.folder), realPath(dirname(place))]);
  if (root !== null && folder !== null && `${folder}${sep}`.startsWith(join(root, sep)))
    return join(folder, basename(place));
  throw new FailureError(
    fail('not-authorised', `${readableName(place)} is behind a link that leads out of the folder of the job.`).failure,
  );
}

/** Opens a result to be read; nothing outside the folder of its job. */
export async function openPlace(results: JobResults, place: string): Promise<OpenFile> {
  const real = await withinFolder(results, place);
  try {
    const file = await open(systemPath(real), constants.O_RDONLY | constants.O_NOFOLLOW);
    const found = await file.stat();
    if (found.isFile()) return { file, found };
    await file.close();
  } catch (error) {
    throw new FailureError(readFailure(readableName(place), error), { cause: error });
  }
  throw new FailureError(fail('not-found', `${readableName(place)} is no file any more.`).failure);
}

export interface OpenFile {
  readonly file: FileHandle;
  readonly found: Stats;
}
