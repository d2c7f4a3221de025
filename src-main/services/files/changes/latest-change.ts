/** Finds the job that `skein undo` takes back if it is given none. */
import type { JobId } from '../../../../shared/domain/ids.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import type { ChangeLog } from '../history/change-log.ts';
import { FolderHistory } from '../history/folder-history.ts';
import type { UndoStore } from '../history/undo-store.ts';
import { hasSameMetadata, isSameVersion } from '../history/versions.ts';
import { pathWithin } from '../paths/path-matching.ts';
import { ChangeRun } from './change-run.ts';
import { locateFolder } from './recognise-folder.ts';
import { undoChanges } from './undo-changes.ts';
import { KeyedMutex } from '../../common/concurrency.ts';

/** The job whose undo was interrupted, or else the one that has last changed the real path `cwd`. Null if there is none. */
export async function latestChangeIn(cwd: string, undo: UndoStore, store: ContentStore): Promise<JobId | null> {
  let latest: { job: JobId; isInterrupted: boolean; at: number } | null = null;
  for (const { job, log, writtenAt } of await undo.list()) {
    const history = await FolderHistory.of(log);
    if (history.undo === 'ended' || changedPaths(history).length === 0) continue;
    const isInterrupted = history.undo === 'started';
    const at = isInterrupted ? writtenAt : (history.changedAt ?? writtenAt);
    const isLater = latest === null || (isInterrupted === latest.isInterrupted ? at >= latest.at : isInterrupted);
    const located = isLater ? await locateFolder(log, history, store, { cwd, isUnnamed: true }) : null;
    if (located === null || !concerns(cwd, located, history)) continue;
    if (history.undo !== 'unfinished' || (await canUndoMore(located, history, store)))
      latest = { job, isInterrupted, at };
  }
  return latest?.job ?? null;
}

/** What an undo had to leave may have become possible, as when a later job has been undone. */
async function canUndoMore(log: ChangeLog, history: FolderHistory, store: ContentStore): Promise<boolean> {
  const preview = new ChangeRun(log, history, { store, mutex: new KeyedMutex(), isPreview: true });
  await undoChanges(preview);
  return preview.report.done.length > 0;
}

/** A job may have returned only files that were there already. */
function changedPaths({ paths, respellings }: FolderHistory): readonly string[] {
  const changed = [...paths].filter(
    ([, { original, results, appends }]) =>
      appends.size > 0 ||
      results.some((result) => !isSameVersion(result, original) || !hasSameMetadata(result, original)),
  );
  return [...changed.map(([name]) => name), ...respellings.keys()];
}

/** Whether the job ran in `cwd`, or has changed something in it. */
const concerns = (cwd: string, log: ChangeLog, history: FolderHistory): boolean =>
  log.pathOf(history.workdir) === cwd ||
  changedPaths(history).some((name) => pathWithin(cwd, log.pathOf(name)) !== null);
