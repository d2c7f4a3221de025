/**
 * The planning step for jobs that run in a workspace, which is a folder that a worker keeps between jobs. Projects use
 * one, and so do jobs with `--setup`. This adds the project's files, and the key that tells when the set-up must run
 * again.
 */
import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { type CheckedSubmission, type Project, projectOf } from '../../../../../shared/contract/submission.ts';
import { flagsFor, formatNameList } from '../../../../../shared/domain/format-name-list.ts';
import type { JobSpec } from '../../../../../shared/domain/task.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { Job } from '../../../../core/tasks/job.ts';
import { whyIneligible } from '../../../../core/tasks/placement.ts';
import type { Worker } from '../../../../core/tasks/worker-choosers.ts';
import { stdinStagingPath } from '../../../../formats/staged-entries.ts';
import { toFsPath } from '../../../../os/fs-path.ts';
import type { Clock } from '../../../../ports/clock.ts';
import type { ContentStore } from '../../../../ports/content-store.ts';
import type { RunTool } from '../../../../ports/local-tool.ts';
import { refuseTogether } from '../../../common/refuse-together.ts';
import type { SelectedEntry, SelectedFile } from '../../../files/inputs/folder-walk.ts';
import { gitRulesFor } from '../../../files/inputs/git-rules.ts';
import { isSecretName, looksSecret } from '../../../files/inputs/secret-files.ts';
import { isBytecode } from '../../../files/task-folders/unselected-changes.ts';
import { isInGitFolder, parentsOf } from '../../../files/paths/relative-paths.ts';
import type { OutlookDependencies, PlacementOutlook } from '../../views/executable-probe.ts';
import { findNamedFiles } from '../guess/files-named-in-command.ts';
import { selectGitFolders } from '../select/git-folders.ts';
import { selectInputs, secretsLeftOut } from '../select/input-files.ts';
import { selectProjectFiles, fromWorkdir, outsideEntryMover, type ProjectFiles } from '../select/project-files.ts';
import { withLinkedFolders, withPortableLinks } from '../select/project-links.ts';
import { withFiles } from './planned-files.ts';
import { type SubmissionPlan, filesOfItem } from './submission-plan.ts';
import type { ProjectIndexes } from '../../../files/projects/project-indexes.ts';
import { realFolder } from '../../../files/paths/real-path.ts';
import type { FollowedFiles } from '../../../files/projects/followed-files.ts';
import type { Text } from '../../../../../shared/language/message.ts';

/** The files in which package managers list dependencies. */
const dependencyList =
  /(^|\/)([^/]*[.-]lock(b|\.json|\.ya?ml)?|(package|npm-shrinkwrap|composer)\.json|requirements[^/]*\.txt|(pyproject|Cargo|pixi)\.toml|environment\.ya?ml|go\.(mod|sum)|(Gem|Pip)file)$/;

const unsentMax = 1_000;

/** Stands in for a project's files in a job that only has a set-up. */
const noProjectFiles = (): ProjectFiles => ({
  entries: [],
  ignore: { exclude: [], git: [] },
  ignored: [],
  isInProject: () => false,
  secrets: [],
  systemFiles: [],
  warnings: [],
});

export interface WorkspacePlanDependencies extends OutlookDependencies {
  readonly clock: Clock;
  readonly store: ContentStore;
  readonly runTool: RunTool;
  readonly projectIndexes: ProjectIndexes;
  readonly followedFiles: FollowedFiles;
}

/** Adds what a job needs in order to run in a project's workspace, or after a set-up. Throws a FailureError. */
export async function withWorkspace(
  peer: WorkspacePlanDependencies,
  plan: SubmissionPlan,
  submission: CheckedSubmission,
): Promise<SubmissionPlan> {
  const { cwd, noOutput } = submission;
  const project = projectOf(submission);
  const { setup } = plan.spec;
  if (project === undefined && setup === undefined) return plan;

  const projectFiles = project === undefined ? noProjectFiles() : await selectProjectFiles(peer, submission);
  const { entries, ignore, ignored, isInProject } = projectFiles;
  const workdir = project?.workdir;
  const setupDir = project?.setupDir ?? workdir ?? '.';
  // The set-up command that pip adds has its files in `plan.packages`.
  const hasUserSetup = setup !== undefined && (submission.setup !== undefined || submission.setupFiles !== undefined);
  const setupInputs = hasUserSetup ? await setupFiles(peer, submission, setupDir, [...entries, ...plan.shared]) : [];

  const isFiltered = project?.isFiltered === true;
  const isList = isFiltered && (submission.each.type !== 'once' || plan.taskCount > 1);
  if (isFiltered) refuseTogether('--project', { '--split': submission.split !== undefined });

  // Add the files that are sent whatever the project's ignore rules say.
  const dotGits = requestedGitFolders(plan.shared, ignored);
  const moveIntoWorkdir = isFiltered && project.workdir !== '.' ? await outsideEntryMover(cwd, project) : undefined;
  const inputs = plan.shared
    .filter(({ path }) => !isAtOrBelowAny(path, dotGits))
    .map((entry) =>
      moveIntoWorkdir === undefined || entry.path === stdinStagingPath ? entry : moveIntoWorkdir(entry),
    );
  const itemFiles = isList ? plan.items.flatMap(filesOfItem).filter((file) => !looksSecret(file)) : [];
  const added = [...itemFiles, ...setupInputs, ...inputs, ...(await selectGitFolders(cwd, dotGits, peer.store))];
  const addedPaths = parentsOf(added.map(({ path }) => `${path}/`));
  const allEntries =
    added.length === 0 ? entries : [...new Map([...entries, ...added].map((entry) => [entry.path, entry])).values()];
  const { entries: shared, remarks: linkRemarks } = project
    ? await withPortableLinks(cwd, allEntries)
    : { entries: allEntries, remarks: [] };

  const workspaceId = workspaceIdOf(cwd, project === undefined ? setup : '');
  const secretRemarks = sentSecretsRemark(entries, lastJobIn(peer, workspaceId), peer.clock.wall());
  // Ignored files do not come back by default, so those that the command appends to become outputs.
  const appendedPaths = noOutput === true || isList ? [] : (plan.appended?.kept ?? []);
  const addedOutputs = appendedPaths.filter(
    (path) => isAtOrBelowAny(path, ignored) && !plan.spec.outputs.includes(path),
  );

  return {
    ...plan,
    shared,
    ...(project && {
      isPerTask: false,
      followed: { root: await realFolder(cwd), isInProject, isFresh: project.isFresh === true },
      unsent: [...projectFiles.secrets, ...ignored].filter((path) => !addedPaths.has(path)).slice(0, unsentMax),
    }),
    ...(isList && { projectList: { named: new Set([...setupInputs, ...inputs].map(({ path }) => path)) } }),
    inputBytes: isList
      ? withFiles(plan, { shared }).inputBytes
      : plan.inputBytes + bytesOf(shared) - bytesOf(plan.shared),
    workspace: {
      root: cwd,
      ignore: project ? await withLinkedFolders(cwd, ignore, inputs) : ignore,
      setupDir,
      setupKey: await setupKeyOf(plan, setupDir, setupInputs),
    },
    spec: {
      ...plan.spec,
      workspace: workspaceId,
      outputs: [...plan.spec.outputs, ...addedOutputs],
      ...(project && { workdir, ...(noOutput !== true && { createdFiles: true }) }),
    },
    remarks: [
      ...plan.remarks,
      ...projectFiles.warnings,
      ...(project ? unsentFilesRemarks(project, projectFiles, addedPaths, plan.spec.argv) : []),
      ...linkRemarks,
      ...secretRemarks,
    ],
  };
}

const isAtOrBelowAny = (path: string, folders: readonly string[]): boolean =>
  folders.some((folder) => `${path}/`.startsWith(`${folder}/`));

/** The `.git` paths that `--input` asks for. The topmost `.git` includes those of the submodules. */
function requestedGitFolders(inputs: readonly SelectedEntry[], ignored: readonly string[]): readonly string[] {
  const requested = inputs.flatMap(({ path }) => /^(.*\/)?\.git(?=$|\/objects\/)/.exec(path)?.[0] ?? []);
  return ignored.filter((path) => isInGitFolder(path) && (requested.includes('.git') || requested.includes(path)));
}

/**
 * A project has one workspace, and passes an empty `setup`. Other jobs from the same folder get a workspace per set-up
 * command: they send only a few files, so in the project's workspace they would make the worker delete the rest.
 */
const workspaceIdOf = (cwd: string, setup: string | undefined): string =>
  createHash('sha256').update(`${cwd}\0${setup}`).digest('hex').slice(0, 16);

/** Warns of sent files whose names suggest secrets. The last job has already warned of those that are unchanged since. */
function sentSecretsRemark(entries: readonly SelectedEntry[], lastJob: Job | undefined, now: number): readonly Text[] {
  // If the clock has been set back, a new file may seem older than that job.
  const warnedAt = lastJob !== undefined && lastJob.submittedAt <= now ? lastJob.submittedAt : 0;
  const secrets = entries
    .filter((entry) => entry.type === 'file' && entry.changedMs >= warnedAt && isSecretName(entry.path))
    .map(({ path }) => path);
  if (secrets.length === 0) return [];
  return [msg('submit.sendingSecrets', { secrets: formatNameList(secrets), remedy: '.skeinignore' })];
}

/** Names the project's system files, ignored files and secrets that are not sent. `addedPaths` are sent after all. */
function unsentFilesRemarks(
  project: Project,
  { systemFiles, ignored, secrets }: ProjectFiles,
  addedPaths: ReadonlySet<string>,
  argv: readonly string[],
): readonly Text[] {
  const isUnsent = (path: string): boolean => !addedPaths.has(path);
  const remarks = [...systemFilesRemark(systemFiles.filter(isUnsent), argv)];
  const unsentIgnored = ignored.filter((path) => isUnsent(path) && !isInGitFolder(path) && !isBytecode(path));
  if (project.isFiltered === true && unsentIgnored.length > 0)
    remarks.push(msg('submit.ignoredNotSent', { names: formatNameList(unsentIgnored) }));
  remarks.push(...secretsLeftOut(secrets.filter(isUnsent).map((path) => fromWorkdir(project, path))));
  return remarks;
}

/** Warns if the command names a system file that is not sent. A command that deletes `.DS_Store` files would silently do nothing. */
function systemFilesRemark(unsent: readonly string[], argv: readonly string[]): readonly Text[] {
  const names = [...new Set(unsent.map((path) => posix.basename(path)))];
  const named = names.filter((name) => argv.some((word) => word.includes(name)));
  const flags = flagsFor(
    '--input',
    named.map((name) => `**/${name}`),
  );
  return named.length === 0 ? [] : [msg('submit.systemFilesNotSent', { names: formatNameList(named), flags })];
}

/** A single command in a project prefers the machine on which the project last ran, or else the largest other one. */
export function workspacePreference(
  peer: OutlookDependencies,
  outlook: PlacementOutlook,
  taskCount: number,
): Pick<JobSpec, 'prefer'> {
  const { workspace = '', workdir, prefer } = outlook.spec;
  if (workdir === undefined || prefer !== undefined || taskCount > 1) return {};
  const lastMachines = lastJobIn(peer, workspace)?.where;
  const ranLast = ({ node }: Worker): number => Number(lastMachines?.has(node) === true);
  const memoryOf = ({ facts }: Worker): number => facts?.memoryBytes ?? 0;
  const [best] = peer.jobs.view
    .workers()
    .filter((worker) => worker.node !== peer.self && whyIneligible(outlook, worker) === null)
    .sort((a, b) => ranLast(b) - ranLast(a) || b.slots - a.slots || memoryOf(b) - memoryOf(a));
  return best === undefined ? {} : { prefer: [best.node] };
}

/** This machine's last single command that has run in the workspace. */
const lastJobIn = ({ replica, self }: OutlookDependencies, workspace: string): Job | undefined =>
  replica
    .state()
    .tasks.jobs()
    .find(
      ({ spec, submitter, taskCount, where }) =>
        spec.workspace === workspace && submitter === self && taskCount === 1 && where.size > 0,
    );

const bytesOf = (entries: readonly SelectedEntry[]): number =>
  entries.reduce((sum, entry) => sum + (entry.type === 'file' ? entry.bytes : 0), 0);

/**
 * The files whose change makes the set-up run again: those that the user lists, or else dependency lists, the files
 * that the set-up command names, and the code that it installs with pip.
 */
async function setupFiles(
  { store, runTool }: WorkspacePlanDependencies,
  submission: CheckedSubmission,
  setupDir: string,
  sent: readonly SelectedEntry[],
): Promise<readonly SelectedFile[]> {
  const { cwd, setup = '', setupFiles: listed, project } = submission;
  const selecting = { ...submission, statReader: store.statReader, gitignore: await gitRulesFor(runTool, submission) };
  const select = async (patterns: readonly string[]): Promise<readonly SelectedEntry[]> =>
    (await selectInputs(patterns, 'shared', selecting)).entries;
  if (listed !== undefined) return (await select(listed)).filter((entry) => entry.type === 'file');

  const namedPaths = new Set(setup.split(/[\s;&|<>='"]+/).map((word) => posix.join(setupDir, word)));
  const copiedFolders = foldersCopiedByPip(setup).map((folder) => posix.join('/', setupDir, folder, '/'));
  const isCopiedCode = (path: string): boolean =>
    /\.(py[ix]?|c|cpp|h|rs|cfg)$/.test(path) && copiedFolders.some((folder) => `/${path}`.startsWith(folder));
  const amongSent = sent.filter(({ path }) => namedPaths.has(path) || isCopiedCode(path) || dependencyList.test(path));
  if (project !== undefined) return amongSent.filter((entry) => entry.type === 'file');

  // A job that is not a project does not send its folder, so the set-up's files must be selected here.
  const listNames = (await readdir(cwd)).filter((name) => dependencyList.test(name));
  const dependencyLists = await select(listNames.map((name) => join(cwd, name)));
  const named = await findNamedFiles(
    { argv: ['sh', '-c', setup], outputs: [], tasks: [{ index: 0 }], entries: sent },
    selecting,
  );
  return [...dependencyLists, ...named.shared, ...amongSent].filter((entry) => entry.type === 'file');
}

/** Without `-e`, pip installs a copy of a folder's code, which an edit makes stale. */
function foldersCopiedByPip(setup: string): string[] {
  return [...setup.matchAll(/\bpip3? install ([^;&|\n]*)/g)].flatMap(([, args = '']) => {
    const words = args.replaceAll(/['"]|\[.*?\]/g, '').split(/\s+/);
    return words.filter((word, index) => {
      const isFolder = /^\.$|^[^-].*\/|^\.\//.test(word);
      const isFlagValue = /^(-[etf]|--editable|--target|--find-links)$/.test(words[index - 1] ?? '');
      return isFolder && !isFlagValue;
    });
  });
}

/**
 * A hash of the set-up's command, folder, variables and files. A worker runs the set-up again when it changes. Files are
 * hashed by content, because switching branches rewrites files without changing them.
 */
async function setupKeyOf(
  { spec, packages }: SubmissionPlan,
  setupDir: string,
  setupInputs: readonly SelectedFile[],
): Promise<string> {
  const setupWords = new Set(spec.setup?.split(/\W+/));
  const usedVariables = Object.entries(spec.env).filter(([name]) => setupWords.has(name));
  const settings = [`${spec.setup}`, setupDir, ...Object.entries(packages?.variables ?? {}), ...usedVariables];
  const hash = createHash('sha256').update(settings.join('\0'));
  for (const { path, absolute, stored } of [...setupInputs, ...(packages?.pipFiles ?? [])]) {
    hash.update(`\0${path}\0${stored?.hash ?? ''}`);
    if (stored === undefined)
      for await (const chunk of createReadStream(toFsPath(absolute))) hash.update(chunk as Buffer);
  }
  return hash.digest('hex');
}
