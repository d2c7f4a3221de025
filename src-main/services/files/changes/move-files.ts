/** Renames files in an order in which none is in another's way. */
import type { Version } from '../../../formats/change-log.ts';
import type { RenameStep, Step } from '../writer/steps.ts';
import type { ChangeRun } from './change-run.ts';
import { type LineMaker, stepTo } from './change-steps.ts';

export interface FileMove {
  readonly from: string;
  readonly to: string;
  /** What changes on the way. */
  readonly metadata: { readonly mode?: number; readonly modifiedMs?: number };
  /** Whether what is at `to` may be removed, unless it moves away itself. */
  readonly mayReplace: boolean;
  readonly line: LineMaker;
}

interface MoveOrder {
  /** Each move comes after the one that vacates its target. */
  readonly chained: readonly FileMove[];
  /** Each move's target is the source of the next. */
  readonly cycles: readonly (readonly FileMove[])[];
}

/** No two moves may have the same source or target. Leaves out those whose target stays taken. */
export function orderMoves(run: ChangeRun, moves: readonly FileMove[]): MoveOrder {
  const bySource = new Map(moves.map((move) => [move.from, move]));
  const byTarget = new Map(moves.map((move) => [move.to, move]));
  const unordered = new Set(moves);
  const chained: FileMove[] = [];
  for (const last of moves.filter(({ to }) => !bySource.has(to))) {
    const isPossible = last.mayReplace || run.has(last.to, null);
    for (let move: FileMove | undefined = last; move !== undefined; move = byTarget.get(move.from)) {
      unordered.delete(move);
      if (isPossible) chained.push(move);
    }
  }
  const cycles: FileMove[][] = [];
  for (const first of unordered) {
    const cycle: FileMove[] = [];
    for (let move: FileMove | undefined = first; move && unordered.delete(move); move = bySource.get(move.to))
      cycle.push(move);
    cycles.push(cycle);
  }
  return { chained, cycles };
}

/** Their sources and targets must have been read. */
export async function moveFiles(run: ChangeRun, { chained, cycles }: MoveOrder): Promise<void> {
  const vacated = new Set(chained.map(({ from }) => from));
  const steps = chained.flatMap((move): Step[] => {
    const isTaken = !vacated.has(move.to) && !run.has(move.to, null);
    const rename = renameStep(run, move);
    return isTaken ? [stepTo(move.to, run.at(move.to), null, move.line), rename] : [rename];
  });
  const rotations = cycles.map((cycle) => cycle.map((move) => renameStep(run, move)));
  await run.take(steps);
  await run.rotate(rotations);
}

function renameStep(run: ChangeRun, { from, to, metadata, line }: FileMove): RenameStep {
  const expected = run.at(from);
  const before = expected.version;
  const after: Version | null = before?.type === 'file' ? { ...before, ...metadata } : before;
  const lines = [line(from, before, null, to), line(to, null, after)];
  return { type: 'rename', name: from, newName: to, expected, metadata, lines };
}
