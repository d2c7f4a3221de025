import { join } from 'node:path';
import { failureError } from '../../../../../shared/domain/failure.ts';
import type { StagedEntry } from '../../../../../shared/domain/task.ts';
import { english, type Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { Task } from '../../../../core/tasks/job.ts';
import type { SplitFile } from '../../../../formats/job-inputs.ts';
import { filesOf, totalFileBytes, isAbsent } from '../../../../formats/staged-entries.ts';
import { removeTree } from '../../../../os/own-folders.ts';
import type { ContentStore } from '../../../../ports/content-store.ts';
import { ConcurrencyLimiter } from '../../../common/concurrency.ts';
import { expireSoon } from '../../../common/retention-periods.ts';
import { succeeds } from '../../../common/succeeds.ts';
import type { Replica } from '../../../replica/replica.ts';
import { readOutputList, readDifference } from '../../manifests/manifest-codec.ts';
import { inPieceOrder, splitFileOf } from '../../pieces/file-format.ts';
import type { Pieces } from '../../pieces/pieces.ts';
import { decidingAttemptName, taskEndedBy } from '../records/attempt-names.ts';
import { absenceOf } from './destination.ts';
import { hasOutputGlobs, isPermanent, joinFailure, PieceChecks } from './piece-checks.ts';
import { rejectResults } from '../reject-results.ts';
import type { ResultsJob } from './results-job.ts';
import type { SubmissionRecords } from '../records/submission-records.ts';

export interface PieceResultsOptions {
  readonly replica: Replica;
  readonly store: ContentStore;
  readonly records: SubmissionRecords;
  readonly pieces: Pick<Pieces, 'join' | 'spill' | 'canJoin' | 'check'>;
  /** Whether the home's disk has space for `bytes`. */
  readonly hasSpaceFor: (bytes: number) => Promise<boolean>;
}

/**
 * Holds back the results of a split file's pieces until all have arrived. The joined files then replace the results of the
 * first piece and the others become empty, so that they are delivered, listed and gathered like any results. If the home
 * is short of space, results wait and are joined in a hidden folder at their destination.
 */
export class PieceResults {
  readonly #options: PieceResultsOptions;
  readonly #joining = new ConcurrencyLimiter(1);
  readonly #checks: PieceChecks;
  readonly #onJoined: (task: Task) => void;

  /** `onJoined` is called for each task of a file once its results can be delivered. */
  constructor(options: PieceResultsOptions, onJoined: (task: Task) => void) {
    this.#options = options;
    this.#checks = new PieceChecks({ ...options, resultsOf: (job, name) => this.#resultsOf(job, name) });
    this.#onJoined = onJoined;
  }

  /** Whether the attempt's recorded results are final. Throws a FailureError if joining fails and may succeed later. */
  async isReady(
    job: ResultsJob,
    attempt: { readonly index: number; readonly name: string; readonly failed: boolean },
    signal: AbortSignal,
  ): Promise<boolean> {
    if (splitFileOf(job.record.splits, attempt.index) === undefined) return true;
    const joinOrSpill = async (): Promise<boolean> => {
      // Look the file up again: cutting it may have finished while this call waited for its turn.
      const split = splitFileOf(job.record.splits, attempt.index);
      if (split === undefined || (await this.#join(job, split, attempt.index, signal))) return true;
      const task = taskEndedBy(this.#options.replica.state().tasks, job.id, attempt.name);
      if (task === null || split.isWhole === true) return false;
      await this.#cancelIfUnjoinable(job, attempt.name);
      const isCheckDue = this.#checks.enqueue(job, split, task);
      if (isCheckDue) await this.#checks.run(job, split, signal);
      if (taskEndedBy(this.#options.replica.state().tasks, job.id, attempt.name)?.state === 'succeeded')
        await this.#spill(job, split, attempt.name);
      return false;
    };
    if (!attempt.failed && !(await this.#joining.run(joinOrSpill))) return false;
    if (!job.record.joined.has(attempt.name)) await this.#options.records.recordJoined(job.manifest, attempt.name, []);
    return true;
  }

  /**
   * Deletes the spilled results of the file whose first task is `index`; without `index`, those of all files of the
   * job.
   */
  async discard(job: ResultsJob, index?: number): Promise<void> {
    for (const split of job.record.splits ?? [])
      if (index === undefined || split.first === index) await succeeds(removeTree(spillFolder(job, split)));
  }

  /**
   * Cancels the job if this result is of a kind that cannot be joined, since the other pieces would be computed in
   * vain. With output globs, each piece's result may have its own name and need no joining.
   */
  async #cancelIfUnjoinable(job: ResultsJob, name: string): Promise<void> {
    const { pieces, replica, records } = this.#options;
    if (hasOutputGlobs(job) || (await pieces.canJoin(await this.#resultsOf(job, name)))) return;
    const reason = msg('split.cannotJoin');
    await records.recordRemarks(job.manifest, [reason, msg('split.runWhole')]);
    await replica.propose({
      type: 'tasks-cancelled',
      job: job.id,
      indices: null,
      by: 'Skein',
      reason: english(reason),
    });
  }

  /** Moves a piece's results to the hidden folder at their destination, if the home has no space to join the file. */
  async #spill(job: ResultsJob, split: SplitFile, name: string): Promise<void> {
    const { records, pieces, hasSpaceFor } = this.#options;
    if (job.record.spilled.has(name)) return;
    const results = await this.#resultsOf(job, name);
    // Joining in the home takes space for the results, a copy of them, and the joined file.
    if (await hasSpaceFor(3 * split.count * totalFileBytes(results))) return;
    await pieces.spill(results, spillFolder(job, split));
    await records.recordSpilled(job.manifest, name);
  }

  async #resultsOf({ manifest }: ResultsJob, name: string): Promise<readonly StagedEntry[]> {
    const { store, records } = this.#options;
    return readOutputList(store, (await records.listOf(manifest, name)) ?? []);
  }

  /** Whether a joined file has to be joined again: one that was joined outside the store is forgotten in a restart. */
  async #isLost(job: ResultsJob, name: string): Promise<boolean> {
    const { store } = this.#options;
    if (job.record.delivered.has(name)) return false;
    for (const hash of await store.missing(filesOf(await this.#resultsOf(job, name)).map((file) => file.hash)))
      if (!(await store.isReferenced(hash))) return true;
    return false;
  }

  /** Joins the file if all its pieces have arrived. Returns whether it is joined, now or from before. */
  async #join(job: ResultsJob, split: SplitFile, index: number, signal: AbortSignal): Promise<boolean> {
    const { id, manifest, record } = job;
    const { replica, records, store, pieces, hasSpaceFor } = this.#options;
    const table = replica.state().tasks;
    const first = table.task(id, split.first);
    if (first?.state !== 'succeeded' || (table.job(id)?.counts.succeeded ?? 0) < split.count) return false;
    const isJoined = record.joined.has(decidingAttemptName(first));
    if (isJoined && (index !== split.first || !(await this.#isLost(job, decidingAttemptName(first))))) return true;

    const { tasks } = table.tasksPage(id, split.first, split.count);
    if (!tasks.every((task) => task.state === 'succeeded' && record.received.has(decidingAttemptName(task))))
      return false;

    const orderedTasks = split.isWhole === true ? tasks.slice(-1) : inPieceOrder(tasks, split.firstPieceAt);
    const names = orderedTasks.map(decidingAttemptName);
    const listsBeforeJoin = isJoined ? await records.listsBeforeJoin(manifest, new Set(names)) : null;
    const results: StagedEntry[] = [];
    for (const name of names) {
      const entries =
        listsBeforeJoin === null
          ? await this.#resultsOf(job, name)
          : await readOutputList(store, listsBeforeJoin.get(name) ?? []);
      results.push(...entries);
    }
    // The join itself verifies the length of each piece, but only for a file that all pieces have returned.
    const isPartial = Map.groupBy(results, ({ path }) => path)
      .values()
      .some(({ length }) => length !== tasks.length);
    if (!isJoined && isPartial && !(await this.#checks.run(job, split, signal, tasks))) return false;
    const joinsOutsideHome =
      isJoined || names.some((name) => record.spilled.has(name)) || !(await hasSpaceFor(2 * totalFileBytes(results)));

    const hold = store.hold();
    const remarks: Text[] = [];
    try {
      // A home that was restored from a backup does not know how the cut ended.
      if (split.isBeingCut === true) throw failureError('precondition-failed', msg('split.notScanned'));
      const joined = await pieces.join(
        results,
        split,
        { hold, signal, remark: (text) => remarks.push(text) },
        joinsOutsideHome ? spillFolder(job, split) : undefined,
      );
      await records.recordRemarks(manifest, remarks);
      // The deleted and withheld files of the first piece's task stand for those of all pieces.
      const list = (await records.listOf(manifest, decidingAttemptName(first))) ?? [];
      const absent = (await readDifference(store, list)).filter(isAbsent);
      await records.recordJoined(manifest, decidingAttemptName(first), [...joined, ...absent]);
    } catch (error) {
      // A folder that vanishes under a tool causes all kinds of errors.
      if (!isPermanent(error) || signal.aborted || (await absenceOf(record)) !== null) throw error;
      // The join verifies all results together. If single ones are at fault, only their tasks fail.
      if (!isJoined && !(await this.#checks.run(job, split, signal, tasks))) return false;
      if (!(await succeeds(rejectResults(replica, id, tasks, joinFailure(split, error))))) throw error;
      await this.discard(job, split.first);
      return false;
    } finally {
      hold.release();
    }

    await expireSoon(
      store,
      filesOf(results).map(({ hash }) => hash),
    );
    tasks.forEach(this.#onJoined);
    return true;
  }
}

const spillFolder = ({ id, manifest, record }: ResultsJob, { first }: SplitFile): string =>
  join(record.folder, `.skein-job-${id}.${first}-${manifest.slice(0, 8)}`);
