import { posix } from 'node:path';
import type { JobManifest, TaskItem } from '../../../../../shared/domain/task.ts';
import type { TaskReads } from '../../../../formats/view-requests.ts';
import type { AttemptWork } from '../../../common/attempt-work.ts';
import { inputPathsOf, sharedByPath } from '../../../files/manifests/long-list.ts';
import type { ClosedView } from '../prepare/folder/closed-view.ts';
import type { PreparedTask } from '../prepare/prepare-task.ts';
import type { FinishContext } from './finish-context.ts';

const unreturnedMax = 1_000;

/** Tells the submitter which of its files a task in a view has used. */
export async function reportReads(
  work: AttemptWork,
  { folder: { closedView }, manifest, item }: PreparedTask,
  { readReporter }: Pick<FinishContext, 'readReporter'>,
): Promise<void> {
  if (closedView === null) return;
  const reads = readsOf(closedView, manifest, item);
  await readReporter.report(work.submitter, { key: work.key, manifest: work.manifest, reads });
}

/** What a task's result depends on, apart from the files that were sent ahead, which the submitter compares by their content. */
function readsOf(
  { journal, details, unreturned, droppedTemporary }: ClosedView,
  manifest: JobManifest,
  item: TaskItem,
): TaskReads {
  const inFolder = (path: string): string => posix.relative(`/${details.folder}`, `/${path}`);
  const shared = sharedByPath(manifest);
  const own = new Set(inputPathsOf(item));
  const isSentAhead = (path: string): boolean => shared.has(inFolder(path)) || own.has(inFolder(path));

  const created = new Set<string>();
  const removed = new Set<string>();
  for (const change of journal.changes) {
    if (change.type === 'created' || change.type === 'linked' || change.type === 'renamed') created.add(change.path);
    if (change.type === 'deleted' || change.type === 'renamed') removed.add(change.given.path);
  }
  const isGone = (path: string): boolean => removed.has(path) && !created.has(path);
  const fetched = journal.read.flatMap(({ path, version }) =>
    version === null || isSentAhead(path) ? [] : { path, version },
  );
  return {
    read: fetched.filter(({ path }) => !isGone(path)),
    listed: journal.listed.filter((path) => !isGone(path)),
    // A file that the task has used up is news to it only when it is back.
    missed: [...journal.missed.filter((path) => !created.has(path)), ...fetched.map(({ path }) => path).filter(isGone)],
    denied: [...journal.denied],
    ...(unreturned.length > 0 && { unreturned: unreturned.slice(0, unreturnedMax) }),
    ...(droppedTemporary.length > 0 && { droppedTemporary: droppedTemporary.slice(0, unreturnedMax) }),
  };
}
