/**
 * The planning step for `--new-only`. It compares each task with the ledger, which is this machine's record of finished
 * tasks and their results. A task's "position" is its place in the plan before any task is left out.
 */
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import type { ReusedTasks } from '../../../../../shared/contract/workflow.ts';
import { returnsFiles } from '../../../../../shared/domain/created-files.ts';
import { FailureError, makeFailure } from '../../../../../shared/domain/failure.ts';
import { hasSameSizeAndTime } from '../../../../../shared/domain/file-stamp.ts';
import { jobId } from '../../../../../shared/domain/ids.ts';
import type { StagedEntry, StagedFile } from '../../../../../shared/domain/task.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { isDeleted } from '../../../../core/tasks/job.ts';
import type { Run, AppendedTexts } from '../../../../formats/ledger.ts';
import { filesOf } from '../../../../formats/staged-entries.ts';
import { digestsOfLines } from '../../../files/changes/superseded-lines.ts';
import { toSelectedFile, type SelectedEntry, type SelectedFile } from '../../../files/inputs/folder-walk.ts';
import { elementKeys, type DoneTask, type ElementKey, type Work } from '../../../files/ledger/done-tasks.ts';
import {
  hashOfArgv,
  identityOf,
  isUnmodifiedResult,
  runIdOf,
  targetOf,
  type TaskResult,
} from '../../../files/ledger/runs.ts';
import { isSameFile } from '../../../files/manifests/compare-files.ts';
import { selectFromLongList, taskItemAt } from '../../../files/manifests/long-list.ts';
import { statEach } from '../../../files/paths/existence.ts';
import { realFolder } from '../../../files/paths/real-path.ts';
import { appendRuleFor } from '../../../files/results/appended-results.ts';
import { taskFolderNames } from '../../../files/results/per-task-folders.ts';
import type { PlannedItem } from '../../../programs/planning.ts';
import { inputDifferences, withFiles } from '../plan/planned-files.ts';
import { filesOfItem, valuesOfItem, type SubmissionPlan } from '../plan/submission-plan.ts';
import type { JobRecorder } from '../record/job-recorder.ts';
import { locateResult, type ResultLookupDependencies } from '../record/recorded-results.ts';
import { ResultIndex } from '../record/result-index.ts';
import { composed, decomposed } from '../../../../os/composed-names.ts';

/** How many tasks are checked concurrently. */
const batchSize = 64;

export interface UpToDateDependencies extends ResultLookupDependencies {
  readonly recorder: Pick<JobRecorder, 'catchUp'>;
}

/** The key under which the ledger files a plan's tasks: their command and their results folder. */
export const workOf = async ({ spec, folder }: SubmissionPlan): Promise<Work> => ({
  command: identityOf(spec).command,
  folder: await realFolder(folder),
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
 * element, with the same input files, and its results still exist. Throws `AllUpToDateError`
 * if no task is left.
 */
export async function skipUpToDateTasks(peer: UpToDateDependencies, plan: SubmissionPlan): Promise<SubmissionPlan> {
  if (plan.stdin !== undefined) return plan;
  const work = await workOf(plan);
  await peer.recorder.catchUp(work.command);
  const check = new UpToDateCheck(peer, plan, work);
  const positions: number[] = [];
  for (let from = 0; from < plan.taskCount; from += batchSize) {
    const batch = Array.from({ length: Math.min(batchSize, plan.taskCount - from) }, (_, offset) => from + offset);
    positions.push(...(await check.outdated(batch)));
    await setImmediate();
  }

  const { reused } = check;
  const superseded = positions.flatMap((position, index) => {
    const texts = check.appendedBy.get(position);
    return texts === undefined ? [] : [[index, texts] as const];
  });
  const skippedCount = plan.taskCount - positions.length;
  if (skippedCount === 0) return { ...plan, superseded };
  if (positions.length === 0) throw new AllUpToDateError(skippedCount, reused);
  const long = plan.long === undefined ? undefined : selectFromLongList(plan.long, positions);
  const items = positions.flatMap((position) => plan.items[position] ?? []);
  // The remaining tasks keep the folder names that they have in the whole job.
  const names =
    plan.isPerTask === true && long === undefined ? taskFolderNames(plan.items.map(valuesOfItem)) : undefined;
  const taskFolders = names && positions.flatMap((position) => names[position] ?? []);
  return withFiles(
    { ...plan, long, reused, superseded, taskFolders, remarks: [...plan.remarks, skippedRemark(skippedCount)] },
    { items },
  );
}

const skippedRemark = (skippedCount: number): Text =>
  skippedCount === 1 ? msg('submit.oneSkipped') : msg('submit.severalSkipped', { count: skippedCount });

/** Compares the tasks of a plan with those in the ledger. */
class UpToDateCheck {
  /** The rows that the outdated tasks have appended before, by position. */
  readonly appendedBy = new Map<number, AppendedTexts>();
  readonly #peer: ResultLookupDependencies;
  readonly #plan: SubmissionPlan;
  readonly #work: Work;
  #plannedArgvHashes: ReadonlySet<string> | undefined;
  readonly #lineDigests = new Map<string, Promise<ReadonlySet<string> | null>>();
  readonly #reused = new Map<string, { readonly run: Run; readonly tasks: Set<number> }>();
  readonly #isSharedUnchanged = new Map<string | undefined, Promise<boolean>>();

  constructor(peer: ResultLookupDependencies, plan: SubmissionPlan, work: Work) {
    this.#peer = peer;
    this.#plan = plan;
    this.#work = work;
  }

  /** The earlier tasks that have been found to be up to date, newest run first. */
  get reused(): ReusedTasks {
    return [...this.#reused.values()]
      .sort((one, other) => other.run.submittedAt - one.run.submittedAt)
      .map(({ run, tasks }, index) => ({
        job: run.job,
        run: run.id,
        ...(tasks.size < run.taskCount && { tasks: [...tasks] }),
        ...(index === 0 && { work: this.#work }),
      }));
  }

  /** Returns those of the positions whose tasks have to run, and records the others as reused. */
  async outdated(positions: readonly number[]): Promise<readonly number[]> {
    const { spec, items, long, shared } = this.#plan;
    const { tasks } = this.#peer.ledger;
    const keyOf = elementKeys(spec);
    const elements = positions.map((position) => {
      const item = items[position];
      return keyOf(item ? valuesOfItem(item) : (taskItemAt({ items: [], long }, position) ?? { index: position }));
    });
    const histories = await this.#findDone(elements, long === undefined || shared.length > 0);
    const upToDate = await Promise.all(
      positions.map((position, offset) => this.#findUpToDate(histories[offset] ?? [], items[position])),
    );

    // The ledger must keep a task for good once `newOnly` has relied on it.
    const madePermanent: [ElementKey, DoneTask][] = [];
    for (const [offset, element] of elements.entries()) {
      const task = upToDate[offset];
      if (task === undefined) continue;
      const { run, index, mayExpire } = task;
      const reusedTasks = this.#reused.get(run.id)?.tasks ?? new Set<number>();
      reusedTasks.add(index);
      this.#reused.set(run.id, { run, tasks: reusedTasks });
      if (mayExpire) madePermanent.push([element, { ...task, mayExpire: false }]);
    }
    await tasks.add(this.#work, madePermanent);

    // A task that runs again replaces the rows that it appended last time. A log keeps its lines, as a record of runs.
    for (const [offset, position] of positions.entries()) {
      if (upToDate[offset] !== undefined) continue;
      const last = histories[offset]?.find(({ run }) => run.folder === this.#work.folder);
      const rows = last?.appended?.filter(({ path }) => !path.endsWith('.log')) ?? [];
      if (last === undefined || rows.length === 0) continue;
      // If the task's own file has new content, the old rows stay, as when each day's export has the same name.
      const item = items[position];
      if (await this.#areInputsUnchanged(item ? filesOfItem(item) : [], last.inputs ?? [], last.run))
        this.appendedBy.set(position, rows);
    }
    return positions.filter((_, offset) => upToDate[offset] === undefined);
  }

  /** Each element's earlier tasks, newest first. Releases up to 0.7 recorded names on macOS decomposed, so that form is tried too. */
  async #findDone(elements: readonly ElementKey[], hasFiles: boolean): Promise<readonly (readonly DoneTask[])[]> {
    const { tasks } = this.#peer.ledger;
    const histories = await tasks.find(this.#work, elements, hasFiles);
    const olderKeys = elements.map((element) => (typeof element === 'string' ? decomposed(element) : element));
    if (olderKeys.every((key, index) => key === elements[index])) return histories;
    const underOlderKeys = await tasks.find(this.#work, olderKeys, hasFiles);
    return histories.map((found, index) => (found.length > 0 ? found : (underOlderKeys[index] ?? [])));
  }

  async #findUpToDate(
    newestFirst: readonly DoneTask[],
    planned: PlannedItem | undefined,
  ): Promise<DoneTask | undefined> {
    for (const task of newestFirst) {
      if (task.results === 'discarded' && returnsFiles(this.#plan.spec)) continue;
      if (task.results === 'pending' && !this.#mayStillDeliver(task.run)) continue;
      if (await this.#isUpToDate(task, planned)) return task;
      // An older success does not count once a newer one has replaced its results.
      if (task.run.folder === this.#work.folder) break;
    }
    return undefined;
  }

  #mayStillDeliver(run: Run): boolean {
    const job = this.#peer.replica.state().tasks.job(jobId(run.job));
    return job !== null && runIdOf(job.manifest) === run.id && !isDeleted(job);
  }

  async #isUpToDate(
    { run, index, shared, inputs = [], source, results, appended = [] }: DoneTask,
    planned: PlannedItem | undefined,
  ): Promise<boolean> {
    if (!this.#isSharedUnchanged.has(shared?.hash))
      this.#isSharedUnchanged.set(
        shared?.hash,
        (shared?.read() ?? Promise.resolve([])).then((sent) => sent !== null && this.#hasSameShared(sent, run)),
      );
    if ((await this.#isSharedUnchanged.get(shared?.hash)) !== true) return false;

    // Only a file that was split has a `source`.
    if (source !== undefined) {
      if (!planned?.file || !hasSameSizeAndTime(source, planned.file)) return false;
    } else if (planned !== undefined && !(await this.#areInputsUnchanged(filesOfItem(planned), inputs, run)))
      return false;
    if (typeof results === 'string') return results !== 'unknown';

    // Files that are appended to need not exist, unless they are the only results: a log may have been rotated.
    const wholeResults = filesOf(results).filter(
      ({ path }) => appendRuleFor(this.#plan.appended, path) === null && !appended.some((text) => text.path === path),
    );
    const inputsByPath = new Map(filesOf(inputs).map((input) => [input.path, input]));
    for (const entry of wholeResults.length > 0 ? wholeResults : filesOf(results))
      if (!(await this.#isStillThere({ run, task: index, entry }, inputsByPath.get(entry.path)))) return false;

    // The first row that the task appended to a table must still be there.
    for (const { path, head } of appended)
      if (!path.endsWith('.log') && (await this.#linesOf(path))?.has(head) === false) return false;
    return true;
  }

  /** The digests of a table's lines; null if it cannot be read. */
  #linesOf(name: string): Promise<ReadonlySet<string> | null> {
    const lines = this.#lineDigests.get(name) ?? digestsOfLines(join(this.#work.folder, name)).catch(() => null);
    this.#lineDigests.set(name, lines);
    return lines;
  }

  /** In a project, other tasks' items do not count, nor do results that have appeared since. */
  async #hasSameShared(sent: readonly StagedEntry[], run: Run): Promise<boolean> {
    const { shared, projectList, items } = this.#plan;
    if (projectList === undefined) return this.#areInputsUnchanged(shared, sent, run);
    const skipped = new Set([
      ...(projectList.uncompared ?? []),
      ...items.flatMap(filesOfItem).flatMap(({ path }) => (projectList.named.has(path) ? [] : path)),
    ]);
    const sentPaths = new Set(sent.map(({ path }) => composed(path)));
    const added = shared
      .filter((entry) => entry.type === 'file')
      .filter(({ path }) => !sentPaths.has(path) && !projectList.named.has(path));
    const results = await ResultIndex.of(this.#peer, added, () => true);
    for (const file of added) if (results.find(file) !== undefined) skipped.add(file.path);
    const isCompared = ({ path }: { readonly path: string }): boolean => !skipped.has(composed(path));
    return this.#areInputsUnchanged(shared.filter(isCompared), sent.filter(isCompared), run);
  }

  /**
   * Whether the inputs are unchanged. Files that the command itself has since created or updated in place do not count
   * as changes.
   */
  async #areInputsUnchanged(
    selected: readonly SelectedEntry[],
    sent: readonly StagedEntry[],
    run: Run,
  ): Promise<boolean> {
    const peer = this.#peer;
    for await (const { path, now } of inputDifferences(selected, sent, peer.store, run.submittedAt)) {
      const { appended } = this.#plan;
      const isMerged = appendRuleFor(appended, path) === 'merged';
      const isRead = appended?.read.includes(path) === true;
      if (isMerged && !isRead) continue;

      const file = now ?? (await this.#fileAt(path));
      if (file?.type !== 'file') return false;
      const ownResults = await ResultIndex.of(peer, [file], ({ command }) => command === this.#work.command);
      const isOnlyAppendedTo = ownResults.wasAppended(file) && !isMerged && !isRead;
      if (!ownResults.has(file) && !isOnlyAppendedTo) return false;
    }
    return true;
  }

  /**
   * Whether a result still counts. It does not if it was deleted, if the user has put back the `input` that it
   * replaced, or if a later job with another command has replaced it with its own result.
   */
  async #isStillThere(result: TaskResult, input: StagedFile | undefined): Promise<boolean> {
    const file = await locateResult(this.#peer, result);
    if (file === null) return false;
    if (file.absolute === targetOf(result) && isUnmodifiedResult(result, file)) return true;
    const { store } = this.#peer;
    const isReverted =
      input !== undefined &&
      (await isSameFile(file.absolute, input, store)) &&
      !(await isSameFile(file.absolute, result.entry, store));
    if (isReverted) return false;
    const occupant = await this.#fileAt(result.entry.path);
    if (occupant === null || (await this.#wasMadeForRemovedRow(occupant, result))) return false;
    const otherResults = await ResultIndex.of(this.#peer, [occupant], ({ command }) => command !== this.#work.command);
    // If this task was sent a file of that name and another job's unedited result is there now, this task's result only
    // counts if it was saved beside it.
    const ownResults = await ResultIndex.of(this.#peer, [occupant], ({ id }) => id === result.run.id);
    if (ownResults.wasInput(occupant) && otherResults.has(occupant)) return file.absolute !== occupant.absolute;
    return (otherResults.find(occupant)?.run.submittedAt ?? -Infinity) < result.run.submittedAt;
  }

  /** Whether a later run made the file for a row or line that is no longer listed, as when an edit has been undone. */
  async #wasMadeForRemovedRow(file: SelectedFile, { run }: TaskResult): Promise<boolean> {
    const { items, spec } = this.#plan;
    if (items[0]?.file !== null) return false;
    const isLater = ({ command, submittedAt }: Run): boolean =>
      command === run.command && submittedAt > run.submittedAt;
    const argv = (await ResultIndex.of(this.#peer, [file], isLater)).find(file)?.argv;
    this.#plannedArgvHashes ??= new Set(items.map((item) => hashOfArgv(spec, valuesOfItem(item))));
    return argv !== undefined && !this.#plannedArgvHashes.has(argv);
  }

  async #fileAt(name: string): Promise<SelectedFile | null> {
    const absolute = join(this.#work.folder, name);
    const [found] = await statEach(this.#peer.store.statReader, [absolute]);
    return found?.type === 'file' ? toSelectedFile(name, absolute, found) : null;
  }
}
