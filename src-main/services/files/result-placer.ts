import { join } from 'node:path';
import { outputPatterns } from '../../../shared/domain/created-files.ts';
import { fail, FailureError } from '../../../shared/domain/failure.ts';
import type { ContentHash, JobId } from '../../../shared/domain/ids.ts';
import type { JobManifest, JobSpec, StagedEntry } from '../../../shared/domain/task.ts';
import type { ContentStore, KeptContents } from '../../ports/content-store.ts';
import { Turns } from '../common/concurrency.ts';
import { askedOutputs } from './asked-outputs.ts';
import { EarlierResults } from './earlier-results.ts';
import { holdablePath } from './foreign-names.ts';
import { readOutputList } from './manifest.ts';
import type { Manifests } from './manifests.ts';
import { ResultFolder } from './result-folder.ts';
import { filesOf } from './staged-entries.ts';
import { itemOf } from './long-list.ts';
import type { ResultList, SubmissionHistory, SubmissionRecords } from './submission-records.ts';
import { longFolder, taskFolders } from './task-folders.ts';
import { withPosixModes } from './windows-modes.ts';

const ownUmask = process.umask();

/** A job of this machine. */
export interface ResultsJob {
  readonly id: JobId;
  readonly taskCount: number;
  readonly manifest: ContentHash;
  readonly spec: Pick<JobSpec, 'outputs' | 'createdFiles'>;
  readonly record: SubmissionHistory;
}

export interface Placed {
  readonly contents: readonly ContentHash[];
  /** What people should know of where the results lie, in sentences. */
  readonly remarks: readonly string[];
}

/** Puts the results of tasks where their submitter wants them. */
export class ResultPlacer {
  readonly #store: ContentStore;
  readonly #earlier: EarlierResults;
  readonly #turns = new Turns();
  readonly #manifests: Manifests;
  readonly #folders = new WeakMap<JobManifest, readonly string[]>();

  constructor(store: ContentStore, records: SubmissionRecords, manifests: Manifests) {
    this.#store = store;
    this.#manifests = manifests;
    this.#earlier = new EarlierResults(store, records);
  }

  /** Throws what the disk or the store says. */
  async place(
    job: ResultsJob,
    task: {
      readonly index: number;
      readonly failed: boolean;
      readonly list: ResultList;
      readonly isFromWindows: boolean;
      readonly kept: () => Promise<KeptContents>;
    },
    jobs: readonly ResultsJob[],
  ): Promise<Placed> {
    const asked = await this.#askedIn(job, task);
    const entries = task.isFromWindows ? await withPosixModes(asked, this.#store) : asked;
    const from = wordsOf(job, task.index);
    const own = await this.ownFolder(job, task);
    const folder = new ResultFolder(job.record.folder, {
      store: this.#store,
      turns: this.#turns,
      from,
      overwrite: job.record.overwrite === true,
      isUnnamed: job.spec.createdFiles === true,
      submittedAt: job.record.submittedAt ?? Infinity,
      umask: job.record.umask ?? ownUmask,
      platform: process.platform,
      kept: task.kept,
      sent: async () => {
        const manifest = await this.#manifests.read(job.manifest);
        const sent = [
          ...(manifest?.shared ?? []),
          ...(manifest === null ? [] : (itemOf(manifest, task.index)?.inputs ?? [])),
        ];
        return new Map<string, StagedEntry>(sent.map((entry) => [entry.path, entry]));
      },
      broughtBy: async (path) => {
        const bringer = await this.#earlier.bringerOf(
          path,
          jobs.map((other) => ({
            ...other,
            folderOf: async (index) => {
              const inner = await this.ownFolder(other, { index, failed: false });
              return join(other.record.folder, inner ?? '');
            },
          })),
        );
        const other = jobs.find(({ id }) => id === bringer?.job);
        return bringer === null || other === undefined ? null : wordsOf(other, bringer.index);
      },
    });
    await folder.place(entries, own);
    await this.#earlier.add(job.id, task.index, join(job.record.folder, own ?? ''), entries);
    const where = task.failed ? [`What ${from} left before it failed is in ${own ?? ''}.`] : [];
    return { contents: filesOf(entries).map((file) => file.hash), remarks: [...where, ...folder.remarks] };
  }

  /** Null for results that lie in the folder of the job itself. */
  async ownFolder(
    { id, taskCount, manifest, record }: Omit<ResultsJob, 'spec'>,
    { index, failed }: { readonly index: number; readonly failed: boolean },
  ): Promise<string | null> {
    const named = record.perTask && record.named === true ? await this.#folderFor(manifest, index) : undefined;
    const own = record.perTask ? (named ?? String(index)) : null;
    if (own === null && !failed) return null;
    const name = failed ? `${own ?? wordsOf({ id, taskCount }, index)} (failed)` : (own ?? '');
    return holdablePath(name, process.platform);
  }

  /** The log has the list from whoever ran the task: it may name what nobody asked for. */
  async #askedIn(
    { manifest, spec }: ResultsJob,
    { index, list }: { readonly index: number; readonly list: ResultList },
  ): Promise<readonly StagedEntry[]> {
    const tasks = await this.#manifests.read(manifest);
    const item = tasks === null ? undefined : itemOf(tasks, index);
    if (item === undefined)
      throw new FailureError(
        fail('not-found', 'The list of tasks has gone from the content store; the results stay there.').failure,
      );
    return askedOutputs(await readOutputList(this.#store, list), outputPatterns(spec), item).asked;
  }

  /** Undefined when the list of tasks has left the store. */
  async #folderFor(hash: ContentHash, index: number): Promise<string | undefined> {
    const manifest = await this.#manifests.read(hash);
    if (manifest === null) return undefined;
    const item = manifest.long === undefined ? undefined : itemOf(manifest, index);
    if (item !== undefined) return longFolder(item);
    const folders = this.#folders.get(manifest) ?? taskFolders(manifest.items);
    this.#folders.set(manifest, folders);
    return folders[index];
  }
}

/** Whose results they are, as people call it. */
export const wordsOf = ({ id, taskCount }: Pick<ResultsJob, 'id' | 'taskCount'>, index: number): string =>
  taskCount === 1 ? `job ${id}` : `task ${id}.${index}`;
