/**
 * Where nobody was asked which files travel, the worker watches for signs that a task needed more. This tells it what to watch:
 * the folders of which a task gets only a part or nothing, and whether a git repository stays here. It also finds the files to name if a command fails.
 */
import { readdir } from 'node:fs/promises';
import { join, posix, resolve } from 'node:path';
import { nameFromBytes } from '../../../../../shared/domain/file-name-encoding.ts';
import type { JobManifest } from '../../../../../shared/domain/task.ts';
import { composed } from '../../../../os/composed-names.ts';
import { toFsPath } from '../../../../os/fs-path.ts';
import { machineFileKindOf } from '../../../files/inputs/machine-files.ts';
import { pathWithin } from '../../../files/paths/path-matching.ts';
import { isInGitFolder, parentsOf } from '../../../files/paths/relative-paths.ts';
import { containsHome } from '../../../files/paths/contains-home.ts';
import { generatedAmong } from '../../../files/workspaces/relocation.ts';
import { filesOfPlan } from './planned-files.ts';
import { filesOfItem, taskCountOf, type ResolvedJob, type SubmissionPlan, type Tasks } from './submission-plan.ts';
import { findUnsentFolders } from './unsent-folders.ts';

/** One more than a message shows, so that it can say that there are more. */
const unseenMax = 4;

/** `isUpload`: the user has picked each file. */
export async function planEvidence(
  tasks: Tasks,
  isUpload: boolean,
): Promise<Pick<SubmissionPlan, 'evidence' | 'unseen'>> {
  const { listings, git } = tasks.watchFor;
  const namesUnseen = !isUpload && tasks.job.isOnDemand !== true && (await mayMissFiles(tasks.job));
  const gaps = listings || namesUnseen ? await findGaps(tasks) : [];
  const partialFolders = listings ? [...new Set(gaps.map(({ folder }) => folder))] : [];
  // Hidden files come last, because the user is least likely to have meant them.
  const unseen = gaps
    .filter(({ isUnseen }) => namesUnseen && isUnseen)
    .map(({ path }) => path)
    .sort((one, other) => Number(one.startsWith('.')) - Number(other.startsWith('.')));
  const unsentFolders = tasks.watchFor.unsentFolders ? await findUnsentFolders(tasks) : [];
  const rootNamedIn = scriptNamingRoot(tasks);
  return {
    evidence: {
      ...(partialFolders.length > 0 && { partialFolders }),
      ...(unsentFolders.length > 0 && { unsentFolders }),
      ...(git && { lacksGit: true }),
      ...(rootNamedIn && { rootNamedIn }),
    },
    unseen: unseen.length === 0 ? undefined : unseen.slice(0, unseenMax),
  };
}

/** A script that is sent with the folder's absolute path in it. Workers replace that only in generated files. */
function scriptNamingRoot(tasks: Tasks): JobManifest['rootNamedIn'] {
  const { job, folderPaths, workspace } = tasks;
  if (folderPaths.length === 0) return undefined;
  const files = filesOfPlan(tasks);
  const asWritten = new Set(files.map(({ path }) => join(job.folder.root, path)));
  for (const { path } of workspace === undefined
    ? []
    : generatedAmong(files, job.folder.root, workspace.details.ignore))
    asWritten.delete(join(job.folder.root, path));
  const found = folderPaths.find(({ script }) => asWritten.has(resolve(job.folder.root, job.folder.workdir, script)));
  return found && { script: found.script, line: found.line };
}

/** Whether only the command has chosen the files, in a folder that could be sent whole. */
async function mayMissFiles({ mode, rules, submission, folder }: ResolvedJob): Promise<boolean> {
  const { recipe, uses, split, isPiece } = submission;
  const isChosen = rules.declaresInputs || [recipe, uses, split, isPiece].some((option) => option !== undefined);
  return mode.findsFilesInCommand && !isChosen && !(await containsHome(folder.root));
}

/** An entry that some task lacks although it has its folder. */
interface Gap {
  readonly folder: string;
  readonly path: string;
  /** No task has it. */
  readonly isUnseen: boolean;
}

async function findGaps(tasks: Tasks): Promise<readonly Gap[]> {
  const { job, shared, items, destinations } = tasks;
  const everyTaskHas = withParents([...shared, ...destinations.folders]).add('.');
  const ownerCounts = new Map<string, number>();
  for (const item of items)
    for (const path of withParents([...filesOfItem(item), ...(item.folders ?? [])]))
      ownerCounts.set(path, (ownerCounts.get(path) ?? 0) + 1);
  const tasksWith = (path: string): number =>
    everyTaskHas.has(composed(path)) ? taskCountOf(tasks) : (ownerCounts.get(composed(path)) ?? 0);

  const emptyFolders = [...destinations.folders, ...items.flatMap(({ folders = [] }) => folders)];
  const paths = [...shared, ...items.flatMap(filesOfItem)].map(({ path }) => path);
  const folders = parentsOf([...paths, ...emptyFolders.map(({ path }) => `${path}/`)]).add('.');
  const definitions = definitionsOf(job);
  const gaps: Gap[] = [];
  for (const folder of folders) {
    const absolute = join(job.folder.root, folder);
    // A folder that cannot be listed here, or that holds inputs from elsewhere, shows the local command no more.
    const entries = await readdir(toFsPath(absolute), { withFileTypes: true, encoding: 'buffer' }).catch(() => []);
    for (const entry of entries) {
      const name = nameFromBytes(entry.name);
      const path = posix.join(folder, name);
      if (tasksWith(path) >= tasksWith(folder) || definitions.has(path) || isInGitFolder(path)) continue;
      if (machineFileKindOf(join(absolute, name), entry.isDirectory()) === null)
        gaps.push({ folder, path, isUnseen: tasksWith(path) === 0 });
    }
  }
  return gaps;
}

const withParents = (entries: readonly { readonly path: string }[]): Set<string> =>
  parentsOf(entries.map(({ path }) => `${composed(path)}/`));

/** The files that describe the job, which its tasks do not need. */
function definitionsOf({ submission: { origin }, folder }: ResolvedJob): ReadonlySet<string | null> {
  const paths = [origin?.list?.path, origin?.jobFile?.path].filter((path) => path !== undefined);
  return new Set(['skein.yaml', ...paths.map((path) => pathWithin(folder.root, path))]);
}
