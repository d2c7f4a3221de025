import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { type CheckedSubmission, projectOf } from '../../../../../shared/contract/submission.ts';
import { flagsFor, formatNameList } from '../../../../../shared/domain/format-name-list.ts';
import type { JobSpec } from '../../../../../shared/domain/task.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { Job } from '../../../../core/tasks/job.ts';
import { whyIneligible } from '../../../../core/tasks/placement.ts';
import type { Worker } from '../../../../core/tasks/worker-choosers.ts';
import { stdinStagingPath } from '../../../../formats/staged-entries.ts';
import { toFsPath } from '../../../../os/fs-path.ts';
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
import { selectProjectFiles, fromWorkdir, placerOfOutsiders } from '../select/project-files.ts';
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

export interface WorkspacePlanDependencies extends OutlookDependencies {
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
  const { entries, ignore, ignored, isInProject, leftOut, systemFiles, warnings } =
    project === undefined
      ? {
          entries: [],
          ignore: { exclude: [], git: [] },
          ignored: [],
          isInProject: () => false,
          leftOut: [],
          systemFiles: [],
          warnings: [],
        }
      : await selectProjectFiles(peer, submission);
  const { workdir, setupDir = workdir ?? '.' } = project ?? {};
  const needed =
    (submission.setup ?? submission.setupFiles) === undefined || setup === undefined
      ? []
      : await setupFiles(peer, submission, setupDir, [...entries, ...plan.shared]);
  // `--input .git` asks for the history, with that of submodules.
  const asked = plan.shared.flatMap(({ path }) => /^(.*\/)?\.git(?=$|\/objects\/)/.exec(path)?.[0] ?? []);
  const dotGits = ignored.filter((path) => isInGitFolder(path) && (asked.includes('.git') || asked.includes(path)));
  const isFiltered = project?.isFiltered === true;
  const isList = isFiltered && (submission.each.type !== 'once' || plan.taskCount > 1);
  if (isFiltered) refuseTogether('--project', { '--split': submission.split !== undefined });
  const place = isFiltered && project.workdir !== '.' ? await placerOfOutsiders(cwd, project) : undefined;
  const inputs = plan.shared
    .filter(({ path }) => !dotGits.some((dotGit) => `${path}/`.startsWith(`${dotGit}/`)))
    .map((entry) => (place === undefined || entry.path === stdinStagingPath ? entry : place(entry)));
  const items = isList ? plan.items.flatMap(filesOfItem).filter((file) => !looksSecret(file)) : [];
  const extra = [...items, ...needed, ...inputs, ...(await selectGitFolders(cwd, dotGits, peer.store))];
  const added = parentsOf(extra.map(({ path }) => `${path}/`));
  const all =
    extra.length === 0 ? entries : [...new Map([...entries, ...extra].map((entry) => [entry.path, entry])).values()];
  const { entries: shared, remarks } = project ? await withPortableLinks(cwd, all) : { entries: all, remarks: [] };
  // Other jobs from the same folder send few of its files, and would make the worker delete the rest.
  const id = createHash('sha256')
    .update(`${cwd}\0${project === undefined ? setup : ''}`)
    .digest('hex')
    .slice(0, 16);
  const words = new Set(setup?.split(/\W+/));
  const variables = Object.entries(plan.spec.env).filter(([name]) => words.has(name));
  // An earlier run has warned of the files that have not changed since.
  const warnedAt = lastJobIn(peer, id)?.submittedAt ?? 0;
  const secrets = entries
    .filter((entry) => entry.type === 'file' && entry.changedMs >= warnedAt && isSecretName(entry.path))
    .map(({ path }) => path);
  const unsent = ignored.filter((path) => !added.has(path) && !isInGitFolder(path) && !isBytecode(path));
  // The lines that are appended to an ignored file come back too.
  const logs = (noOutput === true || isList ? [] : (plan.appended?.kept ?? [])).filter((path) =>
    ignored.some((top) => `${path}/`.startsWith(`${top}/`)),
  );
  return {
    ...plan,
    shared,
    ...(project && {
      isPerTask: false,
      followed: { root: await realFolder(cwd), isInProject, isFresh: project.isFresh === true },
      unsent: [...leftOut, ...ignored].filter((path) => !added.has(path)).slice(0, unsentMax),
    }),
    ...(isList && { projectList: { named: new Set([...needed, ...inputs].map(({ path }) => path)) } }),
    inputBytes: isList
      ? withFiles(plan, { shared }).inputBytes
      : plan.inputBytes + bytesOf(shared) - bytesOf(plan.shared),
    workspace: {
      root: cwd,
      ignore: project ? await withLinkedFolders(cwd, ignore, inputs) : ignore,
      setupDir,
      setupKey: await hashOfSetup(
        [`${setup}`, setupDir, ...Object.entries(plan.packages?.variables ?? {}), ...variables].join('\0'),
        [...needed, ...(plan.packages?.pipFiles ?? [])],
      ),
    },
    spec: {
      ...plan.spec,
      workspace: id,
      outputs: [...plan.spec.outputs, ...logs.filter((path) => !plan.spec.outputs.includes(path))],
      ...(project && { workdir, ...(noOutput !== true && { createdFiles: true }) }),
    },
    remarks: [
      ...plan.remarks,
      ...warnings,
      ...systemFilesRemark(
        systemFiles.filter((path) => !added.has(path)),
        plan.spec.argv,
      ),
      ...(isFiltered && unsent.length > 0 ? [msg('submit.ignoredNotSent', { names: formatNameList(unsent) })] : []),
      ...secretsLeftOut(
        leftOut.flatMap((path) => (project === undefined || added.has(path) ? [] : fromWorkdir(project, path))),
      ),
      ...remarks,
      ...(secrets.length > 0
        ? [msg('submit.sendingSecrets', { secrets: formatNameList(secrets), remedy: '.skeinignore' })]
        : []),
    ],
  };
}

/** A command that names such a file, as a clean-up does, would otherwise do nothing unnoticed. */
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
  const warm = lastJobIn(peer, workspace)?.where;
  const isWarm = ({ node }: Worker): number => Number(warm?.has(node) === true);
  const [best] = peer.jobs.view
    .workers()
    .filter((worker) => worker.node !== peer.self && whyIneligible(outlook, worker) === null)
    .sort(
      (a, b) => isWarm(b) - isWarm(a) || b.slots - a.slots || (b.facts?.memoryBytes ?? 0) - (a.facts?.memoryBytes ?? 0),
    );
  return best === undefined ? {} : { prefer: [best.node] };
}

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

/** The files that the user lists, or else dependency lists and the files that the set-up command names. */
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
  const named = new Set(setup.split(/[\s;&|<>='"]+/).map((word) => posix.join(setupDir, word)));
  const copied = foldersCopiedByPip(setup).map((folder) => posix.join('/', setupDir, folder, '/'));
  const isCopied = (path: string): boolean =>
    /\.(py[ix]?|c|cpp|h|rs|cfg)$/.test(path) && copied.some((folder) => `/${path}`.startsWith(folder));
  const unsent =
    project !== undefined
      ? []
      : [
          ...(await select(
            (await readdir(cwd)).filter((name) => dependencyList.test(name)).map((name) => join(cwd, name)),
          )),
          ...(
            await findNamedFiles(
              { argv: ['sh', '-c', setup], outputs: [], tasks: [{ index: 0 }], entries: sent },
              selecting,
            )
          ).shared,
        ];
  return [
    ...unsent,
    ...sent.filter(({ path }) => named.has(path) || isCopied(path) || dependencyList.test(path)),
  ].filter((entry) => entry.type === 'file');
}

/** Without `-e`, pip installs a copy of a folder's code, which an edit makes stale. */
function foldersCopiedByPip(setup: string): string[] {
  return [...setup.matchAll(/\bpip3? install ([^;&|\n]*)/g)].flatMap(([, args = '']) => {
    const words = args.replaceAll(/['"]|\[.*?\]/g, '').split(/\s+/);
    return words.filter(
      (word, at) =>
        /^\.$|^[^-].*\/|^\.\//.test(word) && !/^(-[etf]|--editable|--target|--find-links)$/.test(words[at - 1] ?? ''),
    );
  });
}

/** By content, because switching branches rewrites files without changing them. */
async function hashOfSetup(command: string, files: readonly SelectedFile[]): Promise<string> {
  const hash = createHash('sha256').update(command);
  for (const { path, absolute, stored } of files) {
    hash.update(`\0${path}\0${stored?.hash ?? ''}`);
    if (stored === undefined)
      for await (const chunk of createReadStream(toFsPath(absolute))) hash.update(chunk as Buffer);
  }
  return hash.digest('hex');
}
