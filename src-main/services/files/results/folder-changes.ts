/**
 * Changes a job's results folder after its results have been delivered. When the job ends, it is *settled*: superseded
 * lines are removed, its moves and deletions are carried out, tasks whose changes could not be carried out are failed,
 * and notices that summarize its changes are recorded for the user. `skein apply` and `skein undo` run here too.
 *
 * - A *postponed result* is a result file that is just an input under a new name. Delivery does not write it, because
 *   moving the user's own file will produce it.
 * - *Superseded lines* were appended to a file by an earlier job, for a task that this job has run again.
 * - A *collision* is a task writing a file that another task has written. It is a *conflict* unless both created the
 *   same content, or are shards that made the same edit.
 */
import { failureError } from '../../../../shared/domain/failure.ts';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import type { JobId } from '../../../../shared/domain/ids.ts';
import { tasksPerJobMax } from '../../../core/machine/limits.ts';
import type { Job } from '../../../core/tasks/job.ts';
import type { ChangeNotice, EvictionCause, Settlement, Unfinished } from '../../../formats/change-log.ts';
import type { AppendedTexts } from '../../../formats/ledger.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import type { Logger } from '../../../ports/logger.ts';
import { KeyedMutex } from '../../common/concurrency.ts';
import { succeeds } from '../../common/succeeds.ts';
import { noTimeoutMs, type Replica } from '../../replica/replica.ts';
import { applyChanges, type ApplyOptions } from '../changes/apply-changes.ts';
import type { ChangeReport, LeftPath } from '../changes/change-report.ts';
import { ChangeRun } from '../changes/change-run.ts';
import { latestChangeIn } from '../changes/latest-change.ts';
import { locateLog } from '../changes/locate-log.ts';
import { noticesOf, summarize } from '../changes/summarize-changes.ts';
import { removeSupersededLines } from '../changes/superseded-lines.ts';
import { undoChanges } from '../changes/undo-changes.ts';
import type { ChangeLog } from '../history/change-log.ts';
import { FolderHistory } from '../history/folder-history.ts';
import type { UndoStore } from '../history/undo-store.ts';
import { realFolder } from '../paths/real-path.ts';
import { FolderWriter } from '../writer/folder-writer.ts';
import { appendRuleFor } from './placing/appended-results.ts';
import { decidingAttemptName } from './records/attempt-names.ts';
import { parseAttemptName } from '../../../core/delivery/attempt-map.ts';
import { absenceOf } from './placing/destination.ts';
import { describeUnfinished } from './change-notices.ts';
import type { DeliveryPolicy } from '../../../formats/delivery-policy.ts';
import { findUnfinished, unfinished, type UnfinishedChanges } from './unfinished-changes.ts';
import { acceptResults, tasksFailedForChanges } from './accept-results.ts';
import { rejectResults } from './reject-results.ts';
import type { ResultPlacer } from './placing/result-placer.ts';
import type { ResultsJob } from './placing/results-job.ts';
import type { SubmissionHistory } from './records/submission-history.ts';
import type { SubmissionRecords } from './records/submission-records.ts';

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
  /** See `ApplyOptions`. */
  readonly isForced?: boolean;
  /** The user's working directory. If the job's folder has been moved, it may be this folder or one above it. */
  readonly cwd?: string | undefined;
}

export interface ChangeOutcome extends Pick<ChangeReport, 'done' | 'left'> {
  readonly folder: string;
  readonly evictionCause?: EvictionCause | undefined;
}

export const outcomeOf = ({ report: { done, left }, log, history }: ChangeRun): ChangeOutcome => ({
  done,
  left,
  folder: log.folder,
  evictionCause: history.evictionCause,
});

type Placer = Pick<ResultPlacer, 'locks' | 'forget' | 'interruptedAppends' | 'policyOf'>;

/** Writes the postponed results that an attempt has at `paths`. */
type PlacePostponed = (job: ResultsJob, attempt: string, paths: ReadonlySet<string>) => Promise<void>;

/** What `#carryOutChanges` has found. */
interface Settled {
  readonly notices: readonly ChangeNotice[];
  readonly applied?: string[] | undefined;
  readonly unfinished?: UnfinishedChanges | undefined;
}

/** A fingerprint of how far a job has got. A retry or a late result changes it, so that the job is settled again. */
export const progressOf = ({ counts }: Job, { delivered }: SubmissionHistory): string =>
  [counts.succeeded, delivered.size].join();

export const needsSettling = (job: Job, record: SubmissionHistory): boolean =>
  record.hasChanges === true && job.endedAt !== null && record.settlement?.progress !== progressOf(job, record);

/** The files whose remarks this run has outdated, by giving them the result that was beside them. */
function noLongerBeside({ notices }: SubmissionHistory, { history }: ChangeRun): string[] | undefined {
  const applied = [...history.edits.keys()].filter((name) => history.paths.get(name)?.isApplied === true);
  const files = applied.map((name) => readableName(name)).filter((file) => notices.isBeside(file));
  return files.length === 0 ? undefined : files;
}

export class FolderChanges {
  readonly #options: FolderChangesOptions;
  readonly #placer: Placer;
  readonly #placePostponed: PlacePostponed;
  readonly #jobMutex = new KeyedMutex();
  /**
   * Jobs in the same folder are settled one at a time: one job's deletions may rely on a file that another is about to
   * delete.
   */
  readonly #folderMutex = new KeyedMutex();

  constructor(options: FolderChangesOptions, placer: Placer, placePostponed: PlacePostponed) {
    this.#options = options;
    this.#placer = placer;
    this.#placePostponed = placePostponed;
  }

  /** Puts back the files that a crash has left under temporary names, and cuts off the appends that it has torn. */
  async recover(): Promise<void> {
    const { undo, store } = this.#options;
    // `recover` can also remove the temporary files of unfinished writes, but none are named here.
    const unfinishedWrites: readonly string[] = [];
    for (const log of await undo.withParkedFiles())
      await this.#jobMutex.run(String(log.job), () => new FolderWriter(log, store).recover(unfinishedWrites));
    await this.#placer.interruptedAppends.recoverAll();
  }

  /**
   * Call when the job has ended and its results are delivered. Moves and deletes files, and fails the tasks whose changes are not
   * carried out. Until this is recorded the job counts as delivering, so nobody who waits for it takes it for a success.
   */
  settle(submitted: ResultsJob): Promise<void> {
    const { replica, records, logger } = this.#options;
    const { id, manifest, record } = submitted;
    return this.#jobMutex.run(String(id), async () => {
      const job = replica.state().tasks.job(id);
      if (job === null || !needsSettling(job, record)) return;
      const policy = await this.#placer.policyOf(submitted);
      // Failing a task changes the job's progress, which must not count as a reason to settle it again.
      let progress = progressOf(job, record);
      // If a command has failed, the job has failed for that. Its changes are looked at again after a retry.
      const haveCommandsSucceeded = job.state === 'succeeded';
      const delivered = record.delivered.size;
      const fail = async (changes: UnfinishedChanges): Promise<void> => {
        const hasRejected = await this.#reject(id, changes);
        if (hasRejected && record.delivered.size === delivered)
          progress = progressOf(replica.state().tasks.job(id) ?? job, record);
      };

      const settled = await this.#folderMutex
        .run(record.folder, () => this.#carryOutChanges(submitted, policy, fail))
        .catch((error: unknown) => {
          logger.warn('could not carry out the changes of a job', { job: id, reason: String(error) });
          return unwritable(record, policy);
        });
      const open = haveCommandsSucceeded ? settled.unfinished : undefined;
      if (open !== undefined) await fail(open);
      await records.recordSettled(manifest, {
        progress,
        notices: [...settled.notices],
        unfinished: open?.summary,
        applied: settled.applied,
      });
    });
  }

  /** Carries out the changes of the tasks that are delivered so far. Whatever is left undone fails them when the job is settled. */
  settleEndedTasks(submitted: ResultsJob): Promise<void> {
    const { id, record } = submitted;
    return this.#jobMutex.run(String(id), async () => {
      const policy = await this.#placer.policyOf(submitted);
      if (!policy.apply) return;
      const failNone = (): Promise<void> => Promise.resolve();
      await succeeds(this.#folderMutex.run(record.folder, () => this.#carryOutChanges(submitted, policy, failNone)));
      // The placer must read the new lines of the change log.
      this.#placer.forget(record);
    });
  }

  /**
   * Carries out `skein apply` or `skein undo`. `job` is null if the job is no longer listed, so that only its change log
   * is left. Returns null if no changes are on record. Throws if the folder is gone, and on disk errors.
   */
  run(
    id: JobId,
    job: Job | null,
    { action, isPreview, isForced = false, cwd }: ChangeRequest,
  ): Promise<ChangeOutcome | null> {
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

      const locatedLog = await locateLog(log, history, this.#options.store, { cwd, mount: record?.mount });
      const changeRun = this.#newRun(locatedLog, history, { isPreview });
      const recordSettled = async (settlement: Omit<Settlement, 'progress'>): Promise<void> => {
        if (submitted === null || isPreview) return;
        const progress = progressOf(replica.state().tasks.job(id) ?? submitted, submitted.record);
        await records.recordSettled(submitted.manifest, { ...settlement, progress });
      };

      if (action === 'undo') {
        await recordSettled({ notices: [], isUndone: true });
        await undoChanges(changeRun);
      } else {
        // Postponed results can only be written for a listed job, and only to the path that it was submitted with.
        const hasFolderMoved = changeRun.log.folder !== log.folder;
        const canWriteResults = submitted !== null && !hasFolderMoved;
        await applyChanges(changeRun, {
          // Unlike `--apply`, an explicit `skein apply` also redoes undone changes and carries out doubtful deletions.
          isRequested: true,
          isForced,
          hasJobSucceeded: (history) => Promise.resolve(history.hasSucceeded || (job !== null && hasSucceeded(job))),
          writeResults: canWriteResults ? this.#resultWriter(submitted) : undefined,
        });
        const open = submitted === null || isPreview ? undefined : await this.#finishJob(submitted, changeRun);
        const applied = record === null ? undefined : noLongerBeside(record, changeRun);
        await recordSettled({ notices: this.#summarize(id, changeRun), unfinished: open, applied });
        if (record !== null) this.#reportConflicts(id, changeRun);
      }
      return outcomeOf(changeRun);
    });
  }

  /** The job that last changed the folder `cwd`. See `latestChangeIn`. */
  async latestIn(cwd: string): Promise<JobId | null> {
    const { undo, store } = this.#options;
    return latestChangeIn(await realFolder(cwd), undo, store);
  }

  /** The work of `settle`. Conflicts `fail` their tasks at once, because deletions depend on whether the job has succeeded. */
  async #carryOutChanges(
    submitted: ResultsJob,
    policy: DeliveryPolicy,
    fail: (changes: UnfinishedChanges) => Promise<void>,
  ): Promise<Settled> {
    const { id, record } = submitted;
    const hasJobSucceeded = (): boolean => {
      const job = this.#options.replica.state().tasks.job(id);
      return job !== null && hasSucceeded(job);
    };
    await requirePresent(record);
    const log = await this.#logOf(submitted);
    const history = await FolderHistory.read(log);
    const texts = this.#supersededTexts(id, record);
    const superseded =
      texts.length === 0 ? [] : await removeSupersededLines(this.#newRun(log, history, { isPreview: false }), texts);

    let conflicts: UnfinishedChanges | undefined;
    const failConflictsThenCheckSuccess = async (latest: FolderHistory): Promise<boolean> => {
      conflicts = this.#conflictsIn(id, latest);
      if (conflicts !== undefined) await fail(conflicts);
      return hasJobSucceeded();
    };

    // With `--no-apply`, the run only finds out what `skein apply` would do.
    const changeRun = this.#newRun(log, history, { isPreview: !policy.apply });
    await applyChanges(changeRun, {
      isRequested: false,
      hasJobSucceeded: failConflictsThenCheckSuccess,
      writeResults: this.#resultWriter(submitted),
    });

    // A later `skein apply` must know that all commands succeeded, also if the job fails for its changes or is no longer listed.
    if (hasJobSucceeded() && changeRun.history.deletions.size > 0) await succeeds(log.add([{ kind: 'succeeded' }]));
    const previewApply = () => this.#leftByApply(log, hasJobSucceeded());
    return {
      notices: [...noticesOf('superseded', superseded), ...this.#summarize(id, changeRun)],
      applied: noLongerBeside(record, changeRun),
      unfinished: conflicts ?? (await findUnfinished(changeRun, policy, previewApply)),
    };
  }

  /** What `skein apply` would leave as it is. */
  async #leftByApply(log: ChangeLog, hasJobSucceeded: boolean): Promise<readonly LeftPath[]> {
    const preview = this.#newRun(log, await FolderHistory.read(log), { isPreview: true });
    await applyChanges(preview, { isRequested: true, hasJobSucceeded: () => Promise.resolve(hasJobSucceeded) });
    return preview.report.left;
  }

  /** After `skein apply`, lets the tasks succeed that had failed for their changes. If some are still open, it returns those instead. */
  async #finishJob(submitted: ResultsJob, applied: ChangeRun): Promise<Unfinished | undefined> {
    const { replica } = this.#options;
    const { id, record } = submitted;
    const failed = tasksFailedForChanges(replica, id, record);
    if (failed.length === 0) return undefined;
    const policy = await this.#placer.policyOf(submitted);
    const open =
      this.#conflictsIn(id, applied.history) ??
      (await findUnfinished(applied, policy, () => Promise.resolve(applied.report.left)));
    if (open !== undefined) return open.summary;
    return (await acceptResults(replica, id, failed)) ? undefined : record.settlement?.unfinished;
  }

  #summarize(id: JobId, changeRun: ChangeRun): ChangeNotice[] {
    return summarize(changeRun, (attempt) => this.#isRetried(id, attempt));
  }

  /** Whether an attempt is no longer the one whose result counts for its task. */
  #isRetried(id: JobId, attempt: string): boolean {
    const task = this.#options.replica.state().tasks.task(id, parseAttemptName(attempt).index);
    return task !== null && decidingAttemptName(task) !== attempt;
  }

  /** Returns the callback that writes postponed results when the moves that should have produced them are not possible. */
  #resultWriter(submitted: ResultsJob): ApplyOptions['writeResults'] {
    let isStale = true;
    // `attempt` is optional in the change log's format, but every line with postponed results has it.
    return ({ attempt = '' }, paths) => {
      // The moves have added lines to the change log, so the placer must read it again.
      if (isStale) this.#placer.forget(submitted.record);
      isStale = false;
      return this.#placePostponed(submitted, attempt, paths);
    };
  }

  /** The paths that undo has restored, relative to the job's folder. */
  async undonePaths(job: ResultsJob): Promise<ReadonlySet<string>> {
    if (job.record.settlement?.isUndone !== true) return new Set();
    const { paths } = await FolderHistory.read(await this.#logOf(job));
    return new Set(paths.keys().filter((name) => paths.get(name)?.isUndone));
  }

  async #logOf({ id, manifest, record }: ResultsJob): Promise<ChangeLog> {
    return this.#options.undo.logOf(id, manifest, await realFolder(record.folder));
  }

  #newRun(log: ChangeLog, history: FolderHistory, { isPreview }: { readonly isPreview: boolean }): ChangeRun {
    return new ChangeRun(log, history, { store: this.#options.store, mutex: this.#placer.locks, isPreview });
  }

  /** The superseded lines to remove: those of tasks that have succeeded and have appended to the same file again. */
  #supersededTexts(id: JobId, { superseded = [], appendOffsets, appended }: SubmissionHistory): AppendedTexts {
    const { tasks } = this.#options.replica.state();
    const certainPaths = new Set<string>();
    const replacedTexts = superseded.flatMap(([taskIndex, earlierTexts]) => {
      if (tasks.task(id, taskIndex)?.state !== 'succeeded') return [];
      // An offset is recorded for each file to which this task's result has been appended.
      const hasAppendedAgain = (path: string): boolean => appendOffsets.of(taskIndex, path) !== undefined;
      for (const { path } of earlierTexts) if (appendOffsets.isCertain(taskIndex, path)) certainPaths.add(path);
      return earlierTexts.filter(({ path }) => hasAppendedAgain(path));
    });

    return [...Map.groupBy(replacedTexts, ({ path }) => path)].flatMap(([path, texts]) => {
      // Each text is all that one task appended to the file.
      const isWrittenBySeveralTasks = texts.length > 1;
      // If only one task wrote a file and neither its view nor the command shows an append, the task may have rewritten it
      // with more content. Its earlier lines then stay.
      const isKnownAppend = isWrittenBySeveralTasks || certainPaths.has(path) || appendRuleFor(appended, path) !== null;
      return isKnownAppend ? texts : [];
    });
  }

  #openConflicts(id: JobId, { collisions }: FolderHistory): FolderHistory['collisions'] {
    return collisions.filter(({ isConflict, attempt }) => isConflict && !this.#isRetried(id, attempt));
  }

  /** `skein apply` cannot merge what several tasks have written to one file, and must not say that nothing is left. */
  #reportConflicts(id: JobId, { history, report }: ChangeRun): void {
    const reported = new Set(report.left.map(({ name }) => name));
    const paths = new Set(this.#openConflicts(id, history).map(({ path }) => path));
    for (const path of paths) if (!reported.has(path)) report.leave(path, 'conflict');
  }

  #conflictsIn(id: JobId, history: FolderHistory): UnfinishedChanges | undefined {
    const changes = this.#openConflicts(id, history).map(({ path, task }) => ({ name: path, task }));
    return changes.length === 0 ? undefined : unfinished('undo', changes);
  }

  /** Fails the tasks of these changes in the job log. Returns whether that has failed any. */
  async #reject(id: JobId, changes: UnfinishedChanges): Promise<boolean> {
    const { replica } = this.#options;
    const tasks = changes.tasks
      .flatMap((index) => replica.state().tasks.task(id, index) ?? [])
      .filter(({ state }) => state === 'succeeded')
      // One command in the job log can name only this many tasks.
      .slice(0, tasksPerJobMax);
    const reason = describeUnfinished(id, changes.summary);
    return tasks.length > 0 && succeeds(rejectResults(replica, id, tasks, reason, { timeoutMs: noTimeoutMs }));
  }
}

/** Tells the user that the folder could not be written or, with `--no-apply`, that its files were not edited. */
const unwritable = ({ folder, unsettledTasks }: SubmissionHistory, { apply }: DeliveryPolicy): Settled => ({
  notices: noticesOf(apply ? 'not-written' : 'not-edited', [folder], { reason: 'unwritable' }),
  unfinished: apply
    ? unfinished(
        'apply',
        (unsettledTasks.size > 0 ? [...unsettledTasks] : [0]).map((task) => ({ name: folder, task })),
      )
    : undefined,
});

const hasSucceeded = ({ counts, taskCount }: Job): boolean => counts.succeeded === taskCount;

async function requirePresent(record: SubmissionHistory): Promise<void> {
  const absence = await absenceOf(record);
  if (absence !== null) throw failureError('precondition-failed', absence.reason, absence.hint);
}
