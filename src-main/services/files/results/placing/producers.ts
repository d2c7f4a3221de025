/**
 * Asks the ledger which task wrote a file that is at a result's path, and how that task relates to the one being
 * delivered. An unedited earlier result may be replaced or set aside, whereas a user's file may not.
 */
import { lineageSchema } from '../../../../../shared/contract/submission.ts';
import type { ReusedTasks } from '../../../../../shared/contract/workflow.ts';
import type { ContentHash } from '../../../../../shared/domain/ids.ts';
import type { JobSpec, TaskItem } from '../../../../../shared/domain/task.ts';
import { english } from '../../../../../shared/language/message.ts';
import type { Run } from '../../../../formats/ledger.ts';
import type { PathStat } from '../../../../ports/user-files.ts';
import type { PathState } from '../../history/read-paths.ts';
import type { Ledger } from '../../ledger/ledger.ts';
import { formatProducer, hashOfArgv, orderOf, type PlacedResult } from '../../ledger/runs.ts';
import type { Producer } from './file-facts.ts';
import type { SubmissionHistory } from '../records/submission-history.ts';
import type { DeliveryPolicy } from '../../../../formats/delivery-policy.ts';
import type { SubmissionRecords } from '../records/submission-records.ts';

/** The task whose results are being delivered. */
interface DeliveredTask {
  readonly job: { readonly manifest: ContentHash; readonly spec: JobSpec; readonly record: SubmissionHistory };
  readonly policy: Pick<DeliveryPolicy, 'overwrite' | 'returnsCreatedFiles'>;
  readonly run: Run;
  readonly item: TaskItem;
  readonly index: number;
}

export class Producers {
  readonly #ledger: Ledger;
  readonly #records: SubmissionRecords;
  readonly #reused = new WeakMap<SubmissionHistory, ReusedTasks>();

  constructor(ledger: Ledger, records: SubmissionRecords) {
    this.#ledger = ledger;
    this.#records = records;
  }

  /** Returns the producer of each file that is an unedited result, by path. */
  async of(files: ReadonlyMap<string, PathState>, task: DeliveredTask): Promise<ReadonlyMap<string, Producer>> {
    const stamps = new Map<string, PathStat & { readonly hash: ContentHash | undefined }>();
    for (const [path, { stat, version }] of files)
      if (stat) stamps.set(path, { ...stat, hash: version?.type === 'file' ? version.hash : undefined });

    const producers = new Map<string, Producer>();
    for (const [path, result] of await this.#ledger.files.producersOf(stamps)) {
      producers.set(path, {
        name: english(formatProducer(result.run, result.task)),
        relation: await this.#relationOf(result, task),
        isOnlyCopy: result.isOnlyCopy === true,
      });
    }
    return producers;
  }

  /** How the task that made `result` relates to the task that is being delivered. */
  async #relationOf(
    result: PlacedResult,
    { job, policy, run, item, index }: DeliveredTask,
  ): Promise<Producer['relation']> {
    if (result.run.id === run.id) return result.task === index ? 'this-task' : 'sibling';
    const isSameCommand = result.run.command === run.command;
    const isSameTask = isSameCommand && result.argv === hashOfArgv(job.spec, item);

    // With `newOnly`, the tasks that were left out as up to date count as tasks of this job. For rows, only reused
    // tasks count, because a corrected row replaces the old one. For files, all count, because a result may outlive its
    // input file.
    const isLeftOut =
      job.record.newOnly === true && policy.overwrite && policy.returnsCreatedFiles && isSameCommand && !isSameTask;
    if (isLeftOut && (item.file !== undefined || (await this.#isReused(job, result)))) return 'sibling';

    // The steps of overlapping workflow runs are submitted in any order, so compare when the runs started.
    const producerStartedAt = result.run.workflowStartedAt;
    const startedAt = run.workflowStartedAt;
    const areDifferentRuns =
      producerStartedAt !== undefined && startedAt !== undefined && producerStartedAt !== startedAt;
    if (areDifferentRuns && result.run.name === run.name)
      return producerStartedAt > startedAt ? 'later-run' : 'earlier-run';

    if (isSameCommand && orderOf(result.run) > orderOf(run)) return 'later-run';
    return isSameTask ? 'earlier-run' : 'other-job';
  }

  /** Whether the job has reused the task that made this result, instead of running it again. */
  async #isReused({ manifest, record }: DeliveredTask['job'], { run, task }: PlacedResult): Promise<boolean> {
    const reused =
      this.#reused.get(record) ?? lineageSchema.safeParse(await this.#records.readRequest(manifest)).data?.reused ?? [];
    this.#reused.set(record, reused);
    // An entry without `tasks` stands for all tasks of its run.
    return reused.some((entry) => entry.run === run.id && (entry.tasks === undefined || entry.tasks.includes(task)));
  }
}
