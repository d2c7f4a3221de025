/** The second stage of planning: lists the job's elements, and selects the files that travel. */
import { failureError } from '../../../../../shared/domain/failure.ts';
import { blameMissingDisk } from '../check/missing-disks.ts';
import { refuseHomePaths } from '../check/home-paths.ts';
import { refusePathsAbove } from '../check/paths-above.ts';
import { commandMistakes } from '../mistakes/command-mistakes.ts';
import { refuseMistakes } from '../mistakes/mistake.ts';
import { rowMistakes, splitMistakes } from '../mistakes/table-mistakes.ts';
import { selectCurrentVersions } from '../reuse/current-inputs.ts';
import { leaveOutOwnResults } from '../reuse/exclude-earlier-results.ts';
import { limitSharedFiles } from '../reuse/project-list.ts';
import { stabilizeUniqueNames } from '../reuse/stable-names.ts';
import { listElements, type ElementDependencies, type Elements } from '../plan/list-elements.ts';
import { readNamedFolders, selectRequestedInputs, type RequestedInputs } from '../plan/requested-inputs.ts';
import { composeNames } from '../plan/composed-names.ts';
import { specWithPackages } from '../plan/package-plan.ts';
import { plannerOf, type ProgramPlanningDependencies } from '../plan/program-planning.ts';
import { because, type SharedInput, type InputSet, type OtherPlan, type ResolvedJob } from '../plan/submission-plan.ts';
import { taskPlaceholderValues } from '../plan/task-values.ts';
import { planWorkspace, type WorkspacePlanDependencies } from '../plan/workspace-plan.ts';
import { leaveOutSecrets, scopeOfJob } from '../plan/ask-questions.ts';
import { selectInputs } from '../select/input-files.ts';
import { OpenQuestionError } from '../questions/answers.ts';
import type { Scope } from '../questions/folder-question.ts';
import { isDelivered } from '../questions/delivered-files.ts';
import { filesOfPlan } from '../plan/planned-files.ts';
import { realFolder } from '../../../files/paths/real-path.ts';

export type InputSetDependencies = ElementDependencies & WorkspacePlanDependencies & ProgramPlanningDependencies;

/** Returns only the scope if the job must be planned as a project, or for views. Throws a FailureError. */
export async function selectInputSet(peer: InputSetDependencies, job: ResolvedJob): Promise<InputSet | OtherPlan> {
  const onDisk = await selectFromDisk(peer, job).catch((error: unknown) =>
    blameMissingDisk(peer.ledger, job.submission, error),
  );
  if (typeof onDisk === 'string') return onDisk;
  const limited = await narrow(peer, onDisk);
  // The `{unique}` names depend on which files remain.
  return { ...limited, items: await stabilizeUniqueNames(peer, limited) };
}

/** Selects the files for some of a job's elements again, within the scope that the job was submitted with. Throws a FailureError. */
export async function selectInputsAgain(
  peer: InputSetDependencies,
  job: ResolvedJob,
  items: Elements['items'],
  scope: InputSet['scope'],
): Promise<InputSet> {
  const elements = { items, long: undefined, remarks: [] };
  const named = await selectRequestedInputs(job, job.submission.inputs, elements);
  const hadEveryFile = scope === 'complete' && job.submission.each.type !== 'files';
  const shared = hadEveryFile ? [...named.shared, ...(await newResultsIn(peer, job, named))] : named.shared;
  return narrow(peer, await completeInputs(peer, job, { ...named, shared }, { elements, scope }));
}

/** The files that jobs have created in a folder which held nothing but the named files. */
async function newResultsIn(
  peer: InputSetDependencies,
  { selecting, folder }: ResolvedJob,
  named: RequestedInputs,
): Promise<readonly SharedInput[]> {
  const sent = new Set(filesOfPlan(named).map(({ path }) => path));
  const { entries } = await selectInputs(['.'], 'shared', selecting);
  const others = entries.filter(({ type, path }) => type === 'file' && !sent.has(path));
  const paths = others.map(({ path }) => path);
  const areResults = await isDelivered(peer, await realFolder(folder.root), paths);
  return because(
    'folder',
    others.filter((_, index) => areResults[index]),
  );
}

/** Leaves out the secrets, and the versions of files that are not meant for this run. */
async function narrow(peer: InputSetDependencies, onDisk: InputSet): Promise<InputSet> {
  const { job } = onDisk;
  const current = await selectCurrentVersions(peer, composeNames(await leaveOutSecrets(peer, onDisk)));
  const wanted = job.rules.sendsOwnResults ? current : await leaveOutOwnResults(peer, current);
  return job.mode.sharesTaskFiles ? limitSharedFiles(peer, wanted) : wanted;
}

/** The files as they lie in the folder, whichever job has made them. */
async function selectFromDisk(peer: InputSetDependencies, job: ResolvedJob): Promise<InputSet | OtherPlan> {
  const { submission, isOnDemand = false } = job;
  // These come first, because a schedule is checked when its files may not exist yet.
  const tolerated = refuseMistakes(submission, [
    ...commandMistakes(job, peer.programs.placeholders),
    ...rowMistakes(job),
  ]);
  const elements = await listElements(peer, job);
  const toleratedInFiles = refuseMistakes(submission, await splitMistakes(job, elements.items));
  if (!isOnDemand) await refuseHomePaths(job, elements.items, peer.self);
  const patterns = plannerOf(peer, submission)?.inputsOf?.(submission) ?? submission.inputs;
  const named = await selectRequestedInputs(job, patterns, elements);
  const sendsNamedFiles = job.mode.findsFilesInCommand && job.rules.namedFiles;
  const scope = sendsNamedFiles && !isOnDemand ? await decideScope(peer, job, named) : 'named';
  if (scope === 'project' || scope === 'on-demand') return scope;
  if (!isOnDemand) await refusePathsAbove(job, elements.items);
  const warnings = [...tolerated, ...toleratedInFiles];
  return completeInputs(peer, job, named, { elements, scope, warnings });
}

/** Refuses a command that names a path above the project instead of asking, since no answer would help it. */
const decideScope = (peer: InputSetDependencies, job: ResolvedJob, named: RequestedInputs): Promise<Scope> =>
  scopeOfJob(peer, job, named).catch(async (error: unknown) => {
    if (error instanceof OpenQuestionError) await refusePathsAbove(job, named.items, error.question.folder);
    throw error;
  });

/** What has been found out about a job before its inputs are complete. */
interface Findings extends Pick<InputSet, 'scope'> {
  readonly elements: Elements;
  readonly warnings?: InputSet['remarks'];
}

/** Adds to the named files what the scope, or the job's workspace, sends with them. */
async function completeInputs(
  peer: InputSetDependencies,
  job: ResolvedJob,
  named: RequestedInputs,
  { elements, scope, warnings = [] }: Findings,
): Promise<InputSet> {
  const { submission, selecting, table, packages } = job;
  const requested = scope === 'assumed' ? named : await readNamedFolders(job, named);
  const isUnasked = scope !== 'named' && !job.rules.declaresInputs;
  // A set-up may create such a path, as it does `.venv/bin/python`.
  if (isUnasked && named.unreachable !== undefined && submission.setup === undefined)
    throw failureError('bad-input', named.unreachable);
  const [firstTask = { index: 0 }] = taskPlaceholderValues({ ...elements, items: elements.items.slice(0, 1) });
  const spec = specWithPackages(job.requestedSpec, packages, firstTask);
  const kept = job.mode.keepsWorkspace ? await planWorkspace(peer, job, spec, requested) : undefined;
  return {
    stage: 'inputs',
    job,
    spec: { ...spec, outputs: [...spec.outputs, ...(kept?.addedOutputs ?? [])] },
    shared: kept?.shared ?? requested.shared,
    items: requested.items,
    long: elements.long,
    scope,
    destinations: requested.destinations,
    workspace: kept?.workspace,
    remarks: [
      ...(packages?.remarks ?? []),
      ...(selecting.gitignore?.warnings ?? []),
      ...warnings,
      ...(table?.remarks ?? []),
      ...requested.remarks,
      ...elements.remarks,
      ...(kept?.remarks ?? []),
    ],
  };
}
