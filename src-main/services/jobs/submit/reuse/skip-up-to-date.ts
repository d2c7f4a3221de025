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
import { locateResult, type ResultsPeer } from '../record/recorded-results.ts';
import { ResultIndex } from '../record/result-index.ts';
import { composed, decomposed } from '../../../../os/composed-names.ts';

/** How many tasks are checked concurrently. */
const batchSize = 64;

export interface UpToDateDependencies extends ResultsPeer {
  readonly recorder: Pick<JobRecorder, 'catchUp'>;
}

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
    positions.push(
      ...(await check.outdated(
        Array.from({ length: Math.min(batchSize, plan.taskCount - from) }, (_, at) => from + at),
      )),
    );
    await setImmediate();
  }
  const { reused } = check;
  const superseded = positions.flatMap((position, at) => {
    const texts = check.appendedBy.get(position);
    return texts === undefined ? [] : [[at, texts] as const];
  });
  const done = plan.taskCount - positions.length;
  if (done === 0) return { ...plan, superseded };
  if (positions.length === 0) throw new AllUpToDateError(done, reused);
  const long = plan.long === undefined ? undefined : selectFromLongList(plan.long, positions);
  const items = positions.flatMap((at) => plan.items[at] ?? []);
  const names =
    plan.isPerTask === true && long === undefined ? taskFolderNames(plan.items.map(valuesOfItem)) : undefined;
  const taskFolders = names && positions.flatMap((at) => names[at] ?? []);
  return withFiles(
    { ...plan, long, reused, superseded, taskFolders, remarks: [...plan.remarks, skippedRemark(done)] },
    { items },
  );
}

const skippedRemark = (done: number): Text =>
  done === 1 ? msg('submit.oneSkipped') : msg('submit.severalSkipped', { count: done });

/** Compares the tasks of a plan with those in the ledger. */
class UpToDateCheck {
  /** The rows that the outdated tasks have appended before, by position. */
  readonly appendedBy = new Map<number, AppendedTexts>();
  readonly #peer: ResultsPeer;
  readonly #plan: SubmissionPlan;
  readonly #work: Work;
  #commands: ReadonlySet<string> | undefined;
  readonly #lines = new Map<string, Promise<ReadonlySet<string> | null>>();
  readonly #reused = new Map<string, { readonly run: Run; readonly tasks: Set<number> }>();
  readonly #isSharedSame = new Map<string | undefined, Promise<boolean>>();

  constructor(peer: ResultsPeer, plan: SubmissionPlan, work: Work) {
    this.#peer = peer;
    this.#plan = plan;
    this.#work = work;
  }

  /** The earlier tasks that have been found to be up to date, newest run first. */
  get reused(): ReusedTasks {
    return [...this.#reused.values()]
      .sort((one, other) => other.run.submittedAt - one.run.submittedAt)
      .map(({ run, tasks }, at) => ({
        job: run.job,
        run: run.id,
        ...(tasks.size < run.taskCount && { tasks: [...tasks] }),
        ...(at === 0 && { work: this.#work }),
      }));
  }

  /** Those of the plan's tasks at these positions that have to run. */
  async outdated(positions: readonly number[]): Promise<readonly number[]> {
    const { spec, items, long, shared } = this.#plan;
    const { tasks } = this.#peer.ledger;
    const keyOf = elementKeys(spec);
    const elements = positions.map((at) =>
      keyOf(items[at] ? valuesOfItem(items[at]) : (taskItemAt({ items: [], long }, at) ?? { index: at })),
    );
    const known = await this.#findDone(elements, long === undefined || shared.length > 0);
    const valid = await Promise.all(positions.map((position, at) => this.#findValid(known[at] ?? [], items[position])));
    const lasting: [ElementKey, DoneTask][] = [];
    for (const [at, element] of elements.entries()) {
      const task = valid[at];
      if (task === undefined) continue;
      const { run, index, mayExpire } = task;
      this.#reused.set(run.id, { run, tasks: (this.#reused.get(run.id)?.tasks ?? new Set<number>()).add(index) });
      if (mayExpire) lasting.push([element, { ...task, mayExpire: false }]);
    }
    await tasks.add(this.#work, lasting);
    for (const [at, position] of positions.entries()) {
      // A log is a record of runs, and keeps its lines.
      const last = valid[at] === undefined ? known[at]?.find(({ run }) => run.folder === this.#work.folder) : undefined;
      const rows = last?.appended?.filter(({ path }) => !path.endsWith('.log')) ?? [];
      const item = items[position];
      // An item with new content brings new rows, as when each day's export has the same name.
      if (
        last !== undefined &&
        rows.length > 0 &&
        (await this.#isSame(item ? filesOfItem(item) : [], last.inputs ?? [], last.run))
      )
        this.appendedBy.set(position, rows);
    }
    return positions.filter((_, at) => valid[at] === undefined);
  }

  /** Releases up to 0.7 recorded a Mac's names as Finder spells them. */
  async #findDone(elements: readonly ElementKey[], hasFiles: boolean): Promise<readonly (readonly DoneTask[])[]> {
    const { tasks } = this.#peer.ledger;
    const known = await tasks.find(this.#work, elements, hasFiles);
    const olderKeys = elements.map((element) => (typeof element === 'string' ? decomposed(element) : element));
    if (olderKeys.every((key, at) => key === elements[at])) return known;
    const older = await tasks.find(this.#work, olderKeys, hasFiles);
    return known.map((found, at) => (found.length > 0 ? found : (older[at] ?? [])));
  }

  async #findValid(newestFirst: readonly DoneTask[], planned: PlannedItem | undefined): Promise<DoneTask | undefined> {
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
    if (!this.#isSharedSame.has(shared?.hash))
      this.#isSharedSame.set(
        shared?.hash,
        (shared?.read() ?? Promise.resolve([])).then((sent) => sent !== null && this.#hasSameShared(sent, run)),
      );
    if ((await this.#isSharedSame.get(shared?.hash)) !== true) return false;
    if (source !== undefined) {
      if (!planned?.file || !hasSameSizeAndTime(source, planned.file)) return false;
    } else if (planned !== undefined && !(await this.#isSame(filesOfItem(planned), inputs, run))) return false;
    if (typeof results === 'string') return results !== 'unknown';
    // A log may have been rotated.
    const own = filesOf(results).filter(
      ({ path }) => appendRuleFor(this.#plan.appended, path) === null && !appended.some((text) => text.path === path),
    );
    const given = new Map(filesOf(inputs).map((input) => [input.path, input]));
    for (const entry of own.length > 0 ? own : filesOf(results))
      if (!(await this.#isStillThere({ run, task: index, entry }, given.get(entry.path)))) return false;
    for (const { path, head } of appended)
      if (!path.endsWith('.log') && (await this.#linesOf(path))?.has(head) === false) return false;
    return true;
  }

  /** The digests of a table's lines; null if it cannot be read. */
  #linesOf(name: string): Promise<ReadonlySet<string> | null> {
    const lines = this.#lines.get(name) ?? digestsOfLines(join(this.#work.folder, name)).catch(() => null);
    this.#lines.set(name, lines);
    return lines;
  }

  /** In a project, other tasks' items do not count, nor do results that have appeared since. */
  async #hasSameShared(sent: readonly StagedEntry[], run: Run): Promise<boolean> {
    const { shared, projectList, items } = this.#plan;
    if (projectList === undefined) return this.#isSame(shared, sent, run);
    const skipped = new Set([
      ...(projectList.uncompared ?? []),
      ...items.flatMap(filesOfItem).flatMap(({ path }) => (projectList.named.has(path) ? [] : path)),
    ]);
    const known = new Set(sent.map(({ path }) => composed(path)));
    const added = shared
      .filter((entry) => entry.type === 'file')
      .filter(({ path }) => !known.has(path) && !projectList.named.has(path));
    const results = await ResultIndex.of(this.#peer, added, () => true);
    for (const file of added) if (results.find(file) !== undefined) skipped.add(file.path);
    const isCompared = ({ path }: { readonly path: string }): boolean => !skipped.has(composed(path));
    return this.#isSame(shared.filter(isCompared), sent.filter(isCompared), run);
  }

  /**
   * Whether the inputs are unchanged. Files that the command itself has since created or updated in place do not count
   * as changes.
   */
  async #isSame(selected: readonly SelectedEntry[], sent: readonly StagedEntry[], run: Run): Promise<boolean> {
    const peer = this.#peer;
    for await (const { path, now } of inputDifferences(selected, sent, peer.store, run.submittedAt)) {
      const { appended } = this.#plan;
      if (appendRuleFor(appended, path) === 'merged' && appended?.read.includes(path) === false) continue;
      const file = now ?? (await this.#fileAt(path));
      if (file?.type !== 'file') return false;
      const own = await ResultIndex.of(peer, [file], ({ command }) => command === this.#work.command);
      if (
        !own.has(file) &&
        !(own.wasAppended(file) && appendRuleFor(appended, path) !== 'merged' && appended?.read.includes(path) !== true)
      )
        return false;
    }
    return true;
  }

  /** False if the result was deleted, the user has put back the `input` that it replaced, or a later job with another command has replaced it with its own result. */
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
    if (occupant === null || (await this.#isOfRemovedRow(occupant, result))) return false;
    const others = await ResultIndex.of(this.#peer, [occupant], ({ command }) => command !== this.#work.command);
    // If this task was sent a file of that name, and that one is unchanged, the other job did not just update the result.
    const own = await ResultIndex.of(this.#peer, [occupant], ({ id }) => id === result.run.id);
    if (own.wasInput(occupant) && others.has(occupant)) return file.absolute !== occupant.absolute;
    return (others.find(occupant)?.run.submittedAt ?? -Infinity) < result.run.submittedAt;
  }

  /** Whether a later run made the file for a row or line that is no longer listed, as when an edit has been undone. */
  async #isOfRemovedRow(file: SelectedFile, { run }: TaskResult): Promise<boolean> {
    const { items, spec } = this.#plan;
    if (items[0]?.file !== null) return false;
    const isLater = ({ command, submittedAt }: Run): boolean =>
      command === run.command && submittedAt > run.submittedAt;
    const argv = (await ResultIndex.of(this.#peer, [file], isLater)).find(file)?.argv;
    this.#commands ??= new Set(items.map((item) => hashOfArgv(spec, valuesOfItem(item))));
    return argv !== undefined && !this.#commands.has(argv);
  }

  async #fileAt(name: string): Promise<SelectedFile | null> {
    const absolute = join(this.#work.folder, name);
    const [found] = await statEach(this.#peer.store.statReader, [absolute]);
    return found?.type === 'file' ? toSelectedFile(name, absolute, found) : null;
  }
}
