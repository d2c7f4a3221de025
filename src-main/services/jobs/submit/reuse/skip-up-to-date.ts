/**
 * The planning step for `--new-only`. It compares each task with the ledger, which is this machine's record of finished
 * tasks and their results, and leaves out the tasks that need not run again.
 *
 * - A task's "element" is the file, line, row or number that it runs for. The ledger finds earlier tasks by element.
 * - Its "item" is its entry in the plan: the element and the task's own input files. "Shared" inputs go to all tasks.
 * - Its "position" is its place in the plan before any task is left out.
 * - A "run" is an earlier job as the ledger records it.
 * - A "long" plan has very many lines or numbers. It lists them compactly in `plan.long`, and has no items.
 * - A "table" is a file that tasks append lines to, unless it is a log (see `isLog`).
 */
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import type { ReusedTasks } from '../../../../../shared/contract/workflow.ts';
import { returnsFiles } from '../../../../../shared/domain/created-files.ts';
import { FailureError, makeFailure } from '../../../../../shared/domain/failure.ts';
import { jobId } from '../../../../../shared/domain/ids.ts';
import type { StagedEntry, StagedFile } from '../../../../../shared/domain/task.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { isDeleted } from '../../../../core/tasks/job.ts';
import type { AppendedFiles } from '../../../../formats/job-records.ts';
import type { Run, AppendedTexts } from '../../../../formats/ledger.ts';
import { filesOf } from '../../../../formats/staged-entries.ts';
import { isOutsideName } from '../../../../formats/view-changes.ts';
import { statIfPresent } from '../../../files/paths/existence.ts';
import type { Clock } from '../../../../ports/clock.ts';
import { digestsOfLines } from '../../../files/changes/superseded-lines.ts';
import { toSelectedFile, type SelectedEntry, type SelectedFile } from '../../../files/inputs/folder-walk.ts';
import {
  elementKeys,
  type DoneTask,
  type ElementKey,
  type SharedInputs,
  type Work,
} from '../../../files/ledger/done-tasks.ts';
import {
  hashOfArgv,
  identityOf,
  isUnmodifiedResult,
  newestRunFirst,
  orderOf,
  runIdOf,
  targetOf,
  type TaskResult,
} from '../../../files/ledger/runs.ts';
import { isSameFile } from '../../../files/manifests/compare-files.ts';
import { selectFromLongList, taskItemAt } from '../../../files/manifests/long-list.ts';
import { statEach } from '../../../files/paths/existence.ts';
import { realFolder } from '../../../files/paths/real-path.ts';
import { appendRuleFor } from '../../../files/results/placing/appended-results.ts';
import { taskFolderNames } from '../../../files/results/placing/per-task-folders.ts';
import type { PlannedItem } from '../../../programs/planning.ts';
import { inputDifferences } from '../plan/planned-files.ts';
import { filesOfItem, taskCountOf, valuesOfItem, type Tasks } from '../plan/submission-plan.ts';
import type { JobRecorder } from '../record/job-recorder.ts';
import { outsidePathOf } from '../record/outside-path.ts';
import { locateResult, type ResultLookupDependencies } from '../record/recorded-results.ts';
import { ResultIndex } from '../record/result-index.ts';
import { isSameSource } from '../record/split-source.ts';
import { composed, decomposed } from '../../../../os/composed-names.ts';
import { ObservedFiles } from './observed-files.ts';
import { comesWithFolder } from './project-list.ts';

/** How many tasks are checked concurrently. */
const batchSize = 64;

/** A log is a record of all runs: a task that runs again does not replace its lines, and it may have been rotated. */
const isLog = (path: string): boolean => path.endsWith('.log');

export interface UpToDateDependencies extends ResultLookupDependencies {
  readonly recorder: Pick<JobRecorder, 'catchUp' | 'idle'>;
  readonly clock: Clock;
}

/** The key under which the ledger files a plan's tasks: their command and their results folder. */
export const workOf = async ({ spec, job }: Pick<Tasks, 'spec' | 'job'>): Promise<Work> => ({
  command: identityOf(spec).command,
  folder: await realFolder(job.resultsFolder),
});

/** Thrown when every task is up to date, so no job is submitted. */
export class AllUpToDateError extends FailureError {
  readonly reused: ReusedTasks;

  constructor(count: number, reused: ReusedTasks) {
    super(
      makeFailure(
        'already-exists',
        count === 1 ? msg('submit.onlyTaskUpToDate') : msg('submit.allUpToDate', { count }),
        msg('submit.omitNewOnly'),
      ),
    );
    this.reused = reused;
  }
}

/**
 * Leaves out the tasks that are up to date, like make. A task is up to date if the same command last succeeded for its
 * element, with the same input files, its results still exist, and what it used in its view has not changed. Throws `AllUpToDateError`
 * if no task is left. A preview has no `mayWrite`, and leaves the ledger as it is.
 */
export async function skipUpToDateTasks(
  dependencies: UpToDateDependencies,
  plan: Tasks,
  mayWrite: boolean,
): Promise<Tasks> {
  if (plan.job.submission.stdin !== undefined || plan.job.messages !== null) return plan;
  const taskCount = taskCountOf(plan);
  const work = await workOf(plan);
  // Tasks of this command that have only just finished may not be in the ledger yet.
  await (mayWrite ? dependencies.recorder.catchUp(work.command) : dependencies.recorder.idle());
  const check = new UpToDateCheck(dependencies, plan, work);
  const outdatedPositions: number[] = [];
  for (let from = 0; from < taskCount; from += batchSize) {
    const batch = Array.from({ length: Math.min(batchSize, taskCount - from) }, (_, offset) => from + offset);
    outdatedPositions.push(...(await check.checkAndRecord(batch)));
    const reliedOn = check.expiringTasks.splice(0);
    // The ledger must keep a task for good once `newOnly` has relied on it.
    if (mayWrite)
      await dependencies.ledger.tasks.add(
        work,
        reliedOn.map(([key, task]) => [key, { ...task, mayExpire: false }]),
      );
    await setImmediate();
  }

  const { reused } = check;
  const superseded = outdatedPositions.flatMap((position, indexInJob) => {
    const lines = check.supersededLines.get(position);
    return lines === undefined ? [] : [[indexInJob, lines] as const];
  });
  const skippedCount = taskCount - outdatedPositions.length;
  if (skippedCount === 0) return { ...plan, reuse: { superseded } };
  if (outdatedPositions.length === 0) throw new AllUpToDateError(skippedCount, reused);

  const long = plan.long === undefined ? undefined : selectFromLongList(plan.long, outdatedPositions);
  const items = outdatedPositions.flatMap((position) => plan.items[position] ?? []);
  // The remaining tasks keep the folder names that they have in the whole job.
  const names = plan.isPerTask && long === undefined ? taskFolderNames(plan.items.map(valuesOfItem)) : undefined;
  const taskFolders = names && outdatedPositions.flatMap((position) => names[position] ?? []);
  const remarks = [...plan.remarks, skippedRemark(skippedCount)];
  return { ...plan, items, long, reuse: { reused, superseded, taskFolders }, remarks };
}

const skippedRemark = (skippedCount: number): Text =>
  skippedCount === 1 ? msg('submit.oneSkipped') : msg('submit.severalSkipped', { count: skippedCount });

/** Compares the tasks of a plan with those in the ledger. */
class UpToDateCheck {
  /** The lines that outdated tasks appended to tables last time and will now replace, by position. */
  readonly supersededLines = new Map<number, AppendedTexts>();
  /** The reused tasks that the ledger would forget in time. */
  readonly expiringTasks: [ElementKey, DoneTask][] = [];
  readonly #dependencies: UpToDateDependencies;
  readonly #plan: Tasks;
  readonly #work: Work;
  readonly #observedFiles: ObservedFiles;
  #plannedArgvHashes: ReadonlySet<string> | undefined;
  readonly #lineDigests = new Map<string, Promise<ReadonlySet<string> | null>>();
  readonly #reused = new Map<string, { readonly run: Run; readonly tasks: Set<number> }>();
  /** Caches `#isSharedListUnchanged` by the hash of the list, because many earlier tasks have the same one. */
  readonly #sharedVerdicts = new Map<string | undefined, Promise<boolean>>();

  constructor(dependencies: UpToDateDependencies, plan: Tasks, work: Work) {
    this.#dependencies = dependencies;
    this.#plan = plan;
    this.#work = work;
    this.#observedFiles = new ObservedFiles(dependencies, plan, work);
  }

  /** The earlier tasks that have been found to be up to date, newest run first. */
  get reused(): ReusedTasks {
    return [...this.#reused.values()].sort(newestRunFirst).map(({ run, tasks }, index) => ({
      job: run.job,
      run: run.id,
      // Without `tasks`, all tasks of the run are meant.
      ...(tasks.size < run.taskCount && { tasks: [...tasks] }),
      // `work` is the same for all runs, so the format has it only in the first entry.
      ...(index === 0 && { work: this.#work }),
    }));
  }

  /**
   * Checks a batch of tasks, and returns the positions of those that have to run. Records the outcome in `reused`,
   * `supersededLines` and `expiringTasks`.
   */
  async checkAndRecord(positions: readonly number[]): Promise<readonly number[]> {
    const { spec, items, long, shared: sharedInputs } = this.#plan;
    const keyOf = elementKeys(spec);
    const elements = positions.map((position) => {
      const item = items[position];
      return keyOf(item ? valuesOfItem(item) : (taskItemAt({ items: [], long }, position) ?? { index: position }));
    });
    // The ledger has an extra key, with the results folder, for tasks that had input files. The tasks of a long plan have
    // no files of their own, so that key need not be looked up unless there are shared inputs.
    const mayHaveInputFiles = long === undefined || sharedInputs.length > 0;
    const histories = await this.#findDone(elements, mayHaveInputFiles);
    const upToDate = await Promise.all(
      positions.map((position, offset) => this.#findUpToDate(histories[offset] ?? [], items[position])),
    );

    this.#recordReused(elements, upToDate);
    for (const [offset, position] of positions.entries()) {
      const isOutdated = upToDate[offset] === undefined;
      if (isOutdated) await this.#recordSupersededLines(position, histories[offset] ?? []);
    }
    return positions.filter((_, offset) => upToDate[offset] === undefined);
  }

  /** `upToDate` has, for each element, the earlier task that is reused, if any. */
  #recordReused(elements: readonly ElementKey[], upToDate: readonly (DoneTask | undefined)[]): void {
    for (const [offset, element] of elements.entries()) {
      const task = upToDate[offset];
      if (task === undefined) continue;
      const { run, index, mayExpire } = task;
      const reusedTasks = this.#reused.get(run.id)?.tasks ?? new Set<number>();
      reusedTasks.add(index);
      this.#reused.set(run.id, { run, tasks: reusedTasks });
      if (mayExpire) this.expiringTasks.push([element, task]);
    }
  }

  /** A task that runs again replaces the lines that it appended to tables last time, so that they are not there twice. */
  async #recordSupersededLines(position: number, newestFirst: readonly DoneTask[]): Promise<void> {
    const last = newestFirst.find(({ run }) => run.folder === this.#work.folder);
    const tableLines = last?.appended?.filter(({ path }) => !isLog(path)) ?? [];
    if (last === undefined || tableLines.length === 0) return;
    // If the task's own file has new content, the old lines stay. For example, each day's export may have the same name.
    const item = this.#plan.items[position];
    if (
      await this.#areInputsUnchanged(
        item ? filesOfItem(item) : [],
        last.inputs ?? [],
        last.run,
        resultPathsOf(last.results),
      )
    )
      this.supersededLines.set(position, tableLines);
  }

  /** Each element's earlier tasks, newest first. Releases up to 0.7 recorded names on macOS decomposed, so that form is tried too. */
  async #findDone(
    elements: readonly ElementKey[],
    mayHaveInputFiles: boolean,
  ): Promise<readonly (readonly DoneTask[])[]> {
    const { tasks } = this.#dependencies.ledger;
    const histories = await tasks.find(this.#work, elements, mayHaveInputFiles);
    const olderKeys = elements.map((element) => (typeof element === 'string' ? decomposed(element) : element));
    if (olderKeys.every((key, index) => key === elements[index])) return histories;
    const underOlderKeys = await tasks.find(this.#work, olderKeys, mayHaveInputFiles);
    return histories.map((found, index) => (found.length > 0 ? found : (underOlderKeys[index] ?? [])));
  }

  /** The newest of an element's earlier tasks that makes the planned task unnecessary. */
  async #findUpToDate(
    newestFirst: readonly DoneTask[],
    planned: PlannedItem | undefined,
  ): Promise<DoneTask | undefined> {
    for (const task of newestFirst) {
      // Pass over a task whose results are wanted now, but were thrown away or will never arrive.
      if (task.results === 'discarded' && returnsFiles(this.#plan.spec)) continue;
      if (task.results === 'pending' && !this.#mayStillDeliver(task.run)) continue;
      if ((await this.#isUpToDate(task, planned)) && (await this.#observedFiles.areUnchanged(task))) return task;
      // An older success does not count once a newer one has replaced its results.
      if (task.run.folder === this.#work.folder) break;
    }
    return undefined;
  }

  #mayStillDeliver(run: Run): boolean {
    const job = this.#dependencies.replica.state().tasks.job(jobId(run.job));
    return job !== null && runIdOf(job.manifest) === run.id && !isDeleted(job);
  }

  async #isUpToDate(
    { run, index, shared: sharedList, inputs = [], source, results, appended: appendedLines = [] }: DoneTask,
    planned: PlannedItem | undefined,
  ): Promise<boolean> {
    if (!(await this.#isSharedListUnchanged(sharedList, run))) return false;

    // If the task worked on a piece of a split file, `source` describes the whole file.
    if (source !== undefined) {
      const { store } = this.#dependencies;
      if (!planned?.file || !(await isSameSource(planned.file, source, store, this.#sentAt(run)))) return false;
    } else if (
      planned !== undefined &&
      !(await this.#areInputsUnchanged(filesOfItem(planned), inputs, run, resultPathsOf(results)))
    )
      return false;

    // There are no files to check in these cases. `#findUpToDate` has made sure that pending results can still arrive,
    // and that discarded ones are not wanted.
    if (results === 'pending' || results === 'discarded') return true;
    if (results === 'unknown') return false;

    // Files that are appended to need not exist, unless they are the only results: a log may have been rotated.
    const isAppendedTo = (path: string): boolean =>
      appendRuleFor(this.#plan.destinations.appended, path) !== null ||
      appendedLines.some((lines) => lines.path === path);
    const wholeResults = filesOf(results).filter(({ path }) => !isAppendedTo(path));
    const requiredResults = wholeResults.length > 0 ? wholeResults : filesOf(results);
    const inputsByPath = new Map(filesOf(inputs).map((input) => [input.path, input]));
    for (const entry of requiredResults)
      if (!(await this.#isStillThere({ run, task: index, entry }, inputsByPath.get(entry.path)))) return false;

    // The first line that the task appended to a table must still be there, if the table can be read.
    for (const { path, head: firstLineDigest } of appendedLines) {
      if (isLog(path)) continue;
      const lineDigests = await this.#lineDigestsOf(path);
      if (lineDigests !== null && !lineDigests.has(firstLineDigest)) return false;
    }
    return true;
  }

  /** The digests of a table's lines; null if it cannot be read. */
  #lineDigestsOf(name: string): Promise<ReadonlySet<string> | null> {
    const lines = this.#lineDigests.get(name) ?? digestsOfLines(join(this.#work.folder, name)).catch(() => null);
    this.#lineDigests.set(name, lines);
    return lines;
  }

  /** Compares the plan's shared inputs with the ledger's list for `run`. The list is undefined if the run had none. */
  #isSharedListUnchanged(sharedList: SharedInputs | undefined, run: Run): Promise<boolean> {
    let verdict = this.#sharedVerdicts.get(sharedList?.hash);
    if (verdict === undefined) {
      const reading = sharedList?.read() ?? Promise.resolve([]);
      verdict = reading.then((sent) => sent !== null && this.#areSharedInputsUnchanged(sent, run));
      this.#sharedVerdicts.set(sharedList?.hash, verdict);
    }
    return verdict;
  }

  /**
   * A list of tasks in a project shares the whole project folder, which also holds the files of the other tasks
   * and earlier results. Those are left out of the comparison, or one new file would make every task outdated.
   */
  async #areSharedInputsUnchanged(sent: readonly StagedEntry[], run: Run): Promise<boolean> {
    const { shared: sharedInputs, job, workspace, items } = this.#plan;
    const named = new Set(sharedInputs.filter(({ reason }) => reason === 'named').map(({ path }) => path));
    if (!job.mode.sharesTaskFiles) return this.#areInputsUnchanged(sharedInputs, sent, run, named);

    // Every task depends on the files that `--input` or the project's set-up names.
    const namedInputs = new Set(sharedInputs.filter((entry) => !comesWithFolder(entry)).map(({ path }) => path));
    const isNamedInput = (path: string): boolean => namedInputs.has(path);
    const itemPaths = items.flatMap(filesOfItem).map(({ path }) => path);
    // `uncompared` lists the items and this command's own results that planning has found among the project's files.
    const ignoredPaths = new Set([
      ...(workspace?.uncompared ?? []),
      ...itemPaths.filter((path) => !isNamedInput(path)),
    ]);

    // Also ignore the results of any job that have appeared since the run.
    const sentPaths = new Set(sent.map(({ path }) => composed(path)));
    const added = sharedInputs
      .filter((entry) => entry.type === 'file')
      .filter(({ path }) => !sentPaths.has(path) && !isNamedInput(path));
    const results = await ResultIndex.of(this.#dependencies, added, () => true);
    for (const file of added) if (results.find(file) !== undefined) ignoredPaths.add(file.path);

    const isCompared = ({ path }: { readonly path: string }): boolean => !ignoredPaths.has(composed(path));
    return this.#areInputsUnchanged(sharedInputs.filter(isCompared), sent.filter(isCompared), run, named);
  }

  /**
   * Whether the files `selected` now are the same as those that were `sent` to `run`. Two kinds of difference do not
   * count: a file that the command itself has since created or updated in place, and a file that the command appends to
   * but does not read, because its content cannot affect the results. Nor does the user's edit of a file in `mayBeResults`
   * that the command has created: as with make, a retouched result is not made again.
   */
  async #areInputsUnchanged(
    selected: readonly SelectedEntry[],
    sent: readonly StagedEntry[],
    run: Run,
    mayBeResults: ReadonlySet<string>,
  ): Promise<boolean> {
    const { store } = this.#dependencies;
    const appendedFiles = this.#plan.destinations.appended;
    for await (const { path, now: selectedEntry } of inputDifferences(selected, sent, store, this.#sentAt(run))) {
      const isRead = isReadByCommand(appendedFiles, path);
      // `merged` means that the command line shows that the tasks append to this file.
      const isKnownAppendTarget = appendRuleFor(appendedFiles, path) === 'merged';
      if (isKnownAppendTarget && !isRead) continue;

      // A file that is no longer selected may still exist.
      const file = selectedEntry ?? (await this.#fileAt(path));
      if (file?.type !== 'file') return false;
      const ownResults = await ResultIndex.of(
        this.#dependencies,
        [file],
        ({ command }) => command === this.#work.command,
      );
      const isUneditedOwnResult = await ownResults.hasContentOf(file, store);
      // The ledger also knows of appends that the command line does not show, such as those of a script.
      const isOnlyAppendedTo = ownResults.wasAppended(file) && !isRead;
      const isRetouched = mayBeResults.has(path) && ownResults.wasCreated(file) && !isRead;
      if (!isUneditedOwnResult && !isOnlyAppendedTo && !isRetouched) return false;
    }
    return true;
  }

  /** A file that has not changed since this time is as the run got it. Once the clock has been set back, no file's times prove that. */
  #sentAt({ submittedAt }: Run): number {
    return submittedAt <= this.#dependencies.clock.wall() ? submittedAt : -Infinity;
  }

  /**
   * Whether a result still counts. It does not if it was deleted, if the user has put back the `input` that it
   * replaced, or if a later job with another command has replaced it with its own result.
   */
  async #isStillThere(result: TaskResult, input: StagedFile | undefined): Promise<boolean> {
    if (isOutsideName(result.entry.path)) return existsOutside(result);
    const file = await locateResult(this.#dependencies, result);
    if (file === null) return false;
    if (file.absolute === targetOf(result) && isUnmodifiedResult(result, file)) return true;

    // The result has been edited or replaced, or it was saved under a conflict name such as `a (from job 81).txt`.
    const { store } = this.#dependencies;
    const isReverted =
      input !== undefined &&
      (await isSameFile(file.absolute, input, store)) &&
      !(await isSameFile(file.absolute, result.entry, store));
    if (isReverted) return false;

    // The occupant is the file that now has the result's intended name.
    const occupant = await this.#fileAt(result.entry.path);
    if (occupant === null || (await this.#wasMadeForRemovedRow(occupant, result))) return false;
    const otherResults = await ResultIndex.of(
      this.#dependencies,
      [occupant],
      ({ command }) => command !== this.#work.command,
    );
    const ownResults = await ResultIndex.of(this.#dependencies, [occupant], ({ id }) => id === result.run.id);
    // If this task updated an input in place, and another command's unedited result has that name now, then this task's
    // result has only survived if it is a separate file with a conflict name.
    const hasConflictName = file.absolute !== occupant.absolute;
    if (ownResults.wasInput(occupant) && otherResults.has(occupant)) return hasConflictName;
    const otherResult = otherResults.findMadeAnew(occupant);
    return otherResult === undefined || orderOf(otherResult.run) < orderOf(result.run);
  }

  /**
   * Whether a later run of the same command made the file for a row or line that is no longer listed. For example, the
   * user edits a row, runs the job, and changes the row back. The ledger still has the original row's task, but its result
   * has been overwritten with that of the edited row.
   */
  async #wasMadeForRemovedRow(file: SelectedFile, { run }: TaskResult): Promise<boolean> {
    const { items, spec } = this.#plan;
    // Files are compared by their content instead, and a long plan has no items to compare.
    const listsRowsOrLines = items[0]?.file === null;
    if (!listsRowsOrLines) return false;
    const isLater = (other: Run): boolean => other.command === run.command && orderOf(other) > orderOf(run);
    const argvHash = (await ResultIndex.of(this.#dependencies, [file], isLater)).findMadeAnew(file)?.argv;
    this.#plannedArgvHashes ??= new Set(items.map((item) => hashOfArgv(spec, valuesOfItem(item))));
    return argvHash !== undefined && !this.#plannedArgvHashes.has(argvHash);
  }

  async #fileAt(name: string): Promise<SelectedFile | null> {
    const absolute = join(this.#work.folder, name);
    const [found] = await statEach(this.#dependencies.store.statReader, [absolute]);
    return found?.type === 'file' ? toSelectedFile(name, absolute, found) : null;
  }
}

/** Whether the command line shows that the command reads a file that it also appends to. */
const isReadByCommand = (appendedFiles: AppendedFiles | undefined, path: string): boolean =>
  appendedFiles?.read.includes(path) === true;

const resultPathsOf = (results: DoneTask['results']): ReadonlySet<string> =>
  new Set(typeof results === 'string' ? [] : results.map(({ path }) => path));

/** Whether a result that was delivered outside its job's folder still has a file. */
async function existsOutside({ run, entry }: TaskResult): Promise<boolean> {
  const local = outsidePathOf(run, entry.path);
  return local !== null && (await statIfPresent(local).catch(() => null))?.isFile() === true;
}
