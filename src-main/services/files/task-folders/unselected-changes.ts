/**
 * Finds the changes that a task has made in its folder besides the outputs that it returns: edited inputs, deleted
 * inputs and other new files. With `--apply`, the submitter repeats the edits and deletions in the user's folder.
 */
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

/** The submitter only needs to know whether any files were withheld, and a few of their names. */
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

/**
 * `edits` are the changed inputs that must be returned besides `selected`. `absent` lists the deleted inputs, and the
 * `withheld` files, which were changed or created but are not returned.
 */
export async function findUnselectedChanges(
  root: string,
  selected: readonly SelectedEntry[],
  { inputs, store, statReader, startedAt, apply, unreported }: DifferenceOptions,
): Promise<{ readonly edits: readonly SelectedEntry[]; readonly absent: readonly AbsentEntry[] }> {
  const found = new Map<string, FileStat>();
  for await (const [path, stat] of walkStats(root, '', statReader)) found.set(path, stat);
  const inputsByPath = new Map(inputs.map((input) => [input.path, input]));
  const skipped = new Set([stdinStagingPath, ...unreported, ...selected.map(({ path }) => path)]);
  const sentPaths = new Set([...inputsByPath.keys(), ...parentsOf(inputsByPath.keys())]);
  const deleted = [...sentPaths].filter((path) => !found.has(path) && !skipped.has(path));
  const unselected = [...found].filter(
    ([path, { type }]) => !skipped.has(path) && (type === 'file' || type === 'link'),
  );

  const edited: SelectedEntry[] = [];
  const candidates = await toEntries(
    root,
    unselected.filter(([path]) => inputsByPath.has(path)),
  );
  for (const entry of process.platform === 'win32' ? restoreInputModes(inputs, candidates) : candidates)
    if (await hasChanged(entry, inputsByPath.get(entry.path) ?? null, store, startedAt)) edited.push(entry);

  // New files that the user did not ask for matter only after a deletion: one of them may be the deleted file, moved.
  const created =
    deleted.length === 0 ? [] : unselected.map(([path]) => path).filter((path) => !inputsByPath.has(path));
  const withheld = [...(apply ? [] : edited.map(({ path }) => path)), ...created.filter((path) => !isBytecode(path))];
  return { edits: apply ? edited : [], absent: absentEntries(deleted, withheld) };
}

const absentEntries = (deleted: readonly string[], withheld: readonly string[]): readonly AbsentEntry[] => [
  ...deleted.map((path) => ({ type: 'deleted' as const, path })),
  ...withheld.slice(0, withheldMax).map((path) => ({ type: 'withheld' as const, path })),
];

/**
 * Whether a path is in Python's bytecode cache, which Python writes beside every imported module and recreates when
 * needed.
 */
export const isBytecode = (path: string): boolean => /(^|\/)__pycache__(\/|$)/.test(path);

/**
 * Yields every entry below `folder`, with its path relative to `root`. Follows no symlink. Throws a FailureError if a
 * folder cannot be read.
 */
export async function* walkStats(
  root: string,
  folder: string,
  statReader: FileStatReader,
): AsyncGenerator<readonly [string, FileStat], undefined> {
  const absolute = join(root, folder);
  const listing = await statReader.list(absolute, Number.MAX_SAFE_INTEGER).catch(nullIfNotFound(absolute));
  for (const [index, name] of listing?.names.entries() ?? []) {
    const path = posix.join(folder, name);
    const stat = listing?.entryStats[index];
    if (stat) yield [path, stat];
    if (stat?.type === 'folder') yield* walkStats(root, path, statReader);
  }
}
