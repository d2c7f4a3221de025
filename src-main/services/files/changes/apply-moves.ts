/** Moves the inputs that tasks have returned under other paths, where they could also be deleted. The other results are written. */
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

/** Delivers these results of a task as if they were no moves. Throws if that fails. */
export type WriteResults = (deletion: Deletion, paths: ReadonlySet<string>) => Promise<void>;

export const movesIn = ({ deletions }: FolderHistory): readonly TaskMove[] =>
  [...deletions.values()].flatMap((deletion) => (deletion.moves ?? []).map((move) => ({ ...move, deletion })));

export async function applyMoves(run: ChangeRun, policy: DeletionPolicy): Promise<void> {
  const all = movesIn(run.history);
  const open = await unfinished(run, all);
  const contested = contestedAmong(run, all);
  const possible = open.filter((move) => !contested.has(move));
  // The tasks that conflict will fail, and with them the job.
  const hasJobSucceeded = policy.hasJobSucceeded && contested.size === 0;
  const allowed = await allowedAmong(run, possible, { ...policy, hasJobSucceeded });
  const sources = new Set(open.map(({ from }) => from));
  const moves = allowed.map((move) => toFileMove(move, !sources.has(move.to) && holdsReplacedInput(run, move)));
  await moveFiles(run, orderMoves(run, moves));
  // A source that has not moved is reported if it cannot be deleted either.
  run.report.forget(new Set(allowed.flatMap(({ from, to }) => [from, to])));
}

/** Writes the results that no move has brought, unless that has been done before. Returns whether it tried to write any. */
export async function writeUnmovedResults(run: ChangeRun, write: WriteResults | undefined): Promise<boolean> {
  const awaited = movesIn(run.history).filter(({ deletion }) => !run.history.arrived.has(deletion.task));
  if (awaited.length === 0 || run.isPreview) return false;
  const unmoved = Map.groupBy(await unfinished(run, awaited), ({ deletion }) => deletion);
  const arrived = new Set(awaited.map(({ deletion }) => deletion.task));
  for (const [deletion, moves] of unmoved) {
    const paths = new Set(moves.map(({ to }) => to));
    const problem = write === undefined ? 'expired' : 'unwritable';
    const isWritten = write !== undefined && (await succeeds(write(deletion, paths)));
    const missing = new Set(await unfinished(run, moves));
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

/** Reads both ends of the moves, and returns those whose target does not have their content. */
async function unfinished(run: ChangeRun, moves: readonly TaskMove[]): Promise<readonly TaskMove[]> {
  const likely = new Map<string, Version[]>();
  const expect = (name: string, version: Version) => likely.set(name, [...(likely.get(name) ?? []), version]);
  for (const { from, to, given, replaces, modifiedMs = given.modifiedMs } of moves) {
    expect(from, given);
    expect(to, { ...given, modifiedMs });
    if (replaces !== undefined) expect(to, replaces);
  }
  await run.read(likely.keys(), (name) => likely.get(name) ?? [], { isOnlyMoved: true });
  const open = moves.filter(({ to, given }) => !run.has(to, given));
  // What a move replaces must be known for certain.
  const sources = new Set(moves.map(({ from }) => from));
  await run.read(open.flatMap(({ to, replaces }) => (replaces === undefined || sources.has(to) ? [] : to)));
  return open;
}

/** The moves whose source or target another task has used too. */
function contestedAmong(run: ChangeRun, moves: readonly TaskMove[]): ReadonlySet<TaskMove> {
  const contested = new Set<TaskMove>();
  for (const group of [
    ...Map.groupBy(moves, ({ from }) => from).values(),
    ...Map.groupBy(moves, ({ to }) => to).values(),
  ])
    if (group.length > 1) for (const move of group) contested.add(move);
  for (const move of moves) {
    const writer = run.history.paths.get(move.to)?.task;
    if (writer !== undefined && writer !== move.deletion.task) contested.add(move);
  }
  return contested;
}

const holdsReplacedInput = (run: ChangeRun, { to, replaces }: Move): boolean =>
  replaces !== undefined && run.has(to, replaces);

/** The moves whose source could be deleted if the others had arrived. */
async function allowedAmong(
  run: ChangeRun,
  moves: readonly TaskMove[],
  policy: DeletionPolicy,
): Promise<readonly TaskMove[]> {
  const byDeletion = Map.groupBy(moves, ({ deletion }) => deletion);
  const unblocked = moves.filter((move) => run.has(move.to, null) || holdsReplacedInput(run, move));
  const arriving = new Map(unblocked.map(({ to, deletion }) => [to, deletion]));
  const vacated = await vacatedFiles(
    run,
    (deletion) =>
      (byDeletion.get(deletion) ?? []).map(({ from, given, isShared }) => ({
        path: from,
        given,
        isShared,
        isFromHere: true,
      })),
    (deletion, path) => arriving.get(path) === deletion,
  );
  const fates = await fatesOfVacated(run, [...vacated.values()], policy);
  const deletable = new Set([...fates].flatMap(([{ file }, { action }]) => (action === 'delete' ? file.path : [])));
  return moves.filter(({ from }) => deletable.has(from));
}

function toFileMove({ from, to, mode, modifiedMs, deletion }: TaskMove, mayReplace: boolean): FileMove {
  const metadata = { ...(mode !== undefined && { mode }), ...(modifiedMs !== undefined && { modifiedMs }) };
  return { from, to, metadata, mayReplace, line: applyLine(deletion.task) };
}
