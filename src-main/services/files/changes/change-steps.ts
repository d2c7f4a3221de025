/** Makes the steps of `apply` and `undo`, with their lines for the log. */
import type { ChangeLine, Version } from '../../../formats/change-log.ts';
import type { Found } from '../history/read-paths.ts';
import type { Step } from '../writer/steps.ts';
import type { ChangeRun } from './change-run.ts';

/** Describes that a path goes from one version to another, and where its file is moved to, if anywhere. */
export type LineMaker = (path: string, before: Version | null, after: Version | null, movedTo?: string) => ChangeLine;

export const applyLine =
  (task: number, note: 'applied' | 'redone' = 'applied'): LineMaker =>
  (path, before, after, movedTo) => ({ kind: 'placed', task, path, before, after, note, movedTo });

export const undoLine: LineMaker = (path, before) => ({ kind: 'undone', path, from: before });

/** Takes a path from what it was found to be to `to`. `fallback` is a file that may begin with that version, if it has no copy. */
export function stepTo(name: string, expected: Found, to: Version | null, line: LineMaker, fallback?: string): Step {
  const lines = [line(name, expected.version, to)];
  if (to === null) return { type: 'delete', name, expected, lines };
  const content = { type: 'copy', fallback } as const;
  if (expected.version === null) return { type: 'create', name, to, content, lines };
  return { type: 'replace', name, expected, to, content, lines };
}

/** Deepest first, so that a folder is emptied before its turn. */
export const byDepth = <Item>(items: readonly Item[], nameOf: (item: Item) => string): readonly (readonly Item[])[] =>
  [...Map.groupBy(items, (item) => nameOf(item).split('/').length)]
    .sort(([one], [other]) => other - one)
    .map(([, level]) => level);

/** Folders are created writable, and each new entry changes their time. Those of `steps` get their own once they are filled. */
export async function closeFolders(run: ChangeRun, steps: Iterable<Step>): Promise<void> {
  const created = [...steps].flatMap((step) => (step.type === 'create' && step.to.type === 'folder' ? step : []));
  const closing = created.filter(({ to }) => to.type === 'folder' && (to.mode & 0o700) !== 0o700);
  await restoreFolderTimes(run, new Map(created.map(({ name, to }) => [name, to])));
  await run.read(closing.map(({ name }) => name));
  const present = closing.filter(({ name, to }) => run.has(name, to)).reverse();
  await run.take(present.map((step) => ({ ...step, type: 'replace', expected: run.at(step.name) })));
}

/** Gives folders the times of these versions. That is neither logged nor reported. */
export async function restoreFolderTimes(run: ChangeRun, versions: ReadonlyMap<string, Version>): Promise<void> {
  if (run.isPreview) return;
  await run.read(versions.keys());
  const steps: Step[] = [];
  for (const [name, version] of versions) {
    const expected = run.at(name);
    if (version.type !== 'folder' || typeof version.modifiedMs !== 'number' || expected.stat?.type !== 'folder')
      continue;
    const to = { type: 'folder', mode: expected.stat.mode, modifiedMs: version.modifiedMs } as const;
    steps.push({ type: 'replace', name, expected, to, content: { type: 'copy' }, lines: [], isUndoOptional: true });
  }
  await run.writer.run(steps);
}
