/**
 * A path is *retyped* if a task has put a folder in the place of a file or link, or the reverse. No single step can do that. So delivery
 * writes the *successor* under an *interim* name beside the input, and the input counts as deleted. Once it is gone, `applyRetyped` gives
 * the successor its name. Undo first moves it back, and then treats it like any other result. Thus no content is ever off the disk.
 */
import { posix } from 'node:path';
import { compareText } from '../../../../shared/domain/ids.ts';
import { isSystemFile } from '../../../../shared/domain/system-files.ts';
import type { LineOf, Retyped, Version } from '../../../formats/change-log.ts';
import type { FolderHistory } from '../history/folder-history.ts';
import { parentsOf, renamedPath, topAmong } from '../paths/relative-paths.ts';
import type { Step } from '../writer/steps.ts';
import type { ChangeRun } from './change-run.ts';
import { applyLine, finishFolders, type LineMaker, loggedVersions, stepTo, undoLine } from './change-steps.ts';
import { moveFiles, orderMoves } from './move-files.ts';
import { removeEmptyFolders } from './remove-system-files.ts';

/** A successor, or an entry in it. */
interface SuccessorEntry {
  readonly name: string;
  readonly interim: string;
  /** The retyped path. */
  readonly top: string;
  readonly task: number;
  readonly returned: Version | undefined;
}

interface EntryMove {
  readonly from: string;
  readonly to: string;
  readonly line: LineMaker;
  readonly returned: Version | undefined;
}

const isFolder = (version: Version | null | undefined): version is Extract<Version, { type: 'folder' }> =>
  version?.type === 'folder';

export const retypedIn = ({ deletions }: FolderHistory): ReadonlyMap<string, Retyped> =>
  new Map(deletions.values().flatMap(({ retyped = [] }) => retyped.map((one) => [one.path, one] as const)));

export const interimNamesOf = (retyped: readonly Retyped[] = []): ReadonlyMap<string, string> =>
  new Map(retyped.map(({ path, interim }) => [path, interim]));

/** Each folder comes before its entries. */
const successorsIn = ({ deletions }: FolderHistory): readonly SuccessorEntry[] =>
  [...deletions.values()].flatMap(successorsOf).sort((one, other) => compareText(one.name, other.name));

function successorsOf({ task, retyped, results }: LineOf<'deleted'>): readonly SuccessorEntry[] {
  if (retyped === undefined) return [];
  const interimNames = interimNamesOf(retyped);
  const versions = new Map(results.map(({ path, version }) => [path, version]));
  return [...parentsOf(versions.keys()).union(versions)].flatMap((name) => {
    const top = topAmong(interimNames, name);
    if (top === undefined) return [];
    return { name, interim: renamedPath(interimNames, name), top, task, returned: versions.get(name) };
  });
}

/** The retyped paths to which the job has given their new type. Reads all retyped paths. */
export async function findTaken(run: ChangeRun): Promise<ReadonlyMap<string, Retyped>> {
  const retyped = retypedIn(run.history);
  await run.read(retyped.keys(), loggedVersions(run), { mayAssumeLargeFiles: true });
  const isTaken = ({ path, isFolderNow }: Retyped): boolean => {
    const hasNewType = (version: Version | null): boolean => version !== null && isFolder(version) === isFolderNow;
    return hasNewType(run.found(path).version) && run.history.paths.get(path)?.results.some(hasNewType) === true;
  };
  return new Map(retyped.entries().filter(([, one]) => isTaken(one)));
}

/** The phase of `applyChanges` that follows the deletions. Returns the retyped paths whose inputs are out of the way. */
export async function applyRetyped(run: ChangeRun): Promise<ReadonlyMap<string, Retyped>> {
  const taken = await findTaken(run);
  const retyped = retypedIn(run.history);
  const cleared = new Map(retyped.entries().filter(([path]) => taken.has(path) || run.hasVersion(path, null)));
  const successors = successorsIn(run.history);
  const entries = successors.filter(({ top }) => cleared.has(top));
  const moves = entries.map(({ name, interim, task, returned }) => ({
    from: interim,
    to: name,
    line: applyLine(task),
    returned,
  }));
  const { moved, folderSteps } = await moveEntries(run, moves);
  await run.unreported(() => finishFolders(run, folderSteps));

  // To the user, the successors are simply created.
  const interimNames = new Set(moved.map(({ from }) => from));
  run.report.rename((name) => (interimNames.has(name) ? null : name));
  for (const { to } of moved)
    run.report.done.push({ name: to, action: 'create', isFolder: isFolder(run.found(to).version) });

  const reported = new Set(run.report.left.map(({ name }) => name));
  const stuck = entries.filter(({ interim }) => run.found(interim).version !== null).map(({ top }) => top);
  for (const path of new Set([...stuck, ...retyped.keys().filter((name) => !cleared.has(name))]))
    if (!reported.has(path)) run.report.leave(path, 'blocked');
  return cleared;
}

interface SetAside {
  /** The names that the entries had, by their interim names. */
  readonly formerNames: ReadonlyMap<string, string>;
  /** Whether undo must take no further step for a path. */
  readonly isSettled: (name: string) => boolean;
}

/** The first phase of undo: gives the successors their interim names back, if they are unchanged and their inputs can be restored. */
export async function setSuccessorsAside(run: ChangeRun): Promise<SetAside> {
  const taken = await findTaken(run);
  const entries = successorsIn(run.history).filter(({ top }) => taken.has(top));
  const expired = await withoutCopies(run, taken);
  const staying = (await changedAmong(run, entries)).union(new Set(expired.values()));
  const { moved } = await moveEntries(
    run,
    entries
      .filter(({ top }) => !staying.has(top))
      .map(({ name, interim, returned }) => ({ from: name, to: interim, line: undoLine, returned })),
  );
  for (const name of expired.keys()) run.report.leave(name, 'expired');

  // Nothing can be inside a file, and what is behind a link is not the job's.
  const formerFolders = new Map(
    retypedIn(run.history)
      .entries()
      .filter(([path, { isFolderNow }]) => isFolderNow && !isFolder(run.found(path).version)),
  );
  return {
    formerNames: new Map(moved.map(({ from, to }) => [to, from])),
    isSettled: (name) => expired.has(name) || topAmong(formerFolders, posix.dirname(name)) !== undefined,
  };
}

/** The deleted files at or below these paths that have no copy any more, each with its retyped path. */
async function withoutCopies(run: ChangeRun, tops: ReadonlyMap<string, Retyped>): Promise<ReadonlyMap<string, string>> {
  const deleted = run.history.paths
    .entries()
    .flatMap(([name, { original, movedTo }]) => {
      const top = topAmong(tops, name);
      return top !== undefined && original?.type === 'file' && movedTo === undefined
        ? [{ name, version: original, top }]
        : [];
    })
    .toArray();
  const copies = await run.writer.pathsOfCopies(deleted);
  return new Map(deleted.filter((_, index) => copies[index] === undefined).map(({ name, top }) => [name, top]));
}

/** The retyped paths in which the user has changed or added something, or whose interim names are in use. */
async function changedAmong(run: ChangeRun, entries: readonly SuccessorEntry[]): Promise<ReadonlySet<string>> {
  const names = new Set(entries.map(({ name }) => name));
  await run.read([...names, ...entries.map(({ interim }) => interim)], loggedVersions(run));
  const changed = new Set<string>();
  for (const { name, interim, top } of entries) {
    if (run.hasVersion(name, null)) continue;
    const { version } = run.found(name);
    const children = isFolder(version) ? await run.entriesOf(name) : [];
    const isUnchanged =
      run.history.paths.get(name)?.results.some((result) => run.hasVersion(name, result)) === true &&
      children?.every((child) => isSystemFile(child) || names.has(`${name}/${child}`)) === true;
    // An interrupted undo may have made the interim folder already.
    const hasRoom = run.hasVersion(interim, null) || (isFolder(version) && run.hasVersion(interim, version));
    if (!isUnchanged || !hasRoom) changed.add(top);
  }
  return changed;
}

/**
 * Moves entries one by one, so that the log knows of each, and reports none of that. Returns the moves that were made, and the steps that
 * stand for the new folders.
 */
async function moveEntries(run: ChangeRun, moves: readonly EntryMove[]) {
  const readEnds = () =>
    run.read(
      moves.flatMap(({ from, to }) => [from, to]),
      loggedVersions(run),
      { mayAssumeLargeFiles: true },
    );
  await readEnds();
  const present = moves.filter(({ from }) => run.found(from).version !== null);
  // Several tasks may have returned the same entry.
  const distinct = [...new Map(present.map((move) => [move.to, move])).values()];
  const folders = distinct.filter(({ from }) => isFolder(run.found(from).version));
  const files = distinct.filter(({ from }) => !isFolder(run.found(from).version));
  const folderSteps = folders.map((move) => folderStep(run, move));

  await run.unreported(async () => {
    await run.takeSteps(folderSteps.filter(({ name }) => run.hasVersion(name, null)));
    const fileMoves = files.map((move) => ({ ...move, metadata: {}, mayReplace: false }));
    await moveFiles(run, orderMoves(run, fileMoves));
    await removeEmptyFolders(
      run,
      folders.map(({ from, to, line }) => ({ name: from, renamedTo: to, line })),
    );
  });
  await readEnds();
  return { moved: distinct.filter(({ from }) => run.hasVersion(from, null)), folderSteps };
}

function folderStep(run: ChangeRun, { from, to, line, returned }: EntryMove): Step {
  // Undo leaves an interim folder writable, so the permissions of an earlier arrival take precedence.
  const version = run.history.paths.get(to)?.results.findLast(isFolder) ?? run.found(from).version;
  const dated = isFolder(version) && isFolder(returned) ? { ...version, modifiedMs: returned.modifiedMs } : version;
  return stepTo(to, { stat: null, version: null }, dated, line);
}
