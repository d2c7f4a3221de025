/**
 * Renames a set of files for `apply` and `undo`. One move's target may be another's source, so they are first sorted
 * into chains and cycles.
 */
import { inBatches } from '../../../../shared/domain/collections.ts';
import type { Version } from '../../../formats/change-log.ts';
import { batchSteps } from '../writer/folder-writer.ts';
import type { RenameStep, Step } from '../writer/steps.ts';
import type { ChangeRun } from './change-run.ts';
import { type LineMaker, stepTo } from './change-steps.ts';

export interface FileMove {
  readonly from: string;
  readonly to: string;
  /** The permissions and time that the file gets. Absent fields stay as they are. */
  readonly metadata: { readonly mode?: number; readonly modifiedMs?: number };
  /** Whether a file at `to` may be deleted to make way. Irrelevant if that file is itself moved away. */
  readonly mayReplace: boolean;
  readonly line: LineMaker;
}

interface MoveOrder {
  /** Each move comes after the one that vacates its target. */
  readonly chained: readonly FileMove[];
  /** Each move's target is the source of the next. */
  readonly cycles: readonly (readonly FileMove[])[];
}

/** No two moves may share a source or a target. A chain is dropped if its final target is occupied and may not be replaced. */
export function orderMoves(run: ChangeRun, moves: readonly FileMove[]): MoveOrder {
  const bySource = new Map(moves.map((move) => [move.from, move]));
  const byTarget = new Map(moves.map((move) => [move.to, move]));
  const unordered = new Set(moves);
  const chained: FileMove[] = [];
  const chainEnds = moves.filter(({ to }) => !bySource.has(to));
  for (const last of chainEnds) {
    const isPossible = last.mayReplace || run.hasVersion(last.to, null);
    for (let move: FileMove | undefined = last; move !== undefined; move = byTarget.get(move.from)) {
      unordered.delete(move);
      if (isPossible) chained.push(move);
    }
  }

  // Every move that belongs to no chain is part of a cycle.
  const cycles: FileMove[][] = [];
  for (const first of unordered) {
    const cycle: FileMove[] = [];
    let move: FileMove | undefined = first;
    while (move !== undefined && unordered.has(move)) {
      unordered.delete(move);
      cycle.push(move);
      move = bySource.get(move.to);
    }
    cycles.push(cycle);
  }
  return { chained, cycles };
}

/** Carries out the moves. The caller must have read their sources and targets with `run.read`. */
export async function moveFiles(run: ChangeRun, { chained, cycles }: MoveOrder): Promise<void> {
  const vacated = new Set(chained.map(({ from }) => from));
  const stepsOf = (move: FileMove): Step[] => {
    const isOccupied = !vacated.has(move.to) && !run.hasVersion(move.to, null);
    const rename = renameStep(run, move);
    return isOccupied ? [stepTo(move.to, run.found(move.to), null, move.line), rename] : [rename];
  };
  for (const batch of inBatches(chained, batchSteps)) await run.takeSteps(batch.flatMap(stepsOf));
  for (const batch of inBatches(cycles, batchSteps, ({ length }) => length))
    await run.rotate(batch.map((cycle) => cycle.map((move) => renameStep(run, move))));
}

function renameStep(run: ChangeRun, { from, to, metadata, line }: FileMove): RenameStep {
  const expected = run.found(from);
  const before = expected.version;
  const after: Version | null = before?.type === 'file' ? { ...before, ...metadata } : before;
  const lines = [line(from, before, null, to), line(to, null, after)];
  return { type: 'rename', name: from, newName: to, expected, metadata, lines };
}
