/** Puts a folder back as it was before a job. Each step looks at what is there, so repeating it after a crash finishes the work. */
import { compareText } from '../../../../shared/domain/ids.ts';
import type { LeftReason, LineOf, Version } from '../../../formats/change-log.ts';
import { succeeds } from '../../common/succeeds.ts';
import type { PathHistory } from '../history/folder-history.ts';
import { describeText, hasSameMetadata, isSameVersion } from '../history/versions.ts';
import type { Step } from '../writer/steps.ts';
import type { ChangeRun } from './change-run.ts';
import { byDepth, closeFolders, stepTo, undoLine } from './change-steps.ts';
import { type FileMove, moveFiles, orderMoves } from './move-files.ts';
import { withSources } from './only-copies.ts';
import { respellAll } from './spellings.ts';
import { areSameFiles } from '../history/same-files.ts';
import { foldName } from '../manifests/portable-paths.ts';
import { isDispensable, removeSystemFiles } from './remove-system-files.ts';
import { isSystemFile } from '../../../../shared/domain/system-files.ts';

export async function undoChanges(run: ChangeRun): Promise<void> {
  const logState = (state: LineOf<'undo'>['state']) =>
    run.isPreview || succeeds(run.log.add([{ kind: 'undo', state }]));
  await logState('started');
  await run.untilSettled(() => undoOnce(run));
  // Finder and Explorer rewrite their files all the time.
  run.report.forget(new Set(run.report.left.map(({ name }) => name).filter(isSystemFile)));
  await logState(run.report.left.length > 0 ? 'unfinished' : 'ended');
}

async function undoOnce(run: ChangeRun): Promise<void> {
  const merged = await mergedSpellings(run);
  const mergedNames = new Set(merged.flatMap(({ from, to }) => [from, to]));
  const paths = [...run.history.paths]
    .filter(([name]) => !mergedNames.has(name))
    .sort(([one], [other]) => compareText(one, other));
  const isFolderPath = ({ original }: PathHistory): boolean => original?.type === 'folder';
  const folders = await run.take(
    await stepsBack(
      run,
      paths.filter(([, path]) => isFolderPath(path)),
    ),
  );
  const stuck = await moveBack(run, paths);

  const steps = await stepsBack(
    run,
    paths.filter(([name, path]) => !isFolderPath(path) && !stuck.has(name)),
  );
  await run.take(steps.filter(({ type }) => type !== 'delete'));
  const respelled = [...run.history.respellings].reverse().map(([name, spelling]) => ({ from: spelling, to: name }));
  await respellAll(run, [...respelled, ...merged]);

  const removals = steps.filter((step) => step.type === 'delete');
  const removedFiles = removals.filter(({ expected }) => expected.version?.type !== 'folder');
  const removedFolders = removals.filter(({ expected }) => expected.version?.type === 'folder');
  await run.take(await withSources(run, removedFiles));
  for (const level of byDepth(removedFolders, ({ name }) => name)) {
    const areDispensable = await Promise.all(level.map(({ name }) => isDispensable(run, name)));
    const dispensable = level.filter((_, at) => areDispensable[at]);
    await removeSystemFiles(
      run,
      dispensable.map(({ name }) => ({ name, line: undoLine })),
    );
    await run.take(dispensable);
  }
  await closeFolders(run, folders);
  for (const [name, { hasEarlierLines }] of paths) if (hasEarlierLines) run.report.leave(name, 'conflict');
}

/**
 * The renames of letter case, where the folder has since moved to a disk that ignores it. Both names lead to one entry there, so
 * removing the job's would remove the user's.
 */
async function mergedSpellings(run: ChangeRun): Promise<readonly { from: string; to: string }[]> {
  const { paths } = run.history;
  const pairs: { from: string; to: string }[] = [];
  for (const names of Map.groupBy(paths.keys(), foldName).values()) {
    const from = names.find((name) => paths.get(name)?.original === null);
    const to = names.find((name) => paths.get(name)?.original !== null);
    if (from !== undefined && to !== undefined) pairs.push({ from, to });
  }
  const areOne = await areSameFiles(
    run.store.userFiles,
    pairs.map(({ from, to }) => [run.log.pathOf(from), run.log.pathOf(to)]),
  );
  const merged = pairs.filter((_, index) => areOne[index]);
  await run.read(
    merged.map(({ to }) => to),
    versionsIn(run),
    { isOnlyMoved: true },
  );
  return merged.filter(({ to }) => run.has(to, paths.get(to)?.original ?? null));
}

type Paths = readonly (readonly [string, PathHistory])[];

const versionsIn =
  ({ history }: ChangeRun) =>
  (name: string): readonly (Version | null)[] => {
    const { original = null, results = [] } = history.paths.get(name) ?? {};
    return [original, ...results];
  };

/** The steps for those paths that are as the job has left them. */
async function stepsBack(run: ChangeRun, paths: Paths): Promise<readonly Step[]> {
  await run.read(
    paths.map(([name]) => name),
    versionsIn(run),
  );
  const moveSources = run.history.moveSources();
  const steps: Step[] = [];
  for (const [name, path] of paths) {
    const { original, movedTo } = path;
    if (run.has(name, original) && !hasJobsMetadata(run.at(name).version, path)) continue;
    const wasVacated = (movedTo !== undefined || moveSources.has(name)) && run.has(name, null);
    // A file that was only appended to begins with its original.
    if (wasVacated || (await isJobsVersion(run, name, path)))
      steps.push(stepTo(name, run.at(name), original, undoLine, name));
    else run.report.leave(name, 'changed');
  }
  return steps;
}

/** Renames the files that the job has moved. Returns the paths that need no further step, or can get none. */
async function moveBack(run: ChangeRun, paths: Paths): Promise<ReadonlySet<string>> {
  const moved = paths.flatMap(([name, path]) => (path.movedTo === undefined ? [] : { name, path, at: path.movedTo }));
  const ends = moved.flatMap(({ name, at }) => [name, at]);
  await run.read(ends, versionsIn(run), { isOnlyMoved: true });
  const away = moved.filter(({ name, path }) => !run.has(name, path.original));
  const movable = away.filter(({ path, at }) => run.has(at, path.original));
  const holdsMovedFile = new Set(movable.map(({ at }) => at));
  // What a move replaces must be known for certain.
  await run.read(movable.flatMap(({ name }) => (holdsMovedFile.has(name) ? [] : name)));
  const moves: FileMove[] = [];
  for (const { name, path, at } of movable) {
    const mayReplace = !holdsMovedFile.has(name) && (await isJobsVersion(run, name, path));
    moves.push({ from: at, to: name, metadata: metadataBack(run, at, path), mayReplace, line: undoLine });
  }
  await moveFiles(run, orderMoves(run, moves));

  await run.read(ends, versionsIn(run), { isOnlyMoved: true });
  const settled = new Set<string>();
  const reported = new Set(run.report.left.map(({ name }) => name));
  const leave = (name: string, reason: LeftReason, cause?: string): void => {
    if (!reported.has(name)) run.report.leave(name, reason, cause === undefined ? undefined : [cause]);
    reported.add(name);
    settled.add(name);
  };
  for (const { name, path, at } of moved) {
    if (run.has(name, path.original)) settled.add(name);
    else if (run.has(at, path.original)) {
      // The file is still under its new name, and there is no other copy of it.
      leave(at, 'source-gone', name);
      if (run.has(name, null)) settled.add(name);
      else leave(name, 'changed');
    } else if (path.original?.type === 'file') {
      const [copy] = await run.writer.pathsOfCopies([{ name, version: path.original }]);
      if (copy === undefined) leave(name, 'renamed', at);
    }
  }
  return settled;
}

/** Takes back the changes of the mode and the time that the job has made, and leaves the user's. */
function metadataBack(run: ChangeRun, at: string, { original }: PathHistory): FileMove['metadata'] {
  const now = run.at(at).version;
  const arrived = run.history.paths.get(at)?.results.find((version) => isSameVersion(version, original));
  if (now?.type !== 'file' || original?.type !== 'file' || arrived?.type !== 'file') return {};
  const { mode, modifiedMs } = original;
  const hasJobsTime = Math.abs((now.modifiedMs ?? 0) - (arrived.modifiedMs ?? 0)) < 1;
  return {
    ...(arrived.mode !== mode && now.mode === arrived.mode && { mode }),
    ...(arrived.modifiedMs !== modifiedMs && modifiedMs !== null && hasJobsTime && { modifiedMs }),
  };
}

/** Whether the job changed only the permissions or the time, and they are still the job's. */
function hasJobsMetadata(now: Version | null, { original, results }: PathHistory): boolean {
  const isJobs = results.some((result) => isSameVersion(result, original) && hasSameMetadata(now, result));
  return isJobs && !hasSameMetadata(now, original);
}

/** Whether a path is as the job has left it. A file that the job appended to must end with exactly its lines. */
export async function isJobsVersion(
  run: ChangeRun,
  name: string,
  { original, results, appends }: PathHistory,
): Promise<boolean> {
  if (results.some((version) => run.has(name, version))) return true;
  const path = run.log.pathOf(name);
  const now = run.at(name).version;
  const base = results.at(-1) ?? original;
  let [end] = appends.keys();
  if (now?.type !== 'file' || end === undefined) return false;
  if (base?.type === 'file') {
    const [hash] = await run.store.userFiles.hash([{ path, bytes: end }]);
    if (base.bytes !== end || hash !== base.hash) return false;
  }
  for (const [at, { bytes, digest }] of appends) {
    const text = at === end ? await describeText({ path, at, bytes }).catch(() => null) : null;
    if (text?.digest !== digest) return false;
    end += bytes;
  }
  return end === now.bytes;
}
