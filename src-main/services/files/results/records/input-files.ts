/**
 * Lists a job by input file instead of by task, each file with its progress and results, for the job's page. Also finds
 * jobs by the name of an input file.
 */
import * as z from 'zod/mini';
import { taskStatusKinds, type TaskStatusKind } from '../../../../../shared/contract/task-status.ts';
import { type Job, type Task, liveTaskStates } from '../../../../core/tasks/job.ts';
import type { InputFile } from '../../../../../shared/contract/results.ts';
import { fallbackOnFailure } from '../../../../../shared/domain/failure.ts';
import { readableName } from '../../../../../shared/domain/file-name-encoding.ts';
import type { JobId } from '../../../../../shared/domain/ids.ts';
import { filesOf } from '../../../../formats/staged-entries.ts';
import { finalTaskStates, type JobManifest, type TaskState } from '../../../../../shared/domain/task.ts';
import { splitFileSchema, type SplitFile } from '../../../../formats/job-inputs.ts';
import type { MembershipSet } from '../../../../swarm/membership-set.ts';
import { listedJobs, nodeRef } from '../../../common/name-resolution.ts';
import { readManifest } from '../../manifests/manifest-codec.ts';
import type { ManifestStore } from '../../manifests/manifest-store.ts';
import { decidingAttemptName } from './attempt-names.ts';
import { JobResults, type JobResultsDependencies } from './job-results.ts';

/** A page ends after the file that brings it to this many rows. Each result takes one row. */
const rowsPerPage = 50;
const searchedJobsMax = 1_000;
const matchesMax = 20;
const naturalOrder = new Intl.Collator('en', { numeric: true });
/** A file in pieces shows the first of these states that any piece has. */
const statePrecedence: readonly TaskState[] = [
  'failed',
  'timed-out',
  'running',
  'uploading',
  'fetching',
  'assigned',
  'unknown',
  'waiting',
  'lost',
  'rejected',
  'cancelled',
  'succeeded',
];

export interface InputFilesDependencies extends JobResultsDependencies {
  readonly membership: MembershipSet;
  readonly manifests: ManifestStore;
  readonly statusOf: (job: Job, task: Task) => { readonly kind: TaskStatusKind };
  readonly progress: { progressOf(job: JobId, task: number): { readonly percent: number } | null };
}

/** An input file and the range of tasks that work on it. A split file has one task per piece. */
interface FileTasks extends Pick<SplitFile, 'first' | 'count'> {
  readonly name: string;
  readonly bytes: number;
}

/** Cached because the window asks every second, and sorting 100,000 names takes about that long. */
const sortedFiles = new WeakMap<JobManifest, readonly FileTasks[]>();

/** The job's input files, sorted by name. */
export function filesInOrder(
  manifest: JobManifest,
  splits: readonly SplitFile[] = z.array(splitFileSchema).safeParse(manifest.splits).data ?? [],
): readonly FileTasks[] {
  const cached = sortedFiles.get(manifest);
  if (cached !== undefined) return cached;
  const splitAt = new Map(splits.map((split) => [split.first, split]));
  const files: FileTasks[] = [];
  let next = 0;
  for (const [first, { file, named, inputs, unread = [] }] of manifest.items.entries()) {
    if (first < next || file === undefined) continue;
    const split = splitAt.get(first);
    // In a project, `file` is relative to the folder in which the command runs.
    const input =
      split?.source ?? [...filesOf(inputs), ...unread].find(({ path }) => path === file || path.endsWith(`/${file}`));
    next = first + (split?.count ?? 1);
    files.push({ name: named?.['_label'] ?? readableName(file), bytes: input?.bytes ?? 0, first, count: next - first });
  }
  files.sort((left, right) => naturalOrder.compare(left.name, right.name));
  sortedFiles.set(manifest, files);
  return files;
}

/** One page of a job's input files. For another machine's job, they are listed without results. */
export async function inputFilesPage(peer: InputFilesDependencies, job: Job, from: number): Promise<InputFile[]> {
  const [results, manifest] = await Promise.all([JobResults.of(peer, job), peer.manifests.read(job.manifest)]);
  if (manifest === null) return [];
  const record = results === null ? null : await peer.submissions.read(job.manifest);
  const files = filesInOrder(manifest, record?.splits);
  const table = peer.replica.state().tasks;
  const page: InputFile[] = [];
  let rows = 0;
  for (const { name, bytes, first, count } of files.slice(from, from + rowsPerPage)) {
    const { tasks } = table.tasksPage(job.id, first, count);
    // Another machine's manifest may not match its job.
    if (tasks.length === 0) continue;
    const progress = progressOf(peer, job, tasks);
    const resultsByTask = await Promise.all(
      tasks.map(async (task) => results?.filesOfAttempt(decidingAttemptName(task)) ?? []),
    );
    const delivered = resultsByTask.flat();
    page.push({ name, bytes, ...progress, results: delivered });
    rows += Math.max(1, delivered.length);
    if (rows >= rowsPerPage) break;
  }
  return page;
}

/** Combines the states of the tasks of one file. */
function progressOf(
  { membership, progress, statusOf }: InputFilesDependencies,
  job: Job,
  tasks: readonly Task[],
): Pick<InputFile, 'task' | 'state' | 'status' | 'percent' | 'machines'> {
  const rank = ({ state }: Task): number => statePrecedence.indexOf(state);
  const { index, state } = tasks.reduce((best, task) => (rank(task) < rank(best) ? task : best));
  const percents = tasks.map((task) => {
    if (task.state === 'succeeded') return 100;
    return task.state === 'running' ? progress.progressOf(task.job, task.index)?.percent : undefined;
  });
  const workers = tasks.flatMap((task) => (liveTaskStates.has(task.state) ? (task.attempts.at(-1)?.node ?? []) : []));
  // While some pieces are unfinished, only those determine the file's status.
  const deciding = tasks.filter((task) =>
    finalTaskStates.has(state) ? task.state === state : !finalTaskStates.has(task.state),
  );
  const kinds = new Set(deciding.map((task) => statusOf(job, task).kind));
  return {
    task: index,
    state,
    status: { kind: taskStatusKinds.find((kind) => kinds.has(kind)) ?? 'waiting' },
    percent:
      tasks.length === 1 ? percents[0] : percents.reduce((sum: number, percent = 0) => sum + percent, 0) / tasks.length,
    machines: [...new Set(workers)].map((node) => nodeRef(membership, node).name),
  };
}

/** Finds this machine's jobs that have an input file whose name contains `text`. */
export async function findJobsByFile(
  { replica, delivery, store }: JobResultsDependencies,
  text: string,
  signal: AbortSignal,
): Promise<{ job: number; file: string }[]> {
  const fold = (name: string): string => name.normalize().toLowerCase();
  const wanted = fold(text);
  const jobs = listedJobs(replica.state()).filter(({ id }) => delivery.sourceOf(id) !== undefined);
  const matches = [];
  for (const { id, manifest } of jobs.slice(0, searchedJobsMax)) {
    if (signal.aborted || matches.length === matchesMax) break;
    // Bypass the manifest cache, so that a search does not evict the manifests of running jobs.
    const read = await readManifest(store, manifest).catch(fallbackOnFailure(null));
    const file = read?.items.find((item) => fold(item.file ?? '').includes(wanted))?.file;
    if (file !== undefined) matches.push({ job: id, file: readableName(file) });
  }
  return matches;
}
