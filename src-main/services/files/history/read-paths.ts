/** Finds out which version each of many paths has. */
import { isAsWritten } from '../../../../shared/domain/file-stamp.ts';
import type { ContentHash } from '../../../../shared/domain/ids.ts';
import type { Version } from '../../../formats/change-log.ts';
import type { PathStat, UserFiles } from '../../../ports/user-files.ts';
import { isSameVersion } from './versions.ts';

/** A path as it was found. */
export interface Found {
  /** Null if nothing is there, and undefined if the path cannot be read. */
  readonly stat: PathStat | null | undefined;
  readonly version: Version | null;
}

export const isAt = ({ stat, version }: Found, wanted: Version | null): boolean =>
  stat !== undefined && isSameVersion(version, wanted);

export const unreadable: Found = { stat: undefined, version: null };

/** `knownHash` may spare a file from being read. */
export async function readPaths(
  files: UserFiles,
  paths: readonly string[],
  knownHash: (stat: PathStat, index: number) => ContentHash | undefined = () => undefined,
): Promise<readonly Found[]> {
  const stats = await files.inspect(paths);
  const hashes = stats.map((stat, index) => (stat?.type === 'file' ? knownHash(stat, index) : undefined));
  const unknown = paths.flatMap((path, index) => {
    const stat = stats[index];
    return stat?.type === 'file' && hashes[index] === undefined ? { path, bytes: stat.bytes, index } : [];
  });
  const read = await files.hash(unknown);
  for (const [at, { index }] of unknown.entries()) hashes[index] = read[at] ?? undefined;
  return stats.map((stat, index) => foundOf(stat, hashes[index]));
}

/** A file without a hash counts as unreadable. */
export function foundOf(stat: PathStat | null | undefined, hash: ContentHash | undefined): Found {
  if (!stat) return { stat, version: null };
  const { mode, owner, bytes, modifiedMs, createdMs, specialBits, attributes } = stat;
  if (stat.target !== undefined) return { stat, version: { type: 'link', target: stat.target } };
  // A socket or a pipe counts as a folder, because it is never opened or replaced either.
  if (stat.type !== 'file') return { stat, version: { type: 'folder', mode, owner, specialBits, attributes } };
  if (hash === undefined) return unreadable;
  return { stat, version: { type: 'file', hash, bytes, mode, modifiedMs, owner, createdMs } };
}

/** The hash of those `likely` versions that have the file's size and time, unless they differ among themselves. */
export function likelyHash(stat: PathStat, likely: readonly (Version | null)[]): ContentHash | undefined {
  const hashes = new Set<ContentHash>();
  for (const version of likely)
    if (version?.type === 'file' && version.modifiedMs !== null && isAsWritten(stat, version)) hashes.add(version.hash);
  return hashes.size === 1 ? [...hashes][0] : undefined;
}
