/**
 * Looks up the items of a job's tasks in its manifest. A job with very many tasks does not list an item for each. Its
 * manifest has a compact list in the field `long` instead: a range of numbers, lines packed into one string, or a
 * subset (`some`) of such a list.
 */
import type {
  JobManifest,
  CompactElementList,
  TaskItem,
  FullElementList,
  StagedEntry,
} from '../../../../shared/domain/task.ts';
import { paddedIndex } from '../../common/placeholders.ts';

/**
 * Separates the lines of a packed list. Unlike a newline, DEL needs no escaping in JSON, and hardly any text contains
 * it.
 */
const lineSeparator = '\u007f';
/** The offset index has one entry for this many lines. */
const linesPerOffset = 64;

/** Caches each list's sparse index of line offsets, built when the first line is requested. */
const offsetIndexes = new WeakMap<FullElementList, Uint32Array>();

/** Returns the manifest item of a job's task; undefined if `index` is out of range. */
export function taskItemAt({ items, long }: Pick<JobManifest, 'items' | 'long'>, index: number): TaskItem | undefined {
  if (long === undefined) return items[index];
  if (index < 0 || index >= long.count) return undefined;
  if (long.type === 'some') return taskItemAt({ items, long: long.of }, long.places[index] ?? -1);
  if (long.type === 'range') {
    const number = long.from + index * long.step;
    return { index: number, ...paddedIndex(number, long.digits), inputs: [] };
  }
  const line = lineAt(long, index);
  return line === undefined ? undefined : { index, line, inputs: [] };
}

/** Packs lines into one string; null if a line contains `lineSeparator`. */
export function packLines(lines: readonly string[]): FullElementList | null {
  const text = lines.join(lineSeparator);
  return buildOffsetIndex(text, lines.length) === null ? null : { type: 'lines', text, count: lines.length };
}

/** Returns the elements of `list` at the indexes in `places`. */
export function selectFromLongList(list: CompactElementList, places: readonly number[]): CompactElementList {
  const count = places.length;
  if (list.type !== 'some') return { type: 'some', of: list, places, count };
  return { type: 'some', of: list.of, places: places.map((place) => list.places[place] ?? -1), count };
}

export function hasDuplicateLines(list: FullElementList): boolean {
  return list.type === 'lines' && new Set(list.text.split(lineSeparator)).size < list.count;
}

function lineAt(list: FullElementList & { readonly type: 'lines' }, index: number): string | undefined {
  const { text, count } = list;
  const offsets = offsetIndexes.get(list) ?? buildOffsetIndex(text, count) ?? new Uint32Array();
  offsetIndexes.set(list, offsets);
  let start = offsets[Math.floor(index / linesPerOffset)];
  if (start === undefined) return undefined;
  for (let linesToSkip = index % linesPerOffset; linesToSkip > 0; linesToSkip--) start = endOfLine(text, start) + 1;
  return text.slice(start, endOfLine(text, start));
}

/** Returns null if the text does not have `count` lines. */
function buildOffsetIndex(text: string, count: number): Uint32Array | null {
  const offsets = new Uint32Array(Math.ceil(count / linesPerOffset));
  let line = 0;
  for (let start = 0; start <= text.length; start = endOfLine(text, start) + 1) {
    if (line % linesPerOffset === 0) offsets[line / linesPerOffset] = start;
    line += 1;
  }
  return line === count ? offsets : null;
}

function endOfLine(text: string, start: number): number {
  const end = text.indexOf(lineSeparator, start);
  return end < 0 ? text.length : end;
}

/** The paths of a task's own inputs, whether or not they have been read. */
export const inputPathsOf = ({ inputs, unread = [] }: TaskItem): readonly string[] =>
  [...inputs, ...unread].map(({ path }) => path);

const sharedInputs = new WeakMap<JobManifest['shared'], ReadonlyMap<string, StagedEntry>>();

/** Returns a job's shared inputs by path. The map is built once for all its tasks. */
export function sharedByPath({ shared }: Pick<JobManifest, 'shared'>): ReadonlyMap<string, StagedEntry> {
  const byPath = sharedInputs.get(shared) ?? new Map(shared.map((entry) => [entry.path, entry]));
  sharedInputs.set(shared, byPath);
  return byPath;
}
