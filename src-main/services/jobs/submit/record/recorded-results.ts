/** Reads where the results of this machine's jobs were delivered, and finds their current files on disk. */
import { join } from 'node:path';
import { inBatches } from '../../../../../shared/domain/collections.ts';
import { returnsFiles } from '../../../../../shared/domain/created-files.ts';
import { fallbackOnFailure } from '../../../../../shared/domain/failure.ts';
import type { NodeId } from '../../../../../shared/domain/ids.ts';
import type { JobManifest, JobSpec } from '../../../../../shared/domain/task.ts';
import type { Task } from '../../../../core/tasks/job.ts';
import { isLongJob } from '../../../../core/tasks/long-jobs.ts';
import type { MutableJob } from '../../../../core/tasks/mutable-job.ts';
import type { Run } from '../../../../formats/ledger.ts';
import type { ContentStore } from '../../../../ports/content-store.ts';
import { toSelectedFile, type SelectedFile } from '../../../files/inputs/folder-walk.ts';
import type { Ledger } from '../../../files/ledger/ledger.ts';
import { conflictNamesOf } from '../../../files/ledger/placed-files.ts';
import {
  isUnmodifiedResult,
  placedResults,
  runOf,
  targetOf,
  type PlacedResult,
  type TaskResult,
} from '../../../files/ledger/runs.ts';
import { isSameFile } from '../../../files/manifests/compare-files.ts';
import { readOutputList } from '../../../files/manifests/manifest-codec.ts';
import type { ManifestStore } from '../../../files/manifests/manifest-store.ts';
import { statEach } from '../../../files/paths/existence.ts';
import { withAppendMarks } from '../../../files/results/placing/appended-results.ts';
import { decidingAttemptName, wasCancelled } from '../../../files/results/records/attempt-names.ts';
import type { ResultDelivery } from '../../../files/results/result-delivery.ts';
import type { SubmissionHistory } from '../../../files/results/records/submission-history.ts';
import type { SubmissionRecords } from '../../../files/results/records/submission-records.ts';
import type { Replica } from '../../../replica/replica.ts';
import { spellingOf } from '../../../files/results/placing/result-spelling.ts';

/** The parts of the node that are needed to look up earlier results. */
export interface ResultLookupDependencies {
  readonly self: NodeId;
  readonly replica: Replica;
  readonly manifests: ManifestStore;
  readonly store: ContentStore;
  readonly delivery: ResultDelivery;
  readonly submissions: SubmissionRecords;
  readonly ledger: Ledger;
}

/** How many tasks have their results looked up concurrently. */
const batchSize = 64;

/** The results of one job of this machine, according to its submission record. The job may have just left the log. */
export class RecordedResults {
  readonly job: MutableJob;
  readonly spec: JobSpec;
  readonly run: Run;
  readonly record: SubmissionHistory;
  /** Null once the manifest has left the content store. */
  readonly manifest: JobManifest | null;
  readonly #peer: ResultLookupDependencies;

  private constructor(
    peer: ResultLookupDependencies,
    job: MutableJob,
    found: Pick<RecordedResults, 'record' | 'run' | 'manifest'>,
  ) {
    this.#peer = peer;
    this.job = job;
    this.spec = job.spec;
    this.record = found.record;
    this.run = found.run;
    this.manifest = found.manifest;
  }

  /** Loads a job's results; null for a job of another machine. */
  static async of(peer: ResultLookupDependencies, job: MutableJob): Promise<RecordedResults | null> {
    const record = job.submitter === peer.self ? await peer.submissions.read(job.manifest) : null;
    if (record === null) return null;
    const manifest = await peer.manifests.read(job.manifest);
    return new RecordedResults(peer, job, { record, run: await runOf(job, record), manifest });
  }

  /** The tasks that have begun, a few at a time. */
  *tasks(): Generator<readonly Task[]> {
    const { id, touched, packed } = this.job;
    for (const portion of [{ tasks: () => touched.values() }, ...packed.portions(id)])
      yield* inBatches([...portion.tasks()], batchSize);
  }

  /** The results of a task that has ended: `pending` before they are in the folder, `unknown` if their list has left the store. */
  async ofTask(task: Task): Promise<readonly PlacedResult[] | 'pending' | 'unknown'> {
    const { store, submissions, delivery } = this.#peer;
    const { job, record } = this;
    const name = decidingAttemptName(task);
    // A task whose results were rejected has placed them as a success.
    const failed = task.state !== 'succeeded' && task.attempts.at(-1)?.state !== 'succeeded';
    // The log does not say which tasks of a long job have results, so each of them sends a list.
    const isExpected = isLongJob(job) ? returnsFiles(job.spec) : (task.outputs?.fileCount ?? 0) > 0;
    if (!record.delivered.has(name)) return isExpected || delivery.isPending(job.id, name) ? 'pending' : [];
    const list = (await submissions.listOf(job.manifest, name)) ?? task.outputs?.manifest;
    const entries = list === undefined ? null : await readOutputList(store, list).catch(fallbackOnFailure(null));
    if (entries === null) return 'unknown';
    const ended = { index: task.index, name, failed, isCancelled: wasCancelled(task, name) };
    const taskFolder = await delivery.taskSubfolder({ ...job, record }, ended);
    return withAppendMarks(
      placedResults(this, task.index, taskFolder, await spellingOf(this).spellEntries(entries)),
      record,
    );
  }
}

/**
 * Finds the current file of a result, under the name that its task gave it; null if it was deleted. An edited result
 * still counts, but a file that predates the job does not. Throws a FailureError if its folder cannot be read.
 */
export async function locateResult(
  { store, ledger }: ResultLookupDependencies,
  result: TaskResult,
): Promise<SelectedFile | null> {
  const { run, entry } = result;
  const candidates = [...conflictNamesOf(result), entry.path].map((name) => join(run.folder, name));
  const stats = await statEach(store.statReader, candidates);
  const files = candidates.flatMap((path, index) =>
    stats[index]?.type === 'file' ? toSelectedFile(entry.path, path, stats[index]) : [],
  );
  const intact = files.find((file) => isUnmodifiedResult(result, file));
  if (intact !== undefined) return intact;

  // A renamed result has its job's number in its name, but a job of an earlier swarm may have had the same number.
  const renamed = await ledger.files.resultsAt(
    files.flatMap(({ absolute }) => (absolute === targetOf(result) ? [] : absolute)),
  );
  for (const file of files) {
    const lastWriter = renamed.get(file.absolute)?.[0]?.run ?? run;
    if (lastWriter.id !== run.id) continue;
    if (file.changedMs >= run.submittedAt || (await isSameFile(file.absolute, entry, store))) return file;
  }
  return null;
}
