import { posix } from 'node:path';
import type { StagedEntry } from '../../../../shared/domain/task.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import type { SelectedEntry } from '../inputs/folder-walk.ts';
import { isSameFile } from '../manifests/compare-files.ts';

/**
 * Returns the selected entries that the process created or changed, since its inputs are in the same folder. A file
 * that a pattern names literally is always included.
 */
export async function filterChangedOutputs(
  selected: readonly SelectedEntry[],
  { patterns, inputs, store, startedAt, apply }: ChangeOptions,
): Promise<readonly SelectedEntry[]> {
  const named = new Set(patterns.map((pattern) => posix.normalize(pattern)));
  const staged = new Map<string, StagedEntry | null>();
  for (const input of inputs) {
    staged.set(input.path, input);
    // Parent folders that were created implicitly for the inputs.
    for (let parent = posix.dirname(input.path); parent !== '.' && !staged.has(parent); parent = posix.dirname(parent))
      staged.set(parent, null);
  }
  const changed: SelectedEntry[] = [];
  for (const entry of selected) {
    const before = staged.get(entry.path);
    if (
      before === undefined ||
      (entry.type === 'file' && named.has(entry.path)) ||
      isRewritten(entry, before, startedAt ?? Infinity) ||
      (apply === true && isRedated(entry, before)) ||
      (await hasChanged(entry, before, store, startedAt))
    )
      changed.push(entry);
  }
  return changed;
}

/** Whether an input has other content or permissions than it was given. */
export const hasChanged = async (
  entry: SelectedEntry,
  before: StagedEntry | null,
  store: ContentStore,
  startedAt = 0,
): Promise<boolean> => !isUntouched(entry, before, startedAt) && (await differs(entry, before, store));

interface ChangeOptions {
  readonly patterns: readonly string[];
  readonly inputs: readonly StagedEntry[];
  readonly store: ContentStore;
  /** Wall-clock time at which the process started. */
  readonly startedAt?: number | undefined;
  readonly apply?: boolean | undefined;
}

/** An output of an earlier run may be among the inputs. Written again with the same bytes, it is still a result that later steps gather. */
const isRewritten = (entry: SelectedEntry, before: StagedEntry | null, startedAt: number): boolean =>
  entry.type === 'file' &&
  before?.type === 'file' &&
  entry.modifiedMs > startedAt - clockTickMs &&
  Math.abs(entry.modifiedMs - (before.modifiedMs ?? entry.modifiedMs)) >= 1;

/** Whether the command has given an input another date. Some disks round times to two seconds by themselves. */
const isRedated = (entry: SelectedEntry, before: StagedEntry | null): boolean =>
  entry.type === 'file' &&
  before?.type === 'file' &&
  Math.abs(entry.modifiedMs - (before.modifiedMs ?? entry.modifiedMs)) > 2_000;

/** File times come from a coarser clock than `startedAt`. */
const clockTickMs = 20;
/** A change in the first moments of the process can have a timestamp this long before its start. */
const changeTimeLagMs = 10;

/** Saves reading every input again. A program can set a file's modification time back, but not its change time. */
const isUntouched = (entry: SelectedEntry, before: StagedEntry | null, startedAt: number): boolean =>
  entry.type === 'file' &&
  before?.type === 'file' &&
  entry.changedMs < startedAt - changeTimeLagMs &&
  entry.bytes === before.bytes &&
  entry.mode === before.mode &&
  Math.abs(entry.modifiedMs - (before.modifiedMs ?? Infinity)) < 1;

/** `before` is null for an implicitly created folder. A folder's mtime is ignored because it changes with its contents. */
async function differs(entry: SelectedEntry, before: StagedEntry | null, store: ContentStore): Promise<boolean> {
  if (entry.type === 'folder') return before !== null && (before.type !== 'folder' || before.mode !== entry.mode);
  if (entry.type === 'link') return before?.type !== 'link' || before.target !== entry.target;
  return before?.type !== 'file' || before.mode !== entry.mode || !(await isSameFile(entry.absolute, before, store));
}
