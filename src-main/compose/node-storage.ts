import { join } from 'node:path';
import { FailureError, ok, unwrapResult, makeFailure, type Failure, type Result } from '../../shared/domain/failure.ts';
import type { Text } from '../../shared/language/message.ts';
import { msg } from '../../shared/language/msg.ts';
import { openJournal } from '../adapters/disk/segment-journal.ts';
import { systemClock } from '../adapters/system/system-clock.ts';
import type { RecoveredNodeData } from '../core/node/messages.ts';
import { removeTree } from '../os/own-folders.ts';
import type { OpenedJournal } from '../ports/journal.ts';
import { recoverFromJournal } from '../runtime/journal-bootstrap.ts';
import type { SwarmHome } from '../services/common/home-paths.ts';
import { beginBoot, bindJournal, newIncarnation, type NodeRecord } from '../services/common/node-record.ts';
import type { DiskMonitor } from '../services/disk/disk-monitor.ts';
import { quarantineJournal } from '../services/disk/journal-quarantine.ts';
import type { PeerOpening } from '../services/peer-lifecycle.ts';
import { folderFingerprint, isCopiedFolder } from '../services/swarm/folder-fingerprint.ts';

/** This machine's persisted state for one membership. */
export interface NodeStorage {
  readonly record: NodeRecord;
  readonly opened: OpenedJournal;
  readonly recovered: RecoveredNodeData;
}

/**
 * Opens the journal. A machine that may have forgotten Paxos promises gets a new incarnation, which has no vote. It
 * keeps its data if the journal is an older copy, and starts empty if the journal is damaged or missing. The only
 * member of a swarm cannot recover from others: it continues from a copy unchanged, and refuses to start without an
 * intact journal. Throws a FailureError.
 */
export async function openNodeStorage(
  disk: DiskMonitor,
  { home, founding, suspect }: Omit<PeerOpening, 'membership'>,
  onlyMember: boolean,
): Promise<NodeStorage> {
  if (suspect !== null) return startWithEmptyJournal(disk, home, suspect);
  const read = await retryIfDiskFull(disk, () => readNodeStorage(disk, home));
  if (!read.ok) {
    if (read.failure.code !== 'corrupt') throw new FailureError(read.failure);
    if (onlyMember) throw new FailureError({ ...read.failure, hint: hintForTheOnlyMember(home) });
    return startWithEmptyJournal(disk, home, read.failure);
  }
  const { record, opened } = read.value;
  const doubt = await whyJournalUntrusted(home, read.value, founding);
  if (doubt === null || (onlyMember && !opened.created))
    return { ...read.value, record: await bindToJournalFolder(home, record) };
  if (!opened.created) {
    disk.restartedAsCopy(doubt);
    return { ...read.value, record: await bindToJournalFolder(home, await newIncarnation(home.root)) };
  }
  await opened.journal.close();
  await removeTree(home.journal);
  if (onlyMember) throw new FailureError({ ...doubt, hint: hintForTheOnlyMember(home) });
  return startWithEmptyJournal(disk, home, doubt);
}

/** Returns the node record, updated to identify the journal's current folder. */
async function bindToJournalFolder(home: SwarmHome, record: NodeRecord): Promise<NodeRecord> {
  const birth = await folderFingerprint(home.journal);
  return record.journal === birth ? record : bindJournal(home.root, record, birth);
}

/** Returns why a readable journal may lack promises that this machine made; null if there is no sign of that. */
async function whyJournalUntrusted(
  home: SwarmHome,
  { record, opened }: NodeStorage,
  founding: boolean,
): Promise<Failure | null> {
  if (founding || record.boot === 1) return null;
  if (opened.created) return makeFailure('corrupt', msg('node.journalMissing', { journal: home.journal }));
  if (!(await isCopiedFolder(home.journal, record.journal))) return null;
  return makeFailure('corrupt', msg('node.journalIsCopy', { journal: home.journal }));
}

/** Nothing is discarded automatically: the user may have a backup, or salvage data from the damaged journal. */
const hintForTheOnlyMember = (home: SwarmHome): Text =>
  msg('node.restoreJournal', { journal: home.journal, swarmFile: join(home.root, 'swarm.json') });

async function startWithEmptyJournal(disk: DiskMonitor, home: SwarmHome, reason: Failure): Promise<NodeStorage> {
  const record = await quarantineJournal(home, systemClock.wall());
  const opened = unwrapResult(await open(disk, home));
  disk.restartedAsSuspect(reason);
  return { record: await bindToJournalFolder(home, record), opened, recovered: { snapshot: null, facts: [] } };
}

async function readNodeStorage(disk: DiskMonitor, home: SwarmHome): Promise<Result<NodeStorage>> {
  try {
    const record = await beginBoot(home.root);
    const opened = unwrapResult(await open(disk, home));
    const recovered = recoverFromJournal(opened);
    if (recovered.ok) return ok({ record, opened, recovered: recovered.value });
    await opened.journal.close();
    return recovered;
  } catch (error) {
    if (error instanceof FailureError) return { ok: false, failure: error.failure };
    throw error;
  }
}

const open = (disk: DiskMonitor, home: SwarmHome): Promise<Result<OpenedJournal>> =>
  openJournal(home.journal, { freeSpace: () => disk.freeSpace() });

/** If the disk is full, frees the reserve and runs `work` once more from scratch. */
async function retryIfDiskFull(
  disk: DiskMonitor,
  work: () => Promise<Result<NodeStorage>>,
): Promise<Result<NodeStorage>> {
  const first = await work();
  return !first.ok && first.failure.code === 'disk-full' && (await disk.freeSpace()) ? work() : first;
}
