/**
 * A job that is not a project gets only the files that the user or the command names. This finds the other files in the
 * current folder, so that the user can be told of them if the command misses one.
 */
import { readdir } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { lossyName, toFsPath } from '../../../../os/fs-path.ts';
import { isSystemFile } from '../../../../../shared/domain/system-files.ts';
import { pathWithin } from '../../../files/paths/path-matching.ts';
import { parentsOf } from '../../../files/paths/relative-paths.ts';
import { filesOfPlan } from '../plan/planned-files.ts';
import type { Tasks } from '../plan/submission-plan.ts';
import { containsHome } from '../select/project-files.ts';

const namesMax = 3;

/**
 * Returns a few unsent files: one more than `namesMax`, to show that there are more. Undefined if there are none, or if
 * the user has chosen what to send.
 */
export async function findUnseenFiles(plan: Tasks): Promise<readonly string[] | undefined> {
  const { cwd, project, inputs, recipe, uses, split, isPiece, origin } = plan.job.submission;
  const isChosen = [project, recipe, uses, split, isPiece].some((option) => option !== undefined) || inputs.length > 0;
  if (!plan.job.rules.namedFiles || isChosen || (await containsHome(cwd))) return undefined;

  // The list file and the job file define the job, so its tasks do not need them.
  const definitions: string[] = [];
  for (const path of [origin?.list?.path, origin?.jobFile?.path]) {
    const relativePath = path ? pathWithin(cwd, path) : null;
    if (relativePath) definitions.push(relativePath);
  }
  const sent = [
    ...filesOfPlan(plan),
    ...plan.destinations.folders,
    ...plan.items.flatMap(({ folders = [] }) => folders),
  ].map(({ path }) => lossyName(path));
  const coveredPaths = new Set([...sent, ...definitions]);
  const parents = parentsOf([...sent, ...definitions]);

  // A breadth-first walk, which enters only the folders that are sent or contain something that is sent.
  const unseen: string[] = [];
  const folders = [''];
  for (const folder of folders)
    for (const entry of await readdir(toFsPath(join(cwd, folder)), { withFileTypes: true }).catch(() => [])) {
      const path = posix.join(folder, entry.name);
      if (parents.has(path) || (coveredPaths.has(path) && entry.isDirectory())) folders.push(path);
      else if (!coveredPaths.has(path) && !isSystemFile(entry.name)) unseen.push(path);
    }
  // Hidden files come last, because the user is least likely to have meant them.
  const isHidden = (path: string): number => Number(path.startsWith('.'));
  return unseen.length === 0
    ? undefined
    : unseen.sort((one, other) => isHidden(one) - isHidden(other)).slice(0, namesMax + 1);
}
