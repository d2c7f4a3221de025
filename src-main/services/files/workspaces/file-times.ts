/**
 * A file has its own modification time in a workspace, unless it replaces a version that a build may have seen. Its own would be too
 * early for `make` if it was restored from a backup, was saved during a build, or replaces what a command made of it, or if clocks differ.
 */
import type { FileStamp, SizeAndTime } from '../../../../shared/domain/file-stamp.ts';
import type { StagedFile } from '../../../../shared/domain/task.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import type { FileStat } from '../../../ports/file-stats.ts';
import { isSameContent } from '../manifests/compare-files.ts';
import type { Mirrored, MirroredEntry } from './mirrored.ts';

/** A file that is older than this has its date for another reason than a running build or a wrong clock. */
const recentMs = 3_600_000;

export interface TimeOptions {
  readonly store: ContentStore;
  readonly clock: Clock;
  readonly before: Mirrored;
  /** When a command last ran in the folder. */
  readonly usedAt: number;
  /** Called for a file that gets the current time although its own is much earlier. */
  readonly onRedated?: (path: string) => void;
}

/**
 * The time for a file that takes the place of `found`; null for the current time. `hasLeftovers` tells whether the workspace holds
 * files that the user's folder does not.
 */
export async function timeFor(
  entry: StagedFile,
  found: FileStat | undefined,
  hasLeftovers: boolean,
  { before, usedAt, store, clock, onRedated }: TimeOptions,
): Promise<number | null> {
  const ownMs = entry.modifiedMs;
  const foundMs = found?.modifiedMs ?? 0;
  if (ownMs === null || ownMs > Math.max(usedAt, foundMs)) return ownMs;
  const known = before.get(entry.path);
  if (!(await isOtherVersion(entry, found, known, store))) {
    // A file that is merely written again keeps the time that an earlier update gave it.
    return known?.entry.type === 'file' && known.entry.modifiedMs === ownMs ? known.stamp.modifiedMs : ownMs;
  }
  const isOld = Math.min(usedAt, clock.wall()) - ownMs > recentMs;
  if (found === undefined || (isOld && !hasLeftovers)) return ownMs;
  if (isOld) onRedated?.(entry.path);
  // Setuptools gives its copy the time of the source, which may lie in the future, and compares whole seconds.
  return foundMs > clock.wall() ? foundMs + 1_000 : null;
}

async function isOtherVersion(
  entry: StagedFile,
  found: FileStat | undefined,
  known: MirroredEntry | undefined,
  store: ContentStore,
): Promise<boolean> {
  const ownMs = entry.modifiedMs ?? 0;
  // A result that has come back has the time that the command gave it here.
  if (found?.type === 'file' && found.modifiedMs !== known?.stamp.modifiedMs)
    return Math.abs(ownMs - found.modifiedMs) >= 1;
  const old = known?.entry;
  if (old?.type !== 'file') return false;
  return ownMs >= (old.modifiedMs ?? 0) + 1 || !(await isSameContent(entry, old, store).catch(() => false));
}

const keyOf = ({ bytes, modifiedMs }: SizeAndTime): string => `${bytes} ${modifiedMs}`;

/** Returns a function that gives a result's time. One that still has a time from `timeFor` has only been moved, and gets its own back. */
export function ownTimesAmong(inputs: Iterable<MirroredEntry>): (result: FileStamp) => number {
  const redated: { stamp: MirroredEntry['stamp']; ownMs: number }[] = [];
  for (const { entry, stamp } of inputs)
    if (entry.type === 'file' && entry.modifiedMs !== null && Math.abs(stamp.modifiedMs - entry.modifiedMs) >= 1)
      redated.push({ stamp, ownMs: entry.modifiedMs });
  const byInode = new Map(redated.map((input) => [`${input.stamp.inode} ${keyOf(input.stamp)}`, input]));
  const bySizeAndTime = Map.groupBy(redated, ({ stamp }) => keyOf(stamp));
  return (result) => {
    const alike = bySizeAndTime.get(keyOf(result));
    const input = alike?.length === 1 ? alike[0] : byInode.get(`${result.inode} ${keyOf(result)}`);
    return input?.ownMs ?? result.modifiedMs;
  };
}
