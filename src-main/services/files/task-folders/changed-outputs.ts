/**
 * Tells a task's results from its unchanged inputs, which lie in the same folder and may match the same output
 * patterns.
 */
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
  const literalPatterns = new Set(patterns.map((pattern) => posix.normalize(pattern)));
  const inputsByPath = new Map<string, StagedEntry | null>();
  for (const input of inputs) {
    inputsByPath.set(input.path, input);
    // Parent folders that were created implicitly for the inputs.
    for (
      let parent = posix.dirname(input.path);
      parent !== '.' && !inputsByPath.has(parent);
      parent = posix.dirname(parent)
    )
      inputsByPath.set(parent, null);
  }

  const changed: SelectedEntry[] = [];
  for (const entry of selected) {
    const input = inputsByPath.get(entry.path);
    const isNew = input === undefined;
    const isNamedFile = entry.type === 'file' && literalPatterns.has(entry.path);
    const isResult =
      isNew ||
      isNamedFile ||
      isRewritten(entry, input, startedAt ?? Infinity) ||
      (apply === true && isRedated(entry, input)) ||
      (await hasChanged(entry, input, store, startedAt));
    if (isResult) changed.push(entry);
  }
  return changed;
}

/** Whether an input has other content or permissions than it was given. */
export const hasChanged = async (
  entry: SelectedEntry,
  input: StagedEntry | null,
  store: ContentStore,
  startedAt = 0,
): Promise<boolean> => !isUntouched(entry, input, startedAt) && (await differs(entry, input, store));

interface ChangeOptions {
  readonly patterns: readonly string[];
  readonly inputs: readonly StagedEntry[];
  readonly store: ContentStore;
  /** Wall-clock time at which the process started. */
  readonly startedAt?: number | undefined;
  readonly apply?: boolean | undefined;
}

/**
 * Whether the process has written an input again, perhaps with the same bytes. An output of an earlier run may be among
 * the inputs, and must still be returned, because later steps gather it.
 */
const isRewritten = (entry: SelectedEntry, input: StagedEntry | null, startedAt: number): boolean =>
  entry.type === 'file' &&
  input?.type === 'file' &&
  entry.modifiedMs > startedAt - clockTickMs &&
  Math.abs(entry.modifiedMs - (input.modifiedMs ?? entry.modifiedMs)) >= 1;

/** Whether the command has changed an input's modification time, as `touch` does. */
const isRedated = (entry: SelectedEntry, input: StagedEntry | null): boolean =>
  entry.type === 'file' &&
  input?.type === 'file' &&
  Math.abs(entry.modifiedMs - (input.modifiedMs ?? entry.modifiedMs)) > timeRoundingMs;

/** Some file systems round modification times to this. */
const timeRoundingMs = 2_000;
/** File times come from a coarser clock than `startedAt`. */
const clockTickMs = 20;
/** A change in the first moments of the process can have a timestamp this long before its start. */
const changeTimeLagMs = 10;

/**
 * Whether the stat proves that an input is unchanged, which saves reading it. A program can set a file's modification
 * time back, but not its change time.
 */
const isUntouched = (entry: SelectedEntry, input: StagedEntry | null, startedAt: number): boolean =>
  entry.type === 'file' &&
  input?.type === 'file' &&
  entry.changedMs < startedAt - changeTimeLagMs &&
  entry.bytes === input.bytes &&
  entry.mode === input.mode &&
  Math.abs(entry.modifiedMs - (input.modifiedMs ?? Infinity)) < 1;

/** `input` is null for an implicitly created folder. A folder's mtime is ignored because it changes with its contents. */
async function differs(entry: SelectedEntry, input: StagedEntry | null, store: ContentStore): Promise<boolean> {
  if (entry.type === 'folder') return input !== null && (input.type !== 'folder' || input.mode !== entry.mode);
  if (entry.type === 'link') return input?.type !== 'link' || input.target !== entry.target;
  return input?.type !== 'file' || input.mode !== entry.mode || !(await isSameFile(entry.absolute, input, store));
}
