/**
 * Plans a job's workspace, which is a folder that a worker keeps between jobs. It holds either a mirror of the whole project, or only
 * the requested files beside what a set-up has installed.
 */
import type { JobSpec } from '../../../../../shared/domain/task.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { stdinStagingPath } from '../../../../formats/staged-entries.ts';
import type { ContentStore } from '../../../../ports/content-store.ts';
import { parentsOf } from '../../../files/paths/relative-paths.ts';
import { selectGitFolders } from '../select/git-folders.ts';
import { outsideEntryMover } from '../select/project-files.ts';
import { withLinkedFolders, withPortableLinks } from '../select/project-links.ts';
import type { RequestedInputs } from './requested-inputs.ts';
import { setupFilesAmong, setupFilesInFolder, setupKeyOf } from './setup-files.ts';
import { because, filesOfItem, type ResolvedJob, type SharedInput, type WorkspacePlan } from './submission-plan.ts';
import { realFolder } from '../../../files/paths/real-path.ts';
import { selectWholeFolder, type WholeFolderDependencies } from '../questions/whole-folder.ts';
import { type Replica } from '../../../replica/replica.ts';

const unsentMax = 1_000;

export interface WorkspacePlanDependencies extends WholeFolderDependencies {
  readonly store: ContentStore;
  readonly replica: Replica;
}

interface PlannedWorkspace {
  readonly workspace: WorkspacePlan;
  /** All that the workspace gets, including the requested inputs. */
  readonly shared: readonly SharedInput[];
  readonly addedOutputs: readonly string[];
  readonly remarks: readonly Text[];
}

/** Throws a FailureError. */
export const planWorkspace = (
  peer: WorkspacePlanDependencies,
  job: ResolvedJob,
  spec: JobSpec,
  requested: RequestedInputs,
): Promise<PlannedWorkspace> =>
  job.mode.sendsFolder ? planMirror(peer, job, spec, requested) : planSetupOnly(job, spec, requested);

async function planSetupOnly(job: ResolvedJob, spec: JobSpec, { shared }: RequestedInputs): Promise<PlannedWorkspace> {
  const setupFiles = [...(await setupFilesInFolder(job, shared)), ...(await setupFilesAmong(job, shared))];
  const details = {
    root: job.submission.cwd,
    ignore: { exclude: [], git: [] },
    setupDir: job.folder.setupDir,
    setupKey: await setupKeyOf(job, spec, setupFiles),
  };
  return {
    workspace: { details },
    shared: lastOfEachPath([...because('setup', setupFiles), ...shared]),
    addedOutputs: [],
    remarks: [],
  };
}

async function planMirror(
  peer: WorkspacePlanDependencies,
  job: ResolvedJob,
  spec: JobSpec,
  requested: RequestedInputs,
): Promise<PlannedWorkspace> {
  const { submission, folder, mode, isOnDemand = false } = job;
  const named = [...requested.shared, ...requested.items.flatMap(filesOfItem)];
  const project = await selectWholeFolder(peer, submission, named, job);

  // These are sent whatever the project's ignore rules say.
  const inputs = await placeInProject(peer, job, requested.shared, project.gitFolders);
  const setupFiles = await setupFilesAmong(job, [...project.entries, ...requested.shared]);
  const taskFiles = mode.sharesTaskFiles ? requested.items.flatMap(filesOfItem) : [];
  const added = [...because('task-file', taskFiles), ...because('setup', setupFiles), ...inputs];
  const addedPaths = parentsOf(added.map(({ path }) => `${path}/`));

  const linked = await withPortableLinks(
    folder.root,
    lastOfEachPath([...because('folder', project.entries), ...added]),
    !isOnDemand && !job.rules.declaresInputs,
  );
  const details = {
    root: submission.cwd,
    ignore: await withLinkedFolders(folder.root, project.ignore, inputs),
    setupDir: folder.setupDir,
    setupKey: await setupKeyOf(job, spec, setupFiles),
  };
  // Many builds ask git for their version, and go on without one.
  const gitRemarks = project.lacksGit && job.rules.mapsPaths ? [msg('question.gitStays')] : [];
  const emptying = { root: await realFolder(submission.cwd), isFresh: submission.project?.isFresh === true };
  const unsent = project.ignored.filter((path) => !addedPaths.has(path)).slice(0, unsentMax);
  return {
    workspace: {
      details,
      emptying,
      unsent,
      kept: project.kept,
      dependencies: project.dependencies.slice(0, unsentMax),
    },
    shared: linked.entries,
    addedOutputs: ignoredAppendTargets(job, requested, project.ignored),
    remarks: [...project.remarks, ...(isOnDemand ? [] : [...linked.remarks, ...gitRemarks])],
  };
}

/** Moves inputs from outside the project into the command's folder, and makes a requested `.git` work on its own. */
async function placeInProject(
  { store }: WorkspacePlanDependencies,
  { folder }: ResolvedJob,
  inputs: readonly SharedInput[],
  dotGits: readonly string[],
): Promise<readonly SharedInput[]> {
  const moveIntoWorkdir = await outsideEntryMover(folder);
  const others = inputs.filter(({ path }) => !isAtOrBelowAny(path, dotGits));
  return [
    // The set-up finds the files of packages by their paths from the top.
    ...others.map((entry) =>
      entry.path === stdinStagingPath || entry.reason === 'packages' ? entry : moveIntoWorkdir(entry),
    ),
    ...because('declared', await selectGitFolders(folder.root, dotGits, store)),
  ];
}

/** With `fixedInputs`, nobody was asked which ignored files travel. Those that its command appends to come back as outputs. */
function ignoredAppendTargets(
  { submission, rules, mode, requestedSpec }: ResolvedJob,
  { destinations }: RequestedInputs,
  ignored: readonly string[],
): readonly string[] {
  if (rules.infersInputs || mode.sharesTaskFiles || submission.noOutput === true) return [];
  const { kept = [] } = destinations.appended ?? {};
  return kept.filter((path) => isAtOrBelowAny(path, ignored) && !requestedSpec.outputs.includes(path));
}

const isAtOrBelowAny = (path: string, folders: readonly string[]): boolean =>
  folders.some((folder) => `${path}/`.startsWith(`${folder}/`));

const lastOfEachPath = (entries: readonly SharedInput[]): readonly SharedInput[] => [
  ...new Map(entries.map((entry) => [entry.path, entry])).values(),
];
