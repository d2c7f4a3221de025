import type { ContentHash } from '../../../shared/domain/ids.ts';
import type { ContentStore } from '../../ports/content-store.ts';

const hourMs = 3_600_000;

/** Unused data is deleted this long after the start, and then every hour. */
export const firstSweepMs = 60_000;

/** Stored data that has been unused for this long is deleted automatically. */
export const unusedMsMax = 24 * hourMs;
/** Small blobs are retained longer, because they cost little. */
export const smallUnusedMsMax = 7 * unusedMsMax;
export const smallBytesMax = 1_024 * 1_024;
/** How long a failed job's files are retained after it ends, so that it can be retried. */
export const failedMsMax = 7 * unusedMsMax;

/** Results are dropped if their submitter stays offline for this long. */
export const retainedResultMsMax = 30 * unusedMsMax;

/** How long files uploaded from a browser are retained after a job last used them, so that it can be rerun. */
export const uploadedMsMax = 7 * unusedMsMax;

/**
 * Makes blobs expire in an hour unless they are used again. For results that have already been delivered. Blobs of up to
 * `smallBytesMax` stay for six more days, because a small result is recognised as unchanged by comparing it with its blob.
 */
export const expireSoon = (store: ContentStore, hashes: Iterable<ContentHash>): Promise<void> =>
  store.age(hashes, unusedMsMax - hourMs);
