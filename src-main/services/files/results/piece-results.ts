import type { StagedEntry } from '../../../../shared/domain/task.ts';
import type { Task } from '../../../core/tasks/job.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import { ConcurrencyLimiter } from '../../common/concurrency.ts';
import { expireSoon } from '../../common/retention-periods.ts';
import { readOutputList } from '../manifests/manifest-codec.ts';
import { filesOf } from '../manifests/staged-entries.ts';
import { splitFileOf, type SplitFile } from '../pieces/file-format.ts';
import type { Pieces } from '../pieces/pieces.ts';
import { decidingAttemptName } from './attempt-names.ts';
import type { ResultsJob } from './result-placer.ts';
import type { SubmissionRecords } from './submission-records.ts';
import type { Replica } from '../../replica/replica.ts';

export interface PieceResultsOptions {
  readonly replica: Replica;
  readonly store: ContentStore;
  readonly records: SubmissionRecords;
  readonly pieces: Pick<Pieces, 'join'>;
}

/**
 * Holds back the results of a split file's pieces until all have arrived. The joined files then replace the results of the
 * first piece and the others become empty, so that they are delivered, listed and gathered like any results.
 */
export class PieceResults {
  readonly #options: PieceResultsOptions;
  readonly #joining = new ConcurrencyLimiter(1);
  readonly #onJoined: (task: Task) => void;

  /** `onJoined` is called for each task of a file once its results can be delivered. */
  constructor(options: PieceResultsOptions, onJoined: (task: Task) => void) {
    this.#options = options;
    this.#onJoined = onJoined;
  }

  /** Whether the attempt's recorded results are final. Throws a FailureError if joining fails. */
  async isReady(
    job: ResultsJob,
    attempt: { readonly index: number; readonly name: string; readonly failed: boolean },
    signal: AbortSignal,
  ): Promise<boolean> {
    const split = splitFileOf(job.record.splits, attempt.index);
    if (split === undefined) return true;
    if (!attempt.failed && !(await this.#joining.run(() => this.#join(job, split, signal)))) return false;
    if (!job.record.joined.has(attempt.name)) await this.#options.records.recordJoined(job.manifest, attempt.name, []);
    return true;
  }

  async #join({ id, manifest, record }: ResultsJob, split: SplitFile, signal: AbortSignal): Promise<boolean> {
    const { replica, records, store, pieces } = this.#options;
    const table = replica.state().tasks;
    const first = table.task(id, split.first);
    if (first?.state !== 'succeeded' || (table.job(id)?.counts.succeeded ?? 0) < split.count) return false;
    if (record.joined.has(decidingAttemptName(first))) return true;
    const { tasks } = table.tasksPage(id, split.first, split.count);
    if (!tasks.every((task) => task.state === 'succeeded' && record.received.has(decidingAttemptName(task))))
      return false;
    const results: StagedEntry[] = [];
    for (const task of tasks)
      results.push(...(await readOutputList(store, (await records.listOf(manifest, decidingAttemptName(task))) ?? [])));
    const [hold, remarks] = [store.hold(), new Array<string>()];
    try {
      const joined = await pieces.join(results, split, { hold, signal, remark: (text) => remarks.push(text) });
      await records.recordRemarks(manifest, remarks);
      await records.recordJoined(manifest, decidingAttemptName(first), joined);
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
