/**
 * Tells whether a folder is the one that a job has changed. It may have been renamed, or another may be in its place. Device and inode
 * numbers cannot tell, since they change when a card is mounted again or a backup is restored.
 */
import { dirname, isAbsolute, posix } from 'node:path';
import { inBatches } from '../../../../shared/domain/collections.ts';
import type { LineOf, Version } from '../../../formats/change-log.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import type { UserFiles } from '../../../ports/user-files.ts';
import { succeeds } from '../../common/succeeds.ts';
import type { ChangeLog } from '../history/change-log.ts';
import type { FolderHistory } from '../history/folder-history.ts';
import { likelyHash } from '../history/read-paths.ts';
import type { ChangeRun } from './change-run.ts';

const landmarkFoldersMax = 4;
const landmarksPerFolderMax = 8;
const entriesListedMax = 200;
const pathsPerLook = 256;

/**
 * Returns the log for the place where the job's folder is now: where it was, or else `cwd` or a folder above that. Null if it is in
 * none of them.
 */
export async function locateFolder(
  log: ChangeLog,
  history: FolderHistory,
  { userFiles }: ContentStore,
  cwd?: string,
): Promise<ChangeLog | null> {
  const recorded = log.at(history.folder?.path ?? log.folder);
  const [stat] = await userFiles.inspect([recorded.folder]);
  const isThere = stat?.type === 'folder';
  const createdMs = history.folder?.createdMs;
  if (isThere && createdMs && stat.createdMs === createdMs) return recorded;
  const witnesses = witnessesOf(history);
  const others = new Set(
    [log.folder, ...foldersAbove(cwd)].filter((folder) => ![recorded.folder, ''].includes(folder)),
  );
  const candidates = [...(isThere ? [recorded] : []), ...[...others].map((folder) => log.at(folder))];
  for (const candidate of candidates) if (await hasAnyVersion(candidate, witnesses, userFiles)) return candidate;
  for (const candidate of candidates) {
    const found = await countLandmarks(candidate, history.landmarks, userFiles);
    // In another place, a few files of the same name and size could be chance.
    if (found > 0 && (candidate === recorded || found === history.landmarks.length)) return candidate;
  }
  if (!isThere || history.landmarks.length > 0) return null;
  const sources = [...history.sources.values()].flat().filter(isInside).slice(0, pathsPerLook);
  if ((await userFiles.inspect(sources.map(recorded.pathOf))).some(Boolean)) return recorded;
  if (witnesses.size > 0) return null;
  // The job has left nothing to go by. Even if the folder is known to be a newer one, a user who is in it knows which they mean.
  return !createdMs || foldersAbove(cwd).includes(recorded.folder) ? recorded : null;
}

const isInside = (name: string): boolean => !name.startsWith('../') && !isAbsolute(name);

function foldersAbove(cwd: string | undefined): readonly string[] {
  if (cwd === undefined) return [];
  return cwd === dirname(cwd) ? [cwd] : [cwd, ...foldersAbove(dirname(cwd))];
}

/** The files that the job has left in its folder, or that its undo has. Empty ones prove nothing. */
function witnessesOf({ paths, deletions, undo }: FolderHistory): ReadonlyMap<string, readonly Version[]> {
  const witnesses = new Map<string, readonly Version[]>();
  const add = (name: string, versions: readonly (Version | null)[]): void => {
    const files = versions.flatMap((version) => (version?.type === 'file' && version.bytes > 0 ? version : []));
    if (files.length > 0 && isInside(name)) witnesses.set(name, files);
  };
  for (const { files, moves = [] } of deletions.values()) {
    const waiting = [...files, ...moves.map(({ from, given }) => ({ path: from, given }))];
    for (const { path, given } of waiting) if (!paths.has(path)) add(path, [given]);
  }
  for (const [name, { original, results, appends }] of paths)
    add(name, undo !== 'none' || appends.size > 0 ? [original, ...results] : results);
  return witnesses;
}

/** A file that begins with a version counts too, since it may have been appended to. */
async function hasAnyVersion(
  log: ChangeLog,
  witnesses: ReadonlyMap<string, readonly Version[]>,
  files: UserFiles,
): Promise<boolean> {
  for (const batch of inBatches(witnesses, pathsPerLook)) {
    const stats = await files.inspect(batch.map(([name]) => log.pathOf(name)));
    for (const [index, [name, versions]] of batch.entries()) {
      const stat = stats[index];
      if (stat?.type !== 'file') continue;
      if (likelyHash(stat, versions) !== undefined) return true;
      for (const version of versions) {
        if (version.type !== 'file' || version.bytes > stat.bytes) continue;
        const [hash] = await files.hash([{ path: log.pathOf(name), bytes: version.bytes }]);
        if (hash === version.hash) return true;
      }
    }
  }
  return false;
}

async function countLandmarks(
  log: ChangeLog,
  landmarks: FolderHistory['landmarks'],
  files: UserFiles,
): Promise<number> {
  const stats = await files.inspect(landmarks.map(({ path }) => log.pathOf(path)));
  return landmarks.filter(({ bytes }, index) => stats[index]?.type === 'file' && stats[index].bytes === bytes).length;
}

/** A job that deletes files may leave none of its own. So before it does, some of their neighbours are logged. */
export async function recordLandmarks({ log, history, store, isPreview }: ChangeRun): Promise<void> {
  if (isPreview || history.deletions.size === 0 || history.landmarks.length > 0) return;
  const deleted = new Set([...history.deletions.values()].flatMap(({ files }) => files.map(({ path }) => path)));
  const folders = new Set(['.', ...[...deleted].map((name) => posix.dirname(name))]);
  const files: LineOf<'landmarks'>['files'] = [];
  for (const folder of [...folders].slice(0, landmarkFoldersMax)) {
    const { names, founds } = await store.statReader
      .list(log.pathOf(folder), entriesListedMax)
      .catch(() => ({ names: [], founds: [] }));
    const neighbours = names.flatMap((name, index) => {
      const path = posix.join(folder, name);
      const stat = founds[index];
      const isLandmark = stat?.type === 'file' && stat.bytes > 0 && !name.startsWith('.');
      return isLandmark && !deleted.has(path) && !history.paths.has(path) ? { path, bytes: stat.bytes } : [];
    });
    files.push(...neighbours.slice(0, landmarksPerFolderMax));
  }
  if (files.length > 0 && (await succeeds(log.add([{ kind: 'landmarks', files }])))) history.landmarks = files;
}
