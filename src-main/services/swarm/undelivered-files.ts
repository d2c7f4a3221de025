/**
 * A removed machine can pass nothing on, since no member talks to it. One rule holds for results, checkpoints, intermediate files,
 * queue messages and printed output: what a member may still need is saved as ordinary files, for a person to pass on, unless
 * another member is known to have it or the swarm makes it again.
 */
import { copyFile, mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { FailureError } from '../../../shared/domain/failure.ts';
import type { JobId, NodeId } from '../../../shared/domain/ids.ts';
import type { SwarmStateView } from '../../core/state-machine/state.ts';
import { findAttemptByKey, isDeleted, isOpen } from '../../core/tasks/job.ts';
import { taskOf, type KeptSet } from '../../formats/kept-set.ts';
import { undeliveredFolder } from '../../formats/home-contents.ts';
import type { ContentStore } from '../../ports/content-store.ts';
import { writeFailure } from '../../store/write-failure.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import type { SwarmHome } from '../common/home-paths.ts';
import { nullUnlessDiskFailed } from '../disk/retained-blobs.ts';
import type { Copy, CopyStore } from '../files/copies/copy-store.ts';
import { readOutputList } from '../files/manifests/manifest-codec.ts';
import { rerunsLostResults } from '../files/results/awaited-results.ts';
import { attemptOf, listStoredOutput, type StoredOutput } from '../files/task-folders/stored-output.ts';

interface FormerSwarm {
  readonly self: NodeId;
  readonly membership: MembershipSet;
  /** Null if the log has not been read. */
  readonly state: Pick<SwarmStateView, 'tasks' | 'queues'> | null;
}

interface Machine {
  readonly home: SwarmHome;
  readonly store: ContentStore;
  readonly copies: Pick<CopyStore, 'all'>;
}

/** Can be repeated after a crash. Throws a FailureError if the files cannot be written. */
export async function saveUndeliveredFiles({ home, store, copies }: Machine, swarm: FormerSwarm): Promise<void> {
  const { self, membership } = swarm;
  // A machine that leaves by itself has passed them on, or its user has given them up.
  if (membership.formerMember(self)?.revocation.admin === self) return;
  if (!membership.members().some(({ id }) => id !== self)) return;
  const folder = join(home.root, undeliveredFolder);
  const messageHolders = swarm.state?.queues.holdersByTicket() ?? null;
  for (const copy of copies.all()) if (isOnlyCopy(copy, swarm, messageHolders)) await saveSet(store, copy.set, folder);
  for (const output of await listStoredOutput(home.attempts))
    if (isOnlyOutput(output, swarm)) await saveOutput(output, membership.swarm, folder);
}

const isOtherMember = ({ self, membership }: FormerSwarm, node: NodeId): boolean =>
  node !== self && membership.isMember(node);

/** Of a job that the log does not have, this is unknown, which counts as yes. */
function isJobOfOtherMember(swarm: FormerSwarm, id: JobId): boolean {
  const job = swarm.state?.tasks.job(id) ?? null;
  return job === null || (!isDeleted(job) && isOtherMember(swarm, job.submitter));
}

function isOnlyCopy(
  { set, holders }: Copy,
  swarm: FormerSwarm,
  messageHolders: ReadonlyMap<string, readonly NodeId[]> | null,
): boolean {
  const isElsewhere = (nodes: Iterable<NodeId>): boolean => [...nodes].some((node) => isOtherMember(swarm, node));
  if (isElsewhere(holders)) return false;
  if (set.kind === 'message') {
    if (messageHolders === null) return true;
    // A message that the log does not have was consumed, or never confirmed.
    const confirmedAt = messageHolders.get(set.ticket);
    return confirmedAt !== undefined && !isElsewhere(confirmedAt);
  }

  const { job: id, index } = taskOf(set);
  if (!isJobOfOtherMember(swarm, id)) return false;
  const job = swarm.state?.tasks.job(id) ?? null;
  const task = swarm.state?.tasks.task(id, index);
  if (set.kind !== 'results') return set.kind === 'intermediate' || task?.state !== 'succeeded';
  if (!isOtherMember(swarm, set.submitter)) return false;
  const worker = findAttemptByKey(task, set.key)?.node ?? swarm.self;
  return job === null || (!rerunsLostResults(job.spec) && !isElsewhere([worker]));
}

function isOnlyOutput(output: StoredOutput, swarm: FormerSwarm): boolean {
  if (output.isPassedOn || !isJobOfOtherMember(swarm, output.key.job)) return false;
  const tasks = swarm.state?.tasks;
  const job = tasks?.job(output.key.job) ?? null;
  const attempt = tasks && attemptOf(tasks, output, swarm.self);
  const runsAgain = job !== null && attempt !== undefined && isOpen(attempt) && rerunsLostResults(job.spec);
  return !runsAgain;
}

async function saveSet(store: ContentStore, set: KeptSet, folder: string): Promise<void> {
  for (const entry of await namedFilesOf(store, set)) {
    const placed = await store.place(entry, join(folder, entry.path), { mode: 0o600, modifiedMs: null });
    if (!placed.ok && !['not-found', 'corrupt'].includes(placed.failure.code)) throw new FailureError(placed.failure);
  }
}

/** The names have part of a hash, because job numbers start again in each swarm. */
async function namedFilesOf(store: ContentStore, set: KeptSet) {
  if (set.kind === 'message') return [{ hash: set.hash, bytes: set.bytes, at: 0, path: `message-${set.ticket}` }];
  const { job, index } = taskOf(set);
  const name = `job-${job}.${index}-${set.kind}-${set.list.slice(0, 8)}`;
  const entries = (await readOutputList(store, set.list).catch(nullUnlessDiskFailed)) ?? [];
  return entries.flatMap((entry) => (entry.type === 'file' ? { ...entry, path: join(name, entry.path) } : []));
}

async function saveOutput({ key, folder, files }: StoredOutput, swarm: string, undelivered: string): Promise<void> {
  const target = join(undelivered, `job-${key.job}.${key.index}-output-${key.attempt}-${swarm.slice(-8)}`);
  try {
    await mkdir(target, { recursive: true, mode: 0o700 });
    for (const file of files) await copyFile(join(folder.root, file), join(target, file));
  } catch (error) {
    throw new FailureError(writeFailure(target, error), { cause: error });
  }
}
