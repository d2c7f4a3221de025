/**
 * The work of `--apply` and `skein apply`: carries out the edits, moves and deletions that delivery has postponed, and redoes changes
 * that the user has undone. Running it again is harmless.
 */
import { FolderHistory } from '../history/folder-history.ts';
import { applyDeletions } from './apply-deletions.ts';
import { applyEdits, removeBesideFiles } from './apply-edits.ts';
import { writeHeldResults } from './apply-held-results.ts';
import { applyMoves, movesIn, type WriteResults, writeUnmovedResults } from './apply-moves.ts';
import type { ChangeRun } from './change-run.ts';
import { finishFolders, restoreFolderTimes } from './change-steps.ts';
import { recordLandmarks } from './recognise-folder.ts';
import { redoChanges } from './redo-changes.ts';
import { applyRetyped, retypedIn } from './retyped-paths.ts';
import type { Version } from '../../../formats/change-log.ts';
import { parentsOf, topAmong } from '../paths/relative-paths.ts';

export interface ApplyOptions {
  /** True for `skein apply`, which unlike `--apply` also redoes undone changes and carries out doubtful deletions. */
  readonly isRequested: boolean;
  /** True for `skein apply --force`, which also replaces and deletes what the user has changed since, and replaces files that the task was not given. */
  readonly isForced?: boolean;
  /** Called again after results have been written, because a conflict among them makes the job fail. */
  readonly hasJobSucceeded: (history: FolderHistory) => Promise<boolean>;
  /** Absent if the job is no longer listed. */
  readonly writeResults?: WriteResults | undefined;
}

export function applyChanges(run: ChangeRun, options: ApplyOptions): Promise<void> {
  const { isRequested, isForced = false, writeResults } = options;
  const deletionPolicy = async () => ({
    isConfirmed: isRequested,
    isForced,
    hasJobSucceeded: await options.hasJobSucceeded(run.history),
  });
  const redo = (isSelected: (name: string) => boolean) => (isRequested ? redoChanges(run, isSelected) : []);

  return run.untilSettled(async () => {
    const editedNames = new Set(run.history.edits.keys());
    const edits = [...(await applyEdits(run, [...editedNames], { isRequested, isForced }))];
    const edited = new Set(edits.flatMap(({ path, beside }) => [path, beside]));
    const moveTargets = new Set(movesIn(run.history).map(({ to }) => to));
    const retyped = retypedIn(run.history);
    const redone = await redo(
      (name) => !edited.has(name) && !moveTargets.has(name) && topAmong(retyped, name) === undefined,
    );

    // A file that has changed is not what the task renamed, so it is never moved.
    await applyMoves(run, { ...(await deletionPolicy()), isForced: false });
    await redo((name) => moveTargets.has(name));
    const hasWrittenResults = await writeUnmovedResults(run, writeResults);
    const hasWrittenHeld = await writeHeldResults(run, isRequested, writeResults);
    if (hasWrittenResults || hasWrittenHeld) {
      run.history = await FolderHistory.read(run.log);
      // Those results may have been saved beside other files, which the user has not been told yet.
      const names = [...run.history.edits.keys()].filter((name) => !editedNames.has(name));
      for (const edit of await applyEdits(run, names, { isRequested: false, isForced: false })) edits.push(edit);
    }

    await finishFolders(run, redone);
    await removeBesideFiles(run, edits);
    await recordLandmarks(run);
    await applyDeletions(run, await deletionPolicy());
    const cleared = await applyRetyped(run);
    await finishFolders(run, await redo((name) => topAmong(cleared, name) !== undefined));
    await restoreFolderTimes(run, filledFolders(run));
  });
}

/** The folders that the job created and this run has filled, each with the version that its task returned. */
function filledFolders({ history, report }: ChangeRun): ReadonlyMap<string, Version> {
  const filled = parentsOf(report.done.map(({ name, newName = name }) => newName));
  const folders = new Map<string, Version>();
  for (const { results } of history.deletions.values())
    for (const { path, version } of results) {
      const isCreatedByJob = history.paths.get(path)?.original === null;
      if (version?.type === 'folder' && filled.has(path) && isCreatedByJob) folders.set(path, version);
    }
  return folders;
}
