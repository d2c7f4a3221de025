/**
 * A retry runs with the files that were sent originally. This finds out whether the user has changed them since, so
 * that the retry can warn of it.
 */
import { lstat } from 'node:fs/promises';
import { resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { submissionSchema, type CheckedSubmission } from '../../../../shared/contract/submission.ts';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import type { JobId } from '../../../../shared/domain/ids.ts';
import type { StagedEntry } from '../../../../shared/domain/task.ts';
import { stdinStagingPath } from '../../../formats/staged-entries.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import { succeeds } from '../../common/succeeds.ts';
import { identityOf, isSameJob } from '../../files/ledger/runs.ts';
import { pathWithin } from '../../files/paths/path-matching.ts';
import { appendRuleFor } from '../../files/results/placing/appended-results.ts';
import { withListFileRead } from '../../job-files/read-task-list.ts';
import { inputDifferences } from './plan/planned-files.ts';
import { filesOfItem } from './plan/submission-plan.ts';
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
  const { splits = [], submittedAt: sentAt = Infinity, selection } = (await peer.submissions.read(job.manifest)) ?? {};
  // A task with a lock gets its files anew.
  if (selection !== undefined) return undefined;
  const isSplit = splits.length > 0;
  const taskInputs: StagedEntry[] = [];
  if (!isSplit && manifest.inPlace !== true)
    for (const [position, item] of retried)
      taskInputs.push(...(await peer.submissions.parts.inputsOf(job.manifest, position, item)));
  const sent = [...manifest.shared.filter(({ path }) => path !== stdinStagingPath), ...taskInputs];

  const plan = await resolveSubmission(peer, forComparison(submission))
    .then((resolved) => planJob(peer, resolved, null))
    .catch(() => null);
  const paths = new Set<string>();
  const { list } = submission.origin ?? {};
  const current = await withListFileRead({ ...submission, list }).catch(() => null);
  if (list !== undefined && !isDeepStrictEqual(current?.each, submission.each))
    paths.add(pathWithin(submission.cwd, list.path) ?? list.path);

  if (plan === null) {
    for (const path of await missingFiles(submission, sent)) paths.add(path);
  } else {
    const taskInputPaths = new Set(taskInputs.map(({ path }) => path));
    const files = new Map(plan.items.flatMap(filesOfItem).map((file) => [file.path, file]));
    // An item of a project is among the shared files too.
    const selected = [
      ...plan.shared.filter(({ path }) => !taskInputPaths.has(path)),
      ...[...taskInputPaths].flatMap((path) => files.get(path) ?? []),
    ];
    const results = await ResultIndex.of(
      peer,
      selected.filter((entry) => entry.type === 'file'),
      (run) => isSameJob(run, identityOf(job.spec)),
    );
    for await (const { path, now } of inputDifferences(selected, sent, peer.store, sentAt)) {
      const wasWrittenByJob =
        now?.type === 'file' && (results.has(now) || appendRuleFor(plan.destinations.appended, path) === 'merged');
      if (!wasWrittenByJob) paths.add(path);
    }
  }
  return paths.size === 0 ? undefined : { paths: [...paths].slice(0, pathsShown).map(readableName), count: paths.size };
}

const forComparison = ({ stdin: _stdin, firstOnly: _firstOnly, ...submission }: CheckedSubmission): CheckedSubmission =>
  submission;

/**
 * The sent files that no longer exist. A fallback for when the job cannot be planned again, mostly because a pattern
 * now matches nothing.
 */
async function missingFiles({ cwd }: CheckedSubmission, sent: readonly StagedEntry[]): Promise<readonly string[]> {
  const missing: string[] = [];
  for (const { path } of sent) if (!(await succeeds(lstat(toFsPath(resolve(cwd, path)))))) missing.push(path);
  return missing;
}
