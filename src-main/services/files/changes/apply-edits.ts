/**
 * The first phase of `applyChanges`. Delivery saves a result beside the user's file if it may not replace that. This module gives
 * the user's file the result's content, and then removes the file beside it.
 */
import { dirname } from 'node:path';
import { toFsPath } from '../../../os/fs-path.ts';
import { succeeds } from '../../common/succeeds.ts';
import { access, constants } from '../paths/read-only-fs.ts';
import type { LeftReason, LineOf, Version } from '../../../formats/change-log.ts';
import type { PathHistory } from '../history/folder-history.ts';
import { isSameVersion, type ByteRange } from '../history/versions.ts';
import { parentsOf } from '../paths/relative-paths.ts';
import type { Step } from '../writer/steps.ts';
import type { ChangeRun } from './change-run.ts';
import { applyLine, byDepth, stepTo } from './change-steps.ts';

type Edit = LineOf<'edited'>;

interface Request {
  readonly isRequested: boolean;
  readonly isForced: boolean;
}

/** Applies the edits of these files. Returns the edits that are now in the user's files, including those that an earlier run applied. */
export async function applyEdits(run: ChangeRun, names: readonly string[], request: Request): Promise<readonly Edit[]> {
  const { paths, edits } = run.history;
  const editsOf = (name: string): Edit[] =>
    [...(edits.get(name)?.values() ?? [])].sort((one, other) => one.task - other.task);
  await run.read(names, (name) => editsOf(name).flatMap(({ given, after }) => [given, after]));
  const areOpen = await run.store.userFiles.areOpenDatabases(names.map(run.log.pathOf));

  const steps: Step[] = [];
  const applied: string[] = [];
  for (const [index, name] of names.entries()) {
    const fileEdits = editsOf(name);
    const [first] = fileEdits;
    if (first === undefined) continue;
    const { task, given, beside } = first;
    const hasEdit = editedVersions(paths.get(name), fileEdits).some((version) => run.hasVersion(name, version));
    if (hasEdit && !(await isEditedByOthers(run, first, request))) {
      applied.push(name);
      continue;
    }

    const obstacle = (await obstacleTo(run, first, fileEdits, request)) ?? (areOpen[index] === true ? 'in-use' : null);
    const edited = obstacle ?? (await editedVersion(run, first, fileEdits));
    if (typeof edited === 'string') {
      run.report.leave(name, edited);
      continue;
    }
    const current = run.found(name);
    steps.push(stepTo(name, current, withCurrentMode(current.version, given, edited), applyLine(task), beside));
  }
  for (const { name } of await run.takeSteps(steps)) applied.push(name);
  return applied.flatMap(editsOf);
}

/**
 * Whether an input that has the content of its edit got it from somebody else. Equal edits may have had to add up, as those of a
 * counter do. A user who has removed the file beside it has put that in its place.
 */
async function isEditedByOthers(run: ChangeRun, edit: Edit, { isRequested }: Request): Promise<boolean> {
  const { path, beside, given, after, reason } = edit;
  const mayBeStale = reason === undefined || isSameVersion(given, after);
  if (!mayBeStale || run.history.paths.has(path)) return false;
  if (!isRequested) return true;
  await run.read([beside], () => [after]);
  return run.hasVersion(beside, after);
}

/** Why the `edits` of a file may not be applied now; null if they may. */
async function obstacleTo(
  run: ChangeRun,
  first: Edit,
  edits: readonly Edit[],
  request: Request,
): Promise<LeftReason | null> {
  const { path, given, reason } = first;
  // The edits of several tasks can be merged only if each of them appends.
  const canMerge = edits.length === 1 || edits.every(({ isAppend }) => isAppend);
  const history = run.history.paths.get(path);
  const isWrittenByDelivery = history?.isApplied === false && reason !== 'changed' && reason !== 'blocked';
  if (!canMerge || isWrittenByDelivery) return 'conflict';
  if (reason !== undefined && !request.isRequested) return reason;
  const { stat } = run.found(path);
  if (stat === undefined || stat?.type === 'folder') return 'blocked';
  if (reason === 'blocked' && !(await isWritable(dirname(run.log.pathOf(path))))) return 'blocked';
  if (request.isForced) return null;
  // Redoing a replacement that the user has forced and undone needs no force again.
  const isUnconfirmed = first.isUnseen === true && history?.isApplied !== true;
  if (run.hasVersion(path, given) && reason !== 'changed') return isUnconfirmed ? 'existing' : null;
  return reason === 'blocked' ? 'blocked' : 'changed';
}

/** Whether files can be created in a folder, or in its closest ancestor that exists. */
async function isWritable(folder: string): Promise<boolean> {
  if (await succeeds(access(toFsPath(folder), constants.W_OK | constants.X_OK))) return true;
  const exists = await succeeds(access(toFsPath(folder), constants.F_OK));
  return !exists && dirname(folder) !== folder && isWritable(dirname(folder));
}

/** The version that the edits give the file, or why it cannot be built. */
async function editedVersion(run: ChangeRun, first: Edit, edits: readonly Edit[]): Promise<Version | LeftReason> {
  const lacksOldLines = first.reason === 'old-lines' && first.isAppend;
  if (run.isPreview || (edits.length === 1 && !lacksOldLines)) return first.after;
  const { version } = run.found(first.path);
  const userLines = version?.type === 'file' ? [{ path: run.log.pathOf(first.path), at: 0, bytes: version.bytes }] : [];
  return mergeAppends(run, edits, lacksOldLines ? userLines : []);
}

/** The versions that show that a file's edits have been applied. A merged version is known only once it has been logged. */
function editedVersions(history: PathHistory | undefined, edits: readonly Edit[]): readonly (Version | null)[] {
  // A result that has been moved on leaves its path free, but so does undo.
  if (history?.isApplied === true) return history.results.filter((version) => version !== null || !history.isUndone);
  return edits.length === 1 ? edits.map(({ after }) => after) : [];
}

/** Removes the files in which delivery saved these edits, unless the user has changed them. */
export async function removeBesideFiles(run: ChangeRun, applied: readonly Edit[]): Promise<void> {
  const byName = new Map(applied.map((edit) => [edit.beside, edit]));
  await run.read(byName.keys(), (name) => [byName.get(name)?.after ?? null]);
  const surplus = [...byName.values()].filter(
    ({ path, beside, after }) => beside !== path && run.history.paths.has(beside) && run.hasVersion(beside, after),
  );
  await run.takeSteps(surplus.map(({ task, beside }) => stepTo(beside, run.found(beside), null, applyLine(task))));
  await removeEmptyFolders(
    run,
    surplus.filter(({ reason }) => reason !== undefined),
  );
}

/** Removes the folders that delivery has created only to hold these diverted results. */
async function removeEmptyFolders(run: ChangeRun, diverted: readonly Edit[]): Promise<void> {
  const needed = parentsOf(diverted.map(({ path }) => path));
  const folders = [...parentsOf(diverted.map(({ beside }) => beside))].filter((name) => !needed.has(name));
  for (const level of byDepth(folders, (name) => name)) {
    await run.read(level);
    const steps: Step[] = [];
    for (const name of level) {
      const created = run.history.paths.get(name);
      if (created?.original === null && (await run.entriesOf(name))?.length === 0)
        steps.push(stepTo(name, run.found(name), null, applyLine(created.task)));
    }
    await run.takeSteps(steps);
  }
}

/** The edited version with the permissions that the user's file has now, unless the task has changed the permissions itself. */
function withCurrentMode(current: Version | null, given: Version | null, edited: Version): Version {
  if (current?.type !== 'file' || given?.type !== 'file' || edited.type !== 'file') return edited;
  return given.mode === edited.mode ? { ...edited, mode: current.mode } : edited;
}

/** Builds a file from `start`, the input and the text that each task has appended. Returns its version, or why it cannot be built. */
async function mergeAppends(
  run: ChangeRun,
  edits: readonly Edit[],
  start: readonly ByteRange[],
): Promise<Version | LeftReason> {
  const { writer } = run;
  await run.read(edits.map(({ beside }) => beside));
  const parts = [...start];
  let mode = 0;
  for (const { path: name, given, after, beside, reason } of edits) {
    if (given?.type !== 'file' || after.type !== 'file') return 'conflict';
    const [copy] = await writer.pathsOfCopies([{ name, version: after }]);
    const path = copy ?? (run.hasVersion(beside, after) ? run.log.pathOf(beside) : undefined);
    if (path === undefined) return 'expired';
    // Every edit of an input begins with that input, which is taken only from the first.
    const offset = parts.length === 0 || reason !== undefined ? 0 : given.bytes;
    parts.push({ path, at: offset, bytes: after.bytes - offset });
    mode = after.mode;
  }
  return (await writer.copies.compose(parts, mode)) ?? 'no-room';
}
