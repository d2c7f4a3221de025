/** A safety check of undo: a result is not removed if the input that it was made from is gone, since it may be all that is left of it. */
import type { Step } from '../writer/steps.ts';
import type { ChangeRun } from './change-run.ts';
import type { PathHistory } from '../history/folder-history.ts';

/** Returns the removals that are safe because the result's sources are in the folder. Reports the others as left. */
export async function safeRemovals(run: ChangeRun, removals: readonly Step[]): Promise<readonly Step[]> {
  if (removals.length === 0) return [];
  const { paths, sources } = run.history;
  const unrestored = await unrestoredByTask(run);
  // Many tasks may share one list of sources, so each list is checked once.
  const missingByList = new Map<readonly string[], readonly string[]>();
  const safe: Step[] = [];
  for (const step of removals) {
    const task = paths.get(step.name)?.task ?? 0;
    const sourceNames = sources.get(task) ?? sources.get(undefined) ?? [];
    if (!missingByList.has(sourceNames)) missingByList.set(sourceNames, await missingSources(run, sourceNames));
    const causes = unrestored.get(task) ?? missingByList.get(sourceNames) ?? [];
    if (causes.length === 0) safe.push(step);
    else run.report.leave(step.name, 'source-gone', causes);
  }
  return safe;
}

/** For each task, the files that it deleted or shortened and that undo has not restored. Their content may now be only in its results. */
async function unrestoredByTask(run: ChangeRun): Promise<ReadonlyMap<number, readonly string[]>> {
  const { paths } = run.history;
  const deleted = [...paths].filter(([, path]) => path.movedTo === undefined && hasLostContent(path));
  await run.read(
    deleted.map(([name]) => name),
    (name) => [paths.get(name)?.original ?? null],
    { mayAssumeLargeFiles: true },
  );
  const unrestored = deleted.filter(([name, { original }]) => !run.hasVersion(name, original));
  const byTask = Map.groupBy(unrestored, ([, { task }]) => task);
  return new Map([...byTask].map(([task, files]) => [task, files.map(([name]) => name)]));
}

const hasLostContent = ({ original, results }: PathHistory): boolean =>
  original?.type === 'file' &&
  results.some((result) => result === null || (result.type === 'file' && result.bytes < original.bytes));

/** The sources that exist neither under their own names nor under the names to which the job moved them. */
async function missingSources(run: ChangeRun, names: readonly string[]): Promise<readonly string[]> {
  const absent = await run.missingAmong(names);
  const newNameOf = (name: string): string => run.history.paths.get(name)?.movedTo ?? name;
  const gone = new Set(await run.missingAmong(absent.map(newNameOf)));
  return absent.filter((name) => gone.has(newNameOf(name))).sort();
}
