import { resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { CheckedSubmission } from '../../../shared/contract/submission.ts';
import type { Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import { readListFile } from '../../os/read-list-file.ts';
import { isMissing } from '../files/paths/existence.ts';
import { withListFileRead } from './read-task-list.ts';
import { parseJobFile } from './read-job.ts';
import { requireAbsolute } from '../common/require-absolute.ts';

interface Reread {
  readonly submission: CheckedSubmission;
  readonly warnings: Text[];
}

/** Reads the files that defined a submission's tasks again. Throws a FailureError if one of them has become invalid. */
export async function rereadTasks(earlier: CheckedSubmission): Promise<Reread> {
  requireAbsolute(earlier.cwd);
  requireAbsolute(earlier.origin?.jobFile?.path);
  const { submission, warnings } = await rereadJobFile(earlier);
  const { each, origin: { list, jobFile, isPiped = false } = {} } = submission;
  if (list === undefined) {
    const isOld = isPiped || (jobFile === undefined && (each.type === 'lines' || each.type === 'rows'));
    return { submission, warnings: isOld ? [msg('jobFile.oldListUsed')] : warnings };
  }
  if (await isMissing(resolve(submission.cwd, list.path)))
    return { submission, warnings: [msg('jobFile.listIsGone', { path: list.path })] };
  return { submission: await withListFileRead({ ...submission, list }), warnings };
}

async function rereadJobFile(submission: CheckedSubmission): Promise<Reread> {
  const { jobFile, list } = submission.origin ?? {};
  if (jobFile === undefined) return { submission, warnings: [] };
  const { path, step } = jobFile;
  if (await isMissing(path)) return { submission, warnings: [msg('jobFile.isGone', { path })] };
  const text = await readListFile(path, { name: '-f', source: path, encoding: undefined });
  const parsed = await parseJobFile({ ...jobFile, text, name: path }).catch(async (error: unknown) => {
    if (list !== undefined && (await isMissing(resolve(submission.cwd, list.path)))) return null;
    throw error;
  });
  if (parsed === null) return { submission, warnings: [] };
  const current = parsed.steps.find(({ name }) => name === step)?.submission;
  // The tasks of another command may mean something else.
  if (current === undefined || !isDeepStrictEqual(current.argv, submission.argv))
    return { submission, warnings: [msg('jobFile.hasOtherCommand', { path })] };
  const { each, matrix, origin } = current;
  // A step's list may come from an earlier step, so it is read only when the step starts, or has run before.
  if (list !== undefined && current.list !== undefined) return { submission: { ...submission, matrix }, warnings: [] };
  return {
    submission: { ...submission, each, matrix, list: current.list, origin: { ...origin, jobFile } },
    warnings: [],
  };
}
