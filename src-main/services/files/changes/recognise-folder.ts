/**
 * Tells whether a folder is the one that a job has changed. It may have been renamed, or another may be in its place. Device and inode
 * numbers alone cannot tell, since they change when a card is mounted again or a backup is restored.
 */
import { dirname, isAbsolute, posix } from 'node:path';
import { pieceBytes } from '../../../core/machine/limits.ts';
import type { FileVersion, LineOf, Version } from '../../../formats/change-log.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import type { UserFiles } from '../../../ports/user-files.ts';
import { succeeds } from '../../common/succeeds.ts';
import type { ChangeLog } from '../history/change-log.ts';
import type { FolderHistory } from '../history/folder-history.ts';
import { isMountPoint } from '../paths/mount-points.ts';
import type { ChangeRun } from './change-run.ts';

const landmarkFoldersMax = 4;
const landmarksPerFolderMax = 8;
const entriesListedMax = 200;
const witnessesMax = 64;
/** A FAT disk rounds times to this. */
const timeToleranceMs = 2_000;

interface Whereabouts {
  /** The real path of the folder that the user is in. */
  readonly cwd?: string | undefined;
  /** The mount point of the disk that the job's folder was on. */
  readonly mount?: string | undefined;
  /** The user has not named the job, and so has not said that this is its folder. */
  readonly isUnnamed?: boolean;
}

/** A file that the job has left in its folder, or that its undo has. */
interface Witness {
  readonly name: string;
  readonly versions: readonly FileVersion[];
  /** Lines follow the version. */
  readonly isAppended: boolean;
}

/**
 * Returns the log for the place where the job's folder is now: where it was, or else `cwd` or a folder above that. Null if it is in
 * none of them.
 */
export async function locateFolder(
  log: ChangeLog,
  history: FolderHistory,
  { userFiles }: ContentStore,
  whereabouts: Whereabouts = {},
): Promise<ChangeLog | null> {
  const recorded = log.at(history.folder?.path ?? log.folder);
  const [stat] = await userFiles.inspect([recorded.folder]);
  const createdMs = history.folder?.createdMs;
  const isThere = stat?.type === 'folder';
  if (isThere && createdMs && stat.createdMs === createdMs) return recorded;
  // On one disk a renamed folder keeps both its creation time and its inode number, however much the user has changed in it.
  const above = foldersAbove(whereabouts.cwd);
  const statsAbove = await userFiles.inspect(above);
  const renamed = above.find(
    (_, at) => createdMs && statsAbove[at]?.createdMs === createdMs && statsAbove[at].inode === history.folder?.inode,
  );
  if (renamed !== undefined) return log.at(renamed);

  const witnesses = witnessesOf(history);
  const { landmarks } = history;
  const isMost = (count: number, all: readonly unknown[]): boolean => count > all.length / 2;
  // Other folders have files of the same content too, such as a licence. But a renamed folder has kept their times.
  const isRenamed = async (candidate: ChangeLog): Promise<boolean> => {
    const witnessCount = await countWitnesses(candidate, witnesses, userFiles, { needsTime: true });
    const landmarkCount = await countLandmarks(candidate, landmarks, userFiles);
    const hasAllLandmarks = landmarks.length > 0 && landmarkCount === landmarks.length;
    if (witnesses.length > 0 ? !isMost(witnessCount, witnesses) : !hasAllLandmarks) return false;
    if (whereabouts.isUnnamed !== true || candidate.folder === recorded.folder) return true;
    // A single file may have been copied to any folder.
    const [found] = await userFiles.inspect([candidate.folder]);
    return witnessCount + landmarkCount > 1 || !createdMs || found?.createdMs === createdMs;
  };
  const others = [log.folder, ...above].filter((folder) => folder !== '');
  for (const folder of new Set([...(isThere ? [recorded.folder] : []), ...others]))
    if (await isRenamed(log.at(folder))) return log.at(folder);
  if (!isThere) return null;

  // Where the disk shows that this is a newer folder, it has to be a backup of the job's.
  const isEnough = (count: number, all: readonly unknown[]): boolean => (createdMs ? isMost(count, all) : count > 0);
  if (isEnough(await countWitnesses(recorded, witnesses, userFiles, { needsTime: false }), witnesses)) return recorded;
  if (isEnough(await countLandmarks(recorded, landmarks, userFiles), landmarks)) return recorded;
  if (await hasNothingToUndo(recorded, history, userFiles)) return recorded;
  if (witnesses.length + landmarks.length > 0) return null;

  // The job has left nothing to go by. Even if the folder is a newer one, a user who is in it knows which they mean.
  const { mount } = whereabouts;
  const isUnplugged = mount !== undefined && !(await isMountPoint(mount).catch(() => false));
  return !isUnplugged && (!createdMs || above.includes(recorded.folder)) ? recorded : null;
}

/** Whether the job has only created files, and its inputs are here. The user may have deleted those files. */
async function hasNothingToUndo(log: ChangeLog, history: FolderHistory, files: UserFiles): Promise<boolean> {
  const { paths, edits, deletions, sources } = history;
  if (edits.size + deletions.size > 0 || [...paths.values()].some(({ original }) => original !== null)) return false;
  const inputs = [...sources.values()].flat().filter(isInside).slice(0, witnessesMax);
  return (await files.inspect(inputs.map(log.pathOf))).some(Boolean);
}

const isInside = (name: string): boolean => !name.startsWith('../') && !isAbsolute(name);

function foldersAbove(cwd: string | undefined): readonly string[] {
  if (cwd === undefined) return [];
  return cwd === dirname(cwd) ? [cwd] : [cwd, ...foldersAbove(dirname(cwd))];
}

/** Empty files prove nothing. */
function witnessesOf({ paths, deletions, undo }: FolderHistory): readonly Witness[] {
  const witnesses: Witness[] = [];
  const add = (name: string, all: readonly (Version | null)[], isAppended = false): void => {
    const versions = all.flatMap((version) => (version?.type === 'file' && version.bytes > 0 ? version : []));
    if (versions.length > 0 && isInside(name)) witnesses.push({ name, versions, isAppended });
  };
  for (const [name, { original, results, appends, isUndone }] of paths) {
    // While an undo is under way, any version may be there.
    if (undo === 'started' || appends.size > 0) add(name, [original, ...results], appends.size > 0);
    else add(name, [isUndone ? original : (results.at(-1) ?? null)]);
  }
  for (const { files } of deletions.values())
    for (const { path, given, isFromHere } of files) if (isFromHere && !paths.has(path)) add(path, [given]);
  return witnesses.slice(0, witnessesMax);
}

async function countWitnesses(
  log: ChangeLog,
  witnesses: readonly Witness[],
  files: UserFiles,
  { needsTime }: { readonly needsTime: boolean },
): Promise<number> {
  const stats = await files.inspect(witnesses.map(({ name }) => log.pathOf(name)));
  let count = 0;
  for (const [index, { name, versions, isAppended }] of witnesses.entries()) {
    const stat = stats[index];
    if (stat?.type !== 'file') continue;
    const isMatch = async ({ bytes, hash, modifiedMs }: FileVersion): Promise<boolean> => {
      if (isAppended ? stat.bytes < bytes : stat.bytes !== bytes) return false;
      const hasTime = isAppended || Math.abs(stat.modifiedMs - (modifiedMs ?? stat.modifiedMs)) <= timeToleranceMs;
      if (needsTime && !hasTime) return false;
      // Reading a whole library would take too long.
      if (hasTime && bytes > pieceBytes) return true;
      return (await files.hash([{ path: log.pathOf(name), bytes }]))[0] === hash;
    };
    if ((await Promise.all(versions.map(isMatch))).includes(true)) count++;
  }
  return count;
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
