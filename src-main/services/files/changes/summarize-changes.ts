/** Sums up what a job has done to its folder, and what it has not. */
import { compareText } from '../../../../shared/domain/ids.ts';
import type { ChangeNotice } from '../../../formats/change-log.ts';
import { isInGitFolder } from '../workspaces/scan-tree.ts';
import type { FolderEditor } from './folder-editor.ts';
import type { FolderHistory, PathHistory } from './folder-history.ts';

const namesMax = 5;

export const noticesOf = (
  kind: ChangeNotice['kind'],
  all: Iterable<string>,
  more: Partial<ChangeNotice> = {},
): ChangeNotice[] => {
  const names = [...new Set(all)].sort(compareText);
  return names.length === 0 ? [] : [{ kind, names: names.slice(0, namesMax), count: names.length, ...more }];
};

/** What the user should know after `applyChanges`, or after a preview of it. */
export function summarize({ history, report: { done, left } }: FolderEditor, isPreview: boolean): ChangeNotice[] {
  const deletions = new Set([...history.deletions.values()].flatMap(({ files }) => files.map(({ path }) => path)));
  const deleted = done.flatMap(({ name, action }) =>
    deletions.has(name) && (isPreview || action === 'delete') ? name : [],
  );
  const conflicts = new Set(history.collisions.flatMap(({ path, isConflict }) => (isConflict ? path : [])));
  const same = history.collisions.flatMap(({ path }) => (conflicts.has(path) ? [] : path));
  const kept = Map.groupBy(
    left.filter(({ name, reason }) => reason !== 'conflict' || !conflicts.has(name)),
    ({ name, reason }) => `${deletions.has(name)} ${reason}`,
  );
  return [
    ...noticesOf('conflict', conflicts),
    ...noticesOf('same', same),
    ...noticesOf(
      'unseen',
      [...history.paths].flatMap(([name, { note }]) => (note === 'unseen' ? name : [])),
    ),
    ...noticesOf('to-edit', isPreview ? done.flatMap(({ name }) => (history.edits.has(name) ? name : [])) : []),
    ...noticesOf(isPreview ? 'to-delete' : 'deleted', deleted),
    ...[...kept.values()].flatMap((group) => {
      const [{ name = '', reason, causes = [] } = {}] = group;
      return noticesOf(
        deletions.has(name) ? 'not-deleted' : 'not-edited',
        group.map((each) => each.name),
        { reason, causes: [...causes] },
      );
    }),
    ...noticesOf('twins', deletedTwins(history, new Set(deleted))),
    ...noticesOf(
      'header',
      [...history.paths].flatMap(([name, path]) => (hasRepeatedHeader(path) ? name : [])),
    ),
    ...noticesOf(
      'ignored',
      [...history.withheld.ignored].filter((name) => !isInGitFolder(name)),
    ),
    ...noticesOf('unnamed', history.withheld.unnamed),
  ];
}

/** Files with the same content that different tasks have deleted without making anything of them. Each may have relied on another's. */
function deletedTwins({ deletions }: FolderHistory, deleted: ReadonlySet<string>): readonly string[] {
  const files = [...deletions.values()].flatMap(({ task, files: all, results }) =>
    all.flatMap(({ path, given, isShared }) =>
      isShared && results.length === 0 && given.type === 'file' && given.bytes > 0 && deleted.has(path)
        ? { task, path, hash: given.hash }
        : [],
    ),
  );
  const differ = <Value>(values: readonly Value[]): boolean => new Set(values).size > 1;
  return [...Map.groupBy(files, ({ hash }) => hash).values()]
    .filter((twins) => differ(twins.map(({ task }) => task)) && differ(twins.map(({ path }) => path)))
    .flatMap((twins) => twins.map(({ path }) => path));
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
