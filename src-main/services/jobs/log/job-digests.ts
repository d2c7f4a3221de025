import { createHash } from 'node:crypto';
import type { JobId } from '../../../../shared/domain/ids.ts';
import type { LogCopy } from '../../../core/job-log/log-copy.ts';
import { serializeTaskRows } from '../../../core/state-machine/snapshot-task-rows.ts';
import { jobToSnapshot } from '../../../core/state-machine/snapshot.ts';
import { toCanonicalJson } from '../../../core/state-machine/canonical-json.ts';
import type { MutableJob } from '../../../core/tasks/mutable-job.ts';

/** A digest per job. Two copies of a log compare digests to skip the jobs that they already agree on. */
export type JobDigests = ReadonlyMap<JobId, string>;

/** 132 bits of the hash, in base64. */
const digestChars = 22;

/** The tasks of a finished job only change together with its header, so they are hashed once. */
const finishedCache = new WeakMap<MutableJob, { readonly header: string; readonly digest: string }>();

export function jobDigest(job: MutableJob): string {
  const header = toCanonicalJson(jobToSnapshot(job));
  const cached = finishedCache.get(job);
  if (cached?.header === header) return cached.digest;
  const digest = createHash('sha256')
    .update(header)
    .update(serializeTaskRows([job]))
    .update(job.packed.text())
    .digest('base64')
    .slice(0, digestChars);
  if (job.endedAt !== null) finishedCache.set(job, { header, digest });
  return digest;
}

export const jobDigests = ({ state }: LogCopy): JobDigests =>
  new Map([...state.tasks.records()].map((job) => [job.id, jobDigest(job)]));
