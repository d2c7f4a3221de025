import type { StagedEntry } from '../../../../../shared/domain/task.ts';
import type { Clock } from '../../../../ports/clock.ts';
import type { ContentStore } from '../../../../ports/content-store.ts';
import type { RunTool } from '../../../../ports/local-tool.ts';
import type { UndoStore } from '../../history/undo-store.ts';
import { realFolder } from '../../paths/real-path.ts';
import type { DeliveryPolicy } from '../../../../formats/delivery-policy.ts';
import { earlierPolicyOf } from '../../../../formats/earlier-policy.ts';
import type { SubmissionHistory } from '../records/submission-history.ts';
import { JobChangeLog } from './job-change-log.ts';
import { NewIgnoredResults } from './new-ignored-results.ts';
import type { ResultsJob } from './results-job.ts';
import { stayingResultsOf, type IsStaying } from './staying-results.ts';
import { UnseenEdits } from './unseen-edits.ts';

type Workspace = ConstructorParameters<typeof NewIgnoredResults>[1];

/** What all tasks of a job share while their results are placed. Each part is created on first use. */
export class JobCaches {
  readonly #store: ContentStore;
  readonly #undo: UndoStore;
  readonly #clock: Clock;
  readonly #earlierPolicies = new WeakMap<SubmissionHistory, Promise<DeliveryPolicy>>();
  readonly #changeLogs = new WeakMap<SubmissionHistory, Promise<JobChangeLog>>();
  readonly #newIgnored = new WeakMap<SubmissionHistory, NewIgnoredResults>();
  readonly #staying = new WeakMap<SubmissionHistory, IsStaying | null>();
  readonly #unseenEdits = new WeakMap<SubmissionHistory, UnseenEdits>();

  constructor(store: ContentStore, undo: UndoStore, clock: Clock) {
    this.#store = store;
    this.#undo = undo;
    this.#clock = clock;
  }

  policyOf(job: Pick<ResultsJob, 'record' | 'spec' | 'taskCount'>): Promise<DeliveryPolicy> {
    const { record } = job;
    if (record.policy !== undefined) return Promise.resolve(record.policy);
    const policy =
      this.#earlierPolicies.get(record) ?? realFolder(record.folder).then((folder) => earlierPolicyOf(job, folder));
    this.#earlierPolicies.set(record, policy);
    return policy;
  }

  /** `folder` is the real path of the results folder. */
  changeLogOf({ id, manifest, record, spec }: ResultsJob, folder: string): Promise<JobChangeLog> {
    const opening =
      this.#changeLogs.get(record) ??
      JobChangeLog.open(this.#undo.logOf(id, manifest, folder), this.#store, spec.workdir);
    this.#changeLogs.set(record, opening);
    return opening;
  }

  newIgnoredOf(
    { record }: ResultsJob,
    folder: string,
    workspace: Workspace,
    shared: readonly StagedEntry[],
  ): NewIgnoredResults {
    const newIgnored = this.#newIgnored.get(record) ?? new NewIgnoredResults(folder, workspace, shared);
    this.#newIgnored.set(record, newIgnored);
    return newIgnored;
  }

  async stayingOf({ record }: ResultsJob, folder: string, runTool: RunTool): Promise<IsStaying | null> {
    if (record.view === undefined) return null;
    if (!this.#staying.has(record)) this.#staying.set(record, await stayingResultsOf(record.view, folder, runTool));
    return this.#staying.get(record) ?? null;
  }

  unseenEditsOf({ record }: ResultsJob): UnseenEdits {
    const unseenEdits = this.#unseenEdits.get(record) ?? new UnseenEdits(this.#store.statReader, this.#clock);
    this.#unseenEdits.set(record, unseenEdits);
    return unseenEdits;
  }

  /** Drops what was read from the job's folder and its change log. It is read again if more results are delivered. */
  forget(record: SubmissionHistory): void {
    this.#changeLogs.delete(record);
    this.#newIgnored.delete(record);
    this.#staying.delete(record);
    this.#unseenEdits.delete(record);
  }
}
