/** Finds what a task has done to its folder besides the files that it returns. */
import { join, posix } from 'node:path';
import type { AbsentEntry, StagedEntry } from '../../../../shared/domain/task.ts';
import { stdinStagingPath } from '../../../formats/staged-entries.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import type { FileStat, FileStatReader } from '../../../ports/file-stats.ts';
import { nullIfNotFound } from '../../common/file-failure.ts';
import { type SelectedEntry, toEntries } from '../inputs/folder-walk.ts';
import { restoreInputModes } from '../manifests/windows-modes.ts';
import { hasChanged } from './changed-outputs.ts';
import { parentsOf } from '../paths/relative-paths.ts';

/** The submitter only needs to know that there are some, and a few names. */
const withheldMax = 20;

export interface DifferenceOptions {
  readonly inputs: readonly StagedEntry[];
  readonly store: ContentStore;
  readonly statReader: FileStatReader;
  readonly startedAt: number | undefined;
  readonly apply: boolean;
  /** Inputs that Skein itself has replaced or removed. */
  readonly unreported: readonly string[];
}

/** `edits` are the changed inputs that must be returned besides `selected`. */
export async function findUnselectedChanges(
  root: string,
  selected: readonly SelectedEntry[],
  { inputs, store, statReader, startedAt, apply, unreported }: DifferenceOptions,
): Promise<{ readonly edits: readonly SelectedEntry[]; readonly absent: readonly AbsentEntry[] }> {
  const found = new Map<string, FileStat>();
  for await (const [path, stat] of walkStats(root, '', statReader)) found.set(path, stat);
  const given = new Map(inputs.map((input) => [input.path, input]));
  const skipped = new Set([stdinStagingPath, ...unreported, ...selected.map(({ path }) => path)]);
  const sent = new Set([...given.keys(), ...parentsOf(given.keys())]);
  const deleted = [...sent].filter((path) => !found.has(path) && !skipped.has(path));
  const others = [...found].filter(([path, { type }]) => !skipped.has(path) && (type === 'file' || type === 'link'));
  const edited: SelectedEntry[] = [];
  const candidates = await toEntries(
    root,
    others.filter(([path]) => given.has(path)),
  );
  for (const entry of process.platform === 'win32' ? restoreInputModes(inputs, candidates) : candidates)
    if (await hasChanged(entry, given.get(entry.path) ?? null, store, startedAt)) edited.push(entry);
  // Files that the user did not ask for matter only if they may be all that is left of a deleted one.
  const created = deleted.length === 0 ? [] : others.flatMap(([path]) => (given.has(path) ? [] : path));
  const withheld = [...(apply ? [] : edited.map(({ path }) => path)), ...created.filter((path) => !isBytecode(path))];
  return { edits: apply ? edited : [], absent: absentEntries(deleted, withheld) };
}

const absentEntries = (deleted: readonly string[], withheld: readonly string[]): readonly AbsentEntry[] => [
  ...deleted.map((path) => ({ type: 'deleted' as const, path })),
  ...withheld.slice(0, withheldMax).map((path) => ({ type: 'withheld' as const, path })),
];

/** Python writes this cache beside every module that it imports, and would do so again here. */
export const isBytecode = (path: string): boolean => /(^|\/)__pycache__(\/|$)/.test(path);

/** Yields what is below a folder, by its path in `root`. Follows no link. Throws a FailureError if a folder cannot be read. */
export async function* walkStats(
  root: string,
  folder: string,
  statReader: FileStatReader,
): AsyncGenerator<readonly [string, FileStat], undefined> {
  const absolute = join(root, folder);
  const listing = await statReader.list(absolute, Number.MAX_SAFE_INTEGER).catch(nullIfNotFound(absolute));
  for (const [at, name] of listing?.names.entries() ?? []) {
    const path = posix.join(folder, name);
    const stat = listing?.founds[at];
    if (stat) yield [path, stat];
    if (stat?.type === 'folder') yield* walkStats(root, path, statReader);
  }
}
