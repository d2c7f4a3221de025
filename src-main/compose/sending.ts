import type { NodeId } from '../../shared/domain/ids.ts';
import { readDiskSpace } from '../adapters/disk/space-reserve.ts';
import { systemClock } from '../adapters/system/system-clock.ts';
import { whyGone } from '../services/common/name-resolution.ts';
import { classifyRetainedBlobs, findRetentionReasons } from '../services/disk/retained-blobs.ts';
import { runsWindows } from '../services/files/manifests/windows-modes.ts';
import type { FileParts, MachineParts } from '../services/running-peer.ts';
import type { Sending } from '../services/sending/sending.ts';
import { TransferInbox } from '../services/sending/transfer-inbox.ts';
import { TransferOutbox } from '../services/sending/transfer-outbox.ts';
import { TransferStore } from '../services/sending/transfer-store.ts';
import { archivedFolders, lastArchivedMembership } from '../services/swarm/membership-archive.ts';
import type { StackWithJobs } from './job-logs.ts';
import type { MachineContext } from './machine.ts';

export async function createSendingParts(
  { changes, disk, logger, store }: MachineContext,
  { self, network, rpc, replica, home, membership, roleOf, nameOf }: StackWithJobs,
  { exchange, submissions, cloneDetector }: FileParts & MachineParts,
): Promise<Sending> {
  const archive = await lastArchivedMembership(home);
  const transfers = await TransferStore.open({
    home: home.sending,
    previousHome: archive === null ? undefined : archivedFolders(home, [archive], 'sending')[0],
    clock: systemClock,
    logger,
    changed: () => changes.changed(),
  });
  const common = {
    self,
    transfers,
    store,
    exchange,
    logger,
    rpc,
    clock: systemClock,
    roleOf,
    nameOf,
    whyGone: (id: NodeId) => whyGone(membership, id),
  };
  const tasks = () => replica.state().tasks;
  return {
    transfers,
    outbox: new TransferOutbox({
      ...common,
      whyAmbiguous: (id) => cloneDetector.whyAmbiguous(id),
      hasSpaceFor: (bytes) => disk.canAccept(bytes),
      isConnected: (id) => network.transport.connected().includes(id),
    }),
    inbox: new TransferInbox({
      ...common,
      spaceAt: readDiskSpace,
      runsWindows: (node) => runsWindows(replica.state(), node),
      hasSpaceFor: (bytes) => disk.canAccept(bytes),
      retainedBlobs: async () =>
        classifyRetainedBlobs(await findRetentionReasons({ ...common, records: submissions, tasks })),
    }),
  };
}
