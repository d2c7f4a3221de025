/**
 * Completes what a client has submitted. `run`, `submit`, `here`, the window and the libraries all pass through here, and differ
 * only in the fields that they set.
 */
import { isAbsolute, resolve } from 'node:path';
import type { CheckedSubmission, Project, ResolvedSubmission } from '../../../../../shared/contract/submission.ts';
import { failureError, usageError } from '../../../../../shared/domain/failure.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { collectsFiles } from '../../../files/paths/wide-folders.ts';
import { refuseTogether } from '../../../common/refuse-together.ts';
import { withListFileRead } from '../../../job-files/read-task-list.ts';
import { checkFirstOnly } from '../plan/first-task-only.ts';
import type { ResultLookupDependencies } from '../record/recorded-results.ts';
import { withCurrentList } from '../reuse/current-inputs.ts';
import { containsHome } from '../../../files/paths/contains-home.ts';
import { findProjectRoot, projectRootOf, refuseHome } from '../select/project-files.ts';
import { infersInputs } from '../resolve/file-rules.ts';
import { readProjectDefaults, withDefaults, type ProjectDefaults } from '../resolve/project-defaults.ts';
import { rebased } from '../resolve/project-paths.ts';

/** Resolving its own result changes nothing, so that can be stored and submitted again. Throws a FailureError. */
export async function resolveSubmission(
  peer: ResultLookupDependencies,
  given: CheckedSubmission,
): Promise<ResolvedSubmission> {
  if (!isAbsolute(given.cwd)) throw failureError('bad-input', msg('jobFile.folderNotAbsolute', { folder: given.cwd }));
  const submission = await locateSubmission(
    await withListFileRead(await withCurrentList(peer, withStdinLocated(given))),
  );

  if (submission.argv.length === 0) throw usageError(msg('submit.noCommand'), msg('submit.giveCommand'));
  checkAssignOption(submission);
  checkFirstOnly(submission);
  if (submission.failedOf !== undefined)
    refuseTogether('--failed', {
      '--new-only': submission.newOnly === true,
      '--each-message': submission.each.type === 'messages',
    });
  return submission;
}

/** The part of `resolveSubmission` that needs no results of earlier jobs. Throws a FailureError. */
export async function locateSubmission(given: CheckedSubmission): Promise<ResolvedSubmission> {
  const defaults = await defaultsFor(given);
  return inShards(await inProject(decideScope(given, defaults), defaults));
}

/** Like a submission's other paths, that of its standard input starts at `cwd`. */
function withStdinLocated(submission: CheckedSubmission): CheckedSubmission {
  const { cwd, stdin } = submission;
  return stdin?.type === 'file' ? { ...submission, stdin: { ...stdin, path: resolve(cwd, stdin.path) } } : submission;
}

async function defaultsFor(submission: CheckedSubmission): Promise<ProjectDefaults | null> {
  if (!infersInputs(submission) || (await containsHome(submission.cwd))) return null;
  return readProjectDefaults(await projectRootOf(submission));
}

/** Decides whether the job sends its whole folder, or only the files that are named. */
function decideScope(submission: CheckedSubmission, defaults: ProjectDefaults | null): CheckedSubmission {
  const { project, onlyNamed, recipe, uses, split, isPiece, noCopy } = submission;
  const isDecided = [project, onlyNamed, recipe, uses, split, isPiece, noCopy].some((field) => field !== undefined);
  return isDecided ? submission : { ...submission, ...defaults?.scope };
}

/** Turns `project: true` into the object that it stands for, and adds the project's defaults. */
async function inProject(
  { project = false, fresh, isProjectImplied, ...given }: CheckedSubmission,
  defaults: ProjectDefaults | null,
): Promise<ResolvedSubmission> {
  if (project === false) return given;
  await refuseHome(given.cwd);
  const located = project === true ? await locateProject(given) : { submission: given, project };
  const { cwd: folder } = located.submission;
  if (isProjectImplied === true && (await collectsFiles(folder)))
    throw usageError(msg('submit.wideProject', { folder }), msg('submit.runInWideFolder'));
  return {
    ...withDefaults(located.submission, await defaults?.jobFor(given.argv)),
    project: { ...located.project, ...(fresh === true && { isFresh: true }) },
  };
}

async function locateProject(given: CheckedSubmission): Promise<{ submission: CheckedSubmission; project: Project }> {
  const { submission, workdir } = rebased(given, await findProjectRoot(resolve(given.cwd)));
  // A set-up runs where it was written: at the top if it is that of `skein.yaml`.
  return { submission, project: { workdir, setupDir: given.setup === undefined ? '.' : workdir } };
}

function inShards({ shards, ...submission }: ResolvedSubmission): ResolvedSubmission {
  if (shards === undefined) return submission;
  const { argv, env, each, policy = 'spread' } = submission;
  refuseTogether('--shards', { '--each-…': each.type !== 'once' });
  const withCount = (text: string): string => text.replace(/(?<![${])\{count\}/g, String(shards));
  return {
    ...submission,
    policy,
    isSharded: true,
    argv: argv.map(withCount),
    env: Object.fromEntries(Object.entries(env).map(([name, value]) => [name, withCount(value)])),
    each: { type: 'range', from: 1, to: shards, step: 1 },
  };
}

/** Throws `bad-input` for an `--assign balanced` job that uses a feature which needs consensus. */
function checkAssignOption(submission: CheckedSubmission): void {
  if (submission.assign !== 'balanced') return;
  const feature = featureThatNeedsConsensus(submission);
  if (feature !== null) throw usageError(msg('submit.balancedCannot', { what: feature }), msg('submit.omitBalanced'));
}

function featureThatNeedsConsensus({ lock, each, after = [] }: CheckedSubmission): Text | null {
  if (each.type === 'messages') return msg('submit.takeMessages');
  if (lock !== undefined) return msg('submit.takeLock');
  if (after.length > 0) return msg('submit.waitForJobs');
  return null;
}
