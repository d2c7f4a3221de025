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
import { listElements, type ElementDependencies } from '../plan/list-elements.ts';
import { readNamedFolders, selectRequestedInputs } from '../plan/requested-inputs.ts';
import { composeNames } from '../plan/composed-names.ts';
import { specWithPackages } from '../plan/package-plan.ts';
import { plannerOf, type ProgramPlanningDependencies } from '../plan/program-planning.ts';
import type { InputSet, ResolvedJob } from '../plan/submission-plan.ts';
import { taskPlaceholderValues } from '../plan/task-values.ts';
import { planWorkspace, type WorkspacePlanDependencies } from '../plan/workspace-plan.ts';
import { isGitUnanswered, leaveOutSecrets, scopeOfJob } from '../plan/ask-questions.ts';

export type InputSetDependencies = ElementDependencies & WorkspacePlanDependencies & ProgramPlanningDependencies;

/** Returns `whole-folder` if the user's answer is that the job must be planned as a project. Throws a FailureError. */
export async function selectInputSet(peer: InputSetDependencies, job: ResolvedJob): Promise<InputSet | 'whole-folder'> {
  const onDisk = await selectFromDisk(peer, job).catch((error: unknown) =>
    blameMissingDisk(peer.ledger, job.submission, error),
  );
  if (onDisk === 'whole-folder') return onDisk;
  const current = await selectCurrentVersions(peer, composeNames(await leaveOutSecrets(peer, onDisk)));
  const wanted = job.rules.sendsOwnResults ? current : await leaveOutOwnResults(peer, current);
  const limited = job.mode.sharesTaskFiles ? await limitSharedFiles(peer, wanted) : wanted;
  // The `{unique}` names depend on which files remain.
  return { ...limited, items: await stabilizeUniqueNames(peer, limited) };
}

/** The files as they lie in the folder, whichever job has made them. */
async function selectFromDisk(peer: InputSetDependencies, job: ResolvedJob): Promise<InputSet | 'whole-folder'> {
  const { submission, selecting, table, packages } = job;
  // These come first, because a schedule is checked when its files may not exist yet.
  const tolerated = refuseMistakes(submission, [
    ...commandMistakes(job, peer.programs.placeholders),
    ...rowMistakes(job),
  ]);
  const elements = await listElements(peer, job);
  const toleratedInFiles = refuseMistakes(submission, await splitMistakes(job, elements.items));
  const folderPaths = await refuseHomePaths(job, elements.items, peer.self);
  const patterns = plannerOf(peer, submission)?.inputsOf?.(submission) ?? submission.inputs;
  const named = await selectRequestedInputs(job, patterns, elements);
  const scope = job.mode.findsFilesInCommand ? await scopeOfJob(peer, job, named) : 'named';
  if (scope === 'folder') return 'whole-folder';
  await refusePathsAbove(job, elements.items);

  // If nobody was asked, the command only prints or creates the folders that it names.
  const requested = scope === 'assumed' ? named : await readNamedFolders(job, named);
  const isAssumed = scope !== 'named' && job.rules.isStrict && !job.rules.declaresInputs;
  // A set-up may create such a path, as it does `.venv/bin/python`.
  if (isAssumed && named.unreachable !== undefined && submission.setup === undefined)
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
    destinations: requested.destinations,
    workspace: kept?.workspace,
    folderPaths,
    watchFor: {
      listings: isAssumed,
      unsentFolders: scope === 'declared' && job.rules.isStrict,
      git: isAssumed ? await isGitUnanswered(peer, job) : kept?.lacksGit === true,
    },
    remarks: [
      ...(packages?.remarks ?? []),
      ...(selecting.gitignore?.warnings ?? []),
      ...tolerated,
      ...toleratedInFiles,
      ...(table?.remarks ?? []),
      ...requested.remarks,
      ...elements.remarks,
      ...(kept?.remarks ?? []),
    ],
  };
}
