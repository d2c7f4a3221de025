/** Takes the changes in the worker's own places out of a view's journal. */
import type { StrayFile } from '../../../../../ports/process-runner.ts';
import type { ViewChange } from '../../../../../ports/view-journal.ts';
import { lineageOf, nameOf, parentOf } from '../../../../files/view/view-paths.ts';
import { temporaryFolder, type OwnPlace, type OwnPlaces } from './own-places.ts';

export interface SortedChanges {
  /** Those that go to the submitter. */
  readonly returned: readonly ViewChange[];
  /** Those in the home's caches. */
  readonly inCaches: readonly ViewChange[];
  /** The files that were left in the other places. */
  readonly strays: readonly StrayFile[];
  /** Those of them in `/tmp` that may be results, and are not returned. */
  readonly droppedTemporary: readonly string[];
}

interface Rules {
  readonly places: OwnPlaces;
  /** Whether the view had the path from this machine, as a mount point or a link to a cache. */
  readonly isFixed: (path: string) => boolean;
  readonly isUsersData: (path: string) => boolean;
  /** The new files at the top of `/tmp` are then its results. */
  readonly isSingleTask: boolean;
}

/** Hidden entries at the top of `/tmp`, and the folder that Java keeps there whatever `TMPDIR` says. */
const litter = /^tmp\/(\.|hsperfdata_)/;

export function sortOutChanges(
  changes: readonly ViewChange[],
  { places, isFixed, isUsersData, isSingleTask }: Rules,
): SortedChanges {
  const returned: ViewChange[] = [];
  const inCaches: ViewChange[] = [];
  const strays: StrayFile[] = [];
  const droppedTemporary: string[] = [];
  const filled = new Set(
    changes.flatMap((change) => (isNewFile(change) && !litter.test(change.path) ? lineageOf(change.path) : [])),
  );
  const withData = new Set(
    changes.flatMap((change) =>
      'path' in change && !isOnlyFolder(change) && !isPipeOrSocket(change) && isUsersData(change.path)
        ? lineageOf(change.path)
        : [],
    ),
  );
  const placeOf = (path: string): OwnPlace | null => (isUsersData(path) ? null : places.placeOf(path));
  for (const change of changes) {
    const path = change.type === 'deleted' ? change.given.path : change.path;
    const isFolder =
      change.type === 'created' ? change.kind === 'folder' : 'given' in change && change.given.type === 'folder';
    const isSpecial = isPipeOrSocket(change);
    // Programs prepare their folders at each start, which is worth no question.
    if (
      isUsersData(path) &&
      (isSpecial || (isOnlyFolder(change) && !(change.type === 'created' && withData.has(path))))
    )
      continue;
    const place = placeOf(path);
    const mayBeResult = place === 'temporary' && !isFolder && !isSpecial && !litter.test(path);
    const isOfCache = place === 'cache' || ('given' in change && placeOf(change.given.path) === 'cache');
    if (isOfCache) inCaches.push(change);
    if ('given' in change && isFixed(change.given.path)) continue;
    if (place === null || (mayBeResult && isSingleTask && parentOf(path) === temporaryFolder)) {
      returned.push(change);
      continue;
    }
    if (change.type === 'created' && filled.has(path) && places.isInUsersTemporaryFolder(path)) {
      returned.push(change);
      continue;
    }
    if (mayBeResult && change.type !== 'deleted') droppedTemporary.push(path);
    // The stray holds this deletion back until the user confirms it.
    if (change.type === 'renamed' && placeOf(change.given.path) === null)
      returned.push({ type: 'deleted', given: change.given });
    const mayBeInput = change.type === 'renamed' || (place !== 'cache' && !isFolder && !isSpecial);
    if (mayBeInput) strays.push({ place: `/${parentOf(path)}`, path: nameOf(path) });
  }
  return { returned, inCaches, strays, droppedTemporary };
}

const isPipeOrSocket = (change: ViewChange): boolean =>
  change.type === 'created' && (change.kind === 'pipe' || change.kind === 'socket');

const isOnlyFolder = (change: ViewChange): boolean =>
  change.type === 'created' ? change.kind === 'folder' : change.type === 'attributes' && change.given.type === 'folder';

const isNewFile = (change: ViewChange): change is Extract<ViewChange, { type: 'created' }> =>
  change.type === 'created' && (change.kind === 'file' || change.kind === 'link');
