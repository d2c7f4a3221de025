/** Makes the changes again that the user has undone. Deletions, moves and edits have their own conditions. */
import { compareText } from '../../../../shared/domain/ids.ts';
import type { PathHistory } from '../history/folder-history.ts';
import { hasSameMetadata, isSameVersion } from '../history/versions.ts';
import type { Step } from '../writer/steps.ts';
import type { ChangeRun } from './change-run.ts';
import { applyLine, stepTo } from './change-steps.ts';
import { type FileMove, moveFiles, orderMoves } from './move-files.ts';

/** Returns the steps that it has taken. */
export async function redoChanges(run: ChangeRun, isSelected: (name: string) => boolean): Promise<readonly Step[]> {
  const { paths, edits } = run.history;
  // A crash may have interrupted an earlier redo.
  const undone = [...paths]
    .filter(([name, path]) => (path.isUndone || path.isRedone) && isSelected(name))
    .filter(([name, { isApplied, results }]) => results.at(-1) && !(isApplied && edits.has(name)))
    .sort(([one], [other]) => compareText(one, other));
  const read = () =>
    run.read(
      undone.map(([name]) => name),
      (name) => [paths.get(name)?.original ?? null, paths.get(name)?.results.at(-1) ?? null],
    );
  await read();
  const asides = undone.flatMap(([name, path]) => settingAside(run, name, path) ?? []);
  const results = new Map(undone.map(([name, path]) => [name, path.results.at(-1) ?? null]));
  await moveFiles(run, orderMoves(run, asides));
  if (asides.length > 0) await read();

  const moveSources = run.history.moveSources();
  const steps: Step[] = [];
  for (const [name, { task, original, movedTo, isUndone }] of undone) {
    const now = run.at(name);
    const result = results.get(name) ?? null;
    const lacksMetadata = isUndone && isSameVersion(original, result) && !hasSameMetadata(now.version, result);
    if (run.has(name, result) && !lacksMetadata) continue;
    if (run.has(name, original) || (movedTo !== undefined && run.has(name, null)))
      steps.push(stepTo(name, now, result, applyLine(task, 'redone'), moveSources.get(name)));
    else if (isUndone) run.report.leave(name, 'changed');
  }
  const isFolder = (step: Step): boolean => 'to' in step && step.to.type === 'folder';
  return [...(await run.take(steps.filter(isFolder))), ...(await run.take(steps.filter((step) => !isFolder(step))))];
}

/** An earlier result makes way again. */
function settingAside(run: ChangeRun, name: string, { task, original, movedTo, note }: PathHistory): FileMove | null {
  if (movedTo === undefined || note === 'applied' || !run.has(name, original)) return null;
  return { from: name, to: movedTo, metadata: {}, mayReplace: false, line: applyLine(task, 'redone') };
}
