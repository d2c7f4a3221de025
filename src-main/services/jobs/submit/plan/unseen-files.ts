/** Finds the files that a job's tasks do not get, to name them if its command fails. */
import { join, posix } from 'node:path';
import { composed } from '../../../../os/composed-names.ts';
import { listEntries } from '../../../../os/list-entries.ts';
import { machineFileKindOf } from '../../../files/inputs/machine-files.ts';
import { pathWithin } from '../../../files/paths/path-matching.ts';
import { isInGitFolder, parentsOf } from '../../../files/paths/relative-paths.ts';
import { containsHome } from '../../../files/paths/contains-home.ts';
import { filesOfItem, type ResolvedJob, type Tasks } from './submission-plan.ts';

/** One more than a message shows, so that it can say that there are more. */
const unseenMax = 4;

/** Returns a few of them, or undefined if there are none. */
export async function unseenFilesOf(tasks: Tasks): Promise<readonly string[] | undefined> {
  if (tasks.job.isOnDemand === true || !(await mayMissFiles(tasks.job))) return undefined;
  const unseen = await findUnseen(tasks);
  // Hidden files come last, because the user is least likely to have meant them.
  unseen.sort((one, other) => Number(one.startsWith('.')) - Number(other.startsWith('.')));
  return unseen.length === 0 ? undefined : unseen.slice(0, unseenMax);
}

/** Whether only the command has chosen the files, in a folder that could be sent whole. */
async function mayMissFiles({ mode, rules, submission, folder }: ResolvedJob): Promise<boolean> {
  const { recipe, uses, split, isPiece } = submission;
  const isChosen = rules.declaresInputs || [recipe, uses, split, isPiece].some((option) => option !== undefined);
  return mode.findsFilesInCommand && !isChosen && !(await containsHome(folder.root));
}

/** The entries that no task has, in the folders that some task has. */
async function findUnseen({ job, shared, items, destinations }: Tasks): Promise<string[]> {
  const emptyFolders = [...destinations.folders, ...items.flatMap(({ folders = [] }) => folders)];
  const entries = [...shared, ...items.flatMap(filesOfItem)];
  const sent = withParents([...entries, ...emptyFolders]);
  const paths = entries.map(({ path }) => path);
  const folders = parentsOf([...paths, ...emptyFolders.map(({ path }) => `${path}/`)]).add('.');
  const definitions = definitionsOf(job);
  const unseen: string[] = [];
  for (const folder of folders) {
    const absolute = join(job.folder.root, folder);
    // A folder that cannot be listed here, or that holds inputs from elsewhere, shows the local command no more.
    const listing = await listEntries(absolute).catch(() => []);
    for (const { name, isFolder } of listing) {
      const path = posix.join(folder, name);
      if (sent.has(composed(path)) || definitions.has(path) || isInGitFolder(path)) continue;
      if (machineFileKindOf(join(absolute, name), isFolder) === null) unseen.push(path);
    }
  }
  return unseen;
}

const withParents = (entries: readonly { readonly path: string }[]): Set<string> =>
  parentsOf(entries.map(({ path }) => `${composed(path)}/`));

/** The files that describe the job, which its tasks do not need. */
function definitionsOf({ submission: { origin }, folder }: ResolvedJob): ReadonlySet<string | null> {
  const paths = [origin?.list?.path, origin?.jobFile?.path].filter((path) => path !== undefined);
  return new Set(['skein.yaml', ...paths.map((path) => pathWithin(folder.root, path))]);
}
