import { lstat } from 'node:fs/promises';
import { resolve } from 'node:path';
import { submissionSchema, type CheckedSubmission } from '../../../../shared/contract/tasks.ts';
import { readableName } from '../../../../shared/domain/file-names.ts';
import type { JobId } from '../../../../shared/domain/ids.ts';
import type { StagedEntry } from '../../../../shared/domain/task.ts';
import { systemPath } from '../../../system-path.ts';
import { succeeds } from '../../common/succeeds.ts';
import { inputPath } from '../standard-input.ts';
import { differences } from './planned-files.ts';
import { isSameJob, ResultIndex } from './result-index.ts';
import { filesOfItem } from './submission.ts';
import { planFor, type SubmissionPlanDependencies } from './submit-job.ts';

const pathsShown = 10;

/**
 * The input files of the tasks that a retry would run (`index`: of that one) which were changed, added or removed since the job was
 * submitted. Undefined if there are none, or the job is not of this machine.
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
  const { data: asked } = submissionSchema.safeParse(await peer.submissions.readAsked(job.manifest));
  // Standard input and messages are part of the job, and cannot be read again.
  if (manifest === null || asked === undefined || asked.each.type === 'messages') return undefined;
  const retried = manifest.items.filter((_, at) =>
    index === null ? ['failed', 'timed-out', 'cancelled'].includes(tasks.task(id, at)?.state ?? '') : at === index,
  );
  const own = retried.flatMap(({ inputs }) => inputs);
  const sent = [...manifest.shared.filter(({ path }) => path !== inputPath), ...own];
  const plan = await planFor(peer, forComparison(asked), null).catch(() => null);
  const paths = new Set<string>();
  if (plan === null) for (const path of await missingFiles(asked, sent)) paths.add(path);
  else {
    const ownPaths = new Set(own.map(({ path }) => path));
    const files = new Map(plan.items.flatMap(filesOfItem).map((file) => [file.path, file]));
    const selected = [...plan.shared, ...[...ownPaths].flatMap((path) => files.get(path) ?? [])];
    const results = await ResultIndex.of(peer, ({ spec }) => isSameJob(spec, job.spec));
    for await (const { path, now } of differences(selected, sent, peer.store))
      if (now?.type !== 'file' || !results.has(now)) paths.add(path);
  }
  return paths.size === 0 ? undefined : { paths: [...paths].slice(0, pathsShown).map(readableName), count: paths.size };
}

const forComparison = ({ stdin: _stdin, firstOnly: _firstOnly, ...asked }: CheckedSubmission): CheckedSubmission =>
  asked;

/** For a job that could no longer be submitted, mostly because a pattern matches nothing now. */
async function missingFiles({ cwd }: CheckedSubmission, sent: readonly StagedEntry[]): Promise<readonly string[]> {
  const missing: string[] = [];
  for (const { path } of sent) if (!(await succeeds(lstat(systemPath(resolve(cwd, path)))))) missing.push(path);
  return missing;
}
