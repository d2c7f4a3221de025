import { lineageSchema } from '../../../../shared/contract/tasks.ts';
import type { ReusedTasks } from '../../../../shared/contract/workflow.ts';
import { byteAmount } from '../../../../shared/domain/byte-sizes.ts';
import { outputPatterns } from '../../../../shared/domain/created-files.ts';
import { fail, FailureError } from '../../../../shared/domain/failure.ts';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import type { ContentHash, JobId, WallTime } from '../../../../shared/domain/ids.ts';
import type { JobManifest, JobSpec, StagedEntry } from '../../../../shared/domain/task.ts';
import { english, phrase, type Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { filesOf, totalFileBytes } from '../../../formats/staged-entries.ts';
import type { ContentStore, RetainedBlobs } from '../../../ports/content-store.ts';
import type { Logger } from '../../../ports/logger.ts';
import { KeyedMutex } from '../../common/concurrency.ts';
import type { Ledger } from '../ledger/ledger.ts';
import { withOwnHashes } from '../ledger/own-hashes.ts';
import { formatProducer, placedResults, runIdOf, runOf, type PlacedResult } from '../ledger/runs.ts';
import { taskItemAt } from '../manifests/long-list.ts';
import { readOutputList, type ResultList } from '../manifests/manifest-codec.ts';
import type { ManifestStore } from '../manifests/manifest-store.ts';
import { sanitizePath } from '../manifests/portable-paths.ts';
import { withPosixModes } from '../manifests/windows-modes.ts';
import { splitFileOf } from '../pieces/file-format.ts';
import { isInGitFolder } from '../workspaces/scan-tree.ts';
import { longJobFolderName, taskFolderNames } from './per-task-folders.ts';
import { partitionRequestedOutputs } from './requested-outputs.ts';
import { ResultFolder } from './result-folder.ts';
import type { SubmissionHistory, SubmissionRecords } from './submission-records.ts';

const ownUmask = process.umask();

/** A job that this machine submitted. */
export interface ResultsJob {
  readonly id: JobId;
  readonly taskCount: number;
  readonly manifest: ContentHash;
  readonly spec: JobSpec;
  readonly submittedAt: WallTime;
  readonly record: SubmissionHistory;
}

export interface PlacedResults {
  readonly contents: readonly ContentHash[];
  /** Sentences for the user about where the results were placed. */
  readonly remarks: readonly Text[];
}

export interface ResultPlacerOptions {
  readonly store: ContentStore;
  readonly records: SubmissionRecords;
  readonly manifests: ManifestStore;
  readonly ledger: Ledger;
  readonly logger: Logger;
}

/** Writes tasks' results to the folder that the submitter chose. */
export class ResultPlacer {
  readonly #store: ContentStore;
  readonly #ledger: Ledger;
  readonly #logger: Logger;
  readonly #locks = new KeyedMutex();
  readonly #manifests: ManifestStore;
  readonly #records: SubmissionRecords;
  readonly #reused = new WeakMap<SubmissionHistory, ReusedTasks>();
  readonly #folders = new WeakMap<JobManifest, readonly string[]>();

  constructor({ store, records, manifests, ledger, logger }: ResultPlacerOptions) {
    this.#store = store;
    this.#manifests = manifests;
    this.#records = records;
    this.#ledger = ledger;
    this.#logger = logger;
  }

  /** Throws on disk or store errors. */
  async place(
    job: ResultsJob,
    task: {
      readonly index: number;
      readonly failed: boolean;
      readonly list: ResultList;
      readonly isFromWindows: boolean;
      readonly kept: () => Promise<RetainedBlobs>;
    },
  ): Promise<PlacedResults> {
    const asked = (await this.#requestedEntries(job, task)).filter(
      ({ path }) => job.spec.workdir === undefined || !isInGitFolder(path),
    );
    if (asked.length === 0 && job.record.splits !== undefined) return { contents: [], remarks: [] };
    const entries = task.isFromWindows ? await withPosixModes(asked, this.#store) : asked;
    const from = formatProducer({ job: job.id, taskCount: job.taskCount }, task.index);
    const named =
      job.spec.workdir === undefined
        ? null
        : await this.#requestedEntries({ ...job, spec: { outputs: job.spec.outputs } }, task);
    const own = await this.ownFolder(job, task);
    const origin = {
      run: await runOf(job, job.record),
      spec: job.spec,
      manifest: await this.#manifests.read(job.manifest),
    };
    const placed = placedResults(origin, task.index, own, entries);
    const folder = new ResultFolder(job.record.folder, {
      store: this.#store,
      mutex: this.#locks,
      from: english(from),
      overwrite: job.record.overwrite === true,
      isUnnamed: job.spec.createdFiles === true,
      project: named === null ? undefined : { namedOutputs: new Set(named.map(({ path }) => path)) },
      heldInputs: job.record.heldInputs === true && job.spec.state === undefined,
      linkedInputs: new Map(job.record.linkedInputs),
      state: job.taskCount === 1 ? job.spec.state : undefined,
      submittedAt: job.record.submittedAt ?? Infinity,
      umask: job.record.umask ?? ownUmask,
      platform: process.platform,
      kept: task.kept,
      hasUnknownLogs: job.spec.outputs.length === 0 && !job.spec.argv.some((word) => word.includes('.log')),
      // A retry would add the lines of a failed task again.
      appends:
        job.record.appended === undefined || (task.failed && own !== null)
          ? undefined
          : {
              files: job.record.appended,
              offsetOf: (path) => job.record.appendOffsets.of(task.index, path),
              record: (path, offset) => this.#records.recordAppend(job.manifest, task.index, path, offset),
            },
      sent: () => this.#sent(job, task.index),
      isFromSkippedTask: async (path) => {
        const result = job.record.newOnly === true ? await this.#ledger.files.producerOf(path) : null;
        if (result?.run.command !== origin.run.command || result.argv === placed[0]?.argv) return false;
        // A corrected row takes the place of the old one, whereas a file's result may outlive that file.
        return origin.manifest?.items[task.index]?.file !== undefined || this.#isReused(job, result);
      },
      isFromLaterRun: async (path) => {
        const { run } = (await this.#ledger.files.producerOf(path)) ?? {};
        return run?.command === origin.run.command && run.submittedAt > origin.run.submittedAt;
      },
      broughtBy: async (path) => {
        const result = await this.#ledger.files.producerOf(path);
        if (result === null) return null;
        const isThisTask = result.run.id === runIdOf(job.manifest) && result.task === task.index;
        return { name: english(formatProducer(result.run, result.task)), isThisTask };
      },
    });
    await folder.place(entries, own);
    const results = await withOwnHashes(this.#store, placed);
    // Delivery frees space in the home, so it must not depend on any. What is missing is added when the job has ended.
    await this.#ledger.files
      .add(results, folder.remarks.length === 0 ? 'plain' : 'conflict')
      .catch((error: unknown) => this.#logger.warn('could not record delivered results', { reason: String(error) }));
    const larger = job.record.expectSmaller === true ? await this.#largerThanInput(job, task.index, entries) : [];
    const where =
      task.failed && !job.record.isProject ? [msg('results.partialOutput', { task: from, folder: own ?? '' })] : [];
    return { contents: filesOf(entries).map((file) => file.hash), remarks: [...where, ...folder.remarks, ...larger] };
  }

  async #isReused({ manifest, record }: ResultsJob, { run, task }: PlacedResult): Promise<boolean> {
    const reused =
      this.#reused.get(record) ?? lineageSchema.safeParse(await this.#records.readRequest(manifest)).data?.reused ?? [];
    this.#reused.set(record, reused);
    return reused.some((each) => each.run === run.id && each.tasks?.includes(task) !== false);
  }

  async #sent(job: ResultsJob, index: number): Promise<ReadonlyMap<string, StagedEntry>> {
    const manifest = await this.#manifests.read(job.manifest);
    const sent =
      manifest === null
        ? []
        : [
            ...manifest.shared,
            ...(await this.#records.parts.inputsOf(job.manifest, index, taskItemAt(manifest, index))),
          ];
    return new Map(sent.map((entry) => [entry.path, entry]));
  }

  async #largerThanInput(job: ResultsJob, index: number, results: readonly StagedEntry[]): Promise<readonly Text[]> {
    const original =
      splitFileOf(job.record.splits, index)?.source.bytes ??
      totalFileBytes([...(await this.#sent(job, index)).values()]);
    return filesOf(results)
      .filter(({ bytes }) => bytes > original)
      .map(({ path, bytes }) =>
        msg('results.largerThanInput', {
          path: readableName(path),
          size: byteAmount(bytes),
          original: byteAmount(original),
        }),
      );
  }

  /** Returns the subfolder for a task's results; null if they go directly into the job's folder. */
  async ownFolder(
    { id, taskCount, manifest, record }: Omit<ResultsJob, 'spec' | 'submittedAt'>,
    { index, failed }: { readonly index: number; readonly failed: boolean },
  ): Promise<string | null> {
    const named =
      record.perTask && record.named === true
        ? (record.taskFolders?.[index] ?? (await this.#folderFor(manifest, index)))
        : undefined;
    const own = record.perTask ? (named ?? String(index)) : null;
    // A formatter or a shell that exits with an error has still made its edits.
    if (own === null && (!failed || record.isProject === true)) return null;
    const name = failed ? phrase`${own ?? formatProducer({ job: id, taskCount }, index)} (failed)` : (own ?? '');
    return sanitizePath(english(name), process.platform);
  }

  /**
   * Returns only the requested entries: the result list comes from the worker, and may name files that nobody asked
   * for.
   */
  async #requestedEntries(
    { manifest, spec }: { readonly manifest: ContentHash; readonly spec: Parameters<typeof outputPatterns>[0] },
    { index, list }: { readonly index: number; readonly list: ResultList },
  ): Promise<readonly StagedEntry[]> {
    const tasks = await this.#manifests.read(manifest);
    const item = tasks === null ? undefined : taskItemAt(tasks, index);
    if (item === undefined) throw new FailureError(fail('not-found', msg('results.manifestGone')).failure);
    return partitionRequestedOutputs(await readOutputList(this.#store, list), outputPatterns(spec), item).asked;
  }

  /** Returns undefined if the manifest is no longer in the store. */
  async #folderFor(hash: ContentHash, index: number): Promise<string | undefined> {
    const manifest = await this.#manifests.read(hash);
    if (manifest === null) return undefined;
    const item = manifest.long === undefined ? undefined : taskItemAt(manifest, index);
    if (item !== undefined) return longJobFolderName(item);
    const folders = this.#folders.get(manifest) ?? taskFolderNames(manifest.items);
    this.#folders.set(manifest, folders);
    return folders[index];
  }
}
