/**
 * Renames files that take each other's names, as in a swap. All of them are first *parked* under temporary names. A parked file is the
 * user's only copy, so it is recorded beforehand, put back after a crash, and never deleted.
 */
import { dirname, posix } from 'node:path';
import { msg } from '../../../../shared/language/msg.ts';
import type { ChangeLine, ParkedFiles } from '../../../formats/change-log.ts';
import type { FileOperation, UserFiles } from '../../../ports/user-files.ts';
import { succeeds } from '../../common/succeeds.ts';
import type { ChangeLog } from '../history/change-log.ts';
import { describesStep } from '../history/folder-history.ts';
import { conflictName } from '../paths/name-suffix.ts';
import { hashOfName, pendingStep } from './batch.ts';
import { finalOperation } from './final-operation.ts';
import type { Outcome, RenameStep, Step } from './steps.ts';

type Cycle = readonly RenameStep[];
type ParkedFile = ParkedFiles['files'][number];

const parkedFileOf = (log: ChangeLog, { name, newName, lines: [line] }: RenameStep): ParkedFile => ({
  ...(line?.kind === 'placed' && line.before !== null && { original: { task: line.task, version: line.before } }),
  from: name,
  to: newName,
  at: posix.join(posix.dirname(name), `.skein-${hashOfName(log, name)}.moving`),
});

/** Carries out the cycles of renames. In each cycle, a step's new name is the old name of the next step. */
export async function rotateFiles(
  cycles: readonly Cycle[],
  log: ChangeLog,
  files: UserFiles,
): Promise<ReadonlyMap<Step, Outcome>> {
  const outcomes = new Map<Step, Outcome>();
  const steps = cycles.flat();
  if (steps.length === 0) return outcomes;
  if (!(await succeeds(recordRotation(steps, log)))) return new Map(steps.map((step) => [step, { type: 'no-room' }]));

  const parkedPath = (step: RenameStep): string => log.pathOf(parkedFileOf(log, step).at);
  const parkingStep = (step: RenameStep): RenameStep => ({
    ...step,
    newName: parkedFileOf(log, step).at,
    metadata: {},
  });
  /** Performs one operation for each step. Returns the cycles in which every operation has succeeded. */
  const forEachStep = async (selected: readonly Cycle[], operationOf: (step: RenameStep) => FileOperation) => {
    const results = (await files.perform(selected.flat().map(operationOf))).values();
    for (const cycle of selected) {
      const cycleResults = cycle.map(() => results.next().value);
      const outcome = cycleResults.find((result) => result?.type !== 'done') ?? { type: 'done' };
      for (const step of cycle) outcomes.set(step, outcome);
    }
    return selected.filter(([first]) => first !== undefined && outcomes.get(first)?.type === 'done');
  };

  const parked = await forEachStep(cycles, (step) => finalOperation(pendingStep(log, parkingStep(step)), log));
  const ready = await forEachStep(parked, (step) => ({
    type: 'finish',
    path: parkedPath(step),
    like: [],
    metadata: step.metadata,
  }));
  await forEachStep(ready, (step) => ({
    type: 'create',
    path: log.pathOf(step.newName),
    temporary: parkedPath(step),
    isParked: true,
  }));

  // Cycles that failed before any file took its new name are rolled back, and their log lines are cancelled.
  const started = new Set(ready);
  const abandonedLines = cycles.flatMap((cycle) => (started.has(cycle) ? [] : cycle.flatMap((step) => step.lines)));
  await succeeds(log.add(abandonedLines.filter(describesStep).map(({ path }) => ({ kind: 'skipped', path }))));
  await putBackParkedFiles(log, files);
  return outcomes;
}

async function recordRotation(steps: readonly RenameStep[], log: ChangeLog): Promise<void> {
  const earlier = (await log.parked.read())?.files ?? [];
  await log.parked.write({ folder: log.folder, files: [...earlier, ...steps.map((step) => parkedFileOf(log, step))] });
  // The log follows the order on disk, where every old name is vacated before any new name is taken.
  const departures = steps.flatMap((step) => step.lines.slice(0, 1));
  const arrivals = steps.flatMap((step) => step.lines.slice(1));
  await log.add([...departures, ...arrivals], { sync: true });
}

/**
 * Gives each parked file its old name back. If that is taken, the cycle was already partly complete, and the file gets its new name. If
 * that fails too, it is saved beside the old name. A file that cannot be reached now stays in the record for a later try.
 */
export async function putBackParkedFiles(log: ChangeLog, files: UserFiles): Promise<void> {
  const recorded = (await log.parked.read())?.files ?? [];
  if (recorded.length === 0) return;
  const stats = await files.inspect(recorded.flatMap(({ at, from, to }) => [at, from, to].map(log.pathOf)));
  const stillParked: ParkedFile[] = [];
  const folders = new Set<string>();
  for (const [index, file] of recorded.entries()) {
    const [parked, source, target] = stats.slice(3 * index, 3 * index + 3);
    // If none of the three paths exists, the disk may be unplugged, so the file stays in the record.
    const isBack = parked === null ? Boolean(source ?? target) : await putBack(file, log, files);
    if (isBack) folders.add(dirname(log.pathOf(file.from))).add(dirname(log.pathOf(file.to)));
    else stillParked.push(file);
  }
  await files.sync({ folders: [...folders] });
  if (stillParked.length === 0) await log.parked.remove();
  else await log.parked.write({ folder: log.folder, files: stillParked });
}

async function putBack({ from, to, at, original }: ParkedFile, log: ChangeLog, files: UserFiles): Promise<boolean> {
  const moveTo = async (path: string) => {
    const [result] = await files.perform([{ type: 'create', path, temporary: log.pathOf(at), isParked: true }]);
    return result?.type;
  };
  if ((await moveTo(log.pathOf(from))) === 'done') return true;
  if ((await moveTo(log.pathOf(to))) === 'done') return true;

  for (let count = 1; ; count++) {
    const beside = conflictName(log.pathOf(from), msg('node.job', { job: log.job }), count);
    const result = await moveTo(beside);
    if (result === 'done' && original !== undefined)
      await succeeds(log.add(moveLines(from, log.nameOf(beside), original)));
    if (result !== 'changed') return result === 'done';
  }
}

/** The log lines for a file that was saved under an unplanned name, so that undo finds it. */
const moveLines = (from: string, to: string, { task, version }: NonNullable<ParkedFile['original']>): ChangeLine[] => [
  { kind: 'placed', task, path: from, before: version, after: null, movedTo: to },
  { kind: 'placed', task, path: to, before: null, after: version },
];
