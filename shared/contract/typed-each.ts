import { usage } from '../domain/failure.ts';
import type { Submission } from './tasks.ts';

/** Tasks that one job may have. */
const tasksMax = 100_000;
const linesMax = 1_000_000;

/** What makes many tasks out of one command, as it is typed. */
export interface EachTyped {
  readonly eachFile?: readonly string[];
  readonly eachLine?: string;
  readonly eachRow?: string;
  readonly eachMessage?: string;
  readonly eachMachine?: boolean;
  readonly array?: string;
  readonly encoding?: string;
  /** False if the first row of a table is data. */
  readonly header?: boolean;
}

export interface TypedList {
  /** Of what names it: `--each-line`, or `each-line` in a file. */
  readonly name: string;
  readonly source: string;
  /** How it is written, where it neither is UTF-8 nor says so. */
  readonly encoding: string | undefined;
}

/** What is known where it was typed. */
export interface EachTyping {
  /** What stands before each name: `--` on the command line. */
  readonly dashes: string;
  readList(list: TypedList): Promise<string>;
}

/** Which elements are asked for, as the contract takes them; undefined for none. Throws `bad-input` and names what is wrong. */
export async function eachOf(typed: EachTyped, typing: EachTyping): Promise<Submission['each']> {
  const { eachFile, eachLine, eachRow, eachMessage, eachMachine, array, encoding } = typed;
  const { dashes } = typing;
  const given = [
    eachFile && 'each-file',
    eachLine !== undefined && 'each-line',
    eachRow !== undefined && 'each-row',
    eachMessage !== undefined && 'each-message',
    eachMachine === true && 'each-machine',
    array !== undefined && 'array',
  ];
  const names = given.filter((name) => typeof name === 'string').map((name) => dashes + name);
  if (names.length > 1) throw usage(`${names.join(' and ')} cannot be used together`, 'Choose one of them.');
  if (encoding !== undefined && eachLine === undefined && eachRow === undefined)
    throw usage(`${dashes}encoding has nothing to read`, `Use it with ${dashes}each-line or ${dashes}each-row.`);
  if (typed.header === false && eachRow === undefined)
    throw usage(`${dashes}no-header has no table to read`, `Use it with ${dashes}each-row.`);
  if (eachFile) return { type: 'files', globs: [...eachFile] };
  if (eachLine !== undefined) return { type: 'lines', lines: await readLines(eachLine, encoding, typing) };
  if (eachRow !== undefined) {
    const name = `${dashes}each-row`;
    const text = await typing.readList({ name, source: eachRow, encoding });
    if (text.trim() === '')
      throw usage(`${name} ${eachRow} is empty`, 'Give a table with the names of its columns and at least one row.');
    return { type: 'rows', text, ...(typed.header === false ? { header: false } : {}) };
  }
  if (eachMessage !== undefined) return { type: 'messages', queue: eachMessage };
  if (eachMachine === true) return { type: 'machines' };
  return array === undefined ? undefined : numbersOf(array, `${dashes}array`);
}

async function readLines(source: string, encoding: string | undefined, typing: EachTyping): Promise<string[]> {
  const name = `${typing.dashes}each-line`;
  const lines = linesOf(await typing.readList({ name, source, encoding }));
  if (lines.length === 0) throw usage(`${name} ${source} has no lines`, 'Give a file with at least one line.');
  if (lines.length > linesMax) {
    throw usage(
      `${name} ${source} has ${lines.length} lines: a job may have ${linesMax} tasks`,
      `Split it, and submit a job for each part: split -l ${linesMax} FILE`,
    );
  }
  return lines;
}

/** As GNU Parallel takes them: an empty line counts, spaces stay. Line ends of any system; empty lines at the end do not count. */
function linesOf(text: string): string[] {
  const lines = text.split(text.includes('\n') ? /\r?\n/ : '\r');
  while (lines.at(-1)?.trim() === '') lines.pop();
  return lines;
}

/** `1-100`, `1-100:2` or `1,3,5`. Throws `bad-input`. */
export function numbersOf(text: string, name: string): NonNullable<Submission['each']> {
  const ranges = text.split(',').map((part) => rangeOf(part.trim(), text, name));
  const [only, second] = ranges;
  if (only !== undefined && second === undefined) return { type: 'range', ...only };
  const count = ranges.reduce((sum, { from, to, step }) => sum + Math.floor((to - from) / step) + 1, 0);
  if (count > tasksMax)
    throw usage(`${name} ${text} has ${count} numbers: a job may have ${tasksMax} tasks`, 'Split the job.');
  const digitsOf = new Map<number, number>();
  for (const { from, to, step, digits = 0 } of ranges)
    for (let number = from; number <= to; number += step) digitsOf.set(number, digitsOf.get(number) ?? digits);
  const digits = [...digitsOf.values()];
  return { type: 'numbers', numbers: [...digitsOf.keys()], ...(digits.some((count) => count > 0) ? { digits } : {}) };
}

/** `7`, `1-100`, `1..100`, and with a step `1-100:2` or `1..100..2`. A leading zero, as in `001-100`, gives all numbers that width. */
function rangeOf(
  part: string,
  whole: string,
  name: string,
): { readonly from: number; readonly to: number; readonly step: number; readonly digits?: number } {
  const match = /^(\d{1,15})(?:\s*(?:[-–]|\.\.)\s*(\d{1,15})(?:(?::|\.\.)(\d{1,15}))?)?$/.exec(part);
  const [, from, to = from, step = '1'] = match ?? [];
  if (from === undefined || Number(to) < Number(from) || Number(step) < 1) {
    throw usage(
      `${name} cannot be “${whole}”`,
      'Give numbers, such as 1,3,5, or the first and the last, such as 1-100, or 1-100:2 for every second.',
    );
  }
  const padded = [from, to].find((end) => /^0\d/.test(end ?? ''));
  return {
    from: Number(from),
    to: Number(to),
    step: Number(step),
    ...(padded === undefined ? {} : { digits: padded.length }),
  };
}
