import { basename, dirname, join, relative, sep } from 'node:path';
import type { ResultFile, ResultPage, ResultRef } from '../../../../../shared/contract/results.ts';
import { FailureError, fallbackOnFailure, failureError } from '../../../../../shared/domain/failure.ts';
import { readableName } from '../../../../../shared/domain/file-name-encoding.ts';
import { isAsWritten, stampOfStats } from '../../../../../shared/domain/file-stamp.ts';
import type { NodeId } from '../../../../../shared/domain/ids.ts';
import type { StagedEntry } from '../../../../../shared/domain/task.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { parseAttemptName } from '../../../../core/delivery/attempt-map.ts';
import { decidingNumber, type Job } from '../../../../core/tasks/job.ts';
import { filesOf, presentEntries } from '../../../../formats/staged-entries.ts';
import { toFsPath } from '../../../../os/fs-path.ts';
import type { ContentStore } from '../../../../ports/content-store.ts';
import { nullIfNotFound, readFailure } from '../../../common/file-failure.ts';
import type { Replica } from '../../../replica/replica.ts';
import { formatProducer } from '../../ledger/runs.ts';
import { readOutputList } from '../../manifests/manifest-codec.ts';
import { sanitizePath } from '../../manifests/portable-paths.ts';
import { conflictName } from '../../paths/name-suffix.ts';
import { type FileHandle, lstat, openForReading, type Stats } from '../../paths/read-only-fs.ts';
import { realFolder, realPath } from '../../paths/real-path.ts';
import { leadsOutside, ViewResults } from '../placing/accepted-changes.ts';
import type { ResultDelivery } from '../result-delivery.ts';
import { wasCancelled } from './attempt-names.ts';
import type { SubmissionHistory } from './submission-history.ts';
import type { SubmissionRecords } from './submission-records.ts';

/** A page of results ends after the task that brings it to this many files. */
const filesPerPage = 200;
/** The most tasks examined for one page, since they may all have returned no files. */
const tasksPerPageMax = 1_000;

interface AttemptResults {
  readonly name: string;
  readonly index: number;
  readonly folder: string;
  /** The task has failed, and all its files are in a subfolder. */
  readonly isSetApart: boolean;
}

/** The current path (`place`), size and state of an entry that a task returned. */
interface LocatedEntry extends Pick<ResultFile, 'place' | 'bytes' | 'state' | 'isUndone'> {
  readonly entry: StagedEntry;
}

export interface JobResultsDependencies {
  readonly self: NodeId;
  readonly replica: Replica;
  readonly store: ContentStore;
  readonly delivery: ResultDelivery;
  readonly submissions: SubmissionRecords;
}

/**
 * Finds the delivered results of one of this machine's jobs in its results folder, and checks whether they are
 * unchanged, changed or gone. It is used to list, read and archive results.
 */
export class JobResults {
  readonly folder: string;
  readonly #dependencies: JobResultsDependencies;
  readonly #job: Job;
  readonly #history: SubmissionHistory;
  #undonePaths: Promise<ReadonlySet<string>> | undefined;

  private constructor(dependencies: JobResultsDependencies, job: Job, history: SubmissionHistory) {
    this.#dependencies = dependencies;
    this.#job = job;
    this.#history = history;
    this.folder = history.folder;
  }

  /** Returns null if the job's results are not on this machine. */
  static async of(dependencies: JobResultsDependencies, job: Job): Promise<JobResults | null> {
    const history = job.submitter === dependencies.self ? await dependencies.submissions.read(job.manifest) : null;
    return history === null ? null : new JobResults(dependencies, job, history);
  }

  async page(from: number): Promise<ResultPage> {
    /** Keyed by path on disk, because tasks may have overwritten each other's files. */
    const files = new Map<string, ResultFile>();
    let position = from;
    for (const name of this.#history.delivered.names(from)) {
      if (position === from + tasksPerPageMax || files.size >= filesPerPage)
        return { files: [...files.values()], next: position };
      position += 1;
      for (const file of await this.filesOfAttempt(name)) files.set(file.place, file);
    }
    return { files: [...files.values()], next: null };
  }

  /** Empty until the attempt's results have been delivered. */
  async filesOfAttempt(name: string): Promise<ResultFile[]> {
    if (!this.#history.delivered.has(name)) return [];
    const attempt = await this.#attemptResults(name);
    const found = await Promise.all(filesOf(await this.#entriesOf(attempt)).map((file) => this.#locate(attempt, file)));
    return found.map(({ entry, ...file }) => ({
      task: attempt.index,
      path: entry.path,
      name: readableName(this.nameOf(file.place)),
      ...file,
    }));
  }

  /** Yields every entry that the job returned into its folder, including symlinks and folders. */
  async *allEntries(): AsyncGenerator<LocatedEntry> {
    for (const name of this.#history.delivered.names()) {
      const attempt = await this.#attemptResults(name);
      for (const entry of await this.#entriesOf(attempt))
        if (!leadsOutside(entry.path)) yield this.#locate(attempt, entry);
    }
  }

  /** Returns the paths of the first files that an attempt returned, and the total number of files. */
  async pathsOf(name: string): Promise<{ readonly places: readonly string[]; readonly count: number }> {
    if (!this.#history.received.has(name)) return { places: [], count: 0 };
    const attempt = await this.#attemptResults(name);
    const files = filesOf(await this.#entriesOf(attempt));
    const found = await Promise.all(files.slice(0, filesPerPage).map((file) => this.#locate(attempt, file)));
    return { places: found.map(({ place }) => place), count: files.length };
  }

  /** Returns where a result is now. Throws `not-found` if it is not a result of the task, or is gone. */
  async find({ task, path }: Pick<ResultRef, 'task' | 'path'>): Promise<LocatedEntry> {
    for (const name of this.#history.received.ofTask(task).toReversed()) {
      if (!this.#history.delivered.has(name)) continue;
      const attempt = await this.#attemptResults(name);
      const file = filesOf(await this.#entriesOf(attempt)).find((candidate) => candidate.path === path);
      const found = file === undefined ? null : await this.#locate(attempt, file, { throwsOnReadError: true });
      if (found !== null && found.state !== 'gone') return found;
    }
    const message = msg('results.notInFolder', {
      path: readableName(path),
      id: this.#job.id,
      task,
      folder: readableName(this.folder),
    });
    throw failureError('not-found', message, msg('results.maybeMoved'));
  }

  /** Converts an absolute path to a `/`-separated path relative to the job's folder. */
  nameOf = (place: string): string => relative(this.folder, place).split(sep).join('/');

  async #attemptResults(name: string): Promise<AttemptResults> {
    const { index, number } = parseAttemptName(name);
    const { id } = this.#job;
    const task = this.#dependencies.replica.state().tasks.task(id, index);
    // An attempt whose results were rejected has still succeeded, so its files are not in a "(failed)" subfolder.
    const failed =
      task === null ||
      decidingNumber(task) !== number ||
      (task.state !== 'succeeded' && task.attempts.at(-1)?.state !== 'succeeded');
    const isCancelled = wasCancelled(task, name);
    const job = { ...this.#job, record: this.#history };
    const subfolder = await this.#dependencies.delivery.taskSubfolder(job, { index, name, failed, isCancelled });
    return { name, index, folder: join(this.folder, subfolder ?? ''), isSetApart: failed && subfolder !== null };
  }

  /** Returns no entries if the result list was evicted to free disk space. */
  async #entriesOf({ name, isSetApart }: AttemptResults): Promise<readonly StagedEntry[]> {
    const { submissions, store } = this.#dependencies;
    const list = await submissions.listOf(this.#job.manifest, name);
    const listed = list === null ? [] : await readOutputList(store, list).catch(fallbackOnFailure([]));
    const accepted = isSetApart ? null : await submissions.acceptedOf(this.#job.manifest, name);
    if (accepted === null) return listed;
    const view = new ViewResults(accepted, await realFolder(this.folder));
    const written = presentEntries(view.withDeletions(listed));
    return [...written, ...view.keptBeside(written).keys()];
  }

  /**
   * Looks for an entry first under its conflict name, such as `a (from job 7).txt`, which it has if it was saved beside
   * another file or set aside for a later one. Then looks under its own name. Without `throwsOnReadError`, an
   * unreadable path counts as missing.
   */
  async #locate(
    { index, folder }: AttemptResults,
    entry: StagedEntry,
    { throwsOnReadError = false } = {},
  ): Promise<LocatedEntry> {
    const from = leadsOutside(entry.path) ? await realFolder(this.folder) : folder;
    const wanted = join(from, sanitizePath(entry.path, process.platform));
    const { id, taskCount } = this.#job;
    const places = [conflictName(wanted, formatProducer({ job: id, taskCount }, index)), wanted];
    const undone = (await this.#isAnyUndone(places)) && { isUndone: true };
    for (const place of places) {
      const found = await lstat(toFsPath(place)).catch(throwsOnReadError ? nullIfNotFound(place) : () => null);
      if (found === null || !isOfType(entry, found)) continue;
      if (isUnmodified(entry, found)) return { entry, place, bytes: found.size, state: 'there' };
      return { entry, place, bytes: found.size, state: 'changed', ...undone };
    }
    return { entry, place: wanted, bytes: entry.type === 'file' ? entry.bytes : 0, state: 'gone', ...undone };
  }

  async #isAnyUndone(places: readonly string[]): Promise<boolean> {
    this.#undonePaths ??= this.#dependencies.delivery
      .undonePaths({ ...this.#job, record: this.#history })
      .catch(fallbackOnFailure(new Set<string>()));
    const undone = await this.#undonePaths;
    return places.some((place) => undone.has(this.nameOf(place)));
  }
}

function isOfType({ type }: StagedEntry, found: Stats): boolean {
  if (type === 'file') return found.isFile();
  return type === 'link' ? found.isSymbolicLink() : found.isDirectory();
}

const isUnmodified = (entry: StagedEntry, found: Stats): boolean =>
  entry.type !== 'file' || isAsWritten(stampOfStats(found), entry);

/**
 * Returns the path with its parent folder resolved. Throws `not-authorised` if a symlink now leads out of the job's
 * folder.
 */
export async function resolveWithinResults(results: JobResults, place: string): Promise<string> {
  const [root, folder] = await Promise.all([realPath(results.folder), realPath(dirname(place))]);
  if (root !== null && folder !== null && `${folder}${sep}`.startsWith(join(root, sep)))
    return join(folder, basename(place));
  throw failureError('not-authorised', msg('results.behindLink', { path: readableName(place) }));
}

/** Opens a result for reading, refusing anything outside its job's folder. */
export async function openResultFile(results: JobResults, place: string): Promise<OpenResultHandle> {
  const real = await resolveWithinResults(results, place);
  try {
    const file = await openForReading(toFsPath(real));
    const found = await file.stat();
    if (found.isFile()) return { file, found };
    await file.close();
  } catch (error) {
    throw new FailureError(readFailure(readableName(place), error), { cause: error });
  }
  throw failureError('not-found', msg('results.noLongerAFile', { path: readableName(place) }));
}

export interface OpenResultHandle {
  readonly file: FileHandle;
  readonly found: Stats;
}
