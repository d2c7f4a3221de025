/** The folder that a job's results go to, which Skein creates at most once. */
import { resolve } from 'node:path';
import type { CheckedSubmission } from '../../../../shared/contract/submission.ts';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import { existingPartOf, isMissing } from '../paths/existence.ts';
import { isMountPoint } from '../paths/mount-points.ts';
import type { SubmissionHistory } from './submission-records.ts';
import { statfs } from '../paths/read-only-fs.ts';

/** What has to be there before results are written. */
export type Destination = Pick<SubmissionHistory, 'mount' | 'existing'>;

export const resultsFolderOf = ({ cwd, outputFolder }: CheckedSubmission): string => resolve(cwd, outputFolder ?? '.');

/** Records of older releases only show by a delivered result that the folder has existed. */
export const knownPartOf = ({ existing, folder, delivered, splits }: SubmissionHistory): string | undefined =>
  existing ?? (delivered.size > 0 && splits === undefined ? folder : undefined);

/** Why the folder has to be waited for; null if it is there or may be created. */
export const absenceOf = (record: SubmissionHistory) =>
  whyAbsent({ mount: record.mount, existing: knownPartOf(record) });

export async function whyAbsent({ mount, existing: known }: Destination) {
  // Results would land in the bare mount point, and be hidden when the disk returns. A disk that fails is waited for too.
  if (mount !== undefined && !(await isMountPoint(mount).catch(() => false)))
    return { reason: msg('results.diskAway', { path: readableName(mount) }), hint: msg('files.reconnectDisk') };
  if (known === undefined || !(await isMissing(known))) return null;
  return { reason: msg('results.folderAway', { path: readableName(known) }), hint: msg('results.restoreFolder') };
}

export const freeBytesAt = async (folder: string): Promise<number> =>
  statfs(toFsPath(await existingPartOf(folder))).then(
    ({ bavail, bsize }) => bavail * bsize,
    () => 0,
  );
