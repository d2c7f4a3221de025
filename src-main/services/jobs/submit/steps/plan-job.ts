/**
 * The first step of a submission, which previews and dry runs share: builds the job's plan. `planFor` lists the phases,
 * and the comment of each phase says why it comes where it does.
 */
import { projectOf, type CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import { byteAmount } from '../../../../../shared/domain/byte-sizes.ts';
import { usageError } from '../../../../../shared/domain/failure.ts';
import { readableName } from '../../../../../shared/domain/file-name-encoding.ts';
import { formatNameList } from '../../../../../shared/domain/format-name-list.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { traitsOf } from '../../../../core/tasks/job-kinds.ts';
import { resolveMember } from '../../../common/name-resolution.ts';
import { readPackageRequest, type PackageRequest } from '../../../environments/package-request.ts';
import { gitRulesFor } from '../../../files/inputs/git-rules.ts';
import type { UserFiles } from '../../../../ports/user-files.ts';
import { checkWebhook } from '../../hooks/job-hooks.ts';
import { blameMissingDisk } from '../check/missing-disks.ts';
import { withSecretWarnings } from '../check/secret-warnings.ts';
import { findUnseenFiles } from '../check/unseen-files.ts';
import { expandResultsPlaceholder } from '../parse/results-placeholder.ts';
import { inBatches } from '../plan/batches.ts';
import { withCreatedFiles } from '../plan/created-files.ts';
import { expandOnAll, forEachMachine, realignMachines, type EachMachineDependencies } from '../plan/each-machine.ts';
import { planFirstTaskOnly } from '../plan/first-task-only.ts';
import { withLongRunningOptions } from '../plan/long-running.ts';
import { withPackages } from '../plan/package-plan.ts';
import { filesOfPlan } from '../plan/planned-files.ts';
import {
  plannerOf,
  withProgramPlan,
  type HelperJobs,
  type ProgramPlanningDependencies,
} from '../plan/program-planning.ts';
import { checkSplit } from '../plan/split-files.ts';
import { planSubmission, type SubmissionPlan } from '../plan/submission-plan.ts';
import { needsFolderPerTask } from '../plan/task-values.ts';
import { withWorkspace, type WorkspacePlanDependencies } from '../plan/workspace-plan.ts';
import { withCurrentInputs } from '../reuse/current-inputs.ts';
import { withoutEarlierResults } from '../reuse/exclude-earlier-results.ts';
import { gatheredFiles, withoutSharedLogs } from '../reuse/gather-results.ts';
import { withJobDependencies } from '../reuse/job-dependencies.ts';
import { withProjectList } from '../reuse/project-list.ts';
import { skipUpToDateTasks, type UpToDateDependencies } from '../reuse/skip-up-to-date.ts';
import { withStableNames } from '../reuse/stable-names.ts';
import { findUpstreamSteps } from '../reuse/upstream-steps.ts';
import type { ClaimedMessages } from '../select/claimed-messages.ts';
import { findEarlierResults } from '../select/earlier-results.ts';
import { handedFiles } from '../select/handed-files.ts';
import { fromWorkdir, inWorkdir, withProjectRoot } from '../select/project-files.ts';
import { scopeOfPlan, withoutSecrets } from './ask-questions.ts';
import { withComposedNames } from '../plan/composed-plan.ts';
import { fileRulesOf } from '../resolve/file-rules.ts';

export interface SubmissionPlanDependencies
  extends UpToDateDependencies, EachMachineDependencies, WorkspacePlanDependencies, ProgramPlanningDependencies {}

/** A submission with its implied options filled in, and with the jobs and packages that it refers to. */
interface ResolvedSubmission {
  readonly submission: CheckedSubmission;
  readonly upstream: Awaited<ReturnType<typeof findUpstreamSteps>>;
  /** The results of earlier jobs that this one gets. */
  readonly gathered: Awaited<ReturnType<typeof gatheredFiles>>;
  readonly packages: PackageRequest | null;
}

/** Builds the complete plan of a submission. Nothing is stored. Throws a FailureError. */
export async function planJob(
  peer: SubmissionPlanDependencies,
  original: CheckedSubmission,
  messages: ClaimedMessages | null,
  helperJobs?: HelperJobs,
): Promise<SubmissionPlan> {
  const resolved = await resolveSubmission(peer, original);
  const listed = await selectFiles(peer, resolved, messages);
  if (!original.project && (await scopeOfPlan(peer, resolved.submission, listed)) === 'folder')
    return planJob(peer, { ...original, project: true }, messages, helperJobs);
  const selected = withComposedNames(await withoutSecrets(peer, resolved.submission, listed));
  const settled = await settleInputs(peer, resolved, selected);
  const expanded = await withFolderRemarks(peer, resolved, await expandTasks(peer, resolved, settled, helperJobs));
  const wanted = await leaveOutTasks(peer, resolved, expanded);
  const plan = await finishPlan(peer, resolved, wanted);
  return withPlacementHints(peer, resolved, plan);
}

async function resolveSubmission(
  peer: SubmissionPlanDependencies,
  original: CheckedSubmission,
): Promise<ResolvedSubmission> {
  const local = await peer.jobUploads.resolveSubmission(
    withImpliedOptions(withLongRunningOptions(await withProjectRoot(original))),
  );
  const project = projectOf(local)?.isFiltered === true ? projectOf(local) : undefined;
  checkSplit(local);
  checkWebhook(local);

  const upstream = await findUpstreamSteps(peer, local);
  const gathered = [...(await gatheredFiles(peer, upstream)), ...handedFiles(local.workflow?.gathered)].map((file) =>
    project ? { ...file, path: inWorkdir(project, file.path) } : file,
  );
  const results = (await withoutSharedLogs(peer, upstream, gathered)).map((file) =>
    project ? { ...file, path: fromWorkdir(project, file.path) } : file,
  );
  const argv = gathered.length === 0 ? local.argv : expandResultsPlaceholder(local, results);
  const submission = expandOnAll(peer, { ...local, argv });
  const packages = await readPackageRequest(submission.with ?? [], original.cwd);
  return { submission, upstream, gathered, packages };
}

/** Makes one task for each element, and selects the input files as they are on this disk. */
async function selectFiles(
  peer: SubmissionPlanDependencies,
  { submission, gathered, packages }: ResolvedSubmission,
  claimedMessages: ClaimedMessages | null,
): Promise<SubmissionPlan> {
  const inputs = plannerOf(peer, submission)?.inputsOf?.(submission) ?? submission.inputs;
  const listed = await planSubmission(
    { ...submission, inputs },
    peer.store.statReader,
    (text) => resolveMember(peer.membership, text),
    {
      claimedMessages,
      gathered,
      gitignore: await gitRulesFor(peer.runTool, submission),
      findResults: (files) => findEarlierResults(peer, files, submission),
      placeholders: peer.programs.placeholders,
    },
  ).catch((error: unknown) => blameMissingDisk(peer.ledger, submission, error));
  // Packages come first: pip adds a set-up and its files, which decide about the workspace.
  const plan = packages === null ? listed : await withPackages(peer.store, listed, submission, packages);
  return withWorkspace(peer, await withCreatedFiles(plan, submission), submission);
}

/**
 * Puts the results of earlier steps among the inputs, and leaves out this command's own earlier results. The `{unique}`
 * names come last, because they depend on which files remain.
 */
async function settleInputs(
  peer: SubmissionPlanDependencies,
  resolved: ResolvedSubmission,
  plan: SubmissionPlan,
): Promise<SubmissionPlan> {
  const { submission } = resolved;
  const current = await withoutEarlierResults(peer, await withCurrentInputs(peer, submission, plan, resolved));
  const originals = await withProjectList(peer, current, resolved.upstream);
  return (submission.batch ?? 1) > 1 ? originals : withStableNames(peer, originals);
}

/**
 * Turns one task into several, by a program's planner or per machine. A planner reads the inputs, so those must be
 * final.
 */
async function expandTasks(
  peer: SubmissionPlanDependencies,
  { submission }: ResolvedSubmission,
  plan: SubmissionPlan,
  helperJobs: HelperJobs | undefined,
): Promise<SubmissionPlan> {
  return forEachMachine(peer, submission, await withProgramPlan(peer, plan, submission, helperJobs));
}

/** For a project, tells the user which folder is sent. For any other job, finds the files that are not sent. */
async function withFolderRemarks(
  { jobUploads }: SubmissionPlanDependencies,
  { submission }: ResolvedSubmission,
  plan: SubmissionPlan,
): Promise<SubmissionPlan> {
  if (projectOf(submission)?.isFiltered !== true)
    return jobUploads.contains(submission.cwd) ? plan : { ...plan, unseen: await findUnseenFiles(plan, submission) };
  const count = new Set(filesOfPlan(plan).map(({ path }) => path)).size;
  const sending = msg('submit.sendingFolder', {
    folder: readableName(submission.cwd),
    count,
    size: byteAmount(plan.inputBytes),
  });
  return { ...plan, remarks: [sending, ...plan.remarks] };
}

/**
 * Applies `newOnly` and `firstOnly`. This needs all tasks with all their files, to tell which are up to date and to lay
 * out the results as for the whole job.
 */
async function leaveOutTasks(
  peer: SubmissionPlanDependencies,
  { submission }: ResolvedSubmission,
  plan: SubmissionPlan,
): Promise<SubmissionPlan> {
  const outdated =
    submission.newOnly === true
      ? realignMachines(await skipUpToDateTasks(peer, { ...plan, isPerTask: needsFolderPerTask(plan) }))
      : plan;
  return submission.firstOnly === true ? planFirstTaskOnly(peer, outdated) : outdated;
}

/**
 * Forms batches and adds warnings. This comes late, so that it covers only the tasks and files that are really sent.
 */
async function finishPlan(
  peer: SubmissionPlanDependencies,
  { submission }: ResolvedSubmission,
  plan: SubmissionPlan,
): Promise<SubmissionPlan> {
  const batched = withJobDependencies(peer, submission, inBatches(plan, submission));
  return withDatabaseWarning(await withSecretWarnings(batched, submission), peer.store.userFiles);
}

/** Adds optional hints for the scheduler. */
function withPlacementHints(
  peer: SubmissionPlanDependencies,
  { submission }: ResolvedSubmission,
  plan: SubmissionPlan,
): SubmissionPlan {
  const assumedBytes = peer.programs.assumedPeakBytes(submission.uses ?? []);
  const hints = {
    ...(submission.repeatable === true && { repeatable: true }),
    ...(assumedBytes > 0 && { assumedBytes }),
  };
  return withRaceIfPossible({ ...plan, spec: { ...plan.spec, ...hints } });
}

/**
 * Fills in the options that others imply: the file of `--stdout` is the last output, `--apply` returns the files that
 * tasks create, and `each-result` makes one task per file. Throws `bad-input`.
 */
function withImpliedOptions(submission: CheckedSubmission): CheckedSubmission {
  const { stdoutTo, outputs, eachResult, workflow, each } = submission;
  const { namedFiles, createdFiles, apply } = fileRulesOf(submission);
  if (eachResult !== undefined && workflow?.each === undefined)
    throw usageError(msg('submit.eachResultNeedsSteps'), msg('jobFile.seeSubmitHelp'));
  return {
    ...submission,
    namedFiles,
    createdFiles,
    apply,
    outputs: stdoutTo === undefined ? outputs : [...outputs, stdoutTo],
    each: eachResult === undefined ? each : { type: 'files', globs: ['*'] },
  };
}

/** Warns of databases whose copy may lack their latest changes. Only the usual names are looked at, since each costs system calls. */
async function withDatabaseWarning(plan: SubmissionPlan, files: UserFiles): Promise<SubmissionPlan> {
  const databases = [...filesOfPlan(plan)].filter(({ path }) => /\.(db|sqlite)3?$/i.test(path));
  const areOpen = await files.areOpenDatabases(databases.map(({ absolute }) => absolute));
  const open = databases.filter((_, index) => areOpen[index]).map(({ path }) => path);
  if (open.length === 0) return plan;
  const warning = msg('submit.databaseOpen', { names: formatNameList([...new Set(open)]) });
  return { ...plan, remarks: [warning, ...plan.remarks] };
}

/** Turns `--race` off, with a remark, where it cannot apply. Refusing would break recipes, which have it by default. */
function withRaceIfPossible(plan: SubmissionPlan): SubmissionPlan {
  const { race, ...spec } = plan.spec;
  const option = traitsOf(plan.spec).whyNoRace;
  if (race !== true || option === null) return plan;
  return { ...plan, spec, remarks: [...plan.remarks, msg('placement.raceOff', { option })] };
}
