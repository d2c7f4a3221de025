/**
 * Writes all that a submitter keeps on disk about a job: the manifest with its inputs, the submission record that says
 * where results go, and the request from which the job can be run again.
 */
import { basename, dirname } from 'node:path';
import type { JobSource } from '../../../../../shared/contract/job-views.ts';
import type { CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import { returnsFiles } from '../../../../../shared/domain/created-files.ts';
import { readableName } from '../../../../../shared/domain/file-name-encoding.ts';
import type { ContentHash } from '../../../../../shared/domain/ids.ts';
import { isLongJob } from '../../../../core/tasks/long-jobs.ts';
import type { JobUploads } from '../../../files/inputs/job-uploads.ts';
import { existingPartOf } from '../../../files/paths/existence.ts';
import { identityOf } from '../../../files/paths/folder-identity.ts';
import { mountPointOf } from '../../../files/paths/mount-points.ts';
import type { Destination } from '../../../files/results/placing/destination.ts';
import { linkedInputs } from '../../../files/results/placing/linked-inputs.ts';
import { missingDiskOf, recordDisks } from '../check/missing-disks.ts';
import { isApartFromInputs } from '../plan/planned-files.ts';
import type { SubmissionPlan } from '../plan/submission-plan.ts';
import type { ResultLookupDependencies } from '../record/recorded-results.ts';
import { holdsInputs, storePlan, sourcesOfInputs } from './store-plan.ts';
import { outsideFolderOf } from './outside-folder.ts';
import { emptyingOf, type EmptyingDependencies } from '../../../files/projects/emptied-workspaces.ts';
import { traitsOf } from '../../../../core/tasks/job-kinds.ts';
import { deliveryPolicyOf } from '../../../../formats/delivery-policy.ts';
import type { SubmissionRecord } from '../../../../formats/job-records.ts';
import type { InputStorage } from './input-storage.ts';
import { storeCopies, type StoreCopiesDependencies } from './store-copies.ts';
import { viewDetailsOf, type ViewDetailsDependencies } from './view-details.ts';

type StoreDependencies = Parameters<typeof storePlan>[1] &
  ResultLookupDependencies &
  ViewDetailsDependencies &
  StoreCopiesDependencies &
  EmptyingDependencies & { readonly jobUploads: JobUploads };

/** Jobs with this many tasks store short result lists in the submission record, not as a blob per task. */
const inlineResultListsTasksMin = 50;

/** Stores the job's input files and its submission record on disk. Returns the manifest's hash. */
export async function storeSubmission(
  peer: StoreDependencies,
  plan: SubmissionPlan,
  // These options are not part of the stored request: a later rerun decides for itself what to leave out.
  {
    isFollowed,
    isAwaited: _isAwaited,
    canAsk: _canAsk,
    isOnTerminal,
    newOnly = false,
    failedOf,
    ...submission
  }: CheckedSubmission,
  options: Omit<Parameters<typeof storePlan>[2], 'submitter'> & {
    readonly destination: Destination | undefined;
  },
): Promise<ContentHash> {
  const { resultsFolder: folder, mode, rules, selecting } = plan.job;
  const { workspace, reuse } = plan;
  const existing = await existingPartOf(folder, options.destination?.existing);
  const unpluggedMount = returnsFiles(plan.spec) ? await missingDiskOf(peer.ledger, folder) : undefined;
  const mount = unpluggedMount ?? options.destination?.mount ?? (await mountPointOf(folder));
  const followed = workspace?.emptying && (await emptyingOf(peer, workspace.emptying));
  const refreshesInputs = canRefreshInputs(plan, options.storage);
  const published = workspace && { ...workspace, details: { ...workspace.details, followed } };
  // A job that is followed ends with its command, so it never runs without this machine.
  const project = mode.sendsFolder && isFollowed !== true && plan.view?.ahead === undefined ? plan.shared : undefined;
  const { copies, uncopied } = (plan.view && (await storeCopies(peer, plan.view, options))) ?? {};
  const view = plan.view && { ...(await viewDetailsOf(peer, plan.view, project)), ahead: plan.view.ahead, copies };
  const {
    hash: manifest,
    sharedIn,
    sharedChunks,
  } = await storePlan({ ...plan, workspace: published }, peer, {
    ...options,
    submitter: peer.self,
    placedFiles: peer.ledger.files,
    refreshesInputs,
    view,
  });
  const sentFrom = await sourcesOfInputs(plan);
  const isSingle = submission.each.type === 'once' && plan.taskCount === 1;
  // All uploads have the same results folder, so an earlier result of the same name may be that of other files.
  // The runs of a schedule, which carries its answers, are for the same files.
  const keepsEarlierResults = peer.jobUploads.contains(submission.cwd) && submission.answers === undefined;
  const policy = deliveryPolicyOf(plan, {
    apply: rules.apply,
    overwrite: submission.overwrite === true,
    isApartFromInputs: await isApartFromInputs(plan),
    mergesSameEdits: submission.isSharded === true,
    holdsInputs: holdsInputs(plan),
    placesFailedResults: mode.placesFailedResults,
    keepsOriginals: submission.apply === false,
    isOnTerminal: isOnTerminal === true,
    isList: !isSingle,
    hasResultQueue: submission.resultsTo !== undefined,
    exceptions: {
      ...(keepsEarlierResults && { replacesEarlierResults: false }),
      ...submission.delivery,
      // Results that were too large to travel are too large to keep in every version.
      ...(workspace?.resultsStayed === true && { replacesEarlierResults: true }),
    },
  });
  const order = await peer.ledger.ordinals.next();
  await Promise.all([
    peer.submissions.write(manifest, {
      folder,
      policy,
      perTask: plan.isPerTask,
      named: true,
      taskFolders: reuse.taskFolders?.length === plan.taskCount ? [...reuse.taskFolders] : undefined,
      appended: plan.destinations.appended,
      linkedInputs: await linkedInputs(plan.job.folder.root, plan.job.submission.inputs, plan.shared),
      sentFrom,
      selection: refreshesInputs ? selectionOf(plan) : undefined,
      view: plan.view && { ...plan.view.scope, uncopied },
      identity: policy.apply && !policy.isApartFromInputs ? await identityOf(folder) : undefined,
      outsideFolder: await outsideFolderOf(plan, selecting.roots ?? []),
      uncompared: workspace?.uncompared?.slice(),
      superseded: reuse.superseded?.length ? reuse.superseded.map(([task, texts]) => [task, texts]) : undefined,
      unseen: plan.unseen?.slice(),
      dependencies: workspace?.dependencies?.length ? [...workspace.dependencies] : undefined,
      workflowStartedAt: submission.workflow?.startedAt,
      submittedAt: peer.clock.wall(),
      order,
      // In both cases, the results of the tasks that were left out count as this job's.
      newOnly: newOnly || failedOf !== undefined,
      isSingle,
      umask: submission.umask,
      loginNames: submission.surroundings?.loginNames,
      stayedVariables: submission.surroundings?.stayedVariables,
      resultsTo: submission.resultsTo,
      sharedIn,
      sharedChunks: sharedChunks?.slice(),
      splits: plan.splits,
      source: jobSourceOf(plan, submission, peer.jobUploads),
      expectSmaller: submission.expectSmaller,
      existing,
      mount,
      listsResults: isLongJob(plan),
      listsFew: plan.taskCount >= inlineResultListsTasksMin,
    }),
    recordDisks(peer.ledger, submission),
    peer.submissions.writeRequest(manifest, { ...submission, reused: reuse.reused }),
  ]);
  return manifest;
}

/**
 * Whether a job's tasks get their files as they are when they have its lock. A service keeps the version that it was started with.
 * Pieces, and files that are read in place or that a program's planner has arranged, must be of one version for all tasks.
 */
const canRefreshInputs = ({ spec, job, splits }: SubmissionPlan, storage: InputStorage | undefined): boolean =>
  spec.lock !== null &&
  !traitsOf(spec).isService &&
  job.rules.mapsPaths &&
  splits === undefined &&
  storage?.taskFiles !== 'in-place';

const selectionOf = ({ scope, job: { upstream } }: SubmissionPlan): SubmissionRecord['selection'] => ({
  scope,
  gathered: upstream.flatMap(({ job, isGathered }) => (isGathered ? (job ?? []) : [])),
  followed: upstream.flatMap(({ job, isGathered }) => (isGathered ? [] : (job ?? []))),
});

/** Describes the inputs of a per-file job for the list of jobs. Undefined for other jobs. */
function jobSourceOf(
  { items, splits = [] }: SubmissionPlan,
  { cwd, name, recipe }: CheckedSubmission,
  uploads: JobUploads,
): JobSource | undefined {
  const [first] = items;
  if (!first?.file || first.more !== undefined) return undefined;
  // The folder of an upload has a random name.
  const isUploadRoot = uploads.contains(cwd) && !uploads.contains(dirname(cwd));
  return {
    folder: isUploadRoot ? '' : readableName(basename(cwd)),
    firstFile: readableName(basename(first.file.path)),
    fileCount: splits.reduce((files, { count }) => files - (count - 1), items.length),
    recipe: name === recipe?.name || name === recipe?.title ? recipe?.title : undefined,
  };
}
