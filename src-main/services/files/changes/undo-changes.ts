/**
 * The work of `skein undo`: restores a folder to its state before a job, and leaves alone any file that the user has changed since.
 * Every step is decided from what is on the disk now, so running it again after a crash finishes the work.
 *
 * `run.history` comes from the job's change log. `writer/folder-writer.ts` adds to that log and copies each old version as it delivers
 * results, and it carries out the steps that are decided here too.
 */
import { compareText } from '../../../../shared/domain/ids.ts';
import type { LeftReason, LineOf, Version } from '../../../formats/change-log.ts';
import { succeeds } from '../../common/succeeds.ts';
import type { PathHistory } from '../history/folder-history.ts';
import { describeText, hasSameMetadata, isLeftUnlocked, isSameVersion } from '../history/versions.ts';
import type { Step } from '../writer/steps.ts';
import type { ChangeRun } from './change-run.ts';
import { finishFolders, loggedVersions, stepTo, undoLine } from './change-steps.ts';
import { type FileMove, moveFiles, orderMoves } from './move-files.ts';
import { safeRemovals } from './only-copies.ts';
import { withSourceTimes } from './source-times.ts';
import { respellAll } from './spellings.ts';
import { areSameFiles } from '../history/same-files.ts';
import { foldName } from '../manifests/portable-paths.ts';
import { removeEmptyFolders } from './remove-system-files.ts';
import { setSuccessorsAside } from './retyped-paths.ts';
import { isSystemFile } from '../../../../shared/domain/system-files.ts';

export async function undoChanges(run: ChangeRun): Promise<void> {
  const logState = async (state: LineOf<'undo'>['state']): Promise<void> => {
    if (!run.isPreview) await succeeds(run.log.add([{ kind: 'undo', state }]));
  };
  await logState('started');
  await run.untilSettled(() => undoPass(run));
  // Finder and Explorer rewrite their own files all the time, so those are not worth reporting.
  run.report.forget(new Set(run.report.left.map(({ name }) => name).filter(isSystemFile)));
  await logState(run.report.left.length > 0 ? 'unfinished' : 'ended');
}

async function undoPass(run: ChangeRun): Promise<void> {
  const { formerNames, isSettled } = await setSuccessorsAside(run);
  const merged = await mergedSpellings(run);
  const mergedNames = new Set(merged.flatMap(({ from, to }) => [from, to]));
  const paths = [...run.history.paths]
    .filter(([name]) => !mergedNames.has(name) && !isSettled(name))
    .sort(([one], [other]) => compareText(one, other));

  // Folders are restored first, since files may have to go back into them.
  const wasFolder = ({ original }: PathHistory): boolean => original?.type === 'folder';
  const folderPaths = paths.filter(([, path]) => wasFolder(path));
  const restoredFolders = await run.takeSteps(await restoringSteps(run, folderPaths));
  const handledByMoves = await moveBack(run, paths);

  const otherPaths = paths.filter(([name, path]) => !wasFolder(path) && !handledByMoves.has(name));
  const steps = await withSourceTimes(run, await restoringSteps(run, otherPaths), (name) => resultTimesOf(run, name));
  await run.takeSteps(steps.filter(({ type }) => type !== 'delete'));
  const respelled = [...run.history.respellings].reverse().map(([name, spelling]) => ({ from: spelling, to: name }));
  await respellAll(run, [...respelled, ...merged]);

  // Results are removed last, when it is known whether the files that they were made from are back.
  await removeResults(run, steps);
  await finishFolders(run, restoredFolders);
  run.report.rename((name) => formerNames.get(name) ?? name);
  for (const [name, { hasEarlierLines }] of paths) if (hasEarlierLines) run.report.leave(name, 'conflict');
}

/** The modification times that the job's versions of a file have had. An earlier undo may have given such a version another time. */
const resultTimesOf = (run: ChangeRun, name: string): readonly number[] =>
  (run.history.paths.get(name)?.results ?? []).flatMap((result) =>
    result?.type === 'file' ? (result.modifiedMs ?? []) : [],
  );

/** Takes the deletions among `steps`: first those of files, and then those of the folders that are empty. */
async function removeResults(run: ChangeRun, steps: readonly Step[]): Promise<void> {
  const removals = steps.filter((step) => step.type === 'delete');
  const removedFiles = removals.filter(({ expected }) => expected.version?.type !== 'folder');
  const removedFolders = removals.filter(({ expected }) => expected.version?.type === 'folder');
  await run.takeSteps(await safeRemovals(run, removedFiles));
  await removeEmptyFolders(
    run,
    removedFolders.map(({ name }) => ({ name, line: undoLine })),
  );
}

/**
 * Finds renames that changed only letter case, if the folder has since moved to a disk that ignores case. Both names lead to one file
 * there, so deleting the job's name would delete the user's file. Such a file only gets its old spelling back.
 */
async function mergedSpellings(run: ChangeRun): Promise<readonly { from: string; to: string }[]> {
  const { paths } = run.history;
  const pairs: { from: string; to: string }[] = [];
  for (const names of Map.groupBy(paths.keys(), foldName).values()) {
    const from = names.find((name) => paths.get(name)?.original === null);
    const to = names.find((name) => paths.get(name)?.original !== null);
    if (from !== undefined && to !== undefined) pairs.push({ from, to });
  }
  const areSameFile = await areSameFiles(
    run.store.userFiles,
    pairs.map(({ from, to }) => [run.log.pathOf(from), run.log.pathOf(to)]),
  );
  const merged = pairs.filter((_, index) => areSameFile[index]);
  await run.read(
    merged.map(({ to }) => to),
    loggedVersions(run),
    { mayAssumeLargeFiles: true },
  );
  return merged.filter(({ to }) => run.hasVersion(to, paths.get(to)?.original ?? null));
}

type PathEntries = readonly (readonly [string, PathHistory])[];

/** The steps that restore the originals of these paths. A path that has changed since the job is reported instead. */
async function restoringSteps(run: ChangeRun, paths: PathEntries): Promise<readonly Step[]> {
  await run.read(
    paths.map(([name]) => name),
    loggedVersions(run),
  );
  const moveSources = run.history.moveSources();
  const steps: Step[] = [];
  for (const [name, path] of paths) {
    const { original, movedTo } = path;
    if (run.hasVersion(name, original) && !hasJobsMetadata(run.found(name).version, path)) continue;
    const wasVacated = (movedTo !== undefined || moveSources.has(name)) && run.hasVersion(name, null);
    // The file is its own fallback: if the job only appended to it, it still begins with the original.
    if (wasVacated || (await isJobsVersion(run, name, path)))
      steps.push(stepTo(name, run.found(name), original, undoLine, name));
    else run.report.leave(name, 'changed');
  }
  return steps;
}

/** Renames moved files back to their old names. Returns the paths that are restored, or for which undo must take no other step. */
async function moveBack(run: ChangeRun, paths: PathEntries): Promise<ReadonlySet<string>> {
  const moved = paths.flatMap(([name, path]) =>
    path.movedTo === undefined ? [] : { name, path, newName: path.movedTo },
  );
  const bothNames = moved.flatMap(({ name, newName }) => [name, newName]);
  await run.read(bothNames, loggedVersions(run), { mayAssumeLargeFiles: true });
  const unrestored = moved.filter(({ name, path }) => !run.hasVersion(name, path.original));
  const movable = unrestored.filter(({ path, newName }) => run.hasVersion(newName, path.original));
  const beingVacated = new Set(movable.map(({ newName }) => newName));
  // A file that a move would replace is read again and hashed, because a wrong assumption would lose it.
  await run.read(movable.map(({ name }) => name).filter((name) => !beingVacated.has(name)));

  const moves: FileMove[] = [];
  for (const { name, path, newName } of movable) {
    const mayReplace = !beingVacated.has(name) && (await isJobsVersion(run, name, path));
    moves.push({
      from: newName,
      to: name,
      metadata: metadataToRestore(run, newName, path),
      mayReplace,
      line: undoLine,
    });
  }
  await moveFiles(run, orderMoves(run, moves));

  await run.read(bothNames, loggedVersions(run), { mayAssumeLargeFiles: true });
  const settled = new Set<string>();
  const reported = new Set(run.report.left.map(({ name }) => name));
  const leave = (name: string, reason: LeftReason, cause?: string): void => {
    if (!reported.has(name)) run.report.leave(name, reason, cause === undefined ? undefined : [cause]);
    reported.add(name);
    settled.add(name);
  };
  for (const { name, path, newName } of moved) {
    if (run.hasVersion(name, path.original)) settled.add(name);
    else if (run.hasVersion(newName, path.original)) {
      // The file is still under its new name, and there is no other copy of it.
      leave(newName, 'source-gone', name);
      if (run.hasVersion(name, null)) settled.add(name);
      else leave(name, 'changed');
    } else if (path.original?.type === 'file') {
      const [copy] = await run.writer.pathsOfCopies([{ name, version: path.original }]);
      if (copy === undefined) leave(name, 'renamed', newName);
    }
  }
  return settled;
}

/** The original permissions and time of a moved file, each only if the job changed it and the user has not changed it since. */
function metadataToRestore(run: ChangeRun, newName: string, { original }: PathHistory): FileMove['metadata'] {
  const current = run.found(newName).version;
  const arrived = run.history.paths.get(newName)?.results.find((version) => isSameVersion(version, original));
  if (current?.type !== 'file' || original?.type !== 'file' || arrived?.type !== 'file') return {};
  const { mode, modifiedMs } = original;
  const hasJobsTime = Math.abs((current.modifiedMs ?? 0) - (arrived.modifiedMs ?? 0)) < 1;
  const restoresMode = arrived.mode !== mode && current.mode === arrived.mode;
  const restoresTime = arrived.modifiedMs !== modifiedMs && modifiedMs !== null && hasJobsTime;
  return { ...(restoresMode && { mode }), ...(restoresTime && { modifiedMs }) };
}

/** Whether the job changed only a path's permissions or time, and the path still has the values that the job set. */
function hasJobsMetadata(current: Version | null, { original, results }: PathHistory): boolean {
  const matchesResult = results.some(
    (result) =>
      isSameVersion(result, original) && (hasSameMetadata(current, result) || isLeftUnlocked(current, result)),
  );
  return matchesResult && !hasSameMetadata(current, original);
}

/** Whether a path is as the job has left it. A file that the job appended to must end with exactly its lines. */
export async function isJobsVersion(
  run: ChangeRun,
  name: string,
  { original, results, appends }: PathHistory,
): Promise<boolean> {
  const current = run.found(name).version;
  // The successor of a retyped input is still in place only if `setSuccessorsAside` has had to leave it.
  if (current !== null && original !== null && (current.type === 'folder') !== (original.type === 'folder'))
    return false;
  if (results.some((version) => run.hasVersion(name, version))) return true;
  const path = run.log.pathOf(name);
  const base = results.at(-1) ?? original;
  const [start] = appends.keys();
  if (current?.type !== 'file' || start === undefined) return false;
  let end = start;
  if (base?.type === 'file') {
    const [hash] = await run.store.userFiles.hash([{ path, bytes: end }]);
    if (base.bytes !== end || hash !== base.hash) return false;
  }
  for (const [offset, { bytes, digest }] of appends) {
    // The log is written ahead, so the last append may be absent. A file of which nothing has been compared is not the job's for that.
    if (end === current.bytes && (end === 0 || end > start || base?.type === 'file')) return true;
    if (offset !== end) return false;
    const text = await describeText({ path, at: offset, bytes }).catch(() => null);
    if (text?.digest !== digest) return false;
    end += bytes;
  }
  return end === current.bytes;
}
