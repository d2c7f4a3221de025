/** Turns a job's history and the report of `applyChanges` into the notices of the job's summary, such as "deleted" or "not written". */
import { compareText } from '../../../../shared/domain/ids.ts';
import type { ChangeNotice } from '../../../formats/change-log.ts';
import { isInGitFolder } from '../paths/relative-paths.ts';
import type { FolderHistory, PathHistory } from '../history/folder-history.ts';
import { isSameVersion } from '../history/versions.ts';
import { movesIn } from './apply-moves.ts';
import { retypedIn } from './retyped-paths.ts';
import type { ChangeRun } from './change-run.ts';
import type { LeftPath } from './change-report.ts';
import { isSystemFile } from '../../../../shared/domain/system-files.ts';
import { posix } from 'node:path';
import { coveringPatterns } from '../../../../shared/domain/covering-patterns.ts';

export const namesMax = 5;

/** A list with one notice about these paths, or an empty list if there are no paths. */
export const noticesOf = (
  kind: ChangeNotice['kind'],
  paths: Iterable<string>,
  details: Partial<ChangeNotice> = {},
): ChangeNotice[] => {
  const names = [...new Set(paths)].sort(compareText);
  return names.length === 0 ? [] : [{ kind, names: names.slice(0, namesMax), count: names.length, ...details }];
};

/** The notices after `applyChanges`, or after a preview of it. Collisions of attempts that have since been retried are left out. */
export function summarize(
  { history, report, isPreview }: ChangeRun,
  isRetried: (attempt: string) => boolean,
): ChangeNotice[] {
  const pathsWhere = (test: (path: PathHistory) => boolean): string[] =>
    [...history.paths].flatMap(([name, path]) => (test(path) ? name : []));

  const vacated = [...history.deletions.values()].flatMap(({ files }) => files);
  const deletions = new Map(vacated.map((file) => [file.path, file]));
  const retyped = retypedIn(history);
  const waiting = retyped
    .values()
    .map(({ interim }) => interim)
    .filter((name) => isPreview || history.paths.get(name)?.results.at(-1) !== null);
  const deleted = report.done.filter(({ name, action }) => {
    const file = deletions.get(name);
    const isGone = action === 'delete' && file?.renamedTo === undefined && !retyped.has(name);
    return file !== undefined && (isPreview || isGone);
  });
  // A job with a lock deletes files between its tasks.
  const isDeleted = ({ results, movedTo, isUndone }: PathHistory): boolean =>
    !isPreview && !isUndone && results.at(-1) === null && movedTo === undefined;
  const deletedEarlier = pathsWhere(isDeleted).filter(
    (name) => deletions.has(name) && deletions.get(name)?.renamedTo === undefined,
  );
  // The history also has changes that were undone, and that this run could not redo.
  const left = new Set(namesOf(report.left));
  const moved = pathsWhere(({ movedTo, isApplied, isUndone }) => movedTo !== undefined && isApplied && !isUndone);
  const renamed = [...moved.filter((name) => !isSystemFile(name)), ...history.respellings.keys()];
  const edited = isPreview ? report.done.filter(({ name }) => history.edits.has(name)) : [];

  const collisions = history.collisions.filter(({ attempt }) => !isRetried(attempt));
  const conflicts = new Set(collisions.flatMap(({ path, isConflict }) => (isConflict ? path : [])));
  const identical = collisions.flatMap(({ path }) => (conflicts.has(path) ? [] : path));

  const moveTargets = new Set(movesIn(history).map(({ to }) => to));
  const held = new Set([...history.held.values()].flatMap(({ paths }) => paths));
  const kindOfLeft = ({ name, reason }: LeftPath): ChangeNotice['kind'] => {
    if (deletions.has(name)) return 'not-deleted';
    if (held.has(name)) return 'not-written';
    return moveTargets.has(name) && reason !== 'changed' ? 'not-written' : 'not-edited';
  };
  const isListedAsConflict = ({ name, reason }: LeftPath): boolean => reason === 'conflict' && conflicts.has(name);
  const leftGroups = Map.groupBy(
    report.left.filter((path) => !isListedAsConflict(path)),
    (path) => `${kindOfLeft(path)} ${path.reason}`,
  );
  const leftNotices = [...leftGroups.values()].flatMap((group) => {
    const [first] = group;
    if (first === undefined) return [];
    const { reason, causes = [] } = first;
    return noticesOf(kindOfLeft(first), namesOf(group), { reason, causes: [...causes] });
  });

  const unseen = pathsWhere(({ note }) => note === 'unseen');
  return [
    ...noticesOf('conflict', conflicts),
    ...noticesOf('same', identical),
    ...noticesOf('unseen', unseen),
    ...noticesOf('to-edit', namesOf(edited)),
    ...noticesOf('replaced', isPreview ? [] : pathsWhere(isReplaced)),
    ...noticesOf(
      'renamed',
      renamed.filter((name) => !left.has(name)),
    ),
    ...noticesOf(isPreview ? 'to-delete' : 'deleted', [...namesOf(deleted), ...deletedEarlier]),
    ...leftNotices,
    ...noticesOf('waiting', waiting),
    ...noticesOf('header', pathsWhere(hasRepeatedHeader)),
    ...ignoredNotices(history),
    ...noticesOf('unnamed', history.withheld.unnamed),
  ];
}

const namesOf = (items: readonly { readonly name: string }[]): string[] => items.map(({ name }) => name);

/** Patterns for `--input` or `--output` that cover these files. They are relative to the folder in which the command ran. */
export const patternsFor = (names: readonly string[], workdir: string): string[] =>
  coveringPatterns(names).map((pattern) => posix.relative(`/${workdir}`, `/${pattern}`) || '.');

/** The notice about ignored files that were not returned. */
function ignoredNotices({ withheld, workdir }: FolderHistory): ChangeNotice[] {
  const names = [...withheld.ignored].filter((name) => !isInGitFolder(name)).sort(compareText);
  return noticesOf('ignored', names, { patterns: patternsFor(names, workdir) });
}

/** Whether the job replaced an existing file with different content. */
function isReplaced({ original, results, movedTo, isUndone }: PathHistory): boolean {
  if (isUndone) return false;
  const result = results.at(-1) ?? null;
  return original !== null && result !== null && movedTo === undefined && !isSameVersion(original, result);
}

/** Whether tasks appended different texts to a new file that all begin with the same line, probably a table's header. */
export function hasRepeatedHeader({ appends }: PathHistory): boolean {
  const texts = [...appends.values()];
  return (
    appends.has(0) &&
    texts.every(({ head }) => head === texts[0]?.head) &&
    texts.some(({ digest }) => digest !== texts[0]?.digest)
  );
}
