import type { JobSpec } from '../../../../shared/domain/task.ts';
import type { SubmissionRecord } from '../../../formats/job-records.ts';
import { DiskSpelling } from '../paths/disk-spelling.ts';

type Spelling = Pick<DiskSpelling, 'ofEntries'>;

const asSent: Spelling = { ofEntries: (entries) => Promise.resolve(entries) };
const spellings = new WeakMap<SubmissionRecord, Spelling>();

/** How the names of a job's files are spelled in its folder. Only a project's are sent in another spelling. */
export function spellingOf({ spec, record }: { readonly spec: JobSpec; readonly record: SubmissionRecord }): Spelling {
  if (spec.workdir === undefined) return asSent;
  const spelling = spellings.get(record) ?? new DiskSpelling(record.folder);
  spellings.set(record, spelling);
  return spelling;
}
