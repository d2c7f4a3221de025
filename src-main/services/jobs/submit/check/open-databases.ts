/** Checks the SQLite databases among a job's inputs that another program has open. */
import { usageError } from '../../../../../shared/domain/failure.ts';
import { formatNameList } from '../../../../../shared/domain/format-name-list.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { UserFiles } from '../../../../ports/user-files.ts';
import { hasCommitsInLog, isDatabaseName } from '../../../files/inputs/database-files.ts';
import type { SelectedFile } from '../../../files/inputs/folder-walk.ts';
import { filesOfPlan } from '../plan/planned-files.ts';
import type { Tasks } from '../plan/submission-plan.ts';

/**
 * Throws `bad-input` if a database would travel without its write-ahead log, which has its latest commits. Returns a warning about
 * the other open ones. Only the usual names are looked at, since each costs system calls.
 */
export async function checkOpenDatabases(
  tasks: Pick<Tasks, 'job' | 'shared' | 'items'>,
  userFiles: UserFiles,
): Promise<readonly Text[]> {
  const inputs = filesOfPlan(tasks);
  const databases = inputs.filter(({ path }) => isDatabaseName(path));
  const areOpen = await userFiles.areOpenDatabases(databases.map(({ absolute }) => absolute));
  const open = databases.filter((_, index) => areOpen[index]);
  if (open.length === 0) return [];

  const sent = new Set(inputs.map(({ path }) => path));
  const outdated: SelectedFile[] = [];
  for (const database of open)
    if (!sent.has(`${database.path}-wal`) && (await hasCommitsInLog(database.absolute))) outdated.push(database);
  if (outdated.length > 0)
    throw usageError(msg('submit.databaseLacksLog', { names: namesOf(outdated) }), msg('submit.closeDatabase'));
  return [msg('submit.databaseOpen', { names: namesOf(open) })];
}

const namesOf = (files: readonly SelectedFile[]): Text => formatNameList([...new Set(files.map(({ path }) => path))]);
