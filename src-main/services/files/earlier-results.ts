import { lstat } from 'node:fs/promises';
import { join, sep } from 'node:path';
import type { ContentHash, JobId } from '../../../shared/domain/ids.ts';
import type { StagedEntry, StagedFile } from '../../../shared/domain/task.ts';
import type { ContentStore } from '../../ports/content-store.ts';
import { systemPath } from '../../system-path.ts';
import { attemptNamed } from './attempt-numbers.ts';
import { realPath } from './folder-walk.ts';
import { readOutputList } from './manifest.ts';
import { isSameFile } from './same-bytes.ts';
import { filesOf } from './staged-entries.ts';
import type { ResultList, SubmissionHistory, SubmissionRecords } from './submission-records.ts';

export interface DeliveredJob {
  readonly id: JobId;
  readonly manifest: ContentHash;
  /** Its folder is where all its results are, or folders with them. */
  readonly record: Pick<SubmissionHistory, 'folder' | 'received' | 'delivered'>;
  readonly folderOf: (index: number) => Promise<string>;
}

/** Jobs whose results are remembered by path: whoever runs a command again meets those of the last time. */
const jobsKept = 4;

/** Which tasks may have brought a file, by a number that stands for its path: a job may have brought millions. */
class TasksByPath {
  readonly #tasks = new Map<number, number | Set<number>>();

  add(path: string, task: number): void {
    const key = numberFor(path);
    const known = this.#tasks.get(key) ?? task;
    if (typeof known !== 'number') known.add(task);
    else this.#tasks.set(key, known === task ? task : new Set([known, task]));
  }

  at(path: string): Iterable<number> {
    const known = this.#tasks.get(numberFor(path)) ?? [];
    return typeof known === 'number' ? [known] : known;
  }
}

/** FNV-1a, of 32 bits. */
function numberFor(path: string): number {
  let number = 0x811c9dc5;
  for (let at = 0; at < path.length; at++) number = Math.imul(number ^ path.charCodeAt(at), 0x01000193);
  return number;
}

/** Knows which files in the folders of people are results that nobody has touched since. */
export class EarlierResults {
  readonly #store: ContentStore;
  readonly #records: SubmissionRecords;
  readonly #known = new Map<JobId, Promise<TasksByPath>>();

  constructor(store: ContentStore, records: SubmissionRecords) {
    this.#store = store;
    this.#records = records;
  }

  /** The task that brought the file at `path`, which is as it was brought. Asks the latest jobs first. */
  async bringerOf(
    path: string,
    jobs: readonly DeliveredJob[],
  ): Promise<{ readonly job: JobId; readonly index: number } | null> {
    for (const job of jobs.toSorted((left, right) => right.id - left.id)) {
      const folder = await realPath(job.record.folder).catch(() => null);
      if (job.record.delivered.size === 0 || folder === null || !path.startsWith(join(folder, sep))) continue;
      for (const index of (await this.#tasksOf(job)).at(path))
        for (const file of await this.#broughtTo(path, job, index))
          if ((await isSameFile(path, file, this.#store)) || (await this.#looksUntouched(path, file)))
            return { job: job.id, index };
    }
    return null;
  }

  /** Results lie in their folder now. */
  async add(job: JobId, index: number, folder: string, entries: readonly StagedEntry[]): Promise<void> {
    const tasks = await this.#known.get(job);
    if (tasks === undefined) return;
    const real = await realOf(folder);
    for (const { path } of filesOf(entries)) tasks.add(join(real, path), index);
  }

  /**
   * Of a result whose bytes have left the store, its size and date must do: it was placed with both, and whoever takes its name
   * leaves it there under another.
   */
  async #looksUntouched(path: string, { hash, bytes, modifiedMs }: StagedFile): Promise<boolean> {
    if (modifiedMs === null || (await this.#store.has(hash))) return false;
    const found = await lstat(systemPath(path)).catch(() => null);
    return found?.isFile() === true && found.size === bytes && Math.abs(found.mtimeMs - modifiedMs) < 1;
  }

  async #broughtTo(path: string, { manifest, record, folderOf }: DeliveredJob, index: number): Promise<StagedFile[]> {
    const real = await realOf(await folderOf(index));
    const files: StagedFile[] = [];
    for (const name of record.received.ofTask(index))
      if (record.delivered.has(name))
        files.push(...(await this.#filesIn(await this.#records.listOf(manifest, name).catch(() => null))));
    return files.filter((file) => join(real, file.path) === path);
  }

  #tasksOf(job: DeliveredJob): Promise<TasksByPath> {
    const listing = this.#known.get(job.id) ?? this.#list(job);
    listing.catch(() => this.#known.delete(job.id));
    this.#known.delete(job.id);
    this.#known.set(job.id, listing);
    const oldest = this.#known.keys().next().value;
    if (this.#known.size > jobsKept && oldest !== undefined) this.#known.delete(oldest);
    return listing;
  }

  async #list({ manifest, folderOf }: DeliveredJob): Promise<TasksByPath> {
    const tasks = new TasksByPath();
    let [folder, real] = ['', ''];
    for await (const { name, list } of this.#records.lists(manifest)) {
      const { index } = attemptNamed(name);
      const own = await folderOf(index);
      if (own !== folder) [folder, real] = [own, await realOf(own)];
      for (const file of await this.#filesIn(list)) tasks.add(join(real, file.path), index);
    }
    return tasks;
  }

  /** A list that had to make room says nothing: its files count as the person's own. */
  async #filesIn(list: ResultList | null): Promise<readonly StagedFile[]> {
    return list === null ? [] : filesOf(await readOutputList(this.#store, list).catch(() => []));
  }
}

const realOf = async (folder: string): Promise<string> => (await realPath(folder).catch(() => null)) ?? folder;
