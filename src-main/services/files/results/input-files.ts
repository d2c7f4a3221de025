/** A job as its user sees it: input files with their progress and results, rather than tasks. */
import * as z from 'zod/mini';
import { taskStatusKinds, type TaskStatusKind } from '../../../../shared/contract/task-status.ts';
import { type Job, type Task, liveTaskStates } from '../../../core/tasks/job.ts';
import type { InputFile } from '../../../../shared/contract/results.ts';
import { fallbackOnFailure } from '../../../../shared/domain/failure.ts';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import type { JobId } from '../../../../shared/domain/ids.ts';
import { filesOf } from '../../../formats/staged-entries.ts';
import { finalTaskStates, type JobManifest, type TaskState } from '../../../../shared/domain/task.ts';
import { splitFileSchema, type SplitFile } from '../../../formats/job-inputs.ts';
import type { MembershipSet } from '../../../swarm/membership-set.ts';
import { listedJobs, nodeRef } from '../../common/name-resolution.ts';
import { readManifest } from '../manifests/manifest-codec.ts';
import type { ManifestStore } from '../manifests/manifest-store.ts';
import { decidingAttemptName } from './attempt-names.ts';
import { JobResults, type JobResultsDependencies } from './job-results.ts';

/** A page ends with the file whose results bring it to this length. */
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
  readonly progress: { of(job: JobId, task: number): { readonly percent: number } | null };
}

interface FileTasks extends Pick<SplitFile, 'first' | 'count'> {
  readonly name: string;
  readonly bytes: number;
}

/** A page asks every second, and sorting 100,000 names takes about that long. */
const sortedFiles = new WeakMap<JobManifest, readonly FileTasks[]>();

export function filesInOrder(
  manifest: JobManifest,
  splits: readonly SplitFile[] = z.array(splitFileSchema).safeParse(manifest.splits).data ?? [],
): readonly FileTasks[] {
  const known = sortedFiles.get(manifest);
  if (known !== undefined) return known;
  const splitAt = new Map(splits.map((split) => [split.first, split]));
  const files: FileTasks[] = [];
  let next = 0;
  for (const [first, { file, named, inputs, unread = [] }] of manifest.items.entries()) {
    if (first < next || file === undefined) continue;
    const split = splitAt.get(first);
    // In a project, `file` is relative to the folder in which the command runs.
    const own =
      split?.source ?? [...filesOf(inputs), ...unread].find(({ path }) => path === file || path.endsWith(`/${file}`));
    next = first + (split?.count ?? 1);
    files.push({ name: named?.['_label'] ?? readableName(file), bytes: own?.bytes ?? 0, first, count: next - first });
  }
  sortedFiles.set(
    manifest,
    files.sort((one, other) => naturalOrder.compare(one.name, other.name)),
  );
  return files;
}

/** The files of another machine's job have no results. */
export async function inputFilesPage(peer: InputFilesDependencies, job: Job, from: number): Promise<InputFile[]> {
  const [results, manifest] = await Promise.all([JobResults.of(peer, job), peer.manifests.read(job.manifest)]);
  if (manifest === null) return [];
  const files = filesInOrder(
    manifest,
    results === null ? undefined : (await peer.submissions.read(job.manifest))?.splits,
  );
  const table = peer.replica.state().tasks;
  const page: InputFile[] = [];
  let rows = 0;
  for (const { name, bytes, first, count } of files.slice(from, from + rowsPerPage)) {
    const { tasks } = table.tasksPage(job.id, first, count);
    // Another machine's manifest may not match its job.
    if (tasks.length === 0) continue;
    const progress = progressOf(peer, job, tasks);
    const delivered = (
      await Promise.all(tasks.map(async (task) => results?.filesOfAttempt(decidingAttemptName(task)) ?? []))
    ).flat();
    page.push({ name, bytes, ...progress, results: delivered });
    rows += Math.max(1, delivered.length);
    if (rows >= rowsPerPage) break;
  }
  return page;
}

function progressOf(
  { membership, progress, statusOf }: InputFilesDependencies,
  job: Job,
  tasks: readonly Task[],
): Pick<InputFile, 'task' | 'state' | 'status' | 'percent' | 'machines'> {
  const rank = ({ state }: Task): number => statePrecedence.indexOf(state);
  const { index, state } = tasks.reduce((best, task) => (rank(task) < rank(best) ? task : best));
  const percents = tasks.map((task) =>
    task.state === 'succeeded'
      ? 100
      : task.state === 'running'
        ? progress.of(task.job, task.index)?.percent
        : undefined,
  );
  const workers = tasks.flatMap((task) => (liveTaskStates.has(task.state) ? (task.attempts.at(-1)?.node ?? []) : []));
  // Finished pieces wait for the others, and say nothing about the file.
  const deciding = tasks.filter((task) =>
    finalTaskStates.has(state) ? task.state === state : !finalTaskStates.has(task.state),
  );
  const kinds = new Set(deciding.map((task) => statusOf(job, task).kind));
  return {
    task: index,
    state,
    status: { kind: taskStatusKinds.find((kind) => kinds.has(kind)) ?? 'waiting' },
    percent:
      tasks.length === 1 ? percents[0] : percents.reduce((sum: number, each = 0) => sum + each, 0) / tasks.length,
    machines: [...new Set(workers)].map((node) => nodeRef(membership, node).name),
  };
}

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
    // Not through the cache of manifests, which running jobs need.
    const read = await readManifest(store, manifest).catch(fallbackOnFailure(null));
    const file = read?.items.find((item) => fold(item.file ?? '').includes(wanted))?.file;
    if (file !== undefined) matches.push({ job: id, file: readableName(file) });
  }
  return matches;
}
