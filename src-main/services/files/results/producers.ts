/** Finds out which tasks have made the files that are in a result's way. */
import { lineageSchema } from '../../../../shared/contract/submission.ts';
import type { ReusedTasks } from '../../../../shared/contract/workflow.ts';
import type { ContentHash } from '../../../../shared/domain/ids.ts';
import type { JobSpec, TaskItem } from '../../../../shared/domain/task.ts';
import { english } from '../../../../shared/language/message.ts';
import type { Run } from '../../../formats/ledger.ts';
import type { Found } from '../history/read-paths.ts';
import type { Ledger } from '../ledger/ledger.ts';
import { formatProducer, hashOfArgv, type PlacedResult } from '../ledger/runs.ts';
import type { Producer } from './file-facts.ts';
import type { SubmissionHistory, SubmissionRecords } from './submission-records.ts';

/** The task whose results are being delivered. */
interface DeliveredTask {
  readonly job: { readonly manifest: ContentHash; readonly spec: JobSpec; readonly record: SubmissionHistory };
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

  /** By path, for those of the files that are unedited results. */
  async of(files: ReadonlyMap<string, Found>, task: DeliveredTask): Promise<ReadonlyMap<string, Producer>> {
    const described = [...files].flatMap(([path, { stat, version }]) =>
      stat ? [[path, { ...stat, hash: version?.type === 'file' ? version.hash : undefined }] as const] : [],
    );
    const producers = new Map<string, Producer>();
    for (const [path, result] of await this.#ledger.files.producersOf(new Map(described))) {
      // What stayed here for its size may have grown from run to run.
      const mayHaveGrown = task.job.record.resultsStayed === true && result.wasInput;
      producers.set(path, {
        name: english(formatProducer(result.run, result.task)),
        relation: await this.#relationOf(result, task),
        isRepeatable: result.run.command === task.run.command && !mayHaveGrown,
      });
    }
    return producers;
  }

  /** Those of these paths to which any result has been delivered. */
  async deliveredAmong(paths: readonly string[]): Promise<ReadonlySet<string>> {
    return new Set((await this.#ledger.files.at(paths)).keys());
  }

  /** How the task that made `result` stands to the one that is being delivered. */
  async #relationOf(result: PlacedResult, { job, run, item, index }: DeliveredTask): Promise<Producer['relation']> {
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
    const theirs = result.run.workflowStartedAt;
    const ours = run.workflowStartedAt;
    if (theirs !== undefined && ours !== undefined && theirs !== ours && result.run.name === run.name)
      return theirs > ours ? 'later-run' : 'earlier-run';
    if (result.run.command === run.command && result.run.submittedAt > run.submittedAt) return 'later-run';
    return isSameTask ? 'earlier-run' : 'other-job';
  }

  async #isReused({ manifest, record }: DeliveredTask['job'], { run, task }: PlacedResult): Promise<boolean> {
    const reused =
      this.#reused.get(record) ?? lineageSchema.safeParse(await this.#records.readRequest(manifest)).data?.reused ?? [];
    this.#reused.set(record, reused);
    return reused.some((each) => each.run === run.id && each.tasks?.includes(task) !== false);
  }
}
