/** Decides whether the inputs that tasks have deleted or moved may leave their paths here. */
import { type Fate, fateOf } from '../../../core/delivery/file-fate.ts';
import type { LineOf, Version } from '../../../formats/change-log.ts';
import type { FolderHistory, PathHistory } from '../history/folder-history.ts';
import { describeText } from '../history/versions.ts';
import { foldName } from '../manifests/portable-paths.ts';
import { parentsOf } from '../paths/relative-paths.ts';
import type { ChangeRun } from './change-run.ts';
import { Spellings } from './spellings.ts';
import { isDispensable } from './remove-system-files.ts';

export type Deletion = LineOf<'deleted'>;

/** An input that its task no longer had at its path. */
export interface VacatedFile {
  readonly file: Deletion['files'][number];
  readonly deletion: Deletion;
  /** The task's results that are not here. */
  readonly missing: readonly string[];
  /** The spelling that the task gave the name instead. */
  readonly respelled: string | undefined;
  readonly isTwin: boolean;
}

export interface DeletionPolicy {
  readonly hasJobSucceeded: boolean;
  /** The user has asked for it with `skein apply`, after the summary has named what is doubtful. */
  readonly isConfirmed: boolean;
}

/** By path. The results that are `arriving` count as being here. */
export async function vacatedFiles(
  run: ChangeRun,
  filesOf: (deletion: Deletion) => Deletion['files'],
  arriving: (deletion: Deletion, path: string) => boolean = () => false,
): Promise<ReadonlyMap<string, VacatedFile>> {
  const deletions = [...run.history.deletions.values()].filter((deletion) => filesOf(deletion).length > 0);
  await readResults(run, deletions);
  const twins = twinsIn(run.history);
  const merged = new Map<string, Promise<boolean>>();
  const vacated = new Map<string, VacatedFile>();
  for (const deletion of deletions) {
    const missing = [...deletion.withheld];
    for (const { path, version } of deletion.results)
      if (!arriving(deletion, path) && !(await isHere(run, path, version, merged))) missing.push(path);
    const names = deletion.results.map(({ path }) => path);
    const spellings = new Map([...names, ...parentsOf(names)].map((name) => [foldName(name), name]));
    for (const file of filesOf(deletion)) {
      // If several tasks deleted a file, the results of each must be here.
      if (vacated.get(file.path)?.missing.length) continue;
      const spelling = spellings.get(foldName(file.path));
      const respelled = spelling === file.path ? undefined : spelling;
      vacated.set(file.path, { file, deletion, missing, respelled, isTwin: twins.has(file.path) });
    }
  }
  return vacated;
}

/** The paths of the files must have been read. */
export async function fatesOfVacated(
  run: ChangeRun,
  files: readonly VacatedFile[],
  { hasJobSucceeded, isConfirmed }: DeletionPolicy,
): Promise<ReadonlyMap<VacatedFile, Fate>> {
  const areOpen = await run.store.userFiles.areOpenDatabases(files.map(({ file }) => run.log.pathOf(file.path)));
  const spellings = new Spellings(run);
  const fates = new Map<VacatedFile, Fate>();
  for (const [index, vacated] of files.entries()) {
    const { file, deletion, missing, respelled, isTwin } = vacated;
    const { stat, version } = run.at(file.path);
    const fate = fateOf({
      returned: 'deleted',
      here: run.has(file.path, null) ? 'nothing' : run.has(file.path, file.given) ? 'given' : 'other',
      hasTaskFailed: deletion.hasFailed,
      isFromHere: file.isFromHere && stat !== undefined,
      isRespelled: respelled !== undefined && version !== null && !(await spellings.areDistinct(file.path, respelled)),
      lacksResults: missing.length > 0,
      isOpenDatabase: areOpen[index] === true,
      isStillNeeded: file.isShared && !hasJobSucceeded,
      isTwin,
      mayHaveLeft: file.outsideFolder !== undefined,
      isConfirmed,
      isFolderInUse: version?.type === 'folder' && !(await isDispensable(run, file.path)),
    });
    fates.set(vacated, fate);
  }
  return fates;
}

async function readResults(run: ChangeRun, deletions: readonly Deletion[]): Promise<void> {
  const versions = new Map<string, Version | null>();
  const moved = new Set<string>();
  for (const { results, moves = [] } of deletions) {
    for (const { path, version = null } of results) versions.set(path, version);
    for (const { to } of moves) moved.add(to);
  }
  const likely = (name: string) => [versions.get(name) ?? null];
  const written = [...versions.keys()].filter((name) => !moved.has(name));
  await run.read(written, likely);
  await run.read(moved, likely, { isOnlyMoved: true });
}

/** Lines that were appended or merged are part of a file that has no known version. */
function isHere(
  run: ChangeRun,
  name: string,
  version: Version | undefined,
  merged: Map<string, Promise<boolean>>,
): Promise<boolean> | boolean {
  const history = run.history.paths.get(name);
  const isMerged = version === undefined || (history?.isApplied === true && run.history.edits.has(name));
  if (history === undefined || !isMerged) return version !== undefined && run.has(name, version);
  const hasLines = merged.get(name) ?? hasJobsLines(run, name, history);
  merged.set(name, hasLines);
  return hasLines;
}

/** Others may have appended more since. */
async function hasJobsLines(run: ChangeRun, name: string, { results, appends }: PathHistory): Promise<boolean> {
  if (appends.size === 0) return run.has(name, results.at(-1) ?? null);
  for (const [at, { bytes, digest }] of appends) {
    const text = await describeText({ path: run.log.pathOf(name), at, bytes }).catch(() => null);
    if (text?.digest !== digest) return false;
  }
  return true;
}

/** Files with the same content that different tasks have deleted without making anything of them. Each may have relied on another's. */
function twinsIn({ deletions }: FolderHistory): ReadonlySet<string> {
  const deleted: { task: number; path: string; hash: string }[] = [];
  for (const { task, files, results } of deletions.values())
    for (const { path, given, isShared } of results.length === 0 ? files : [])
      if (isShared && given.type === 'file' && given.bytes > 0) deleted.push({ task, path, hash: given.hash });
  const twins = new Set<string>();
  for (const group of Map.groupBy(deleted, ({ hash }) => hash).values()) {
    const tasks = new Set(group.map(({ task }) => task));
    const paths = new Set(group.map(({ path }) => path));
    if (tasks.size > 1 && paths.size > 1) for (const path of paths) twins.add(path);
  }
  return twins;
}
