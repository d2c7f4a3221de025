/** Checks whether a command that has exited with 0 went without a file that it would have found on the submitter. */
import { realFolder } from '../../../files/paths/real-path.ts';
import type { AttemptWork } from '../../../common/attempt-work.ts';
import { mayLackFiles, type UnsentVerdict } from '../../inputs/unsent-files.ts';
import { missedPathsIn, readComplaints } from '../evidence/missed-paths.ts';
import type { PreparedTask } from '../prepare/prepare-task.ts';
import type { FinishContext } from './finish-context.ts';

export async function checkMissedFiles(
  work: AttemptWork,
  { manifest, own, folder }: PreparedTask,
  context: FinishContext,
  signal: AbortSignal,
): Promise<UnsentVerdict> {
  // A view fetches what the task looks for.
  if (folder.closedView !== null || !mayLackFiles(manifest)) return 'none';
  // A task with a terminal has no standard error of its own.
  const complaints = await readComplaints(context.folder.stderr).catch(() => []);
  if (complaints.length === 0) return 'none';
  const paths = missedPathsIn(complaints, {
    folder: folder.path,
    roots: [folder.path, await realFolder(folder.path), ...(manifest.roots ?? [])],
    inputs: [...manifest.shared, ...own].map(({ path }) => path),
  });
  return paths.length === 0 ? 'none' : context.unsentFiles.check(work, paths, signal);
}
