/**
 * Changes a job's results folder after its results have been delivered. When the job ends, it is "settled": with
 * `--apply` its moves and deletions are carried out, and in any case a summary of its changes is recorded. `skein
 * apply` and `skein undo` run here too.
 */
import { failureError } from '../../../../shared/domain/failure.ts';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import { formatNameList } from '../../../../shared/domain/format-name-list.ts';
import type { JobId } from '../../../../shared/domain/ids.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { tasksPerJobMax } from '../../../core/machine/limits.ts';
import type { Job } from '../../../core/tasks/job.ts';
import type { ChangeNotice, Settlement } from '../../../formats/change-log.ts';
import type { AppendedTexts } from '../../../formats/ledger.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import type { Logger } from '../../../ports/logger.ts';
import { KeyedMutex } from '../../common/concurrency.ts';
import { succeeds } from '../../common/succeeds.ts';
import type { Replica } from '../../replica/replica.ts';
import { applyChanges, type ApplyOptions } from '../changes/apply-changes.ts';
import type { ChangeReport } from '../changes/change-report.ts';
import { ChangeRun } from '../changes/change-run.ts';
import { latestChangeIn } from '../changes/latest-change.ts';
import { locateFolder } from '../changes/recognise-folder.ts';
import { noticesOf, summarize } from '../changes/summarize-changes.ts';
import { removeSupersededLines } from '../changes/superseded-lines.ts';
import { undoChanges } from '../changes/undo-changes.ts';
import type { ChangeLog } from '../history/change-log.ts';
import { FolderHistory } from '../history/folder-history.ts';
import type { UndoStore } from '../history/undo-store.ts';
import { realFolder } from '../paths/real-path.ts';
import { FolderWriter } from '../writer/folder-writer.ts';
import { appendRuleFor } from './appended-results.ts';
import { decidingAttemptName, taskEndedBy } from './attempt-names.ts';
import { parseAttemptName } from '../../../core/delivery/attempt-map.ts';
import { absenceOf } from './destination.ts';
import { rejectResults } from './reject-results.ts';
import type { ResultPlacer, ResultsJob } from './result-placer.ts';
import type { SubmissionRecords, SubmissionHistory } from './submission-records.ts';

export interface FolderChangesOptions {
  readonly store: ContentStore;
  readonly records: SubmissionRecords;
  readonly replica: Replica;
  readonly undo: UndoStore;
  readonly logger: Logger;
}

export type ChangeAction = 'apply' | 'undo';

export interface ChangeRequest {
  readonly action: ChangeAction;
  readonly isPreview: boolean;
  /** The user's working directory. If the job's folder has been moved, it may be this folder or one above it. */
  readonly cwd?: string | undefined;
}

export interface ChangeOutcome extends Pick<ChangeReport, 'done' | 'left'> {
  readonly folder: string;
}

/** Writes the results of a job's attempt that delivery has postponed. */
type PlacePostponed = (job: ResultsJob, attempt: string, paths: ReadonlySet<string>) => Promise<void>;

/** A fingerprint of how far a job has got. A retry or a late result changes it, so that the job is settled again. */
export const progressOf = ({ counts }: Job, { delivered }: SubmissionHistory): string =>
  [counts.succeeded, delivered.size].join();

export const needsSettling = (job: Job, record: SubmissionHistory): boolean =>
  record.hasChanges === true && job.endedAt !== null && record.settlement?.progress !== progressOf(job, record);

export class FolderChanges {
  readonly #options: FolderChangesOptions;
  readonly #placer: Pick<ResultPlacer, 'locks' | 'forget'>;
  readonly #placePostponed: PlacePostponed;
  readonly #jobMutex = new KeyedMutex();
  /**
   * Jobs in the same folder are settled one at a time: one job's deletions may rely on a file that another is about to
   * delete.
   */
  readonly #folderMutex = new KeyedMutex();

  constructor(
    options: FolderChangesOptions,
    placer: Pick<ResultPlacer, 'locks' | 'forget'>,
    placePostponed: PlacePostponed,
  ) {
    this.#options = options;
    this.#placer = placer;
    this.#placePostponed = placePostponed;
  }

  /** Puts back the files that a crash has left under temporary names. */
  async recover(): Promise<void> {
    const { undo, store } = this.#options;
    for (const log of await undo.withParkedFiles())
      await this.#jobMutex.run(String(log.job), () => new FolderWriter(log, store).recover([]));
  }

  /** Call when the job has ended and its results are delivered. With `--apply`, this moves and deletes files, and fails the tasks that conflict. */
  settle(submitted: ResultsJob): Promise<void> {
    const { replica, records, logger } = this.#options;
    const { id, manifest, record } = submitted;
    return this.#jobMutex.run(String(id), async () => {
      const job = replica.state().tasks.job(id);
      if (job === null || !needsSettling(job, record)) return;
      const settling = { progress: progressOf(job, record) };
      const notices = await this.#folderMutex
        .run(record.folder, () => this.#settle(submitted, job, settling))
        .catch((error: unknown): readonly ChangeNotice[] => {
          logger.warn('could not carry out the changes of a job', { job: id, reason: String(error) });
          return noticesOf(record.apply === true ? 'not-written' : 'not-edited', [record.folder], {
            reason: 'unwritable',
          });
        });
      await records.recordSettled(manifest, { progress: settling.progress, notices: [...notices] });
    });
  }

  /**
   * Applies or undoes a job's changes. `job` is null if the job is no longer listed. Returns null if no changes are on
   * record. Throws if the folder is gone, and on disk errors.
   */
  run(id: JobId, job: Job | null, { action, isPreview, cwd }: ChangeRequest): Promise<ChangeOutcome | null> {
    const { records, undo, replica } = this.#options;
    return this.#jobMutex.run(String(id), async () => {
      const record = job === null ? null : await records.read(job.manifest);
      const submitted = job === null || record === null ? null : { ...job, record };
      const log =
        submitted === null
          ? (await undo.list()).find((stored) => stored.job === id)?.log
          : await this.#logOf(submitted);
      if (log === undefined) return null;
      const history = await FolderHistory.read(log);
      if (history.isEmpty) return null;

      const locatedLog = await this.#locate(log, history, cwd, record?.mount);
      const run = this.#newRun(locatedLog, history, { isPreview });
      const recordSettled = async (settlement: Omit<Settlement, 'progress'>): Promise<void> => {
        if (submitted === null || isPreview) return;
        const progress = progressOf(replica.state().tasks.job(id) ?? submitted, submitted.record);
        await records.recordSettled(submitted.manifest, { ...settlement, progress });
      };

      if (action === 'undo') {
        await recordSettled({ notices: [], isUndone: true });
        await undoChanges(run);
      } else {
        const canWriteResults = submitted !== null && run.log.folder === log.folder;
        await applyChanges(run, {
          isRequested: true,
          hasJobSucceeded: (history) => Promise.resolve(job === null ? history.hasSucceeded : hasSucceeded(job)),
          writeResults: canWriteResults ? this.#resultWriter(submitted) : undefined,
        });
        await recordSettled({ notices: this.#summarize(id, run) });
      }
      return { done: run.report.done, left: run.report.left, folder: run.log.folder };
    });
  }

  /** The job that last changed the folder `cwd`. See `latestChangeIn`. */
  async latestIn(cwd: string): Promise<JobId | null> {
    const { undo, store } = this.#options;
    return latestChangeIn(await realFolder(cwd), undo, store);
  }

  /**
   * Returns the job's summary. Updates `settling.progress` if it rejects tasks, because that changes the job's
   * progress.
   */
  async #settle(submitted: ResultsJob, job: Job, settling: { progress: string }): Promise<readonly ChangeNotice[]> {
    const { id, record } = submitted;
    const current = (): Job => this.#options.replica.state().tasks.job(id) ?? job;
    await requirePresent(record);
    const log = await this.#logOf(submitted);
    const history = await FolderHistory.read(log);
    const texts = this.#supersededTexts(id, record);
    const superseded =
      texts.length === 0 ? [] : await removeSupersededLines(this.#newRun(log, history, { isPreview: false }), texts);

    // Without `--apply`, the run only finds out what `skein apply` would do.
    const run = this.#newRun(log, history, { isPreview: record.apply !== true });
    await applyChanges(run, {
      isRequested: false,
      hasJobSucceeded: async ({ collisions }) => {
        if (record.apply === true && (await this.#rejectConflicts(id, collisions)))
          settling.progress = progressOf(current(), record);
        return hasSucceeded(current());
      },
      writeResults: this.#resultWriter(submitted),
    });

    if (hasSucceeded(current()) && run.history.deletions.size > 0) await succeeds(log.add([{ kind: 'succeeded' }]));
    return [...noticesOf('superseded', superseded), ...this.#summarize(id, run)];
  }

  #summarize(id: JobId, run: ChangeRun): ChangeNotice[] {
    const { tasks } = this.#options.replica.state();
    return summarize(run, (attempt) => {
      const task = tasks.task(id, parseAttemptName(attempt).index);
      return task !== null && decidingAttemptName(task) !== attempt;
    });
  }

  /** Returns the callback that writes postponed results when their inputs cannot be moved after all. */
  #resultWriter(submitted: ResultsJob): ApplyOptions['writeResults'] {
    let isStale = true;
    return ({ attempt = '' }, paths) => {
      // The moves have added lines to the change log, so the placer must read it again.
      if (isStale) this.#placer.forget(submitted.record);
      isStale = false;
      return this.#placePostponed(submitted, attempt, paths);
    };
  }

  async #logOf({ id, manifest, record }: ResultsJob): Promise<ChangeLog> {
    return this.#options.undo.logOf(id, manifest, await realFolder(record.folder));
  }

  #newRun(log: ChangeLog, history: FolderHistory, { isPreview }: { readonly isPreview: boolean }): ChangeRun {
    return new ChangeRun(log, history, { store: this.#options.store, mutex: this.#placer.locks, isPreview });
  }

  /** Returns the change log for the job's folder at its current location. Throws if the folder cannot be found. */
  async #locate(log: ChangeLog, history: FolderHistory, cwd?: string, mount?: string) {
    const located = await locateFolder(log, history, this.#options.store, {
      cwd: cwd ? await realFolder(cwd) : cwd,
      mount,
    });
    if (located === null) {
      const folder = readableName(history.folder?.path ?? log.folder);
      const message = msg('changes.folderNotFound', { job: log.job, folder });
      throw failureError('precondition-failed', message, msg('changes.findFolder'));
    }
    return located;
  }

  /** The lines that earlier runs of these tasks appended, in the files to which the tasks have now appended again. */
  #supersededTexts(id: JobId, { superseded = [], appendOffsets, appended }: SubmissionHistory): AppendedTexts {
    const { tasks } = this.#options.replica.state();
    const replaced = superseded.flatMap(([index, texts]) =>
      tasks.task(id, index)?.state === 'succeeded'
        ? texts.filter(({ path }) => appendOffsets.of(index, path) !== undefined)
        : [],
    );
    // If only one task wrote a file and the command line shows no append, the task may have rewritten it with more
    // content. Its earlier lines then stay.
    return [...Map.groupBy(replaced, ({ path }) => path)].flatMap(([path, texts]) =>
      texts.length > 1 || appendRuleFor(appended, path) !== null ? texts : [],
    );
  }

  /** Fails the tasks that wrote a file in conflict with another task. Returns whether any task was rejected. */
  async #rejectConflicts(id: JobId, collisions: FolderHistory['collisions']): Promise<boolean> {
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

async function requirePresent(record: SubmissionHistory): Promise<void> {
  const absence = await absenceOf(record);
  if (absence !== null) throw failureError('precondition-failed', absence.reason, absence.hint);
}
