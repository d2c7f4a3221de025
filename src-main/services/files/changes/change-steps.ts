/** Helpers that `apply` and `undo` share to build the writer's steps, each with the lines that it adds to the change log. */
import type { ChangeLine, Version } from '../../../formats/change-log.ts';
import type { PathState } from '../history/read-paths.ts';
import type { Step } from '../writer/steps.ts';
import type { ChangeRun } from './change-run.ts';

/** The permission bits with which the owner may list, change and enter a folder. */
const ownerAccess = 0o700;

/** Builds the log line for a path that changes from one version to another. `movedTo` is set if its file is renamed. */
export type LineMaker = (path: string, before: Version | null, after: Version | null, movedTo?: string) => ChangeLine;

export const applyLine =
  (task: number, note: 'applied' | 'redone' = 'applied'): LineMaker =>
  (path, before, after, movedTo) => ({ kind: 'placed', task, path, before, after, note, movedTo });

export const undoLine: LineMaker = (path, before) => ({ kind: 'undone', path, from: before });

/**
 * The step that changes a path from `expected` to the version `to`, or deletes it if that is null. If the undo store has no copy of `to`,
 * the writer tries the start of the file named `fallback`.
 */
export function stepTo(
  name: string,
  expected: PathState,
  to: Version | null,
  line: LineMaker,
  fallback?: string,
): Step {
  const lines = [line(name, expected.version, to)];
  if (to === null) return { type: 'delete', name, expected, lines };
  const content = { type: 'copy', fallback } as const;
  if (expected.version === null) return { type: 'create', name, to, content, lines };
  return { type: 'replace', name, expected, to, content, lines };
}

/** Returns a function that lists all versions which the history knows of a path. */
export const loggedVersions =
  ({ history }: ChangeRun) =>
  (name: string): readonly (Version | null)[] => {
    const { original = null, results = [] } = history.paths.get(name) ?? {};
    return [original, ...results];
  };

/** Groups items by the depth of their paths, deepest first, so that a folder is emptied before it is deleted. */
export const byDepth = <Item>(items: readonly Item[], nameOf: (item: Item) => string): readonly (readonly Item[])[] =>
  [...Map.groupBy(items, (item) => nameOf(item).split('/').length)]
    .sort(([one], [other]) => other - one)
    .map(([, level]) => level);

/**
 * Gives the folders that `steps` created their final times and permissions. Call it once they are filled: the writer creates every
 * folder writable, and each new entry changes the folder's time.
 */
export async function finishFolders(run: ChangeRun, steps: Iterable<Step>): Promise<void> {
  const created = [...steps].flatMap((step) => (step.type === 'create' && step.to.type === 'folder' ? step : []));
  const restricted = created.filter(({ to }) => to.type === 'folder' && (to.mode & ownerAccess) !== ownerAccess);
  await restoreFolderTimes(run, new Map(created.map(({ name, to }) => [name, to])));
  await run.read(restricted.map(({ name }) => name));
  const present = restricted.filter(({ name, to }) => run.hasVersion(name, to)).reverse();
  await run.takeSteps(present.map((step) => ({ ...step, type: 'replace', expected: run.found(step.name) })));
}

/** Sets the modification times of folders to those of these versions. This is neither logged nor reported. */
export async function restoreFolderTimes(run: ChangeRun, versions: ReadonlyMap<string, Version>): Promise<void> {
  if (run.isPreview) return;
  await run.read(versions.keys());
  const steps: Step[] = [];
  for (const [name, version] of versions) {
    const expected = run.found(name);
    if (version.type !== 'folder' || typeof version.modifiedMs !== 'number') continue;
    if (expected.stat?.type !== 'folder') continue;
    const to = { type: 'folder', mode: expected.stat.mode, modifiedMs: version.modifiedMs } as const;
    steps.push({ type: 'replace', name, expected, to, content: { type: 'copy' }, lines: [], isUndoOptional: true });
  }
  await run.writer.run(steps);
}
