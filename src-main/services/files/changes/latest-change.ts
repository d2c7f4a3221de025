/** Chooses the job to undo when the user runs `skein undo` without naming one. */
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

interface Candidate {
  readonly job: JobId;
  readonly isInterrupted: boolean;
  readonly order: number;
}

/** The job whose undo was interrupted, or else the job that last changed the real path `cwd`. Null if there is none. */
export async function latestChangeIn(cwd: string, undo: UndoStore, store: ContentStore): Promise<JobId | null> {
  let latest: Candidate | null = null;
  for (const { job, log, writtenAt } of await undo.list()) {
    const history = await FolderHistory.read(log);
    if (history.undo === 'ended' || changedPaths(history).length === 0) continue;
    const isInterrupted = history.undo === 'started';
    const candidate = { job, isInterrupted, order: history.lastChange ?? writtenAt };
    if (latest !== null && !takesPrecedence(candidate, latest)) continue;

    const located = await locateFolder(log, history, store, { cwd, isJobGuessed: true });
    if (located === null || !concerns(cwd, located, history)) continue;
    if (history.undo !== 'unfinished' || (await canUndoMore(located, history, store))) latest = candidate;
  }
  return latest?.job ?? null;
}

function takesPrecedence(candidate: Candidate, other: Candidate): boolean {
  if (candidate.isInterrupted !== other.isInterrupted) return candidate.isInterrupted;
  return candidate.order >= other.order;
}

/** Whether files that an earlier undo had to leave can be restored now, for example because a later job has been undone since. */
async function canUndoMore(log: ChangeLog, history: FolderHistory, store: ContentStore): Promise<boolean> {
  const preview = new ChangeRun(log, history, { store, mutex: new KeyedMutex(), isPreview: true });
  await undoChanges(preview);
  return preview.report.done.length > 0;
}

/** The paths that the job really changed. A result that equals the file which was already there does not count. */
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
