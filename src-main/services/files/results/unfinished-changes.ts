/** Finds what a job has not carried out although the user wanted it, and which command finishes it. */
import { compareText } from '../../../../shared/domain/ids.ts';
import type { LeftReason, Unfinished } from '../../../formats/change-log.ts';
import type { LeftPath } from '../changes/change-report.ts';
import type { ChangeRun } from '../changes/change-run.ts';
import { hasRepeatedHeader, namesMax, patternsFor } from '../changes/summarize-changes.ts';
import type { FolderHistory } from '../history/folder-history.ts';
import type { DeliveryPolicy } from '../../../formats/delivery-policy.ts';

export interface UnfinishedChanges {
  readonly summary: Unfinished;
  /** The indices of the tasks that made these changes. */
  readonly tasks: readonly number[];
}

interface OpenChange {
  readonly name: string;
  readonly task: number;
  readonly reason: LeftReason;
}

/**
 * Call after `applyChanges`, or a preview of it, if retries have settled every conflict between tasks. `previewApply` returns what
 * `skein apply` would leave. Returns undefined if nothing is open.
 */
export async function findUnfinished(
  { history, report }: ChangeRun,
  policy: DeliveryPolicy,
  previewApply: () => Promise<readonly LeftPath[]>,
): Promise<UnfinishedChanges | undefined> {
  const wanted = wantedChanges(history, policy);
  const settled = new Set(history.collisions.flatMap(({ path, isConflict }) => (isConflict ? path : [])));
  const open: OpenChange[] = report.left.flatMap(({ name, reason }) => {
    const task = reason === 'conflict' && settled.has(name) ? undefined : wanted.get(name);
    return task === undefined ? [] : { name, task, reason };
  });
  for (const [name, path] of history.paths)
    if (hasRepeatedHeader(path)) open.push({ name, task: path.task, reason: 'conflict' });
  if (open.length === 0) return undefined;

  const conflicts = open.filter(({ reason }) => reason === 'conflict');
  if (conflicts.length > 0) return unfinished('undo', conflicts);
  const left = await previewApply();
  const unseen = unseenAmong(left, history);
  const changes = unfinished(unseen !== undefined || needsForce(left, history) ? 'force' : 'apply', open);
  if (unseen !== undefined) return { ...changes, summary: { ...changes.summary, unseen } };
  if (!open.every(({ reason }) => reason === 'foreign' || reason === 'large')) return changes;
  const patterns = [...history.held.values()].flatMap((line) => line.patterns);
  const heldPatterns = [...new Map(patterns.map((pattern) => [JSON.stringify(pattern), pattern])).values()];
  return { ...changes, summary: { ...changes.summary, heldPatterns } };
}

/** The user's files that stay because their tasks were not given them. */
function unseenAmong(left: readonly LeftPath[], { workdir }: FolderHistory): Unfinished['unseen'] {
  const names = left.flatMap(({ name, reason }) => (reason === 'existing' ? name : [])).sort(compareText);
  if (names.length === 0) return undefined;
  return { names: names.slice(0, namesMax), count: names.length, patterns: patternsFor(names, workdir) };
}

function needsForce(left: readonly LeftPath[], { edits, held }: FolderHistory): boolean {
  // A deletion that only waits for such results goes ahead once they are in place.
  const waitsForResults = held.size > 0 || left.some(({ name }) => edits.has(name));
  return left.some(
    ({ reason }) =>
      reason === 'changed' || reason === 'not-empty' || (reason === 'results-missing' && !waitsForResults),
  );
}

export function unfinished(
  remedy: Unfinished['remedy'],
  changes: readonly Pick<OpenChange, 'name' | 'task'>[],
): UnfinishedChanges {
  const names = [...new Set(changes.map(({ name }) => name))].sort(compareText);
  const tasks = [...new Set(changes.map(({ task }) => task))];
  return { summary: { remedy, names: names.slice(0, namesMax), count: names.length }, tasks };
}

/** The paths that the tasks changed, each with such a task, except for those that `--no-apply` or `--into` keep as they are. */
function wantedChanges({ edits, deletions, held }: FolderHistory, policy: DeliveryPolicy): ReadonlyMap<string, number> {
  const tasks = new Map<string, number>();
  if (!policy.keepsExistingFiles)
    for (const [name, byTask] of edits) for (const task of byTask.keys()) tasks.set(name, task);
  for (const { task, paths } of held.values()) for (const path of paths) tasks.set(path, task);
  for (const { task, files, moves = [] } of deletions.values()) {
    for (const { to } of moves) tasks.set(to, task);
    if (!policy.changesOriginals) continue;
    // Any other input, such as one that a browser has uploaded, is no file of the user's.
    for (const { path, isFromHere, isElsewhere } of files)
      if (isFromHere || isElsewhere === true) tasks.set(path, task);
  }
  return tasks;
}
