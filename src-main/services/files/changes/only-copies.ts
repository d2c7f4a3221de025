/** Undo does not remove a result that may be all that is left of the file it was made from. */
import type { Step } from '../writer/steps.ts';
import type { ChangeRun } from './change-run.ts';
import type { PathHistory } from '../history/folder-history.ts';

/** Returns the removals whose sources are in the folder, and reports the others. */
export async function withSources(run: ChangeRun, removals: readonly Step[]): Promise<readonly Step[]> {
  if (removals.length === 0) return [];
  const { paths, sources } = run.history;
  const unrestored = await unrestoredByTask(run);
  const missing = new Map<readonly string[], readonly string[]>();
  const safe: Step[] = [];
  for (const step of removals) {
    const task = paths.get(step.name)?.task ?? 0;
    const given = sources.get(task) ?? sources.get(undefined) ?? [];
    if (!missing.has(given)) missing.set(given, await missingSources(run, given));
    const causes = unrestored.get(task) ?? missing.get(given) ?? [];
    if (causes.length === 0) safe.push(step);
    else run.report.leave(step.name, 'source-gone', causes);
  }
  return safe;
}

/** The files that each task has deleted or shortened, and that are not back. It may have moved their content into its results. */
async function unrestoredByTask(run: ChangeRun): Promise<ReadonlyMap<number, readonly string[]>> {
  const { paths } = run.history;
  const deleted = [...paths].filter(([, path]) => path.movedTo === undefined && hasLostContent(path));
  await run.read(
    deleted.map(([name]) => name),
    (name) => [paths.get(name)?.original ?? null],
    { isOnlyMoved: true },
  );
  const unrestored = deleted.filter(([name, { original }]) => !run.has(name, original));
  const byTask = Map.groupBy(unrestored, ([, { task }]) => task);
  return new Map([...byTask].map(([task, files]) => [task, files.map(([name]) => name)]));
}

const hasLostContent = ({ original, results }: PathHistory): boolean =>
  original?.type === 'file' &&
  results.some((result) => result === null || (result.type === 'file' && result.bytes < original.bytes));

/** A source that the job has moved may still be under its new name. */
async function missingSources(run: ChangeRun, names: readonly string[]): Promise<readonly string[]> {
  const absent = await run.missingAmong(names);
  const newNameOf = (name: string): string => run.history.paths.get(name)?.movedTo ?? name;
  const gone = new Set(await run.missingAmong(absent.map(newNameOf)));
  return absent.filter((name) => gone.has(newNameOf(name))).sort();
}
