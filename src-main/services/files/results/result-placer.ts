import { dirname, join } from 'node:path';
import { lineageSchema } from '../../../../shared/contract/submission.ts';
import type { ReusedTasks } from '../../../../shared/contract/workflow.ts';
import { byteAmount } from '../../../../shared/domain/byte-sizes.ts';
import { outputPatterns } from '../../../../shared/domain/created-files.ts';
import { failureError } from '../../../../shared/domain/failure.ts';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import { formatNameList } from '../../../../shared/domain/format-name-list.ts';
import type { ContentHash, JobId, WallTime } from '../../../../shared/domain/ids.ts';
import type { JobManifest, JobSpec, StagedEntry, TaskItem, StagedFile } from '../../../../shared/domain/task.ts';
import { english, phrase, type Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { Run } from '../../../formats/ledger.ts';
import { filesOf, isAbsent, presentEntries } from '../../../formats/staged-entries.ts';
import type { ContentStore, RetainedBlobs } from '../../../ports/content-store.ts';
import type { Logger } from '../../../ports/logger.ts';
import { KeyedMutex } from '../../common/concurrency.ts';
import { succeeds } from '../../common/succeeds.ts';
import type { UndoStore } from '../changes/undo-store.ts';
import type { Ledger } from '../ledger/ledger.ts';
import { withOwnHashes } from '../ledger/own-hashes.ts';
import { formatProducer, placedResults, runOf, type PlacedResult, hashOfArgv } from '../ledger/runs.ts';
import { isSameContent } from '../manifests/compare-files.ts';
import { taskItemAt } from '../manifests/long-list.ts';
import { type ResultList, readDifference } from '../manifests/manifest-codec.ts';
import type { ManifestStore } from '../manifests/manifest-store.ts';
import { sanitizePath } from '../manifests/portable-paths.ts';
import { withPosixModes } from '../manifests/windows-modes.ts';
import { realPath } from '../paths/real-path.ts';
import { splitFileOf } from '../pieces/file-format.ts';
import { isInGitFolder } from '../workspaces/scan-tree.ts';
import { absentLines } from './absent-lines.ts';
import { withAppendMarks } from './appended-results.ts';
import type { Producer } from './file-facts.ts';
import { longJobFolderName, taskFolderNames } from './per-task-folders.ts';
import { partitionRequestedOutputs, editedInputsOf } from './requested-outputs.ts';
import { ResultFolder, type ResultSource } from './result-folder.ts';
import type { SubmissionHistory, SubmissionRecords } from './submission-records.ts';
import { JobChangeLog, TaskChanges } from './task-changes.ts';
import { GivenFiles } from './given-files.ts';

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

interface EndedTask {
  readonly index: number;
  /** The name of its deciding attempt. */
  readonly name: string;
  readonly failed: boolean;
  readonly list: ResultList;
  readonly isFromWindows: boolean;
  readonly kept: () => Promise<RetainedBlobs>;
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
  readonly undo: UndoStore;
  readonly logger: Logger;
}

/** Writes tasks' results to the folder that the submitter chose. */
export class ResultPlacer {
  readonly #store: ContentStore;
  readonly #ledger: Ledger;
  readonly #logger: Logger;
  /** By the lower-case real path. */
  readonly locks = new KeyedMutex();
  readonly #undo: UndoStore;
  readonly #changeLogs = new WeakMap<SubmissionHistory, Promise<JobChangeLog>>();
  readonly #manifests: ManifestStore;
  readonly #records: SubmissionRecords;
  readonly #reused = new WeakMap<SubmissionHistory, ReusedTasks>();
  readonly #folders = new WeakMap<JobManifest, readonly string[]>();

  constructor({ store, records, manifests, ledger, undo, logger }: ResultPlacerOptions) {
    this.#undo = undo;
    this.#store = store;
    this.#manifests = manifests;
    this.#records = records;
    this.#ledger = ledger;
    this.#logger = logger;
  }

  /** Throws on disk or store errors. */
  async place(job: ResultsJob, task: EndedTask): Promise<PlacedResults> {
    const { record, spec } = job;
    const manifest = await this.#manifests.read(job.manifest);
    const item = manifest === null ? undefined : taskItemAt(manifest, task.index);
    if (manifest === null || item === undefined) throw failureError('not-found', msg('results.manifestGone'));
    // The list comes from the worker, and may name files that nobody asked for.
    const difference = partitionRequestedOutputs(
      await readDifference(this.#store, task.list),
      outputPatterns(spec),
      item,
      editedInputsOf(manifest, item),
    ).asked;
    const asked = presentEntries(difference).filter(({ path }) => spec.workdir === undefined || !isInGitFolder(path));
    const absent = difference.filter(isAbsent);
    if (asked.length + absent.length === 0 && record.splits !== undefined) return { contents: [], remarks: [] };
    const entries = task.isFromWindows ? await withPosixModes(asked, this.#store) : asked;
    const from = formatProducer({ job: job.id, taskCount: job.taskCount }, task.index);
    const own = await this.ownFolder(job, task);
    const run = await runOf(job, record);
    const given = new GivenFiles(
      record,
      manifest,
      item,
      await this.#records.parts.inputsOf(job.manifest, task.index, item),
    );
    const results = await withOwnHashes(this.#store, placedResults({ run, spec, manifest }, task.index, own, entries));
    const files = filesOf(entries);
    const changes = new TaskChanges({
      ...{ store: this.#store, task: task.index, attempt: task.name, linkedInputs: record.linkedInputs ?? [] },
      job: await this.#changeLogOf(job, run.folder),
      hashed: new Map(files.map((file, at) => [file, results[at]?.entry ?? file])),
      sources: () => given.sources(),
      onNotable: () => this.#records.recordHasChanges(job.manifest),
    });
    const named = spec.workdir === undefined ? null : partitionRequestedOutputs(asked, spec.outputs, item).asked;
    const apply = record.apply === true && !task.failed;
    const deleted = absent.flatMap(({ type, path }) => (type === 'deleted' ? path : []));
    const source: ResultSource = {
      store: this.#store,
      mutex: this.locks,
      from: english(from),
      overwrite: record.overwrite === true,
      apply,
      isUnnamed: spec.createdFiles === true,
      project:
        named === null
          ? undefined
          : { namedOutputs: new Set(named.map(({ path }) => path)), resultsStayed: record.resultsStayed === true },
      heldInputs: own === null && record.heldInputs === true && spec.state === undefined,
      linkedInputs: new Map(record.linkedInputs),
      state: job.taskCount === 1 ? spec.state : undefined,
      submittedAt: record.submittedAt ?? Infinity,
      umask: record.umask ?? ownUmask,
      platform: process.platform,
      kept: task.kept,
      hasUnknownLogs: spec.outputs.length === 0 && !spec.argv.some((word) => word.includes('.log')),
      // A retry would add the lines of a failed task again.
      appends:
        task.failed && own !== null
          ? undefined
          : {
              files: record.appended,
              byBytes: (path) =>
                (apply || named !== null) && (job.taskCount > 1 || record.isSingle === false) && !given.isOwn(path),
              offsetOf: (path) => record.appendOffsets.of(task.index, path),
              record: (path, offset, text) => this.#records.recordAppend(job.manifest, task.index, path, offset, text),
            },
      changes,
      given: (path) => given.get(path),
      isSentFrom: (name, path) => given.sourceOf(name) === path,
      producerOf: async (path) => {
        const result = await this.#ledger.files.producerOf(path);
        const relation = result && (await this.#relationOf(result, { job, run, item, index: task.index }));
        return (
          relation && {
            name: english(formatProducer(result.run, result.task)),
            relation,
            // What stayed here for its size may have grown from run to run.
            isRepeatable: result.run.command === run.command && !(record.resultsStayed === true && result.wasInput),
          }
        );
      },
    };
    const folder = new ResultFolder(record.folder, source);
    if (entries.length > 0 || own === null) await folder.place(entries, own);
    const isReported = await changes.report(
      await absentLines(
        { job, run, task, given, changes, absent, entries, appended: folder.appended, isProject: named !== null },
        this.#store,
      ),
    );
    const unreported =
      isReported || deleted.length === 0 ? [] : [msg('results.deletedOnWorker', { names: formatNameList(deleted) })];
    if (record.superseded !== undefined && folder.appended.size > 0)
      await succeeds(this.#records.recordHasChanges(job.manifest));
    // Delivery frees space in the home, so it must not depend on any. What is missing is added when the job has ended.
    await this.#ledger.files
      .add(withAppendMarks(results, record), folder.remarks.length === 0 ? 'plain' : 'conflict')
      .catch((error: unknown) => this.#logger.warn('could not record delivered results', { reason: String(error) }));
    const larger =
      record.expectSmaller === true
        ? largerThanInput(entries, splitFileOf(record.splits, task.index)?.source.bytes ?? given.bytes)
        : [];
    // The user of `--into` or `--split` expects the originals to stay.
    const isApart = record.splits !== undefined || (record.sentFrom?.folder !== run.folder && !apply);
    const elsewhere =
      task.failed || isApart
        ? []
        : await editedElsewhere(
            files.filter((file) => !folder.appended.has(file)),
            given,
            join(run.folder, own ?? ''),
            this.#store,
          );
    const where =
      task.failed && !record.isProject && entries.length > 0
        ? [msg('results.partialOutput', { task: from, folder: own ?? '' })]
        : [];
    return {
      contents: files.map((file) => file.hash),
      remarks: [...where, ...folder.remarks, ...elsewhere, ...unreported, ...larger],
    };
  }

  /** Frees what the deliveries of a job have shared. They read it from disk again if there are more. */
  forget(record: SubmissionHistory): void {
    this.#changeLogs.delete(record);
  }

  #changeLogOf({ id, manifest, record }: ResultsJob, folder: string): Promise<JobChangeLog> {
    const opening = this.#changeLogs.get(record) ?? JobChangeLog.open(this.#undo.logOf(id, manifest, folder));
    this.#changeLogs.set(record, opening);
    return opening;
  }

  /** How the task that made `result` stands to the one that is being delivered. */
  async #relationOf(
    result: PlacedResult,
    { job, run, item, index }: { job: ResultsJob; run: Run; item: TaskItem; index: number },
  ): Promise<Producer['relation']> {
    if (result.run.id === run.id) return result.task === index ? 'this-task' : 'sibling';
    const isSameTask = result.run.command === run.command && result.argv === hashOfArgv(job.spec, item);
    // With `newOnly`, the tasks that were left out count as the job's own. A corrected row takes the place of the old one, whereas a
    // file's result may outlive that file.
    const isLeftOut =
      job.record.newOnly === true &&
      job.record.overwrite === true &&
      job.spec.createdFiles === true &&
      result.run.command === run.command &&
      !isSameTask;
    if (isLeftOut && (item.file !== undefined || (await this.#isReused(job, result)))) return 'sibling';
    // The steps of overlapping runs are submitted in any order.
    const [theirs, ours] = [result.run.workflowStartedAt, run.workflowStartedAt];
    if (theirs !== undefined && ours !== undefined && theirs !== ours && result.run.name === run.name)
      return theirs > ours ? 'later-run' : 'earlier-run';
    if (result.run.command === run.command && result.run.submittedAt > run.submittedAt) return 'later-run';
    return isSameTask ? 'earlier-run' : 'other-job';
  }

  async #isReused({ manifest, record }: ResultsJob, { run, task }: PlacedResult): Promise<boolean> {
    const reused =
      this.#reused.get(record) ?? lineageSchema.safeParse(await this.#records.readRequest(manifest)).data?.reused ?? [];
    this.#reused.set(record, reused);
    return reused.some((each) => each.run === run.id && each.tasks?.includes(task) !== false);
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

const largerThanInput = (results: readonly StagedEntry[], original: number): readonly Text[] =>
  filesOf(results)
    .filter(({ bytes }) => bytes > original)
    .map(({ path, bytes }) =>
      msg('results.largerThanInput', {
        path: readableName(path),
        size: byteAmount(bytes),
        original: byteAmount(original),
      }),
    );

/** Names the edits of inputs that were read from another path than the one at which they arrive. */
async function editedElsewhere(
  files: readonly StagedFile[],
  given: GivenFiles,
  folder: string,
  store: ContentStore,
): Promise<readonly Text[]> {
  const remarks: Text[] = [];
  for (const file of files) {
    const [input, source, path] = [given.get(file.path), given.sourceOf(file.path), join(folder, file.path)];
    if (input?.type !== 'file' || source === null || source === path || (await isSameContent(file, input, store)))
      continue;
    if ((await realPath(dirname(path))) !== dirname(source))
      remarks.push(msg('results.editedElsewhere', { path: readableName(source), folder: readableName(dirname(path)) }));
  }
  return remarks;
}
