import { join, posix } from 'node:path';
import { unlessFailure } from '../../../../shared/domain/failure.ts';
import type { NodeId } from '../../../../shared/domain/ids.ts';
import type { JobManifest, StagedFile, TaskItem } from '../../../../shared/domain/task.ts';
import type { Job, Task } from '../../../core/tasks/job.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import type { Found } from '../../../ports/file-looks.ts';
import { attemptNamed, resultName } from '../../files/attempt-numbers.ts';
import type { Delivery } from '../../files/delivery.ts';
import { fileAt, realPath, type SelectedFile } from '../../files/folder-walk.ts';
import { holdablePath } from '../../files/foreign-names.ts';
import { itemOf } from '../../files/long-list.ts';
import { readOutputList } from '../../files/manifest.ts';
import type { Manifests } from '../../files/manifests.ts';
import { nameFrom } from '../../files/result-folder.ts';
import { wordsOf } from '../../files/result-placer.ts';
import { isSameFile } from '../../files/same-bytes.ts';
import { filesOf } from '../../files/staged-entries.ts';
import type { ResultList, SubmissionHistory, SubmissionRecords } from '../../files/submission-records.ts';
import type { Replica } from '../../log/replica.ts';

export interface ResultsPeer {
  readonly self: NodeId;
  readonly replica: Replica;
  readonly manifests: Manifests;
  readonly store: ContentStore;
  readonly delivery: Delivery;
  readonly submissions: SubmissionRecords;
}

/** A file that a task brought back. */
export interface RecordedResult {
  readonly job: Job;
  /** When the job was submitted, by the clock of this machine where that is known. */
  readonly submittedAt: number;
  readonly task: number;
  readonly entry: StagedFile;
  /** Its path within the results folder, with `/`. */
  readonly name: string;
  /** The absolute path that it has unless another file has that name. */
  readonly target: string;
  /** The task was given a file of this name. */
  readonly wasInput: boolean;
  /** What the task was for; undefined once the manifest has left the content store. */
  readonly item: TaskItem | undefined;
}

/** Whether a file is the result as it was brought. Results are placed with the date that they had on the worker. */
export const isAsBrought = ({ entry }: RecordedResult, file: Pick<Found, 'bytes' | 'modifiedMs'>): boolean =>
  file.bytes === entry.bytes && (entry.modifiedMs === null || Math.abs(file.modifiedMs - entry.modifiedMs) < 1);

/** The results of one job of this machine, according to its submission record. */
export class RecordedResults {
  readonly job: Job;
  /** Without symbolic links, like the paths of selected files. */
  readonly folder: string;
  /** Null once it has left the content store. */
  readonly manifest: JobManifest | null;
  readonly #peer: ResultsPeer;
  readonly #record: SubmissionHistory;
  #sharedPaths: ReadonlySet<string> | undefined;

  private constructor(
    peer: ResultsPeer,
    job: Job,
    found: { record: SubmissionHistory; folder: string; manifest: JobManifest | null },
  ) {
    this.#peer = peer;
    this.job = job;
    this.#record = found.record;
    this.folder = found.folder;
    this.manifest = found.manifest;
  }

  /** Null for a job of another machine. */
  static async of(peer: ResultsPeer, job: Job): Promise<RecordedResults | null> {
    const record = job.submitter === peer.self ? await peer.submissions.read(job.manifest) : null;
    if (record === null) return null;
    const manifest = await peer.manifests.read(job.manifest);
    return new RecordedResults(peer, job, { record, folder: await realFolder(record.folder), manifest });
  }

  /** The results of a task that succeeded: `pending` before they are in the folder, `unknown` if their list has left the store. */
  async ofTask(task: Task): Promise<readonly RecordedResult[] | 'pending' | 'unknown'> {
    const name = resultName(task);
    if (!this.#record.delivered.has(name))
      return (task.outputs?.fileCount ?? 0) > 0 || this.#peer.delivery.isPending(task.job, name) ? 'pending' : [];
    const list = (await this.#peer.submissions.listOf(this.job.manifest, name)) ?? task.outputs?.manifest;
    return (list === undefined ? null : await this.#resultsIn(name, list)) ?? 'unknown';
  }

  /** The results of all attempts, also of those that failed. */
  async *all(): AsyncGenerator<readonly RecordedResult[]> {
    if (this.#record.delivered.size === 0) return;
    for await (const { name, list } of this.#peer.submissions.lists(this.job.manifest))
      if (this.#record.delivered.has(name)) yield (await this.#resultsIn(name, list)) ?? [];
  }

  async #resultsIn(attempt: string, list: ResultList): Promise<readonly RecordedResult[] | null> {
    const { store, replica, delivery } = this.#peer;
    const entries = await readOutputList(store, list).catch(unlessFailure(null));
    if (entries === null) return null;
    const { job, manifest } = this;
    const { index } = attemptNamed(attempt);
    const task = replica.state().tasks.task(job.id, index);
    const failed = task?.state !== 'succeeded' || resultName(task) !== attempt;
    const own = await delivery.ownFolder({ ...job, record: this.#record }, { index, failed });
    const item = manifest === null ? undefined : itemOf(manifest, index);
    const shared = (this.#sharedPaths ??= new Set(manifest?.shared.map(({ path }) => path)));
    const { submittedAt = job.submittedAt } = this.#record;
    return filesOf(entries).map((entry) => {
      const name = posix.join(own ?? '', holdablePath(entry.path, process.platform));
      const wasInput = shared.has(name) || item?.inputs.some(({ path }) => path === name) === true;
      return { job, submittedAt, task: index, entry, name, target: join(this.folder, name), wasInput, item };
    });
  }
}

export const realFolder = async (folder: string): Promise<string> =>
  (await realPath(folder).catch(() => null)) ?? folder;

/**
 * The file that a result is now, under the name that its task gave it; null if it was deleted. A result that was edited since still
 * counts, but not a file that has been there since before the job.
 */
export async function locateResult(
  { store }: Pick<ResultsPeer, 'store'>,
  result: RecordedResult,
): Promise<SelectedFile | null> {
  const { job, task, entry, name, target } = result;
  const from = wordsOf(job, task);
  const places = [nameFrom(target, from, 2), nameFrom(target, from), target];
  const founds = await store.looks.look(places).catch(() => []);
  const files = places.flatMap((place, at) => (founds[at]?.type === 'file' ? fileAt(name, place, founds[at]) : []));
  const intact = files.find((file) => isAsBrought(result, file));
  if (intact !== undefined) return intact;
  for (const file of files)
    if (file.changedMs >= result.submittedAt || (await isSameFile(file.absolute, entry, store))) return file;
  return null;
}

/** Tasks whose results are looked up at the same time. */
const batchSize = 64;

/** The tasks of a job that succeeded, a few at a time. */
export function* succeededTasks({ replica }: Pick<ResultsPeer, 'replica'>, job: Job): Generator<readonly Task[]> {
  for (const { tasks } of replica.state().tasks.begunTasks(job.id)) {
    const succeeded = [...tasks()].filter(({ state }) => state === 'succeeded');
    for (let at = 0; at < succeeded.length; at += batchSize) yield succeeded.slice(at, at + batchSize);
  }
}
