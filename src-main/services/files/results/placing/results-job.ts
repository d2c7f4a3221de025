/** What the files of this folder know about a job, and about the task whose results they place. */
import type { ContentHash, JobId, WallTime } from '../../../../../shared/domain/ids.ts';
import type { JobSpec } from '../../../../../shared/domain/task.ts';
import type { Instant } from '../../../../core/machine/time.ts';
import type { Clock } from '../../../../ports/clock.ts';
import type { RetainedBlobs } from '../../../../ports/content-store.ts';
import type { ResultList } from '../../manifests/manifest-codec.ts';
import type { SubmissionHistory } from '../records/submission-history.ts';

/** A job that this machine submitted. */
export interface ResultsJob {
  readonly id: JobId;
  readonly taskCount: number;
  readonly manifest: ContentHash;
  readonly spec: JobSpec;
  readonly submittedAt: WallTime;
  readonly record: SubmissionHistory;
  /** When this process learned of the job. */
  readonly knownSince?: Instant;
}

export interface EndedTask {
  readonly index: number;
  /** The name of its deciding attempt. */
  readonly name: string;
  readonly failed: boolean;
  /** It counts as failed only because it was cancelled. */
  readonly isCancelled?: boolean;
  readonly list: ResultList;
  readonly isFromWindows: boolean;
  /** Its worker has another system or processor than this machine. */
  readonly isForeign?: boolean;
  /** It ran in a view, which has shown where its files went. */
  readonly hadView?: boolean;
  readonly isOnSubmitter?: boolean;
  /** The blobs that must stay in the store. Any other large blob may be moved into the folder instead of being copied. */
  readonly retainedBlobs?: () => Promise<RetainedBlobs>;
}

/** The wall clock may fall this far behind the monotonic one before it counts as set back. */
const clockToleranceMs = 1_000;

/**
 * The time after which a change to a file counts as made since the job's submission. If the clock has been set back, such files have
 * earlier times than the record's, so the time is counted back from now.
 */
export function submissionTimeOf({ record, knownSince }: ResultsJob, clock: Clock): number {
  if (record.submittedAt === undefined) return Infinity;
  const ageMs = knownSince === undefined ? 0 : clock.now() - knownSince;
  return Math.min(record.submittedAt, clock.wall() - ageMs + clockToleranceMs);
}
