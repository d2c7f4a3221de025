/** Carries out the edits and deletions that delivery has held back, and takes back an undo. Repeating it is harmless. */
import { compareText } from '../../../../shared/domain/ids.ts';
import { fateOf } from '../../../core/delivery/file-fate.ts';
import type { LeftReason, LineOf, Version } from '../../../formats/change-log.ts';
import { forEachConcurrently } from '../../common/concurrency.ts';
import { isOpenDatabase } from '../paths/open-databases.ts';
import { applyDeletions, type ApplyOptions } from './apply-deletions.ts';
import { concurrentReads, isAt, stepTo, type FolderEditor, type Step } from './folder-editor.ts';
import { type ByteRange, isSameVersion, modeOf } from './versions.ts';

export async function applyChanges(editor: FolderEditor, options: ApplyOptions): Promise<void> {
  const { paths, edits } = editor.history;
  await editor.removeLeftovers();
  const applied = await applyEdits(editor, options);
  const besides = [...applied].flatMap((name) => [...(edits.get(name)?.values() ?? [])]);
  if (options.redoes) await redo(editor, new Set([...applied, ...besides.map(({ beside }) => beside)]));
  const surplus: Step[] = [];
  for (const { task, beside, after } of besides) {
    const now = await editor.look(beside, [after]);
    if (paths.has(beside) && isAt(now, after)) surplus.push(stepTo(now, null, task));
  }
  await editor.run(surplus);
  await applyDeletions(editor, options);
}

/** Returns the paths that have their edits now. */
async function applyEdits(editor: FolderEditor, { isPreview }: ApplyOptions): Promise<ReadonlySet<string>> {
  const { paths, edits } = editor.history;
  const [steps, applied] = [new Array<Step>(), new Set<string>()];
  for (const [name, byTask] of edits) {
    const [all, history] = [[...byTask.values()].sort((one, other) => one.task - other.task), paths.get(name)];
    const [first] = all;
    if (first === undefined) continue;
    const { task, given, after, beside } = first;
    const now = await editor.look(name, [given, after]);
    const isContested = history?.isApplied === false || (all.length > 1 && !all.every(({ isAppend }) => isAppend));
    const results = history?.isApplied === true ? history.results : all.length === 1 ? [after] : [];
    if (results.some((version) => isAt(now, version))) {
      applied.add(name);
      continue;
    }
    const fate = fateOf({
      isOpenDatabase: await isOpenDatabase(editor.log.pathOf(name)),
      ...{ returned: 'edited', applies: true, isFromHere: true, producer: isContested ? 'sibling' : undefined },
      here: isAt(now, given) ? 'given' : isAt(now, null) ? 'nothing' : 'other',
    });
    if (fate.action !== 'replace') {
      editor.leave(
        name,
        'reason' in fate && fate.reason === 'in-use' ? 'in-use' : isContested ? 'conflict' : 'changed',
      );
      continue;
    }
    const to = all.length === 1 || isPreview ? after : await merged(editor, all);
    if (typeof to === 'string') editor.leave(name, to);
    else steps.push({ ...stepTo(now, withModeOf(now.version, given, to), task), source: beside });
  }
  await editor.run(steps);
  for (const { from, to } of steps) if (await editor.has(from.name, to)) applied.add(from.name);
  return applied;
}

/** Unless the task has changed the permissions, those that the file has now stay. */
const withModeOf = (now: Version | null, given: Version, to: Version): Version =>
  now?.type === 'file' && given.type === 'file' && to.type === 'file' && given.mode === to.mode
    ? { ...to, mode: now.mode }
    : to;

/** The file that the tasks were given, followed by what each has added. */
async function merged({ log }: FolderEditor, edits: readonly LineOf<'edited'>[]): Promise<Version | LeftReason> {
  const parts: ByteRange[] = [];
  let mode = 0;
  for (const { given, after } of edits) {
    if (given.type !== 'file' || after.type !== 'file') return 'conflict';
    const [path, at] = [await log.copyOf(after), parts.length === 0 ? 0 : given.bytes];
    if (path === null) return 'expired';
    parts.push({ path, at, bytes: after.bytes - at });
    ({ mode } = after);
  }
  return (await log.compose(parts, mode)) ?? 'no-room';
}

async function redo(editor: FolderEditor, skipped: ReadonlySet<string>): Promise<void> {
  const { paths, edits } = editor.history;
  const steps: Step[] = [];
  await forEachConcurrently(
    [...paths],
    concurrentReads,
    async ([name, { task, original, results, isUndone, isRedone, isApplied }]) => {
      const result = results.at(-1) ?? null;
      // Deletions and edits have their own conditions. A crash may have interrupted an earlier redo.
      if (!(isUndone || isRedone) || result === null || skipped.has(name) || (isApplied && edits.has(name))) return;
      const now = await editor.look(name, [original, result]);
      const isModeOnly = isUndone && isSameVersion(original, result) && modeOf(now.version) !== modeOf(result);
      if (isAt(now, result) && !isModeOnly) return;
      if (isAt(now, original)) steps.push(stepTo(now, result, task, 'redone'));
      else if (isUndone) editor.leave(name, 'changed');
    },
  );
  steps.sort((one, other) => compareText(one.from.name, other.from.name));
  await editor.run(steps.filter(({ to }) => to?.type === 'folder'));
  await editor.run(steps.filter(({ to }) => to?.type !== 'folder'));
  // A folder becomes read-only once it is filled.
  for (const { from, to, line } of steps.toReversed())
    if (from.version === null && to?.type === 'folder' && (to.mode & 0o700) !== 0o700)
      await editor.run([{ from: await editor.look(from.name), to, line }]);
}
