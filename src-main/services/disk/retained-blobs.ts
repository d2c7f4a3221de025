import { isDeferred, returnsFiles } from '../../../shared/domain/created-files.ts';
import { blobsOfEnvironment } from '../../../shared/domain/environment.ts';
import { FailureError } from '../../../shared/domain/failure.ts';
import type { ContentHash, NodeId } from '../../../shared/domain/ids.ts';
import type { StagedEntry } from '../../../shared/domain/task.ts';
import { parseAttemptName } from '../../core/delivery/attempt-map.ts';
import type { SwarmStateView } from '../../core/state-machine/state.ts';
import { decidingNumber, isDeleted, isOpen, type Job } from '../../core/tasks/job.ts';
import { isLongJob } from '../../core/tasks/long-jobs.ts';
import type { Clock } from '../../ports/clock.ts';
import { copiedFilesOf } from '../../formats/staged-entries.ts';
import type { ContentStore, RetainedBlobs } from '../../ports/content-store.ts';
import { failedMsMax } from '../common/retention-periods.ts';
import { readManifest, readOutputList, type ResultList } from '../files/manifests/manifest-codec.ts';
import { mayHaveResults } from '../files/results/records/attempt-names.ts';
import type { SubmissionHistory } from '../files/results/records/submission-history.ts';
import type { RecordedAttempt, SubmissionRecords } from '../files/results/records/submission-records.ts';
import { chunksOf } from '../files/manifests/shared-input-lists.ts';

/** Blobs retained for the same reason, and the number of jobs they belong to. */
export interface RetainedBlobGroup {
  jobs: number;
  readonly contents: Set<ContentHash>;
}

/**
 * The blobs that the store must retain for this machine's own jobs, by reason. Based on the submission records on disk,
 * because the local log may lag behind what this machine has promised: a job that is not in the log yet retains
 * everything. Any other blob in the store either came from a machine that still has it, or was sent to one that
 * acknowledged it.
 */
export interface RetentionReasons {
  /** Input files of unfinished jobs. Losing one would lose work, as with `results`. */
  readonly unfinished: RetainedBlobGroup;
  /** Results not yet written to their results folder. */
  readonly results: RetainedBlobGroup;
  /** Input files of recently failed jobs, retained so that the jobs can be rerun. */
  readonly again: RetainedBlobGroup;
  /** Manifests and result lists: they show users the tasks and results of the listed jobs. */
  readonly lists: ReadonlySet<ContentHash>;
}

/** Lists would free little, and without them `--new-only` would repeat tasks and later steps would miss files. */
export const classifyRetainedBlobs = ({ unfinished, results, again, lists }: RetentionReasons): RetainedBlobs => ({
  needed: new Set([...unfinished.contents, ...results.contents, ...lists]),
  useful: again.contents,
});

/** The retention policy when space is not short: every blob that may still be wanted counts as needed. */
export function retainAllWantedBlobs(reasons: RetentionReasons): RetainedBlobs {
  const { needed, useful } = classifyRetainedBlobs(reasons);
  return { needed: new Set([...needed, ...useful]), useful: new Set() };
}

interface RetentionSources {
  readonly self: NodeId;
  readonly store: ContentStore;
  readonly records: SubmissionRecords;
  /** Returns the current task state. */
  readonly tasks: () => SwarmStateView['tasks'] | null;
  readonly clock: Clock;
}

/**
 * Throws on disk errors, because a partial set of records proves nothing. The results of the attempt `except` are not
 * counted as a reason. The files of a job whose results are delivered are read at most once.
 */
export async function findRetentionReasons(
  parts: RetentionSources,
  except: RecordedAttempt | null = null,
): Promise<RetentionReasons> {
  const { self, store, records, tasks, clock } = parts;
  const unfinished = newGroup();
  const results = newGroup();
  const again = newGroup();
  const lists = new Set<ContentHash>();
  const jobs = new Map<ContentHash, Job>();
  for (const job of tasks()?.records() ?? []) if (job.submitter === self) jobs.set(job.manifest, job);
  for (const manifest of new Set([...(await records.all()), ...jobs.keys()])) {
    const record = await records.read(manifest);
    const job = jobs.get(manifest) ?? null;
    const isGone = job !== null && isDeleted(job);
    const ended =
      job === null ? record?.ended === true : isGone || (job.endedAt !== null && !awaitsResults(tasks(), job, record));
    lists.add(manifest);
    for (const chunk of chunksOf(record ?? {})) lists.add(chunk);
    if (!ended) addToGroup(unfinished, [manifest, ...(await inputsOf(parts, manifest, record))]);
    else if (job === null || (!isGone && mayRunAgain(job, clock.wall())))
      addToGroup(again, await inputsOf(parts, manifest, record));
    else if (record !== null) listedInputs.delete(record);
    if (record !== null && !isGone)
      for (const hash of await refreshedInputsOf(parts, job, record)) results.contents.add(hash);
    // Without a record the outputs' destination is lost, so they stay in the store for as long as the job is known.
    const waiting: ResultList[] = record === null && job !== null ? [...outputListsOf(tasks(), job)] : [];
    for (const list of record?.listBlobs ?? []) lists.add(list);
    for (const name of [...(record?.waiting.names() ?? []), ...(record?.postponed ?? [])]) {
      if (manifest === except?.manifest && name === except.name) continue;
      // A task that has failed for its postponed results needs them for `skein apply`.
      const isWanted = record?.postponed.has(name) === true || !isDiscarded(tasks(), job, name);
      const list = isWanted ? await records.listOf(manifest, name) : null;
      if (list === null) continue;
      if (record?.spilled.has(name) !== true || record.joined.has(name)) waiting.push(list);
      else if (typeof list === 'string') results.contents.add(list);
    }
    const outputs: ContentHash[] = [];
    for (const list of waiting)
      outputs.push(...(typeof list === 'string' ? [list] : []), ...(await outputsOf(store, list)));
    if (!isGone) addToGroup(results, outputs);
    // Recorded for a start on a full disk, when the log is not available. Failing to write it is harmless.
    if (record !== null && ended !== record.ended) await records.recordEnded(manifest, ended).catch(() => undefined);
  }
  return { unfinished, results, again, lists };
}

/**
 * Whether some results are still on other machines. They may get lost there, and their tasks would then need their
 * inputs again.
 */
function awaitsResults(tasks: SwarmStateView['tasks'] | null, job: Job, record: SubmissionHistory | null): boolean {
  if (record === null || !returnsFiles(job.spec)) return false;
  const arrived = Math.max(record.received.size, record.delivered.size);
  if (arrived >= job.counts.succeeded) return false;
  if (job.spec.createdFiles !== true || isLongJob(job)) return true;
  // With `createdFiles`, only some of the job's tasks may have produced files.
  const expected = resultCounts.get(job) ?? outputListsOf(tasks, job).length;
  resultCounts.set(job, expected);
  return arrived < expected;
}

const resultCounts = new WeakMap<Job, number>();

const newGroup = (): RetainedBlobGroup => ({ jobs: 0, contents: new Set() });

function addToGroup(group: RetainedBlobGroup, contents: readonly ContentHash[]): void {
  if (contents.length > 0) group.jobs += 1;
  for (const hash of contents) group.contents.add(hash);
}

const mayRunAgain = ({ counts, taskCount, endedAt }: Job, now: number): boolean =>
  counts.succeeded < taskCount && endedAt !== null && now - endedAt < failedMsMax;

/** What the manifests of recorded submissions list. A manifest never changes, but its parts may still be added. */
const listedInputs = new WeakMap<SubmissionHistory, NonNullable<Awaited<ReturnType<typeof readInputs>>>>();

async function inputsOf(
  { store, records }: RetentionSources,
  manifest: ContentHash,
  record: SubmissionHistory | null,
): Promise<readonly ContentHash[]> {
  const listed = (record && listedInputs.get(record)) ?? (await readInputs(store, manifest));
  if (listed === null) return [];
  if (record !== null) listedInputs.set(record, listed);
  return listed.hasParts ? listed.blobs.concat(await records.parts.blobsOf(manifest)) : listed.blobs;
}

/** The inputs that were read again for the attempts which are running, or whose results are yet to be compared with them. */
async function refreshedInputsOf(
  { store, tasks }: RetentionSources,
  job: Job | null,
  { refreshed, delivered, waiting, postponed }: SubmissionHistory,
): Promise<readonly ContentHash[]> {
  const expectsResults = (name: string): boolean => {
    const task = job === null ? null : (tasks()?.task(job.id, parseAttemptName(name).index) ?? null);
    const hasNone = task?.state === 'succeeded' && task.outputs === null && !waiting.has(name);
    return !delivered.has(name) && !hasNone && !isDiscarded(tasks(), job, name);
  };
  const blobs: (readonly ContentHash[])[] = [];
  for (const [name, { manifest }] of refreshed)
    if (postponed.has(name) || expectsResults(name))
      blobs.push([manifest], (await readInputs(store, manifest))?.blobs ?? []);
  return blobs.flat();
}

async function readInputs(store: ContentStore, manifest: ContentHash) {
  const found = await readManifest(store, manifest).catch(nullUnlessDiskFailed);
  if (found === null) return null;
  const { shared, items, environment } = found;
  const packages = blobsOfEnvironment(environment).map(({ hash }) => hash);
  const copies = copiedFilesOf(found).map(({ hash }) => hash);
  const files = [...shared, ...items.flatMap((item) => item.inputs)]
    .flatMap(hashesOf)
    .concat(packages, copies, chunksOf(found));
  // What is in the store of a job that is read in place can be cut or read again.
  return {
    blobs: [...new Set(files)],
    hasParts: found.inPlace !== true && items.some(({ unread }) => unread !== undefined),
  };
}

const outputsOf = async (store: ContentStore, list: ResultList): Promise<readonly ContentHash[]> =>
  ((await readOutputList(store, list).catch(nullUnlessDiskFailed)) ?? []).flatMap(hashesOf);

const hashesOf = (entry: StagedEntry): readonly ContentHash[] => (entry.type === 'file' ? [entry.hash] : []);

const outputListsOf = (tasks: SwarmStateView['tasks'] | null, job: Job): readonly ContentHash[] =>
  (!returnsFiles(job.spec) || isLongJob(job)
    ? []
    : (tasks?.tasksPage(job.id, 0, job.taskCount, 'succeeded').tasks ?? [])
  ).flatMap(({ outputs }) => (outputs === null || isDeferred(job.spec, outputs) ? [] : outputs.manifest));

/** A missing or damaged list references no usable blobs, so only a disk failure is rethrown. */
export function nullUnlessDiskFailed(error: unknown): null {
  if (error instanceof FailureError && error.failure.code !== 'disk-failed') return null;
  throw error;
}

/** Whether the log has decided that this attempt's outputs will never be requested. */
function isDiscarded(tasks: SwarmStateView['tasks'] | null, job: Job | null, name: string): boolean {
  const { index, number } = parseAttemptName(name);
  const task = job === null ? null : (tasks?.task(job.id, index) ?? null);
  if (task === null) return false;
  // An attempt that this machine has not yet learned of has a higher number than all known attempts.
  if (number > task.attemptCount || task.attempts.some((attempt) => attempt.number === number && isOpen(attempt)))
    return false;
  return number !== decidingNumber(task) || !mayHaveResults(task);
}
