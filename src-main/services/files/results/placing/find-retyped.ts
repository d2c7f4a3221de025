/** Finds the inputs that a task has retyped, and chooses the interim names of their successors. See `changes/retyped-paths.ts`. */
import { join } from 'node:path';
import type { StagedEntry } from '../../../../../shared/domain/task.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { Retyped } from '../../../../formats/change-log.ts';
import type { UserFiles } from '../../../../ports/user-files.ts';
import { conflictName } from '../../paths/name-suffix.ts';
import type { JobChangeLog } from './job-change-log.ts';

interface Search {
  readonly files: UserFiles;
  readonly changeLog: JobChangeLog;
  /** The type of the input at a path, if the job may delete that. */
  readonly inputTypeAt: (name: string) => StagedEntry['type'] | undefined;
}

export async function findRetyped(results: readonly StagedEntry[], search: Search): Promise<readonly Retyped[]> {
  const { files, changeLog, inputTypeAt } = search;
  const differs = ({ type }: StagedEntry, other: string | undefined): boolean =>
    other !== undefined && (type === 'folder') !== (other === 'folder');
  const candidates = results.filter((result) => differs(result, inputTypeAt(result.path)));
  const stats = await files.inspect(candidates.map(({ path }) => join(changeLog.log.folder, path)));

  const retyped: Retyped[] = [];
  for (const [index, result] of candidates.entries()) {
    const { path, type } = result;
    // If the input is no longer in the way, the result takes its name at once.
    if (differs(result, stats[index]?.type))
      retyped.push({ path, interim: await interimNameOf(path, search), isFolderNow: type === 'folder' });
  }
  return retyped;
}

/** All tasks of a job use the same name, so that their results meet there as they would under the final one. */
async function interimNameOf(name: string, { files, changeLog }: Search): Promise<string> {
  const { log } = changeLog;
  for (let count = 1; ; count++) {
    const path = conflictName(log.pathOf(name), msg('node.job', { job: log.job }), count);
    const [stat] = await files.inspect([path]);
    if (!stat || changeLog.writtenAt(log.nameOf(path)) !== undefined) return log.nameOf(path);
  }
}
