/** Carries out the edits of inputs that delivery has saved beside them. */
import { fateOf } from '../../../core/delivery/file-fate.ts';
import type { LeftReason, LineOf, Version } from '../../../formats/change-log.ts';
import type { ByteRange } from '../history/versions.ts';
import type { Step } from '../writer/steps.ts';
import type { ChangeRun } from './change-run.ts';
import { applyLine, stepTo } from './change-steps.ts';

type Edit = LineOf<'edited'>;

/** Returns the edits that their files have now. */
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
    const all = editsOf(name);
    const [first] = all;
    if (first === undefined) continue;
    const { task, given, after, beside } = first;
    const history = paths.get(name);
    const results = history?.isApplied === true ? history.results : all.length === 1 ? [after] : [];
    if (results.some((version) => run.has(name, version))) {
      applied.push(name);
      continue;
    }
    const isContested = history?.isApplied === false || (all.length > 1 && !all.every(({ isAppend }) => isAppend));
    const fate = fateOf({
      returned: 'edited',
      here: run.has(name, given) ? 'given' : run.has(name, null) ? 'nothing' : 'other',
      producer: isContested ? 'sibling' : undefined,
      apply: true,
      isFromHere: true,
      isOpenDatabase: areOpen[index] === true,
    });
    if (fate.action !== 'replace') {
      const isInUse = fate.action === 'beside' && fate.reason === 'in-use';
      run.report.leave(name, isInUse ? 'in-use' : isContested ? 'conflict' : 'changed');
      continue;
    }
    const to = all.length === 1 || run.isPreview ? after : await merged(run, all);
    const now = run.at(name);
    if (typeof to === 'string') run.report.leave(name, to);
    else steps.push(stepTo(name, now, withModeOf(now.version, given, to), applyLine(task), beside));
  }
  for (const { name } of await run.take(steps)) applied.push(name);
  return applied.flatMap(editsOf);
}

/** Removes the files that the job saved beside those which now have their content. */
export async function removeBesideFiles(run: ChangeRun, applied: readonly Edit[]): Promise<void> {
  const byName = new Map(applied.map((edit) => [edit.beside, edit]));
  await run.read(byName.keys(), (name) => [byName.get(name)?.after ?? null]);
  const surplus = [...byName.values()].filter(
    ({ beside, after }) => run.history.paths.has(beside) && run.has(beside, after),
  );
  await run.take(surplus.map(({ task, beside }) => stepTo(beside, run.at(beside), null, applyLine(task))));
}

/** Unless the task has changed the permissions, those that the file has now stay. */
const withModeOf = (now: Version | null, given: Version, to: Version): Version =>
  now?.type === 'file' && given.type === 'file' && to.type === 'file' && given.mode === to.mode
    ? { ...to, mode: now.mode }
    : to;

/** The file that the tasks were given, followed by what each has added. */
async function merged({ writer }: ChangeRun, edits: readonly Edit[]): Promise<Version | LeftReason> {
  const parts: ByteRange[] = [];
  let mode = 0;
  for (const { path: name, given, after } of edits) {
    if (given.type !== 'file' || after.type !== 'file') return 'conflict';
    const [path] = await writer.pathsOfCopies([{ name, version: after }]);
    if (path === undefined) return 'expired';
    const at = parts.length === 0 ? 0 : given.bytes;
    parts.push({ path, at, bytes: after.bytes - at });
    mode = after.mode;
  }
  return (await writer.copies.compose(parts, mode)) ?? 'no-room';
}
