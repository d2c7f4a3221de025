/**
 * A retry runs with the files that were sent originally. This finds out whether the user has changed them since, so
 * that the retry can warn of it.
 */
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { submissionSchema, type CheckedSubmission } from '../../../../shared/contract/submission.ts';
import { fallbackOnFailure } from '../../../../shared/domain/failure.ts';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import type { JobId } from '../../../../shared/domain/ids.ts';
import type { StagedEntry } from '../../../../shared/domain/task.ts';
import type { SubmissionRecord } from '../../../formats/job-records.ts';
import { stdinStagingPath } from '../../../formats/staged-entries.ts';
import { toSelectedFile, type SelectedEntry } from '../../files/inputs/folder-walk.ts';
import { identityOf, isSameJob } from '../../files/ledger/runs.ts';
import { pathWithin } from '../../files/paths/path-matching.ts';
import { appendRuleFor } from '../../files/results/placing/appended-results.ts';
import { withListFileRead } from '../../job-files/read-task-list.ts';
import { inputDifferences } from './plan/planned-files.ts';
import { filesOfItem, type SubmissionPlan } from './plan/submission-plan.ts';
import { ResultIndex } from './record/result-index.ts';
import { usesHandedFiles } from './select/handed-files.ts';
import { planJob, type SubmissionPlanDependencies } from './steps/plan-job.ts';
import { resolveSubmission } from './stages/resolve-submission.ts';

const pathsShown = 10;

/**
 * The input files of the tasks that a retry would run (or of task `index`) that were changed, added or removed since
 * submission. Undefined if there are none, or if another machine submitted the job.
 */
export async function changedInputs(
  peer: SubmissionPlanDependencies,
  id: JobId,
  index: number | null,
): Promise<{ paths: string[]; count: number } | undefined> {
  const { tasks } = peer.replica.state();
  const job = tasks.job(id);
  if (job?.submitter !== peer.self) return undefined;
  const manifest = await peer.manifests.read(job.manifest);
  const { data: submission } = submissionSchema.safeParse(await peer.submissions.readRequest(job.manifest));
  // Standard input and messages are part of the job, and cannot be read again.
  if (manifest === null || submission === undefined || submission.each.type === 'messages') return undefined;
  const isRetried = (position: number): boolean => {
    if (index !== null) return position === index;
    return ['failed', 'timed-out', 'cancelled'].includes(tasks.task(id, position)?.state ?? '');
  };
  const retried = [...manifest.items.entries()].filter(([position]) => isRetried(position));
  if (usesHandedFiles(submission)) return undefined;

  // The tasks' own inputs are not compared in two cases. A piece always differs from the file that it was cut from.
  // An input that is read in place has no old version: if it has changed, its task fails and says so.
  const record = await peer.submissions.read(job.manifest);
  const { splits = [], submittedAt: sentAt = Infinity, selection, sentFrom } = record ?? {};
  // A task with a lock gets its files anew.
  if (selection !== undefined) return undefined;
  const isSplit = splits.length > 0;
  const taskInputs: StagedEntry[] = [];
  if (!isSplit && manifest.inPlace !== true)
    for (const [position, item] of retried)
      taskInputs.push(...(await peer.submissions.parts.inputsOf(job.manifest, position, item)));
  const sent = [...manifest.shared.filter(({ path }) => path !== stdinStagingPath), ...taskInputs];

  const paths = new Set<string>();
  const { list } = submission.origin ?? {};
  // A list that can no longer be read has changed.
  const current = await withListFileRead({ ...submission, list }).catch(fallbackOnFailure(null));
  if (list !== undefined && !isDeepStrictEqual(current?.each, submission.each))
    paths.add(pathWithin(submission.cwd, list.path) ?? list.path);

  const plan = await resolveSubmission(peer, forComparison(submission))
    .then((resolved) => planJob(peer, resolved, null))
    .catch(fallbackOnFailure(null));
  const { selected, compared } =
    plan === null
      ? await atTheirSources(peer, sent, sentFrom ?? { folder: submission.cwd, except: [] })
      : { selected: selectedFor(plan, taskInputs), compared: sent };
  const results = await ResultIndex.of(
    peer,
    selected.filter((entry) => entry.type === 'file'),
    (run) => isSameJob(run, identityOf(job.spec)),
  );
  const appended = plan?.destinations.appended ?? record?.appended;
  for await (const { path, now } of inputDifferences(selected, compared, peer.store, sentAt)) {
    const wasWrittenByJob = now?.type === 'file' && (results.has(now) || appendRuleFor(appended, path) === 'merged');
    if (!wasWrittenByJob) paths.add(path);
  }
  return paths.size === 0 ? undefined : { paths: [...paths].slice(0, pathsShown).map(readableName), count: paths.size };
}

const forComparison = ({ stdin: _stdin, firstOnly: _firstOnly, ...submission }: CheckedSubmission): CheckedSubmission =>
  submission;

/** What a new job would send to all tasks, and in place of `taskInputs`. */
function selectedFor(plan: SubmissionPlan, taskInputs: readonly StagedEntry[]): readonly SelectedEntry[] {
  const taskInputPaths = new Set(taskInputs.map(({ path }) => path));
  const files = new Map(plan.items.flatMap(filesOfItem).map((file) => [file.path, file]));
  // An item of a project is among the shared files too.
  return [
    ...plan.shared.filter(({ path }) => !taskInputPaths.has(path)),
    ...[...taskInputPaths].flatMap((path) => files.get(path) ?? []),
  ];
}

/**
 * The sent files as they are now where they were read. This is for a job that cannot be planned again, as when its own results raise
 * a question or a pattern matches nothing. It cannot tell which files were added.
 */
async function atTheirSources(
  { store }: SubmissionPlanDependencies,
  sent: readonly StagedEntry[],
  { folder, except }: NonNullable<SubmissionRecord['sentFrom']>,
): Promise<{ readonly selected: readonly SelectedEntry[]; readonly compared: readonly StagedEntry[] }> {
  const exceptions = new Map(except);
  const sourceOf = (path: string): string => exceptions.get(path) ?? join(folder, path);
  const compared = sent.filter(({ type, path }) => type === 'file' && sourceOf(path) !== '');
  const stats = await store.statReader.stat(compared.map(({ path }) => sourceOf(path)));
  const selected = compared.flatMap(({ path }, at) => {
    const stat = stats[at];
    return stat?.type === 'file' ? toSelectedFile(path, sourceOf(path), stat) : [];
  });
  return { selected, compared };
}
