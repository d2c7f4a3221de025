import { createHash } from 'node:crypto';
import type { JobId } from '../../../../shared/domain/ids.ts';
import type { LogCopy } from '../../../core/job-log/log-copy.ts';
import { rowsText } from '../../../core/state-machine/snapshot-rows.ts';
import { jobToSnapshot } from '../../../core/state-machine/snapshot.ts';
import { sortedText } from '../../../core/state-machine/sorted-text.ts';
import type { MutableJob } from '../../../core/tasks/mutable-job.ts';

/** A digest per job, by which two copies of a log find the jobs that they need not exchange. */
export type JobDigests = ReadonlyMap<JobId, string>;

/** The tasks of a finished job only change together with its header, so they are hashed once. */
const finished = new WeakMap<MutableJob, { readonly header: string; readonly digest: string }>();

export function jobDigest(job: MutableJob): string {
  const header = sortedText(jobToSnapshot(job));
  const known = finished.get(job);
  if (known?.header === header) return known.digest;
  const digest = createHash('sha256')
    .update(header)
    .update(rowsText([job]))
    .update(job.packed.text())
    .digest('base64')
    .slice(0, 22);
  if (job.endedAt !== null) finished.set(job, { header, digest });
  return digest;
}

export const digestsOf = ({ state }: LogCopy): JobDigests =>
  new Map([...state.tasks.records()].map((job) => [job.id, jobDigest(job)]));
