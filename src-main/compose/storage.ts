import { unwrapResult } from '../../shared/domain/failure.ts';
import { openContentStore } from '../adapters/disk/file-content-store.ts';
import { openSpaceReserve } from '../adapters/disk/space-reserve.ts';
import type { Identity } from '../adapters/libp2p/identity.ts';
import { cloneFile } from '../adapters/process/clone-file.ts';
import { flushFileSystem } from '../adapters/process/flush-file-system.ts';
import { findOpenFiles } from '../adapters/process/open-files.ts';
import { systemClock } from '../adapters/system/system-clock.ts';
import type { ContentStore } from '../ports/content-store.ts';
import type { Logger } from '../ports/logger.ts';
import type { SwarmHome } from '../services/common/home-paths.ts';
import type { ChangeNotifier } from '../services/common/live-view.ts';
import { BlobQuota } from '../services/disk/blob-quota.ts';
import { DiskMonitor } from '../services/disk/disk-monitor.ts';
import { Retention } from '../services/disk/retention.ts';
import { UndoStore } from '../services/files/history/undo-store.ts';
import { CopyStore } from '../services/files/copies/copy-store.ts';
import { chooseWorkspacesFolder } from '../services/files/workspaces/workspaces-folder.ts';
import { Workspaces } from '../services/files/workspaces/workspaces.ts';
import type { PeerLifecycle } from '../services/peer-lifecycle.ts';
import type { PolicyFile } from '../services/swarm/owner-policy.ts';
import { lineLogs } from '../formats/records.ts';
import { LineLog } from '../store/line-log.ts';

/** What this machine keeps on its disk, and what limits it. */
export interface Storage {
  readonly store: ContentStore;
  readonly retention: Retention;
  readonly workspaces: Workspaces;
  readonly copies: CopyStore;
  readonly undo: UndoStore;
  readonly blobQuota: BlobQuota;
  readonly disk: DiskMonitor;
}

interface StorageOptions {
  readonly home: SwarmHome;
  readonly identity: Identity;
  readonly policy: PolicyFile;
  readonly changes: ChangeNotifier;
  readonly logger: Logger;
  readonly reserveBytes: number | undefined;
  readonly lifecycle: () => PeerLifecycle;
}

export async function openStorage(options: StorageOptions): Promise<Storage> {
  const { home, identity, policy, changes, logger, reserveBytes, lifecycle } = options;
  const reserve = unwrapResult(await openSpaceReserve(home.root, reserveBytes));
  const store = unwrapResult(
    await openContentStore(
      home.content,
      async (bytes, contentBytes) => {
        await blobQuota.ensureSpaceFor(contentBytes);
        await disk.ensureSpaceFor(bytes);
      },
      flushFileSystem,
      identity.id,
      cloneFile,
      new LineLog(lineLogs.fileHashes, home.root, ''),
      findOpenFiles,
    ),
  );
  const retention = new Retention({
    self: identity.id,
    home,
    store,
    replica: () => lifecycle().current?.replica ?? null,
    records: () => lifecycle().current?.submissions,
    knowsOwnJobs: () => lifecycle().current?.jobs.logs.knowsOwnJobs === true,
    clock: systemClock,
    logger,
  });
  const workspacesFolder = await chooseWorkspacesFolder(home.workspaces, store, systemClock);
  if (/\s/.test(workspacesFolder))
    logger.warn('workspaces are in a path with a space, which breaks some Makefiles', { folder: workspacesFolder });
  const workspaces = new Workspaces(workspacesFolder, store, systemClock, logger, () => policy.current.slots);
  await workspaces.open();
  const copies = new CopyStore({
    home,
    store,
    logger,
    availableBytes: () => blobQuota.availableBytes,
    keepBytes: () => policy.current.keepBytes,
  });
  await copies.load();
  const undo = new UndoStore({
    home: home.root,
    store,
    clock: systemClock,
    logger,
    limitBytes: () => policy.current.keepBytes ?? Infinity,
    makeRoom: (bytes) => {
      void blobQuota.ensureSpaceFor(0);
      return disk.canKeep(bytes);
    },
    onEvicted: (notice) => {
      lifecycle().current?.activity.record('refused', notice);
      changes.changed();
    },
  });
  const blobQuota: BlobQuota = new BlobQuota({
    undo,
    copies,
    workspaces,
    folder: home.content,
    keepBytes: () => policy.current.keepBytes,
    store,
    reasons: () => retention.reasons(),
    space: () => reserve.space(),
    clock: systemClock,
    logger,
  });
  const disk: DiskMonitor = new DiskMonitor({
    reserve,
    clock: systemClock,
    logger,
    changed: () => changes.changed(),
    clean: async (bytes) => {
      const freed = await copies.freeSpace(bytes, (rest) => retention.freeSpace(rest));
      return freed + (await workspaces.evict(bytes - freed));
    },
    cleanLastResort: (bytes) => undo.freeSpace(bytes),
    evictBlobs: (bytes) =>
      bytes > store.bytes ? Promise.resolve(0) : copies.freeSpace(bytes, (rest) => retention.evictBlobs(rest)),
    restart: (suspect) => lifecycle().restart(suspect),
  });
  return { store, retention, workspaces, copies, undo, blobQuota, disk };
}
