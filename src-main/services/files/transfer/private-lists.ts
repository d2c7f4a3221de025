/**
 * Protects the files of private jobs. Any member can fetch a blob whose hash it knows, so the lists that contain those
 * hashes are served only to machines that may read the job.
 */
import { open } from 'node:fs/promises';
import { nodeId, type ContentHash, type NodeId } from '../../../../shared/domain/ids.ts';
import { mayReadJob, type Job } from '../../../core/tasks/job.ts';
import type { ContentStore } from '../../../ports/content-store.ts';

/**
 * Serialises a private job's manifest or result list, starting with its owner. The lists' hashes are in the log, which
 * every member reads, while the files' hashes are only in the lists. Because the list itself says that it is private,
 * it is protected even before this machine learns of the job, and after it has forgotten it.
 */
export const encodePrivateList = (owner: NodeId, fields: object): string =>
  JSON.stringify({ skein: `private list of ${owner}`, ...fields });

const headerPattern = /^\{"skein":"private list of (\w+)",/;
const headerBytesMax = 256;

export interface BlobAccessContext {
  readonly store: ContentStore;
  readonly jobs: () => readonly Job[];
  /** Whether a list belongs to retained results or to a checkpoint that `reader` may read. */
  readonly sharesList?: (list: ContentHash, owner: NodeId, reader: NodeId) => boolean;
}

/** Whether a blob is a private list that the machine `from` may not read. */
export async function isWithheld(context: BlobAccessContext, hash: ContentHash, from: NodeId): Promise<boolean> {
  const path = await context.store.pathOf(hash);
  return path !== null && isWithheldList(context, hash, from, await readHeader(path));
}

/** Like `isWithheld`, for a blob whose first bytes are already in memory. */
export function isWithheldList(
  { jobs, sharesList }: BlobAccessContext,
  hash: ContentHash,
  from: NodeId,
  bytes: Uint8Array,
): boolean {
  const owner = ownerIn(bytes);
  if (owner === null || owner === from) return false;
  // Check the submitter too: anyone can submit a job with the hash of someone else's list.
  const isManifest = jobs().some((job) => job.manifest === hash && job.submitter === owner && mayReadJob(job, from));
  return !isManifest && sharesList?.(hash, owner, from) !== true;
}

/** Null unless the blob is stored here and is a private list. */
export async function privateListOwner(store: ContentStore, hash: ContentHash): Promise<NodeId | null> {
  const path = await store.pathOf(hash);
  return path === null ? null : ownerIn(await readHeader(path));
}

function ownerIn(bytes: Uint8Array): NodeId | null {
  const [, owner] = headerPattern.exec(Buffer.from(bytes.subarray(0, headerBytesMax)).toString('latin1')) ?? [];
  return owner === undefined ? null : nodeId(owner);
}

async function readHeader(path: string): Promise<Uint8Array> {
  await using file = await open(path);
  const { buffer, bytesRead } = await file.read(Buffer.alloc(headerBytesMax), 0, headerBytesMax, 0);
  return buffer.subarray(0, bytesRead);
}
