/**
 * The phase of `applyChanges` that repeats a task's renames in the user's folder, so that each file keeps its identity and tags. An input
 * is moved only if the rules would allow deleting it. Otherwise it stays, and the result is written as a new file.
 */
import type { ChangeLine, Move, Version } from '../../../formats/change-log.ts';
import { succeeds } from '../../common/succeeds.ts';
import type { FolderHistory } from '../history/folder-history.ts';
import type { ChangeRun } from './change-run.ts';
import { applyLine } from './change-steps.ts';
import { type Deletion, type DeletionPolicy, fatesOfVacated, vacatedFiles } from './deletion-fates.ts';
import { type FileMove, moveFiles, orderMoves } from './move-files.ts';

export interface TaskMove extends Move {
  readonly deletion: Deletion;
}

/** Delivers these results of a task as new files instead of by moving its inputs. Throws if that fails. */
export type WriteResults = (task: Pick<Deletion, 'attempt'>, paths: ReadonlySet<string>) => Promise<void>;

export const movesIn = ({ deletions }: FolderHistory): readonly TaskMove[] =>
  [...deletions.values()].flatMap((deletion) => (deletion.moves ?? []).map((move) => ({ ...move, deletion })));

export async function applyMoves(run: ChangeRun, policy: DeletionPolicy): Promise<void> {
  const allMoves = movesIn(run.history);
  const pending = await unfinishedAmong(run, allMoves);
  const contested = contestedAmong(run, allMoves);
  const possible = pending.filter((move) => !contested.has(move));
  // The tasks that conflict will fail, and with them the job.
  const hasJobSucceeded = policy.hasJobSucceeded && contested.size === 0;
  const allowed = await allowedAmong(run, possible, { ...policy, hasJobSucceeded });
  const sources = new Set(pending.map(({ from }) => from));
  const moves = allowed.map((move) => {
    const mayReplace = !sources.has(move.to) && holdsReplacedInput(run, move);
    return toFileMove(move, mayReplace);
  });
  await moveFiles(run, orderMoves(run, moves));
  // A failed move is not reported here. Its result is written next, and its source is reported if it cannot be deleted.
  const ends = allowed.flatMap(({ from, to }) => [from, to]);
  run.report.forget(new Set(ends.filter((name) => !run.history.edits.has(name))));
}

/** Writes as new files the results whose moves did not happen, once per task. Returns whether it tried to write any. */
export async function writeUnmovedResults(run: ChangeRun, write: WriteResults | undefined): Promise<boolean> {
  const awaited = movesIn(run.history).filter(({ deletion }) => !run.history.arrived.has(deletion.task));
  if (awaited.length === 0 || run.isPreview) return false;

  const unmoved = Map.groupBy(await unfinishedAmong(run, awaited), ({ deletion }) => deletion);
  const arrived = new Set(awaited.map(({ deletion }) => deletion.task));
  for (const [deletion, moves] of unmoved) {
    const paths = new Set(moves.map(({ to }) => to));
    const problem = write === undefined ? 'expired' : 'unwritable';
    const isWritten = write !== undefined && (await succeeds(write(deletion, paths)));
    const missing = new Set(await unfinishedAmong(run, moves));
    if (!isWritten) arrived.delete(deletion.task);
    for (const move of moves) {
      if (!missing.has(move)) run.report.done.push({ name: move.to, action: 'create', isFolder: false });
      else if (!isWritten) run.report.leave(move.to, problem);
    }
  }

  const line: ChangeLine = { kind: 'arrived', tasks: [...arrived] };
  if (await succeeds(run.log.add([line]))) run.history.add(line);
  return unmoved.size > 0;
}

/** Reads both ends of the moves, and returns the moves whose target does not yet have the moved content. */
async function unfinishedAmong(run: ChangeRun, moves: readonly TaskMove[]): Promise<readonly TaskMove[]> {
  const likely = new Map<string, Version[]>();
  const addLikely = (name: string, version: Version) => likely.set(name, [...(likely.get(name) ?? []), version]);
  for (const { from, to, given, replaces, modifiedMs = given.modifiedMs } of moves) {
    addLikely(from, given);
    addLikely(to, { ...given, modifiedMs });
    if (replaces !== undefined) addLikely(to, replaces);
  }
  await run.read(likely.keys(), (name) => likely.get(name) ?? [], { mayAssumeLargeFiles: true });
  const pending = moves.filter(({ to, given }) => !run.hasVersion(to, given));
  // A file that a move would replace is read again and hashed, because a wrong assumption would lose it.
  const sources = new Set(moves.map(({ from }) => from));
  const replacing = pending.filter(({ to, replaces }) => replaces !== undefined && !sources.has(to));
  await run.read(replacing.map(({ to }) => to));
  return pending;
}

/** The moves whose source or target another task has used too. */
function contestedAmong(run: ChangeRun, moves: readonly TaskMove[]): ReadonlySet<TaskMove> {
  const contested = new Set<TaskMove>();
  const bySource = Map.groupBy(moves, ({ from }) => from);
  const byTarget = Map.groupBy(moves, ({ to }) => to);
  for (const group of [...bySource.values(), ...byTarget.values()]) {
    if (group.length === 1) continue;
    for (const move of group) contested.add(move);
  }
  for (const move of moves) {
    const writingTask = run.history.paths.get(move.to)?.task;
    if (writingTask !== undefined && writingTask !== move.deletion.task) contested.add(move);
  }
  return contested;
}

/** Whether the move's target still has the input that the task overwrote by the move. */
const holdsReplacedInput = (run: ChangeRun, { to, replaces }: Move): boolean =>
  replaces !== undefined && run.hasVersion(to, replaces);

/** The moves whose source the rules would allow deleting. Results that these moves can bring count as present already. */
async function allowedAmong(
  run: ChangeRun,
  moves: readonly TaskMove[],
  policy: DeletionPolicy,
): Promise<readonly TaskMove[]> {
  const byDeletion = Map.groupBy(moves, ({ deletion }) => deletion);
  const unblocked = moves.filter((move) => run.hasVersion(move.to, null) || holdsReplacedInput(run, move));
  const arriving = new Map(unblocked.map(({ to, deletion }) => [to, deletion]));
  const movedInputsOf = (deletion: Deletion): Deletion['files'] =>
    (byDeletion.get(deletion) ?? []).map(({ from, given, isShared }) => ({
      path: from,
      given,
      isShared,
      isFromHere: true,
    }));
  const isArriving = (deletion: Deletion, path: string): boolean => arriving.get(path) === deletion;
  const vacated = await vacatedFiles(run, movedInputsOf, isArriving);

  const fates = await fatesOfVacated(run, [...vacated.values()], policy);
  const deletable = new Set<string>();
  for (const [{ file }, { action }] of fates) if (action === 'delete') deletable.add(file.path);
  return moves.filter(({ from }) => deletable.has(from));
}

function toFileMove({ from, to, mode, modifiedMs, deletion }: TaskMove, mayReplace: boolean): FileMove {
  const metadata = { ...(mode !== undefined && { mode }), ...(modifiedMs !== undefined && { modifiedMs }) };
  return { from, to, metadata, mayReplace, line: applyLine(deletion.task) };
}
