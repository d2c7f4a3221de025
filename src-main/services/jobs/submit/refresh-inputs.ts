/**
 * Selects and stores the files of one task again, when it has got its job's lock. They are selected as they would be for a new
 * submission, but the task stays the same, and nobody is asked anything.
 */
import { join } from 'node:path';
import { submissionSchema, type ResolvedSubmission } from '../../../../shared/contract/submission.ts';
import { failureError, toFailure } from '../../../../shared/domain/failure.ts';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import { jobId, type ContentHash } from '../../../../shared/domain/ids.ts';
import type { TaskItem } from '../../../../shared/domain/task.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { attemptName } from '../../../core/delivery/attempt-map.ts';
import type { AttemptKey } from '../../../core/tasks/commands.ts';
import type { Job } from '../../../core/tasks/job.ts';
import type { SubmissionRecord } from '../../../formats/job-records.ts';
import { elementsOf } from '../../common/placeholders.ts';
import { toSelectedFile, type SelectedFile } from '../../files/inputs/folder-walk.ts';
import { inputPathsOf, taskItemAt } from '../../files/manifests/long-list.ts';
import { isMissing, statEach } from '../../files/paths/existence.ts';
import { parentsOf } from '../../files/paths/relative-paths.ts';
import type { PlannedItem } from '../../programs/planning.ts';
import { checkOpenDatabases } from './check/open-databases.ts';
import type { InputSet, ResolvedJob } from './plan/submission-plan.ts';
import { inWorkdir } from './resolve/job-folder.ts';
import { handedFiles } from './select/handed-files.ts';
import { resolveJob } from './stages/resolve-job.ts';
import { selectInputsAgain } from './stages/select-input-set.ts';
import type { SubmissionPlanDependencies } from './steps/plan-job.ts';
import { sourcesOfInputs, storePlan } from './store/store-plan.ts';

type Selection = NonNullable<SubmissionRecord['selection']>;

const triesMax = 3;

/**
 * Returns the manifest with the attempt's inputs, once that is on record. Null if the job's folder or its records are gone, so that
 * the files of the submission are all there is. Throws a FailureError.
 */
export async function refreshInputs(
  peer: SubmissionPlanDependencies,
  { manifest: submitted, spec }: Job,
  { index, attempt }: AttemptKey,
  signal: AbortSignal,
): Promise<ContentHash | null> {
  const { submissions, manifests, store, clock } = peer;
  const { selection, sentFrom } = (await submissions.read(submitted)) ?? {};
  const { data: request } = submissionSchema.safeParse(await submissions.readRequest(submitted));
  const manifest = await manifests.read(submitted);
  const item = manifest === null ? undefined : taskItemAt(manifest, index);
  if (selection === undefined || sentFrom === undefined || request === undefined) return null;
  if (manifest === null || item === undefined || (await isMissing(sentFrom.folder))) return null;

  const paths = [...manifest.shared.map(({ path }) => path), ...inputPathsOf(item)];
  const job: ResolvedJob = {
    // The stored request has been resolved.
    ...(await resolveJob(peer, withFixedReferences(peer, request as ResolvedSubmission, selection), null)),
    isOnDemand: spec.needsView === true,
    sentBefore: parentsOf(paths.map((path) => `${path}/`)),
  };
  // Release 0.9 had a scope of its own for `--input`.
  const scope = selection.scope === 'declared' ? 'named' : selection.scope;
  using hold = store.hold();
  for (let tries = 1; ; tries++) {
    try {
      const readAt = clock.wall();
      const items = await elementsNow(peer, job, item, sentFrom);
      const inputs = await selectInputsAgain(peer, job, items, scope);
      await checkOpenDatabases(inputs, store.userFiles);
      // The hash of this manifest is not in the log, so it is as private as those of its files.
      const { hash } = await storePlan(withoutExtras(inputs), peer, { submitter: null, hold, signal });
      const refreshed = { manifest: hash, readAt, sentFrom: await sourcesOfInputs(inputs) };
      await submissions.recordRefreshed(submitted, { attempt: attemptName(index, attempt), ...refreshed });
      return hash;
    } catch (error) {
      // An editor may remove a file between its listing and its copy.
      if (tries === triesMax || toFailure(error).code !== 'not-found') throw error;
    }
  }
}

/** `last` names another job by now. Empty `answers` mean that nobody is there to ask. */
function withFixedReferences(
  { replica }: SubmissionPlanDependencies,
  submission: ResolvedSubmission,
  { gathered, followed }: Selection,
): ResolvedSubmission {
  const unattended = { ...submission, answers: submission.answers ?? [] };
  if (submission.workflow !== undefined) return unattended;
  const listed = followed.filter((id) => replica.state().tasks.job(jobId(id)) !== null);
  return { ...unattended, gather: gathered.map(String), after: listed.map(String) };
}

/** The task's elements as planning had listed them, with their files as they are now. */
async function elementsNow(
  { store }: SubmissionPlanDependencies,
  { folder, submission }: ResolvedJob,
  item: TaskItem,
  sentFrom: NonNullable<SubmissionRecord['sentFrom']>,
): Promise<readonly PlannedItem[]> {
  const fileAt = async (path: string, sentAs: string): Promise<SelectedFile> => {
    const handed = submission.workflow?.each?.filter((file) => file.path === path) ?? [];
    const [result] = handedFiles(handed);
    if (result !== undefined) return result;
    const source = sentFrom.except.find(([name]) => name === sentAs)?.[1] ?? join(sentFrom.folder, sentAs);
    const [stat] = await statEach(store.statReader, [source]);
    if (stat?.type !== 'file')
      throw failureError('not-found', msg('submit.taskFileGone', { path: readableName(path) }));
    return toSelectedFile(path, source, stat);
  };

  const elements: PlannedItem[] = [];
  for (const { index, file, line = null, named } of elementsOf(item)) {
    const sentAs = file === undefined || folder.workdir === '.' ? undefined : inWorkdir(folder, file);
    elements.push({ index, line, named, sentAs, file: file === undefined ? null : await fileAt(file, sentAs ?? file) });
  }
  return elements;
}

/** The job's own manifest has everything but the files. */
const withoutExtras = (inputs: InputSet) => ({ ...inputs, stdin: undefined });
