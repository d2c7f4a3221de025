/** Carries out the edits, moves and deletions that delivery has held back, and takes back an undo. Repeating it is harmless. */
import { FolderHistory } from '../history/folder-history.ts';
import { applyDeletions } from './apply-deletions.ts';
import { applyEdits, removeBesideFiles } from './apply-edits.ts';
import { applyMoves, movesIn, type WriteResults, writeUnmovedResults } from './apply-moves.ts';
import type { ChangeRun } from './change-run.ts';
import { closeFolders, restoreFolderTimes } from './change-steps.ts';
import { recordLandmarks } from './recognise-folder.ts';
import { redoChanges } from './redo-changes.ts';
import type { Version } from '../../../formats/change-log.ts';
import { parentsOf } from '../paths/relative-paths.ts';

export interface ApplyOptions {
  /** The user has run `skein apply`. That redoes what they have undone, and carries out doubtful deletions too. */
  readonly isRequested: boolean;
  /** Asked again whenever results have been written, since those may conflict. */
  readonly hasJobSucceeded: (history: FolderHistory) => Promise<boolean>;
  /** Absent if the job is no longer listed. */
  readonly writeResults?: WriteResults | undefined;
}

export function applyChanges(run: ChangeRun, options: ApplyOptions): Promise<void> {
  const { isRequested, writeResults } = options;
  const policy = async () => ({
    isConfirmed: isRequested,
    hasJobSucceeded: await options.hasJobSucceeded(run.history),
  });
  const redo = (isSelected: (name: string) => boolean) => (isRequested ? redoChanges(run, isSelected) : []);
  return run.untilSettled(async () => {
    const edits = await applyEdits(run);
    const edited = new Set(edits.flatMap(({ path, beside }) => [path, beside]));
    const moveTargets = new Set(movesIn(run.history).map(({ to }) => to));
    const redone = await redo((name) => !edited.has(name) && !moveTargets.has(name));

    await applyMoves(run, await policy());
    await redo((name) => moveTargets.has(name));
    if (await writeUnmovedResults(run, writeResults)) run.history = await FolderHistory.of(run.log);

    await closeFolders(run, redone);
    await removeBesideFiles(run, edits);
    await recordLandmarks(run);
    await applyDeletions(run, await policy());
    await restoreFolderTimes(run, filledFolders(run));
  });
}

/** The new folders into which this run has moved files, as their tasks have left them. */
function filledFolders({ history, report }: ChangeRun): ReadonlyMap<string, Version> {
  const filled = parentsOf(report.done.map(({ name, newName = name }) => newName));
  const folders = new Map<string, Version>();
  for (const { results } of history.deletions.values())
    for (const { path, version } of results)
      if (version?.type === 'folder' && filled.has(path) && history.paths.get(path)?.original === null)
        folders.set(path, version);
  return folders;
}
