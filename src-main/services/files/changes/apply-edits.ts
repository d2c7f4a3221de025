/**
 * The first phase of `applyChanges`. Delivery saves a task's edit of an input beside the user's file. This module gives the user's file
 * the edited content, and then removes the file beside it.
 */
import { fateOf } from '../../../core/delivery/file-fate.ts';
import type { LeftReason, LineOf, Version } from '../../../formats/change-log.ts';
import type { PathHistory } from '../history/folder-history.ts';
import type { ByteRange } from '../history/versions.ts';
import type { Step } from '../writer/steps.ts';
import type { ChangeRun } from './change-run.ts';
import { applyLine, stepTo } from './change-steps.ts';
import { compareWithGiven } from './deletion-fates.ts';

type Edit = LineOf<'edited'>;

/** Returns the edits that are now in the user's files, including those that an earlier run applied. */
export async function applyEdits(run: ChangeRun): Promise<readonly Edit[]> {
  const { paths, edits } = run.history;
  const editsOf = (name: string): Edit[] =>
    [...(edits.get(name)?.values() ?? [])].sort((one, other) => one.task - other.task);
  const names = [...edits.keys()];
  await run.read(names, (name) => editsOf(name).flatMap(({ given, after }) => [given, after]));
  const areOpen = await run.store.userFiles.areOpenDatabases(names.map(run.log.pathOf));

  const steps: Step[] = [];
  const applied: string[] = [];
  for (const [index, name] of names.entries()) {
    const fileEdits = editsOf(name);
    const [first] = fileEdits;
    if (first === undefined) continue;
    const { task, given, after, beside } = first;
    const history = paths.get(name);
    if (editedVersions(history, fileEdits).some((version) => run.hasVersion(name, version))) {
      applied.push(name);
      continue;
    }

    // The edits of several tasks can be merged only if each of them appends.
    const canMerge = fileEdits.length === 1 || fileEdits.every(({ isAppend }) => isAppend);
    const isWrittenByDelivery = history?.isApplied === false;
    const isContested = isWrittenByDelivery || !canMerge;
    const fate = fateOf({
      returned: 'edited',
      here: compareWithGiven(run, name, given),
      producer: isContested ? 'sibling' : undefined,
      apply: true,
      isFromHere: true,
      isOpenDatabase: areOpen[index] === true,
    });
    if (fate.action !== 'replace') {
      if (fate.action === 'beside' && fate.reason === 'in-use') run.report.leave(name, 'in-use');
      else run.report.leave(name, isContested ? 'conflict' : 'changed');
      continue;
    }

    const edited = fileEdits.length === 1 || run.isPreview ? after : await mergeAppends(run, fileEdits);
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

/** The versions that show that a file's edits have been applied. A merged version is known only once it has been logged. */
function editedVersions(history: PathHistory | undefined, edits: readonly Edit[]): readonly (Version | null)[] {
  if (history?.isApplied === true) return history.results;
  return edits.length === 1 ? edits.map(({ after }) => after) : [];
}

/** Removes the files in which delivery saved these edits, unless the user has changed them. */
export async function removeBesideFiles(run: ChangeRun, applied: readonly Edit[]): Promise<void> {
  const byName = new Map(applied.map((edit) => [edit.beside, edit]));
  await run.read(byName.keys(), (name) => [byName.get(name)?.after ?? null]);
  const surplus = [...byName.values()].filter(
    ({ beside, after }) => run.history.paths.has(beside) && run.hasVersion(beside, after),
  );
  await run.takeSteps(surplus.map(({ task, beside }) => stepTo(beside, run.found(beside), null, applyLine(task))));
}

/** The edited version with the permissions that the user's file has now, unless the task has changed the permissions itself. */
function withCurrentMode(current: Version | null, given: Version, edited: Version): Version {
  if (current?.type !== 'file' || given.type !== 'file' || edited.type !== 'file') return edited;
  return given.mode === edited.mode ? { ...edited, mode: current.mode } : edited;
}

/** Builds a file from the input and the text that each task has appended. Returns its version, or why it cannot be built. */
async function mergeAppends({ writer }: ChangeRun, edits: readonly Edit[]): Promise<Version | LeftReason> {
  const parts: ByteRange[] = [];
  let mode = 0;
  for (const { path: name, given, after } of edits) {
    if (given.type !== 'file' || after.type !== 'file') return 'conflict';
    const [path] = await writer.pathsOfCopies([{ name, version: after }]);
    if (path === undefined) return 'expired';
    // Every edit begins with the input, which is taken only from the first.
    const offset = parts.length === 0 ? 0 : given.bytes;
    parts.push({ path, at: offset, bytes: after.bytes - offset });
    mode = after.mode;
  }
  return (await writer.copies.compose(parts, mode)) ?? 'no-room';
}
