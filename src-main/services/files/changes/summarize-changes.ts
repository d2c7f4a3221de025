/** Sums up what a job has done to its folder, and what it has not. */
import { compareText } from '../../../../shared/domain/ids.ts';
import type { ChangeNotice } from '../../../formats/change-log.ts';
import { isInGitFolder } from '../paths/relative-paths.ts';
import type { FolderHistory, PathHistory } from '../history/folder-history.ts';
import { isSameVersion } from '../history/versions.ts';
import { movesIn } from './apply-moves.ts';
import type { ChangeRun } from './change-run.ts';
import type { LeftPath } from './change-report.ts';
import { isSystemFile } from '../../../../shared/domain/system-files.ts';
import { posix } from 'node:path';
import { coveringPatterns } from '../../../../shared/domain/covering-patterns.ts';

const namesMax = 5;

export const noticesOf = (
  kind: ChangeNotice['kind'],
  all: Iterable<string>,
  more: Partial<ChangeNotice> = {},
): ChangeNotice[] => {
  const names = [...new Set(all)].sort(compareText);
  return names.length === 0 ? [] : [{ kind, names: names.slice(0, namesMax), count: names.length, ...more }];
};

/** What the user should know after `applyChanges`, or after a preview of it. A conflict ends when its attempt has been retried. */
export function summarize(
  { history, report, isPreview }: ChangeRun,
  isRetried: (attempt: string) => boolean,
): ChangeNotice[] {
  const pathsWhere = (test: (path: PathHistory) => boolean): string[] =>
    [...history.paths].flatMap(([name, path]) => (test(path) ? name : []));
  const vacated = [...history.deletions.values()].flatMap(({ files }) => files);
  const deletions = new Map(vacated.map((file) => [file.path, file]));
  const deleted = report.done.filter(({ name, action }) => {
    const file = deletions.get(name);
    return file !== undefined && (isPreview || (action === 'delete' && file.renamedTo === undefined));
  });
  const moved = pathsWhere(({ movedTo, isApplied }) => movedTo !== undefined && isApplied);
  const edited = isPreview ? report.done.filter(({ name }) => history.edits.has(name)) : [];
  const collisions = history.collisions.filter(({ attempt }) => !isRetried(attempt));
  const conflicts = new Set(collisions.flatMap(({ path, isConflict }) => (isConflict ? path : [])));
  const same = collisions.flatMap(({ path }) => (conflicts.has(path) ? [] : path));
  const moveTargets = new Set(movesIn(history).map(({ to }) => to));
  const kindOfLeft = ({ name, reason }: LeftPath): ChangeNotice['kind'] => {
    if (deletions.has(name)) return 'not-deleted';
    return moveTargets.has(name) && reason !== 'changed' ? 'not-written' : 'not-edited';
  };
  const left = Map.groupBy(
    report.left.filter(({ name, reason }) => reason !== 'conflict' || !conflicts.has(name)),
    (path) => `${kindOfLeft(path)} ${path.reason}`,
  );
  return [
    ...noticesOf('conflict', conflicts),
    ...noticesOf('same', same),
    ...noticesOf(
      'unseen',
      pathsWhere(({ note }) => note === 'unseen'),
    ),
    ...noticesOf(
      'to-edit',
      edited.map(({ name }) => name),
    ),
    ...noticesOf('replaced', isPreview ? [] : pathsWhere(isReplaced)),
    ...noticesOf('renamed', [...moved.filter((name) => !isSystemFile(name)), ...history.respellings.keys()]),
    ...noticesOf(
      isPreview ? 'to-delete' : 'deleted',
      deleted.map(({ name }) => name),
    ),
    ...[...left.values()].flatMap((group) => {
      const [first] = group;
      if (first === undefined) return [];
      const { reason, causes = [] } = first;
      return noticesOf(
        kindOfLeft(first),
        group.map(({ name }) => name),
        { reason, causes: [...causes] },
      );
    }),
    ...noticesOf('header', pathsWhere(hasRepeatedHeader)),
    ...ignoredNotices(history),
    ...noticesOf('unnamed', history.withheld.unnamed),
  ];
}

/** `--output` is relative to the folder in which the command runs. */
function ignoredNotices({ withheld, workdir }: FolderHistory): ChangeNotice[] {
  const names = [...withheld.ignored].filter((name) => !isInGitFolder(name)).sort(compareText);
  const patterns = coveringPatterns(names).map((pattern) => posix.relative(`/${workdir}`, `/${pattern}`) || '.');
  return noticesOf('ignored', names, { patterns });
}

/** Whether other content has taken the place of a file of the user's. */
function isReplaced({ original, results, movedTo }: PathHistory): boolean {
  const result = results.at(-1) ?? null;
  return original !== null && result !== null && movedTo === undefined && !isSameVersion(original, result);
}

/** Whether all tasks began their different lines in a new file with the same one. */
function hasRepeatedHeader({ appends }: PathHistory): boolean {
  const texts = [...appends.values()];
  return (
    appends.has(0) &&
    texts.every(({ head }) => head === texts[0]?.head) &&
    texts.some(({ digest }) => digest !== texts[0]?.digest)
  );
}
