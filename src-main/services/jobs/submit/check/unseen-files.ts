/** A job that is no project sends only named files. These are the others, which its command may look for in vain. */
import { readdir } from 'node:fs/promises';
import { join, posix } from 'node:path';
import type { CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import { lossyName, toFsPath } from '../../../../os/fs-path.ts';
import { isSystemFile } from '../../../../../shared/domain/system-files.ts';
import { pathWithin } from '../../../files/paths/path-matching.ts';
import { parentsOf } from '../../../files/paths/relative-paths.ts';
import { filesOfPlan } from '../plan/planned-files.ts';
import type { SubmissionPlan } from '../plan/submission-plan.ts';
import { containsHome } from '../select/project-files.ts';

const namesMax = 3;

/** The first few of them; undefined if there are none, or the user has chosen what to send. */
export async function findUnseenFiles(
  plan: SubmissionPlan,
  submission: CheckedSubmission,
): Promise<readonly string[] | undefined> {
  const { cwd, namedFiles, project, inputs, recipe, uses, split, isPiece, origin } = submission;
  const isChosen = (project ?? recipe ?? uses ?? split ?? isPiece) !== undefined || inputs.length > 0;
  if (namedFiles !== true || isChosen || (await containsHome(cwd))) return undefined;
  const definitions = [origin?.list?.path, origin?.jobFile?.path].flatMap(
    (path) => (path && pathWithin(cwd, path)) || [],
  );
  const sent = [
    ...filesOfPlan(plan),
    ...(plan.folders ?? []),
    ...plan.items.flatMap(({ folders = [] }) => folders),
  ].map(({ path }) => lossyName(path));
  const known = new Set([...sent, ...definitions]);
  const parents = parentsOf([...sent, ...definitions]);
  const unseen: string[] = [];
  const folders = [''];
  for (const folder of folders)
    for (const entry of await readdir(toFsPath(join(cwd, folder)), { withFileTypes: true }).catch(() => [])) {
      const path = posix.join(folder, entry.name);
      if (parents.has(path) || (known.has(path) && entry.isDirectory())) folders.push(path);
      else if (!known.has(path) && !isSystemFile(entry.name)) unseen.push(path);
    }
  // People think of hidden files last.
  const isHidden = (path: string): number => Number(path.startsWith('.'));
  return unseen.length === 0
    ? undefined
    : unseen.sort((one, other) => isHidden(one) - isHidden(other)).slice(0, namesMax + 1);
}
