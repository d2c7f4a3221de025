/**
 * Release 0.9 did not always ask which files travel. It told the worker to watch for signs that a task needed more, and no worker
 * does that any more. Such a task could now succeed with a wrong result.
 */
import type { JobManifest, JobSpec } from '../../../../../shared/domain/task.ts';
import { viewsLevel } from '../../../../core/levels/feature-levels.ts';
import type { SoftwareVersion } from '../../../../core/levels/level-table.ts';
import { readsOnlyNamedFiles } from '../../../programs/named-file-programs.ts';

/** The jobs that were waiting when their submitter was updated go on. */
export function isOutdatedJob(
  { argv, setup }: Pick<JobSpec, 'argv' | 'setup'>,
  manifest: JobManifest,
  submitter: SoftwareVersion | null,
): boolean {
  if (submitter !== null && submitter.supports >= viewsLevel) return false;
  return reliesOnWatching(manifest) && (setup !== undefined || !readsOnlyNamedFiles(argv));
}

function reliesOnWatching(manifest: JobManifest): boolean {
  const { partialFolders, mayRunUnwatched, unsentFolders, lacksGit, rootNamedIn } = manifest;
  if (partialFolders !== undefined && mayRunUnwatched !== true) return true;
  return unsentFolders !== undefined || lacksGit === true || rootNamedIn !== undefined;
}
