/**
 * Finds the folder that a job changed, before `undo` or `apply` touches it. The folder may have been renamed, or replaced by another.
 * Device and inode numbers are not enough, since they change when a card is mounted again or a backup is restored. So the folder's files
 * serve as evidence too: *witnesses* are files that the job changed, and *landmarks* are neighbouring files that it left alone.
 */
import { dirname, isAbsolute, posix } from 'node:path';
import { pieceBytes } from '../../../core/machine/limits.ts';
import type { FileVersion, LineOf, Version } from '../../../formats/change-log.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import type { PathStat, UserFiles } from '../../../ports/user-files.ts';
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

interface LocationHints {
  /** The real path of the folder that the user is in. */
  readonly cwd?: string | undefined;
  /** The mount point of the disk that the job's folder was on. */
  readonly mount?: string | undefined;
  /** `skein undo` was run without a job, so the user has not implied that `cwd` is this job's folder. More evidence is needed. */
  readonly isJobGuessed?: boolean;
}

/** A file that should be in the job's folder, with one of these versions. */
interface Witness {
  readonly name: string;
  readonly versions: readonly FileVersion[];
  /** The job appended to the file, so the file only has to begin with one of the versions. */
  readonly isAppended: boolean;
}

/**
 * Returns the change log, bound to the path where the job's folder is now: its recorded path, or else `cwd` or a folder above `cwd`.
 * Null if none of them is the job's folder.
 */
export async function locateFolder(
  log: ChangeLog,
  history: FolderHistory,
  { userFiles }: ContentStore,
  hints: LocationHints = {},
): Promise<ChangeLog | null> {
  const recorded = log.withFolder(history.folder?.path ?? log.folder);
  const [stat] = await userFiles.inspect([recorded.folder]);
  const createdMs = history.folder?.createdMs;
  const recordedExists = stat?.type === 'folder';
  if (recordedExists && createdMs && stat.createdMs === createdMs) return recorded;

  // A folder that is renamed on its disk keeps its creation time and inode number, however much the user changes in it.
  const above = foldersAbove(hints.cwd);
  const statsAbove = await userFiles.inspect(above);
  const isSameFolder = (other: PathStat | null | undefined): boolean =>
    Boolean(createdMs) && other?.createdMs === createdMs && other?.inode === history.folder?.inode;
  const renamed = above.find((_, index) => isSameFolder(statsAbove[index]));
  if (renamed !== undefined) return log.withFolder(renamed);

  const witnesses = witnessesOf(history);
  const { landmarks } = history;
  const isMost = (count: number, all: readonly unknown[]): boolean => count > all.length / 2;
  // Unrelated folders may have files with the same content, such as a licence, so the files' times must match too.
  const hasJobsFiles = async (candidate: ChangeLog): Promise<boolean> => {
    const witnessCount = await countWitnesses(candidate, witnesses, userFiles, { needsTime: true });
    const landmarkCount = await countLandmarks(candidate, landmarks, userFiles);
    const hasAllLandmarks = landmarks.length > 0 && landmarkCount === landmarks.length;
    const hasEvidence = witnesses.length > 0 ? isMost(witnessCount, witnesses) : hasAllLandmarks;
    if (!hasEvidence) return false;
    if (hints.isJobGuessed !== true || candidate.folder === recorded.folder) return true;
    // One matching file is too little evidence, because it may have been copied to any folder.
    const [found] = await userFiles.inspect([candidate.folder]);
    return witnessCount + landmarkCount > 1 || !createdMs || found?.createdMs === createdMs;
  };
  const candidates = recordedExists ? [recorded.folder] : [];
  candidates.push(...[log.folder, ...above].filter((folder) => folder !== ''));
  for (const folder of new Set(candidates))
    if (await hasJobsFiles(log.withFolder(folder))) return log.withFolder(folder);
  if (!recordedExists) return null;

  // If the creation time shows that the recorded path has another folder now, most files must match, as they do in a restored backup.
  const isEnough = (count: number, all: readonly unknown[]): boolean => (createdMs ? isMost(count, all) : count > 0);
  if (isEnough(await countWitnesses(recorded, witnesses, userFiles, { needsTime: false }), witnesses)) return recorded;
  if (isEnough(await countLandmarks(recorded, landmarks, userFiles), landmarks)) return recorded;
  if (await hasNothingToUndo(recorded, history, userFiles)) return recorded;
  if (witnesses.length + landmarks.length > 0) return null;

  // There is no evidence either way. A folder with another creation time is accepted only if the user is working in it.
  const { mount } = hints;
  const isUnplugged = mount !== undefined && !(await isMountPoint(mount).catch(() => false));
  if (isUnplugged) return null;
  return !createdMs || above.includes(recorded.folder) ? recorded : null;
}

/** Whether the job only created files, and some of its inputs are in this folder. The user may simply have deleted the results. */
async function hasNothingToUndo(log: ChangeLog, history: FolderHistory, files: UserFiles): Promise<boolean> {
  const { paths, edits, deletions, sources } = history;
  const hasOnlyCreated =
    edits.size + deletions.size === 0 && [...paths.values()].every(({ original }) => original === null);
  if (!hasOnlyCreated) return false;
  const inputs = [...sources.values()].flat().filter(isInside).slice(0, witnessesMax);
  return (await files.inspect(inputs.map(log.pathOf))).some(Boolean);
}

const isInside = (name: string): boolean => !name.startsWith('../') && !isAbsolute(name);

function foldersAbove(cwd: string | undefined): readonly string[] {
  if (cwd === undefined) return [];
  return cwd === dirname(cwd) ? [cwd] : [cwd, ...foldersAbove(dirname(cwd))];
}

/** Empty files are no witnesses, since any folder may have them. */
function witnessesOf({ paths, deletions, undo }: FolderHistory): readonly Witness[] {
  const witnesses: Witness[] = [];
  const add = (name: string, candidates: readonly (Version | null)[], isAppended = false): void => {
    const versions = candidates.flatMap((version) => (version?.type === 'file' && version.bytes > 0 ? version : []));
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
      const isTimeEqual = Math.abs(stat.modifiedMs - (modifiedMs ?? stat.modifiedMs)) <= timeToleranceMs;
      const hasMatchingTime = isAppended || isTimeEqual;
      if (needsTime && !hasMatchingTime) return false;
      // Large files are judged by size and time, because hashing a whole media library would take too long.
      if (hasMatchingTime && bytes > pieceBytes) return true;
      const [actualHash] = await files.hash([{ path: log.pathOf(name), bytes }]);
      return actualHash === hash;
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

/** Logs some neighbours of the files that are about to be deleted. A job that only deletes leaves no witnesses to identify its folder. */
export async function recordLandmarks({ log, history, store, isPreview }: ChangeRun): Promise<void> {
  if (isPreview || history.deletions.size === 0 || history.landmarks.length > 0) return;
  const deleted = new Set([...history.deletions.values()].flatMap(({ files }) => files.map(({ path }) => path)));
  const folders = new Set(['.', ...[...deleted].map((name) => posix.dirname(name))]);
  const files: LineOf<'landmarks'>['files'] = [];
  for (const folder of [...folders].slice(0, landmarkFoldersMax)) {
    const { names, entryStats } = await store.statReader
      .list(log.pathOf(folder), entriesListedMax)
      .catch(() => ({ names: [], entryStats: [] }));
    const neighbours = names.flatMap((name, index) => {
      const path = posix.join(folder, name);
      const stat = entryStats[index];
      const isLandmark = stat?.type === 'file' && stat.bytes > 0 && !name.startsWith('.');
      return isLandmark && !deleted.has(path) && !history.paths.has(path) ? { path, bytes: stat.bytes } : [];
    });
    files.push(...neighbours.slice(0, landmarksPerFolderMax));
  }
  if (files.length === 0) return;
  if (await succeeds(log.add([{ kind: 'landmarks', files }]))) history.landmarks = files;
}
