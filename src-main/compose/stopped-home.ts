/** What can be done with a home while no node runs on it. */
import { existsSync } from 'node:fs';
import { basename, join } from 'node:path';
import { FailureError, unwrapResult } from '../../shared/domain/failure.ts';
import type { NodeId } from '../../shared/domain/ids.ts';
import { openJournal } from '../adapters/disk/segment-journal.ts';
import { openIdentity } from '../adapters/libp2p/identity.ts';
import { systemClock } from '../adapters/system/system-clock.ts';
import { createNode } from '../core/node/node.ts';
import { records } from '../formats/records.ts';
import { hasFiles, listOwn, removeTree } from '../os/own-folders.ts';
import { isMachineKey } from '../os/own-layout.ts';
import { recoverFromJournal } from '../runtime/journal-bootstrap.ts';
import { describeRefusal } from '../services/consensus/prepare-removal.ts';
import {
  folderIn,
  folderNames,
  homeEntries,
  ownerOfFile,
  removeOwnFiles,
  ownFolders,
} from '../services/swarm/home-entries.ts';
import { pruneArchives } from '../services/swarm/membership-archive.ts';
import { findSwarmHome } from '../services/swarm/swarm-home.ts';
import { refuseIfLastAdmin } from '../services/swarm/swarm-service.ts';
import { openMembership } from '../swarm/membership-file.ts';
import type { MembershipSet } from '../swarm/membership-set.ts';

export { takenNames } from '../services/swarm/home-entries.ts';

const hasKey = (root: string): boolean => isMachineKey(join(root, records.identity.file));

/**
 * The checks of `swarm.leave`, from the files alone. Throws a FailureError if this is the last admin, or the other voters
 * would have no majority. Returns whether the machine keeps copies for others: only a running node can find out if they are the
 * last ones.
 */
export async function checkDeparture(root: string): Promise<{ readonly keepsCopies: boolean }> {
  const isMember = hasKey(root) && (await ownerOfFile(root, records.membership)) === 'skein';
  const membership = isMember ? unwrapResult(await openMembership(root)) : null;
  if (membership === null || membership.members().length < 2) return { keepsCopies: false };
  const self = unwrapResult(await openIdentity(root)).id;
  refuseIfLastAdmin({ self, membership });
  const home = await findSwarmHome(root);
  await refuseIfVoteIsNeeded(home.journal, self, membership);
  for (const name of folderNames([records.keptResults, records.heldFiles, records.messageCopy]))
    if (await hasFiles('own', folderIn(root, basename(home.folder(name))))) return { keepsCopies: true };
  return { keepsCopies: false };
}

/** A journal that is missing or unreadable holds no vote. */
async function refuseIfVoteIsNeeded(folder: string, self: NodeId, membership: MembershipSet): Promise<void> {
  const opened = existsSync(folder) ? await openJournal(folder) : null;
  if (opened?.ok !== true) return;
  await opened.value.journal.close();
  const recovered = recoverFromJournal(opened.value);
  if (!recovered.ok) return;
  const node = createNode({
    self: { node: self, incarnation: '' },
    recovered: recovered.value,
    seed: 0,
    members: membership.members(),
    wall: () => systemClock.wall(),
  });
  const verdict = node.judgeRemoval({ target: self, waitedMs: Infinity, readSlot: null, lostVotes: [] });
  if (verdict.type === 'refuse') throw new FailureError(describeRefusal({ self, membership }, self, verdict));
}

/** Deletes Skein's stored state. The membership goes first and the key last, so that an interrupted run can be repeated. */
export async function deleteState(root: string): Promise<void> {
  await removeOwnFiles(
    root,
    homeEntries.filter((entry) => entry !== records.identity),
  );
  const home = await findSwarmHome(root);
  const folders = await ownFolders(home);
  if (folders.includes(home.folder('left'))) await pruneArchives(home, 0);
  // The folders themselves go after their contents, since they show which of the usual names are the user's.
  for (const folder of folders) for (const name of await listOwn(folder)) await removeTree(join(folder, name));
  for (const folder of folders) await removeTree(folder);
  if (hasKey(root)) await removeOwnFiles(root, [records.identity]);
}
