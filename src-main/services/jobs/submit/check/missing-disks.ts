/** Keeps a submission from taking the mount point of an unplugged disk for an empty folder. */
import { dirname, resolve } from 'node:path';
import type { CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import { FailureError, toFailure, failureError } from '../../../../../shared/domain/failure.ts';
import { readableName } from '../../../../../shared/domain/file-name-encoding.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { succeeds } from '../../../common/succeeds.ts';
import type { Ledger } from '../../../files/ledger/ledger.ts';
import { resultsFolderOf } from '../../../files/results/placing/destination.ts';

/** Only so many input folders are checked, because a shell may have expanded one pattern into thousands of paths. */
const inputFoldersMax = 16;

function inputFoldersOf({ cwd, inputs, each }: CheckedSubmission): readonly string[] {
  const patterns = [...inputs, ...(each.type === 'files' ? each.globs : [])];
  const folders = [...new Set(patterns.map((pattern) => dirname(pattern)))];
  return folders.slice(0, inputFoldersMax).map((folder) => resolve(cwd, folder));
}

function wantsResults({ outputs, stdoutTo, createdFiles, noOutput, split }: CheckedSubmission): boolean {
  const namesResults = outputs.length > 0 || stdoutTo !== undefined || split !== undefined;
  return namesResults || (createdFiles !== false && noOutput !== true);
}

/** The mount point of the unplugged disk that a folder belongs on, if any. Throws `disk-failed` if the ledger cannot tell. */
export const missingDiskOf = ({ disks }: Ledger, folder: string): Promise<string | undefined> =>
  disks.unpluggedMountOf(folder).catch((cause: unknown) => {
    const message = msg('submit.disksUnknown', { folder: readableName(folder), reason: toFailure(cause).message });
    throw failureError('disk-failed', message, undefined, cause);
  });

/** Remembers which disks hold the submission's folders, so that a later submission notices when one is unplugged. */
export async function recordDisks({ disks }: Ledger, submission: CheckedSubmission): Promise<void> {
  const results = wantsResults(submission) ? [resultsFolderOf(submission)] : [];
  for (const folder of new Set([...results, ...inputFoldersOf(submission)])) await succeeds(disks.record(folder));
}

/** Throws `not-found` if the results belong on an unplugged disk. */
export async function requireResultsDisk(ledger: Ledger, submission: CheckedSubmission): Promise<void> {
  const folder = resultsFolderOf(submission);
  const mount = wantsResults(submission) ? await missingDiskOf(ledger, folder) : undefined;
  if (mount === undefined) return;
  const hint = msg('results.connectOrCreate', { path: readableName(folder) });
  throw failureError('not-found', msg('results.diskUnplugged', { path: readableName(mount) }), hint);
}

/** Rethrows an error from selecting the inputs, with the true cause if they are on an unplugged disk. */
export async function blameMissingDisk(ledger: Ledger, submission: CheckedSubmission, error: unknown): Promise<never> {
  if (!(error instanceof FailureError) || error.failure.code !== 'not-found') throw error;
  const message = await unpluggedInputDiskMessage(ledger, submission);
  throw message === null ? error : failureError('not-found', message, msg('results.connectAndRepeat'));
}

/** Names the unplugged disk that has inputs of the submission; null if there is none. */
export async function unpluggedInputDiskMessage(ledger: Ledger, submission: CheckedSubmission): Promise<Text | null> {
  for (const folder of inputFoldersOf(submission)) {
    const mount = await missingDiskOf(ledger, folder);
    if (mount !== undefined) return msg('results.diskUnplugged', { path: readableName(mount) });
  }
  return null;
}
