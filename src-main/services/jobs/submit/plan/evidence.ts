/**
 * Where nobody was asked which files travel, the worker watches for signs that a task needed more. This tells it what to watch:
 * the folders of which a task gets only a part, and whether a git repository stays here.
 */
import { readdir } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { nameFromBytes } from '../../../../../shared/domain/file-name-encoding.ts';
import { composed } from '../../../../os/composed-names.ts';
import { toFsPath } from '../../../../os/fs-path.ts';
import { machineFileKindOf } from '../../../files/inputs/machine-files.ts';
import { pathWithin } from '../../../files/paths/path-matching.ts';
import { isInGitFolder, parentsOf } from '../../../files/paths/relative-paths.ts';
import { filesOfItem, taskCountOf, type ResolvedJob, type SubmissionPlan, type Tasks } from './submission-plan.ts';

export async function planEvidence(tasks: Tasks): Promise<SubmissionPlan['evidence']> {
  const { files, git } = tasks.unasked;
  const partialFolders = files ? await findPartialFolders(tasks) : [];
  return { ...(partialFolders.length > 0 && { partialFolders }), ...(git && { lacksGit: true }) };
}

/** The folders in which some task that has them lacks an entry. */
async function findPartialFolders(tasks: Tasks): Promise<readonly string[]> {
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
  const partial: string[] = [];
  for (const folder of folders) {
    const absolute = join(job.folder.root, folder);
    // A folder that cannot be listed here, or that holds inputs from elsewhere, shows the local command no more.
    const entries = await readdir(toFsPath(absolute), { withFileTypes: true, encoding: 'buffer' }).catch(() => []);
    const lacksEntry = entries.some((entry) => {
      const name = nameFromBytes(entry.name);
      const path = posix.join(folder, name);
      if (tasksWith(path) >= tasksWith(folder) || definitions.has(path) || isInGitFolder(path)) return false;
      return machineFileKindOf(join(absolute, name), entry.isDirectory()) === null;
    });
    if (lacksEntry) partial.push(folder);
  }
  return partial;
}

const withParents = (entries: readonly { readonly path: string }[]): Set<string> =>
  parentsOf(entries.map(({ path }) => `${composed(path)}/`));

/** The files that describe the job, which its tasks do not need. */
function definitionsOf({ submission: { origin }, folder }: ResolvedJob): ReadonlySet<string | null> {
  const paths = [origin?.list?.path, origin?.jobFile?.path].filter((path) => path !== undefined);
  return new Set(['skein.yaml', ...paths.map((path) => pathWithin(folder.root, path))]);
}
