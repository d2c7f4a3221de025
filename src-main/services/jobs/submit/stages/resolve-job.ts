/** The first stage of planning: checks a submission, looks up what it refers to, and decides how its files travel. */
import { createHash } from 'node:crypto';
import { join, resolve } from 'node:path';
import type { ResolvedSubmission } from '../../../../../shared/contract/submission.ts';
import { FailureError, usageError } from '../../../../../shared/domain/failure.ts';
import { fileModeOf } from '../../../../../shared/domain/file-modes.ts';
import type { JobSpec } from '../../../../../shared/domain/task.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { resolveMember } from '../../../common/name-resolution.ts';
import { refuseTogether } from '../../../common/refuse-together.ts';
import { gitRulesFor } from '../../../files/inputs/git-rules.ts';
import { downloadsFolder } from '../../../files/paths/downloads-folder.ts';
import { listShippedRecipes } from '../../../job-files/saved-jobs.ts';
import { checkWebhook } from '../../hooks/job-hooks.ts';
import { buildCommandTemplate } from '../parse/command-template.ts';
import { hasList, literalTemplate } from '../parse/literal-template.ts';
import { expandResultsPlaceholder } from '../parse/results-placeholder.ts';
import { readTable } from '../parse/table-parser.ts';
import { expandOnAll, type EachMachineDependencies } from '../plan/each-machine.ts';
import { withLongRunningOptions } from '../plan/long-running.ts';
import { planPackages, setupWith } from '../plan/package-plan.ts';
import { plannerOf, type ProgramPlanningDependencies } from '../plan/program-planning.ts';
import { checkSplit } from '../plan/split-files.ts';
import type { ResolvedJob } from '../plan/submission-plan.ts';
import type { ResultLookupDependencies } from '../record/recorded-results.ts';
import { gatheredFiles, withoutSharedLogs } from '../reuse/gather-results.ts';
import { findUpstreamSteps } from '../record/upstream-steps.ts';
import type { ClaimedMessages } from '../select/claimed-messages.ts';
import { handedFiles } from '../select/handed-files.ts';
import { fileRulesOf } from '../resolve/file-rules.ts';
import { fromWorkdir, inWorkdir, jobFolderOf, type JobFolder } from '../resolve/job-folder.ts';
import { specOf } from '../resolve/job-spec.ts';
import { mayHaveEffects } from '../resolve/side-effects.ts';
import { checkResultsFolder } from '../../../files/results/placing/results-folder-errors.ts';
import { findRoots } from '../guess/find-roots.ts';

export interface ResolveDependencies
  extends ResultLookupDependencies, EachMachineDependencies, ProgramPlanningDependencies {}

/** Throws a FailureError that names what is wrong. */
export async function resolveJob(
  peer: ResolveDependencies,
  asked: ResolvedSubmission,
  messages: ClaimedMessages | null,
): Promise<ResolvedJob> {
  const implied = await peer.jobUploads.resolveSubmission(withImpliedOptions(withLongRunningOptions(asked)));
  checkSplit(implied);
  checkWebhook(implied);
  const folder = jobFolderOf(implied);
  const { upstream, gathered, argv } = await gatherResults(peer, implied, folder);
  const submission = expandOnAll(peer, { ...implied, argv });
  const isRecipe = await isShippedRecipe(peer, submission);
  const rules = fileRulesOf(submission, isRecipe);

  const { each, matrix, split, noCopy, exclude } = submission;
  const table = each.type === 'rows' ? readTable(each.text, each.header) : null;
  const template = hasList(implied) ? buildCommandTemplate(submission, table) : literalTemplate(submission);
  const packages = await planPackages(peer.store.statReader, submission, folder);
  const setup = setupWith(packages, submission.setup);
  const workspace = workspaceOf(submission, setup);
  const mode = fileModeOf(workspace, { isProjectList: each.type !== 'once' || matrix !== undefined });
  if (mode.sendsFolder) refuseTogether('--project', { '--split': split !== undefined, '--no-copy': noCopy === true });

  const returnsChanges = mode.addsOutputsToChanges || (rules.createdFiles && submission.outputs.length === 0);
  if (submission.public === true) refuseTogether('--public', { '--private': submission.private === true });
  const spec = specOf(submission, template, (name) => resolveMember(peer.membership, name), messages?.claimed ?? null);
  const requestedSpec = {
    ...spec,
    ...workspace,
    ...(submission.public !== true && { restricted: true }),
    ...(setup !== undefined && { setup }),
    ...(returnsChanges && submission.noOutput !== true && { createdFiles: true }),
    ...(mayHaveEffects(submission, spec, isRecipe) && { mayHaveEffects: true }),
  };
  return {
    asked,
    submission,
    mode,
    rules,
    folder,
    resultsFolder: await resultsFolderOf(submission, requestedSpec),
    selecting: {
      statReader: peer.store.statReader,
      cwd: folder.root,
      roots: rules.mapsPaths ? await findRoots(submission) : undefined,
      ignoresAbsolutePaths: each.type === 'machines',
      exclude,
      gitignore: await gitRulesFor(peer.runTool, submission),
    },
    template,
    table,
    messages,
    upstream,
    gathered,
    packages,
    requestedSpec,
  };
}

/** The file of `--stdout` is the last output, and `each-result` makes one task per file. Throws `bad-input`. */
function withImpliedOptions(submission: ResolvedSubmission): ResolvedSubmission {
  const { stdoutTo, eachResult, workflow, each, noOutput } = submission;
  const outputs = stdoutTo === undefined ? submission.outputs : [...submission.outputs, stdoutTo];
  if (noOutput === true && outputs.length > 0) throw usageError(msg('submit.outputConflict'), msg('submit.omitOne'));
  if (eachResult !== undefined && workflow?.each === undefined)
    throw usageError(msg('submit.eachResultNeedsSteps'), msg('jobFile.seeSubmitHelp'));
  return { ...submission, outputs, each: eachResult === undefined ? each : { type: 'files', globs: ['*'] } };
}

/** Finds the earlier jobs and the results that this one gets from them, and puts their names in place of `{results}`. */
async function gatherResults(
  peer: ResultLookupDependencies,
  submission: ResolvedSubmission,
  folder: JobFolder,
): Promise<Pick<ResolvedJob, 'upstream' | 'gathered'> & Pick<ResolvedSubmission, 'argv'>> {
  const upstream = await findUpstreamSteps(peer, submission);
  const results = [...(await gatheredFiles(peer, upstream)), ...handedFiles(submission.workflow?.gathered)];
  if (results.length === 0) return { upstream, gathered: [], argv: submission.argv };
  const gathered = results.map((file) => ({ ...file, path: inWorkdir(folder, file.path) }));
  const listed = await withoutSharedLogs(peer, upstream, gathered);
  const asNamed = listed.map((file) => ({ ...file, path: fromWorkdir(folder, file.path) }));
  return { upstream, gathered, argv: expandResultsPlaceholder(submission, asNamed) };
}

/** A job for a program that plans its own tasks counts as one, since that program finds the inputs. */
async function isShippedRecipe(peer: ResolveDependencies, submission: ResolvedSubmission): Promise<boolean> {
  const { recipe } = submission;
  if (plannerOf(peer, submission) !== undefined) return true;
  return recipe !== undefined && (await listShippedRecipes()).some(({ name }) => name === recipe.name);
}

/**
 * A project has one workspace. Other jobs from the same folder get one per set-up command: they send only a few files, so in the
 * project's workspace they would make the worker delete the rest.
 */
function workspaceOf(
  { cwd, project }: ResolvedSubmission,
  setup: string | undefined,
): Pick<JobSpec, 'workspace' | 'workdir'> {
  const idFor = (key: string): string => createHash('sha256').update(`${cwd}\0${key}`).digest('hex').slice(0, 16);
  if (project !== undefined) return { workspace: idFor(''), workdir: project.workdir };
  return setup === undefined ? {} : { workspace: idFor(setup) };
}

/** Throws a FailureError if the user wants results in a folder that cannot be written. */
async function resultsFolderOf({ cwd, outputFolder }: ResolvedSubmission, spec: JobSpec): Promise<string> {
  const folder = resolve(cwd, outputFolder ?? '.');
  const namesResults = spec.outputs.length > 0;
  const failure = namesResults || spec.createdFiles === true ? await checkResultsFolder(folder) : null;
  if (failure === null) return folder;
  if (namesResults || outputFolder !== undefined) throw new FailureError(failure);
  // Most commands create no file, so a read-only current folder is no reason to refuse one.
  return join(await downloadsFolder(), 'Skein');
}
