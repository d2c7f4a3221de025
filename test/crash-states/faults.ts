import type { JournalFileSystem } from '../../src-main/adapters/disk/journal-file-system.ts';
import type { Random } from '../../src-main/core/machine/random.ts';
import type { DiskOperation, DiskFault, MemoryDisk } from './memory-disk.ts';

type Faults = (random: Random) => (change: DiskOperation, number: number) => DiskFault | null;

/** The first failing operation is drawn from this many operations at the start of a run. */
const operationsLikely = 60;

/** One fsync fails. Data written before it may be lost, although readers still see it. */
export const failOneSync: Faults = (random) => {
  const from = random.below(operationsLikely);
  let failed = false;
  return (change, number) => {
    if (failed || number < from || change.type !== 'sync') return null;
    failed = true;
    return { code: 'EIO' };
  };
};

/** For a few operations, every write fails with ENOSPC after writing part of its data. */
export const temporarilyFullDisk: Faults = (random) => {
  const from = random.below(operationsLikely);
  const until = from + 1 + random.below(6);
  return (change, number) => {
    if (number < from || number >= until || change.type !== 'write') return null;
    return { code: 'ENOSPC', bytesTaken: random.below(change.bytes.byteLength) };
  };
};

/** Wraps a disk with some calls replaced, to inject a buggy writer's mistake. */
export function overrideDisk(disk: MemoryDisk, overrides: Partial<JournalFileSystem>): JournalFileSystem {
  return {
    makeFolder: () => disk.makeFolder(),
    list: (folder) => disk.list(folder),
    read: (path) => disk.read(path),
    open: (path, create) => disk.open(path, create),
    rename: (from, to) => disk.rename(from, to),
    remove: (path) => disk.remove(path),
    syncFolder: () => disk.syncFolder(),
    ...overrides,
  };
}

const ignoring = async (work: Promise<void>, code: string): Promise<void> => {
  try {
    await work;
  } catch (error) {
    if (!(error instanceof Error) || !('code' in error) || error.code !== code) throw error;
  }
};

export interface BuggyWriter {
  readonly name: string;
  readonly through: (disk: MemoryDisk) => JournalFileSystem;
  readonly faults?: Faults;
}

/** Writers that each have one durability bug. The crash enumeration must catch every one. */
export const buggyWriters: readonly BuggyWriter[] = [
  {
    name: 'rename without a sync of the folder',
    through: (disk) => overrideDisk(disk, { syncFolder: () => Promise.resolve() }),
  },
  {
    name: 'no sync at all',
    through: (disk) =>
      overrideDisk(disk, {
        open: async (path, create) => ({ ...(await disk.open(path, create)), sync: () => Promise.resolve() }),
      }),
  },
  {
    name: 'a failed sync ignored',
    faults: failOneSync,
    through: (disk) =>
      overrideDisk(disk, {
        open: async (path, create) => {
          const file = await disk.open(path, create);
          return { ...file, sync: () => ignoring(file.sync(), 'EIO') };
        },
      }),
  },
  {
    name: 'a failed sync made again',
    faults: failOneSync,
    through: (disk) =>
      overrideDisk(disk, {
        open: async (path, create) => {
          const file = await disk.open(path, create);
          return { ...file, sync: () => file.sync().catch(() => file.sync()) };
        },
      }),
  },
  {
    name: 'a full disk ignored',
    faults: temporarilyFullDisk,
    through: (disk) =>
      overrideDisk(disk, {
        open: async (path, create) => {
          const file = await disk.open(path, create);
          return { ...file, write: (bytes, offset) => ignoring(file.write(bytes, offset), 'ENOSPC') };
        },
      }),
  },
];

/** Trusts the page cache for data written by an earlier process. This is only detectable if an fsync failed in between. */
export const cacheTrustingWriter: BuggyWriter = {
  name: 'a tail that only the cache may hold is not written again',
  faults: failOneSync,
  through: (disk) =>
    overrideDisk(disk, {
      open: async (path, create) => {
        const file = await disk.open(path, create);
        return {
          ...file,
          write: (bytes, offset) => {
            const there = disk
              .snapshot()
              .get(path)
              ?.subarray(offset, offset + bytes.byteLength);
            return there !== undefined && Buffer.compare(there, bytes) === 0
              ? Promise.resolve()
              : file.write(bytes, offset);
          },
        };
      },
    }),
};
