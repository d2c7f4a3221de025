/** What follows the delivery of a job's results: its deletions and its summary, and later `apply` and `undo`. */
import { formatNameList } from '../../../../shared/domain/format-name-list.ts';
import type { JobId } from '../../../../shared/domain/ids.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { tasksPerJobMax } from '../../../core/machine/limits.ts';
import type { Job } from '../../../core/tasks/job.ts';
import type { ChangeNotice, Settlement } from '../../../formats/change-log.ts';
import type { AppendedTexts } from '../../../formats/ledger.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import type { Logger } from '../../../ports/logger.ts';
import { KeyedMutex } from '../../common/concurrency.ts';
import { succeeds } from '../../common/succeeds.ts';
import type { Replica } from '../../replica/replica.ts';
import { applyChanges } from '../changes/apply-changes.ts';
import { FolderHistory } from '../changes/folder-history.ts';
import type { ChangeLog } from '../changes/change-log.ts';
import { type ChangeReport, FolderEditor } from '../changes/folder-editor.ts';
import { noticesOf, summarize } from '../changes/summarize-changes.ts';
import { removeSupersededLines } from '../changes/superseded-lines.ts';
import { undoChanges } from '../changes/undo-changes.ts';
import type { UndoStore } from '../changes/undo-store.ts';
import { realFolder } from '../paths/real-path.ts';
import { appendRuleFor } from './appended-results.ts';
import { taskEndedBy } from './attempt-names.ts';
import { rejectResults } from './reject-results.ts';
import type { ResultsJob } from './result-placer.ts';
import type { SubmissionRecords, SubmissionHistory } from './submission-records.ts';

export interface FolderChangesOptions {
  readonly clock: Clock;
  readonly store: ContentStore;
  readonly records: SubmissionRecords;
  readonly replica: Replica;
  readonly undo: UndoStore;
  readonly logger: Logger;
}

export type ChangeAction = 'apply' | 'undo';

export interface ChangeOutcome extends ChangeReport {
  readonly folder: string;
}

/** A retry or a late result needs another settlement. */
export const progressOf = ({ counts }: Job, { delivered }: SubmissionHistory): string =>
  [counts.succeeded, delivered.size].join();

export const needsSettling = (job: Job, record: SubmissionHistory): boolean =>
  record.hasChanges === true && job.endedAt !== null && record.settlement?.progress !== progressOf(job, record);

export class FolderChanges {
  readonly #options: FolderChangesOptions;
  readonly #paths: KeyedMutex;
  readonly #jobs = new KeyedMutex();

  /** `paths` are the locks that delivery takes. */
  constructor(options: FolderChangesOptions, paths: KeyedMutex) {
    this.#options = options;
    this.#paths = paths;
  }

  /** Call when the job has ended and its results are delivered. With `--apply`, this deletes files and fails the tasks that conflict. */
  settle({ id, manifest, record }: ResultsJob): Promise<void> {
    const { replica, records, store, logger } = this.#options;
    const current = (): Job | null => replica.state().tasks.job(id);
    return this.#jobs.run(String(id), async () => {
      const job = current();
      if (job === null || !needsSettling(job, record)) return;
      let [notices, progress] = [new Array<ChangeNotice>(), progressOf(job, record)];
      try {
        const log = await this.#logOf(job, record);
        const editor = await this.#editorFor(log, false);
        const superseded = await removeSupersededLines(editor, this.#superseded(id, record), store);
        if (record.apply === true && (await this.#rejectConflicts(id, editor.history)))
          progress = progressOf(current() ?? job, record);
        notices = [
          ...noticesOf('superseded', superseded),
          ...(await this.#apply(current() ?? job, log, record.apply !== true)),
        ];
      } catch (error) {
        logger.warn('could not carry out the changes of a job', { job: id, reason: String(error) });
        notices = [{ kind: 'not-edited', names: [record.folder], count: 1, reason: 'unwritable' }];
      }
      await records.recordSettled(manifest, { progress, notices });
    });
  }

  /** `job` is null if it is no longer listed. Returns null if nothing is on record. Throws on disk errors. */
  run(id: JobId, job: Job | null, action: ChangeAction, isPreview: boolean): Promise<ChangeOutcome | null> {
    const { records, undo, store } = this.#options;
    return this.#jobs.run(String(id), async () => {
      const record = job && (await records.read(job.manifest));
      const log = job && record ? await this.#logOf(job, record) : await undo.find(id);
      const editor = log && (await this.#editorFor(log, isPreview));
      if (editor === null || editor.history.isEmpty) return null;
      const settled = (settlement: Omit<Settlement, 'progress'>): Promise<void> | null =>
        job && record && !isPreview
          ? records.recordSettled(job.manifest, { ...settlement, progress: progressOf(job, record) })
          : null;
      if (action === 'undo') {
        await settled({ notices: [], isUndone: true });
        await undoChanges(editor, store);
      } else {
        const hasJobSucceeded = job === null ? editor.history.hasSucceeded : hasSucceeded(job);
        await applyChanges(editor, { hasJobSucceeded, redoes: true, isPreview });
        await settled({ notices: summarize(editor, false) });
      }
      return { ...editor.report, folder: editor.log.folder };
    });
  }

  async #apply(job: Job, log: ChangeLog, isPreview: boolean): Promise<readonly ChangeNotice[]> {
    const editor = await this.#editorFor(log, isPreview);
    const hasJobSucceeded = hasSucceeded(job);
    if (hasJobSucceeded && editor.history.deletions.size > 0) await succeeds(log.add([{ kind: 'succeeded' }], false));
    await applyChanges(editor, { hasJobSucceeded, redoes: false, isPreview });
    return summarize(editor, isPreview);
  }

  async #logOf({ id, manifest }: Job, { folder }: SubmissionHistory): Promise<ChangeLog> {
    return this.#options.undo.logOf(id, manifest, await realFolder(folder));
  }

  async #editorFor(log: ChangeLog, isPreview: boolean): Promise<FolderEditor> {
    return new FolderEditor(log, await FolderHistory.of(log), {
      store: this.#options.store,
      clock: this.#options.clock,
      mutex: this.#paths,
      isPreview,
    });
  }

  /** The earlier lines of the tasks that have added new ones to the same file. */
  #superseded(id: JobId, { superseded = [], appendOffsets, appended }: SubmissionHistory): AppendedTexts {
    const { tasks } = this.#options.replica.state();
    const replaced = superseded.flatMap(([index, texts]) =>
      tasks.task(id, index)?.state === 'succeeded'
        ? texts.filter(({ path }) => appendOffsets.of(index, path) !== undefined)
        : [],
    );
    // A file that only one task writes may have been written anew, and merely have grown.
    return [...Map.groupBy(replaced, ({ path }) => path)].flatMap(([path, texts]) =>
      texts.length > 1 || appendRuleFor(appended, path) !== null ? texts : [],
    );
  }

  /** Returns whether any task has failed by it. */
  async #rejectConflicts(id: JobId, { collisions }: FolderHistory): Promise<boolean> {
    const { replica } = this.#options;
    const conflicts = collisions.filter(({ isConflict }) => isConflict);
    const tasks = [...new Set(conflicts.map(({ attempt }) => attempt))]
      .flatMap((attempt) => taskEndedBy(replica.state().tasks, id, attempt) ?? [])
      .filter(({ state }) => state === 'succeeded');
    if (tasks.length === 0) return false;
    const names = formatNameList([...new Set(conflicts.map(({ path }) => path))]);
    return succeeds(
      rejectResults(replica, id, tasks.slice(0, tasksPerJobMax), msg('changes.taskConflicts', { names })),
    );
  }
}

const hasSucceeded = ({ counts, taskCount }: Job): boolean => counts.succeeded === taskCount;
