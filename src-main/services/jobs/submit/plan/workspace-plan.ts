/**
 * The planning step for jobs that run in a workspace, which is a folder that a worker keeps between jobs. Projects use
 * one, and so do jobs with `--setup`. This adds the project's files, and the key that tells when the set-up must run
 * again.
 */
import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { type CheckedSubmission, projectOf } from '../../../../../shared/contract/submission.ts';
import type { JobSpec } from '../../../../../shared/domain/task.ts';
import type { Job } from '../../../../core/tasks/job.ts';
import { whyIneligible } from '../../../../core/tasks/placement.ts';
import type { Worker } from '../../../../core/tasks/worker-choosers.ts';
import { stdinStagingPath } from '../../../../formats/staged-entries.ts';
import { toFsPath } from '../../../../os/fs-path.ts';
import type { Clock } from '../../../../ports/clock.ts';
import type { ContentStore } from '../../../../ports/content-store.ts';
import { refuseTogether } from '../../../common/refuse-together.ts';
import type { SelectedEntry, SelectedFile } from '../../../files/inputs/folder-walk.ts';
import { gitRulesFor } from '../../../files/inputs/git-rules.ts';
import { parentsOf } from '../../../files/paths/relative-paths.ts';
import type { OutlookDependencies, PlacementOutlook } from '../../views/executable-probe.ts';
import { findNamedFiles } from '../guess/files-named-in-command.ts';
import {
  emptyingFor,
  selectWholeFolder,
  type WholeFolder,
  type WholeFolderDependencies,
} from '../questions/whole-folder.ts';
import { selectGitFolders } from '../select/git-folders.ts';
import { selectInputs } from '../select/input-files.ts';
import { outsideEntryMover } from '../select/project-files.ts';
import { withLinkedFolders, withPortableLinks } from '../select/project-links.ts';
import { withFiles } from './planned-files.ts';
import { type SubmissionPlan, filesOfItem } from './submission-plan.ts';

/** The files in which package managers list dependencies. */
const dependencyList =
  /(^|\/)([^/]*[.-]lock(b|\.json|\.ya?ml)?|(package|npm-shrinkwrap|composer)\.json|requirements[^/]*\.txt|(pyproject|Cargo|pixi)\.toml|environment\.ya?ml|go\.(mod|sum)|(Gem|Pip)file)$/;

const unsentMax = 1_000;

/** Stands in for a project's files in a job that only has a set-up. */
const noFolder: WholeFolder = {
  entries: [],
  ignore: { exclude: [], git: [] },
  ignored: [],
  gitFolders: [],
  lacksGit: false,
  remarks: [],
};

export interface WorkspacePlanDependencies extends OutlookDependencies, WholeFolderDependencies {
  readonly clock: Clock;
  readonly store: ContentStore;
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

  const named = [...plan.shared, ...plan.items.flatMap(filesOfItem)];
  const folder = project === undefined ? noFolder : await selectWholeFolder(peer, submission, named);
  const { entries, ignore, ignored, gitFolders: dotGits } = folder;
  const workdir = project?.workdir;
  const setupDir = project?.setupDir ?? workdir ?? '.';
  // The set-up command that pip adds has its files in `plan.packages`.
  const hasUserSetup = setup !== undefined && (submission.setup !== undefined || submission.setupFiles !== undefined);
  const setupInputs = hasUserSetup ? await setupFiles(peer, submission, setupDir, [...entries, ...plan.shared]) : [];

  const isFiltered = project?.isFiltered === true;
  const isList = isFiltered && (submission.each.type !== 'once' || plan.taskCount > 1);
  if (isFiltered) refuseTogether('--project', { '--split': submission.split !== undefined });

  // Add the files that are sent whatever the project's ignore rules say.
  const moveIntoWorkdir = isFiltered && project.workdir !== '.' ? await outsideEntryMover(cwd, project) : undefined;
  const inputs = plan.shared
    .filter(({ path }) => !isAtOrBelowAny(path, dotGits))
    .map((entry) =>
      moveIntoWorkdir === undefined || entry.path === stdinStagingPath ? entry : moveIntoWorkdir(entry),
    );
  const itemFiles = isList ? plan.items.flatMap(filesOfItem) : [];
  const added = [...itemFiles, ...setupInputs, ...inputs, ...(await selectGitFolders(cwd, dotGits, peer.store))];
  const addedPaths = parentsOf(added.map(({ path }) => `${path}/`));
  const allEntries =
    added.length === 0 ? entries : [...new Map([...entries, ...added].map((entry) => [entry.path, entry])).values()];
  const { entries: shared, remarks: linkRemarks } = project
    ? await withPortableLinks(cwd, allEntries)
    : { entries: allEntries, remarks: [] };

  const workspaceId = workspaceIdOf(cwd, project === undefined ? setup : '');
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
      emptying: await emptyingFor(peer, submission, project.isFresh === true),
      unsent: ignored.filter((path) => !addedPaths.has(path)).slice(0, unsentMax),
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
    remarks: [...plan.remarks, ...folder.remarks, ...linkRemarks],
  };
}

const isAtOrBelowAny = (path: string, folders: readonly string[]): boolean =>
  folders.some((folder) => `${path}/`.startsWith(`${folder}/`));

/**
 * A project has one workspace, and passes an empty `setup`. Other jobs from the same folder get a workspace per set-up
 * command: they send only a few files, so in the project's workspace they would make the worker delete the rest.
 */
const workspaceIdOf = (cwd: string, setup: string | undefined): string =>
  createHash('sha256').update(`${cwd}\0${setup}`).digest('hex').slice(0, 16);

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
