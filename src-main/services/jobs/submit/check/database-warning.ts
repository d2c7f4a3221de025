import { formatNameList } from '../../../../../shared/domain/format-name-list.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { isOpenDatabase } from '../../../files/paths/open-databases.ts';
import { filesOfPlan } from '../plan/planned-files.ts';
import type { SubmissionPlan } from '../plan/submission-plan.ts';

/** Warns of databases whose copy may lack their latest changes. Only the usual names are looked at, since each costs system calls. */
export async function withDatabaseWarning(plan: SubmissionPlan): Promise<SubmissionPlan> {
  const open: string[] = [];
  for (const { path, absolute } of filesOfPlan(plan))
    if (/\.(db|sqlite)3?$/i.test(path) && (await isOpenDatabase(absolute))) open.push(path);
  return open.length === 0
    ? plan
    : {
        ...plan,
        remarks: [msg('submit.databaseOpen', { names: formatNameList([...new Set(open)]) }), ...plan.remarks],
      };
}
