/** Chooses which of a task's changes go back to its submitter, and adds them to the blob store. */
import { failureError } from '../../../../shared/domain/failure.ts';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import type { AbsentEntry, ResultEntry } from '../../../../shared/domain/task.ts';
import type { Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { fitsInResultList } from '../../../formats/staged-entries.ts';
import type { BlobPin, ContentStore } from '../../../ports/content-store.ts';
import type { SelectedEntry } from '../inputs/folder-walk.ts';
import { storeEntries } from '../manifests/store-entries.ts';
import type { StoredOutputs } from '../task-folders/attempt-folder.ts';
import type { ChangeSet } from './change-set.ts';
import { ensureReadable } from './readable-files.ts';

/** The submitter only needs to know whether any files were withheld, and a few of their names. */
const withheldMax = 20;

export interface ResultRules {
  /** The changes that are returned besides those that the output patterns select. */
  readonly alsoReturns: 'everything' | 'edits' | 'nothing';
  /** Whether the results name the deleted inputs, and the changes that are not returned. */
  readonly listsAbsent: boolean;
  /** Whether the files may be moved out of the task's folder. */
  readonly mayMove: boolean;
}

export interface TaskResults extends StoredOutputs {
  /** Why some changes that should have been returned are missing. */
  readonly unreturnable: readonly Text[];
  /** The submitter has a record of further changes, which it carries out when it gets the list, even an empty one. */
  readonly isReported?: boolean | undefined;
}

/** Throws a FailureError. */
export async function storeResults(
  changes: ChangeSet,
  { alsoReturns, listsAbsent, mayMove }: ResultRules,
  { store, hold }: { readonly store: ContentStore; readonly hold: BlobPin },
): Promise<TaskResults> {
  const { created, edited, redated, selected } = changes;
  const edits = alsoReturns === 'nothing' ? [] : [...edited, ...redated];
  const unselected = [...(alsoReturns === 'everything' ? created : []), ...edits].sort(byPath);
  const results = new Map([...unselected, ...selected].map((entry) => [entry.path, entry]));
  const unreturnable = [...(alsoReturns === 'everything' ? changes.unreturnable : []), ...changes.unreturnableOutputs];
  for (const [path, entry] of results) {
    if (await ensureReadable(entry)) continue;
    results.delete(path);
    unreturnable.push(msg('files.ownedByOtherUser', { path: readableName(path) }));
  }

  const absent = listsAbsent ? absentEntriesOf(changes, results) : [];
  if (!fitsInResultList([...results.values(), ...absent]))
    throw failureError('limit-reached', msg('files.tooManyResults', { count: results.size }));
  await using relocated = await changes.relocation?.relocateResults([...results.values()]);
  const stored = (await storeEntries(relocated?.entries ?? [...results.values()], store, { hold, mayMove })).map(
    (entry) => {
      const file = results.get(entry.path);
      return entry.type === 'file' && file?.type === 'file' ? { ...entry, ...changes.detailsOf?.(file) } : entry;
    },
  );
  const entries: ResultEntry[] = [...stored, ...absent];
  return { entries, remarks: changes.remarks, unreturnable };
}

/** Puts a folder before its contents. */
const byPath = (one: SelectedEntry, other: SelectedEntry): number =>
  Number(one.path > other.path) - Number(one.path < other.path);

function absentEntriesOf(
  { created, edited, deleted, staying }: ChangeSet,
  results: ReadonlyMap<string, SelectedEntry>,
): AbsentEntry[] {
  // New files that the user did not ask for matter only after a deletion: one of them may be the deleted file, moved.
  const withheld = [...edited, ...(deleted.length === 0 ? [] : created)]
    .filter(({ type, path }) => type !== 'folder' && !results.has(path))
    .slice(0, withheldMax);
  return [
    ...deleted.filter((path) => !results.has(path)).map((path) => ({ type: 'deleted' as const, path })),
    ...withheld.map(({ path }) => ({ type: 'withheld' as const, path })),
    ...staying,
  ];
}
