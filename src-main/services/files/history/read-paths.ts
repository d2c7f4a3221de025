/** Reads the current version of many paths at once: their stats and, for files, their hashes. */
import { isAsWritten } from '../../../../shared/domain/file-stamp.ts';
import type { ContentHash } from '../../../../shared/domain/ids.ts';
import type { Version } from '../../../formats/change-log.ts';
import type { PathStat, UserFiles } from '../../../ports/user-files.ts';
import { isSameVersion } from './versions.ts';

/** The state of a path when it was read. */
export interface PathState {
  /** Null if nothing is there, and undefined if the path cannot be read. */
  readonly stat: PathStat | null | undefined;
  readonly version: Version | null;
}

/** Whether the path was readable and had the `wanted` version. Null asks whether it was free. */
export const hasVersion = ({ stat, version }: PathState, wanted: Version | null): boolean =>
  stat !== undefined && isSameVersion(version, wanted);

export const unreadable: PathState = { stat: undefined, version: null };

/** A file is hashed unless `knownHash` returns its hash. */
export async function readPaths(
  files: UserFiles,
  paths: readonly string[],
  knownHash: (stat: PathStat, index: number) => ContentHash | undefined = () => undefined,
): Promise<readonly PathState[]> {
  const stats = await files.inspect(paths);
  const hashes = stats.map((stat, index) => (stat?.type === 'file' ? knownHash(stat, index) : undefined));
  const unhashed = paths.flatMap((path, index) => {
    const stat = stats[index];
    return stat?.type === 'file' && hashes[index] === undefined ? { path, bytes: stat.bytes, index } : [];
  });
  const computed = await files.hash(unhashed);
  for (const [position, { index }] of unhashed.entries()) hashes[index] = computed[position] ?? undefined;
  return stats.map((stat, index) => pathStateOf(stat, hashes[index]));
}

/** A file without a hash counts as unreadable. */
export function pathStateOf(stat: PathStat | null | undefined, hash: ContentHash | undefined): PathState {
  if (!stat) return { stat, version: null };
  const { mode, owner, bytes, modifiedMs, createdMs, specialBits, attributes } = stat;
  if (stat.target !== undefined) return { stat, version: { type: 'link', target: stat.target } };
  // Sockets, pipes and devices are described as folders, so that no caller tries to read them or to replace them with a file.
  if (stat.type !== 'file') return { stat, version: { type: 'folder', mode, owner, specialBits, attributes } };
  if (hash === undefined) return unreadable;
  return { stat, version: { type: 'file', hash, bytes, mode, modifiedMs, owner, createdMs } };
}

/** Guesses a file's hash from the `likely` versions that have its size and time. Undefined if there is none, or if they disagree. */
export function likelyHash(stat: PathStat, likely: readonly (Version | null)[]): ContentHash | undefined {
  const hashes = new Set<ContentHash>();
  for (const version of likely)
    if (version?.type === 'file' && version.modifiedMs !== null && isAsWritten(stat, version)) hashes.add(version.hash);
  return hashes.size === 1 ? [...hashes][0] : undefined;
}
