import type { JobManifest, LongList, TaskItem, WholeList } from '../../../shared/domain/task.ts';
import { tasksPerLongJobMax } from '../../core/machine/limits.ts';
import { paddedIndex } from '../common/placeholders.ts';
import { isRecord } from '../common/stream-messages.ts';

/** Ends each line but the last: JSON writes it as it is, which line ends are not, and hardly any text holds it. */
const lineEnd = '\u007f';
/** Lines between places that are remembered in a text. */
const linesPerMark = 64;
/** Of a number with leading zeros. */
const digitsMax = 15;

/** Where every so many lines begin, by their list: found once, when the first of them is asked for. */
const marksOf = new WeakMap<WholeList, Uint32Array>();

/** What a task of a job is about; undefined where the list has no such element. */
export function itemOf({ items, long }: Pick<JobManifest, 'items' | 'long'>, index: number): TaskItem | undefined {
  if (long === undefined) return items[index];
  if (index < 0 || index >= long.count) return undefined;
  if (long.type === 'some') return itemOf({ items, long: long.of }, long.places[index] ?? -1);
  if (long.type === 'range') {
    const number = long.from + index * long.step;
    return { index: number, ...paddedIndex(number, long.digits), inputs: [] };
  }
  const line = lineAt(long, index);
  return line === undefined ? undefined : { index, line, inputs: [] };
}

/** Lines as one text; null where one of them holds the character that stands between them. */
export function longLines(lines: readonly string[]): WholeList | null {
  const text = lines.join(lineEnd);
  return marksIn(text, lines.length) === null ? null : { type: 'lines', text, count: lines.length };
}

/** The elements at these places of a list. */
export function someOf(list: LongList, places: readonly number[]): LongList {
  const count = places.length;
  if (list.type !== 'some') return { type: 'some', of: list, places, count };
  return { type: 'some', of: list.of, places: places.map((place) => list.places[place] ?? -1), count };
}

/** Whether some lines are the same. */
export function repeatsLines(list: WholeList): boolean {
  return list.type === 'lines' && new Set(list.text.split(lineEnd)).size < list.count;
}

/** A long list as another machine wrote it; null where it is none. */
export function checkedLongList(value: unknown): LongList | null {
  if (!isRecord(value) || value['type'] !== 'some') return checkedWholeList(value);
  const { places } = value;
  const of = checkedWholeList(value['of']);
  if (of === null || !Array.isArray(places) || places.length !== value['count']) return null;
  const isPlace = (place: unknown): boolean => isWhole(place) && place >= 0 && place < of.count;
  return places.every(isPlace) ? { type: 'some', of, places: places as number[], count: places.length } : null;
}

function checkedWholeList(value: unknown): WholeList | null {
  if (!isRecord(value)) return null;
  const { type, text, from, step, count, digits } = value;
  if (!isWhole(count) || count < 1 || count > tasksPerLongJobMax) return null;
  const padding = isWhole(digits) && digits <= digitsMax ? { digits } : {};
  if (type === 'range') return isWhole(from) && isWhole(step) ? { type, from, step, count, ...padding } : null;
  return type === 'lines' && typeof text === 'string' ? { type, text, count } : null;
}

const isWhole = (value: unknown): value is number => Number.isSafeInteger(value);

function lineAt(list: WholeList & { readonly type: 'lines' }, index: number): string | undefined {
  const { text, count } = list;
  const marks = marksOf.get(list) ?? marksIn(text, count) ?? new Uint32Array();
  marksOf.set(list, marks);
  let from = marks[Math.floor(index / linesPerMark)];
  if (from === undefined) return undefined;
  for (let left = index % linesPerMark; left > 0; left--) from = endOf(text, from) + 1;
  return text.slice(from, endOf(text, from));
}

/** Null where the text has another number of lines. */
function marksIn(text: string, count: number): Uint32Array | null {
  const marks = new Uint32Array(Math.ceil(count / linesPerMark));
  let line = 0;
  for (let from = 0; from <= text.length; from = endOf(text, from) + 1) {
    if (line % linesPerMark === 0) marks[line / linesPerMark] = from;
    line += 1;
  }
  return line === count ? marks : null;
}

function endOf(text: string, from: number): number {
  const end = text.indexOf(lineEnd, from);
  return end < 0 ? text.length : end;
}
