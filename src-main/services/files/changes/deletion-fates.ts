/**
 * Decides whether an input that a task has deleted or moved on its worker may also be removed from the user's folder. This module gathers
 * the facts, and `core/delivery/file-fate.ts` has the rules.
 */
import { type Fate, fateOf, type FileFacts } from '../../../core/delivery/file-fate.ts';
import type { LineOf, Version } from '../../../formats/change-log.ts';
import type { FolderHistory, PathHistory } from '../history/folder-history.ts';
import { describeText } from '../history/versions.ts';
import { foldName } from '../manifests/portable-paths.ts';
import { parentsOf, renamedPath } from '../paths/relative-paths.ts';
import type { ChangeRun } from './change-run.ts';
import { interimNamesOf } from './retyped-paths.ts';
import { Spellings } from './spellings.ts';
import { hasOnlySystemFiles } from './remove-system-files.ts';

export type Deletion = LineOf<'deleted'>;

/** An input that was no longer at its path when its task ended. */
export interface VacatedFile {
  readonly file: Deletion['files'][number];
  readonly deletion: Deletion;
  /** The task's results that are not in the user's folder. */
  readonly missingResults: readonly string[];
  /** Set if the task returned the same name in another letter case. */
  readonly newSpelling: string | undefined;
  /** See `twinsIn`. */
  readonly isTwin: boolean;
}

export interface DeletionPolicy {
  readonly hasJobSucceeded: boolean;
  /** The user has run `skein apply`, and so has confirmed the doubtful deletions that the job's summary listed. */
  readonly isConfirmed: boolean;
  readonly isForced: boolean;
}

/** Collects the facts about the inputs that `filesOf` selects, by path. A result that `isArriving` counts as present. */
export async function vacatedFiles(
  run: ChangeRun,
  filesOf: (deletion: Deletion) => Deletion['files'],
  isArriving: (deletion: Deletion, path: string) => boolean = () => false,
): Promise<ReadonlyMap<string, VacatedFile>> {
  const deletions = [...run.history.deletions.values()].filter((deletion) => filesOf(deletion).length > 0);
  await readResults(run, deletions);
  const twins = twinsIn(run.history);
  const mergedFileChecks = new Map<string, Promise<boolean>>();
  const vacated = new Map<string, VacatedFile>();
  for (const deletion of deletions) {
    const missingResults = [...deletion.withheld];
    const interimNames = interimNamesOf(deletion.retyped);
    for (const { path, version } of deletion.results) {
      const interim = renamedPath(interimNames, path);
      const isWaiting = interim !== path && version !== undefined && run.hasVersion(interim, version);
      if (isWaiting || isArriving(deletion, path)) continue;
      if (!(await isResultPresent(run, path, version, mergedFileChecks))) missingResults.push(path);
    }

    const names = deletion.results.map(({ path }) => path);
    const spellings = new Map([...names, ...parentsOf(names)].map((name) => [foldName(name), name]));
    for (const file of filesOf(deletion)) {
      // If several tasks deleted a file, the results of each must be present. So the first task that lacks some decides.
      const earlier = vacated.get(file.path);
      if (earlier !== undefined && earlier.missingResults.length > 0) continue;
      const spelling = spellings.get(foldName(file.path));
      const newSpelling = spelling === file.path ? undefined : spelling;
      vacated.set(file.path, { file, deletion, missingResults, newSpelling, isTwin: twins.has(file.path) });
    }
  }
  return vacated;
}

/** Whether a path, which must have been read, is free, has the version that a task was given, or has something else. */
function compareWithGiven(run: ChangeRun, name: string, given: Version): FileFacts['here'] {
  if (run.hasVersion(name, null)) return 'nothing';
  return run.hasVersion(name, given) ? 'given' : 'other';
}

/** Applies the rules for deletions to each file. The caller must have read the files' paths with `run.read`. */
export async function fatesOfVacated(
  run: ChangeRun,
  files: readonly VacatedFile[],
  { hasJobSucceeded, isConfirmed, isForced }: DeletionPolicy,
): Promise<ReadonlyMap<VacatedFile, Fate>> {
  const areOpen = await run.store.userFiles.areOpenDatabases(files.map(({ file }) => run.log.pathOf(file.path)));
  const spellings = new Spellings(run);
  const fates = new Map<VacatedFile, Fate>();
  for (const [index, vacated] of files.entries()) {
    const { file, deletion, missingResults, newSpelling, isTwin } = vacated;
    const { stat, version } = run.found(file.path);
    const fate = fateOf({
      returned: 'deleted',
      here: compareWithGiven(run, file.path, file.given),
      hasTaskFailed: deletion.hasFailed,
      isFromHere: (file.isFromHere || (file.isElsewhere === true && isConfirmed)) && stat !== undefined,
      isRespelled:
        newSpelling !== undefined && version !== null && !(await spellings.areDistinct(file.path, newSpelling)),
      lacksResults: missingResults.length > 0,
      isOpenDatabase: areOpen[index] === true,
      isStillNeeded: file.isShared && !hasJobSucceeded,
      isTwin,
      mayHaveMovedOutside: file.outsideFolder !== undefined,
      isConfirmed,
      // A folder that has taken the place of a file is not what the task deleted.
      isForced: isForced && (version?.type === 'folder') === (file.given.type === 'folder'),
      isNonEmptyFolder: version?.type === 'folder' && !(await hasOnlySystemFiles(run, file.path)),
    });
    fates.set(vacated, fate);
  }
  return fates;
}

async function readResults(run: ChangeRun, deletions: readonly Deletion[]): Promise<void> {
  const versions = new Map<string, Version | null>();
  const moved = new Set<string>();
  for (const { results, moves = [], retyped } of deletions) {
    const interimNames = interimNamesOf(retyped);
    for (const { path, version = null } of results)
      versions.set(path, version).set(renamedPath(interimNames, path), version);
    for (const { to } of moves) moved.add(to);
  }
  const likely = (name: string) => [versions.get(name) ?? null];
  const written = [...versions.keys()].filter((name) => !moved.has(name));
  await run.read(written, likely);
  await run.read(moved, likely, { mayAssumeLargeFiles: true });
}

/**
 * Whether a task's result is in the user's folder. A result that was appended or merged has no version of its own, so the file is checked
 * for the job's lines instead. `mergedFileChecks` caches those checks by name.
 */
function isResultPresent(
  run: ChangeRun,
  name: string,
  version: Version | undefined,
  mergedFileChecks: Map<string, Promise<boolean>>,
): Promise<boolean> | boolean {
  const history = run.history.paths.get(name);
  const isMerged = version === undefined || (history?.isApplied === true && run.history.edits.has(name));
  if (history === undefined || !isMerged) return version !== undefined && run.hasVersion(name, version);
  const hasLines = mergedFileChecks.get(name) ?? hasJobsLines(run, name, history);
  mergedFileChecks.set(name, hasLines);
  return hasLines;
}

/** Whether the file contains all the text that the job added. Other programs may have appended more since. */
async function hasJobsLines(run: ChangeRun, name: string, { results, appends }: PathHistory): Promise<boolean> {
  if (appends.size === 0) return run.hasVersion(name, results.at(-1) ?? null);
  for (const [offset, { bytes, digest }] of appends) {
    const text = await describeText({ path: run.log.pathOf(name), at: offset, bytes }).catch(() => null);
    if (text?.digest !== digest) return false;
  }
  return true;
}

/**
 * Finds twins: files with the same content that were deleted by different tasks, none of which returned a result. Each task may have
 * removed its file as a duplicate of the other's, so deleting both could lose the content.
 */
function twinsIn({ deletions }: FolderHistory): ReadonlySet<string> {
  const deleted: { task: number; path: string; hash: string }[] = [];
  for (const { task, files, results } of deletions.values()) {
    if (results.length > 0) continue;
    for (const { path, given, isShared } of files)
      if (isShared && given.type === 'file' && given.bytes > 0) deleted.push({ task, path, hash: given.hash });
  }

  const twins = new Set<string>();
  for (const group of Map.groupBy(deleted, ({ hash }) => hash).values()) {
    const tasks = new Set(group.map(({ task }) => task));
    const paths = new Set(group.map(({ path }) => path));
    if (tasks.size === 1 || paths.size === 1) continue;
    for (const path of paths) twins.add(path);
  }
  return twins;
}
