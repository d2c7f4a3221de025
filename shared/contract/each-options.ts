import { usageError } from '../domain/failure.ts';
import { joined } from '../language/message.ts';
import type { Submission } from './submission.ts';
import { msg } from '../language/msg.ts';

/** The maximum number of tasks in a job. */
const tasksMax = 100_000;
const linesMax = 1_000_000;

/** The user's options that expand one command into many tasks. */
export interface EachOptions {
  readonly eachFile?: readonly string[];
  readonly eachLine?: string;
  readonly eachRow?: string;
  readonly eachMessage?: string;
  readonly eachMachine?: boolean;
  readonly array?: string;
  /** The items of a list end with a null byte instead of a line break. */
  readonly null?: boolean;
  readonly encoding?: string;
  /** False if the first row of a table is data. */
  readonly header?: boolean;
}

export interface ListSource {
  /** The option that named the list: `--each-line`, or `each-line` in a job file. */
  readonly name: string;
  readonly source: string;
  /** The list's encoding, if it is not UTF-8 and does not declare one. */
  readonly encoding: string | undefined;
  readonly isNullSeparated?: boolean;
}

/** What differs between the command line and a job file. */
export interface EachOptionsContext {
  /** The prefix of option names: `--` on the command line. */
  readonly dashes: string;
  readList(list: ListSource): Promise<string>;
}

/** Converts the options to a submission's `each`; undefined if none is set. Throws `bad-input` for invalid options. */
export async function parseEachOptions(options: EachOptions, context: EachOptionsContext): Promise<Submission['each']> {
  const { eachFile, eachLine, eachRow, eachMessage, eachMachine, array, encoding } = options;
  const { dashes } = context;
  const given = [
    eachFile && 'each-file',
    eachLine !== undefined && 'each-line',
    eachRow !== undefined && 'each-row',
    eachMessage !== undefined && 'each-message',
    eachMachine === true && 'each-machine',
    array !== undefined && 'array',
  ];
  const names = given.filter((name) => typeof name === 'string').map((name) => dashes + name);
  if (names.length > 1)
    throw usageError(msg('input.mutuallyExclusive', { names: joined(names, ' and ') }), msg('input.chooseOne'));
  if (encoding !== undefined && eachLine === undefined && eachRow === undefined)
    throw usageError(msg('input.encodingWithoutList', { dashes }), msg('input.useEncodingWithList', { dashes }));
  if (options.header === false && eachRow === undefined)
    throw usageError(msg('input.noHeaderWithoutTable', { dashes }), msg('input.useWithEachRow', { dashes }));
  const readItems = (flag: string, source: string): Promise<string[]> =>
    readLines({ name: dashes + flag, source, encoding, isNullSeparated: options.null === true }, context);
  if (eachFile) {
    const piped = eachFile.includes('-') ? await readItems('each-file', '-') : [];
    return { type: 'files', globs: eachFile.flatMap((glob) => (glob === '-' ? piped.filter(Boolean) : glob)) };
  }
  if (eachLine !== undefined) return { type: 'lines', lines: await readItems('each-line', eachLine) };
  if (eachRow !== undefined) {
    const name = `${dashes}each-row`;
    const text = await context.readList({ name, source: eachRow, encoding });
    if (text.trim() === '')
      throw usageError(msg('input.emptyTable', { flag: name, source: eachRow }), msg('input.giveTable'));
    return { type: 'rows', text, ...(options.header === false ? { header: false } : {}) };
  }
  if (eachMessage !== undefined) return { type: 'messages', queue: eachMessage };
  if (eachMachine === true) return { type: 'machines' };
  return array === undefined ? undefined : parseArrayOption(array, `${dashes}array`);
}

async function readLines(list: ListSource, context: EachOptionsContext): Promise<string[]> {
  const { name, source } = list;
  const text = await context.readList(list);
  const lines = list.isNullSeparated === true ? text.split('\0').filter(Boolean) : splitLines(text);
  if (lines.length === 0) throw usageError(msg('input.noLines', { flag: name, source }), msg('input.giveLines'));
  if (lines.length > linesMax) {
    throw usageError(
      msg('input.tooManyLines', { flag: name, source, count: lines.length, max: linesMax }),
      msg('input.splitList', { max: linesMax }),
    );
  }
  return lines;
}

/**
 * Splits like GNU Parallel: empty lines count and spaces are kept. Accepts any line endings, and drops trailing empty
 * lines.
 */
function splitLines(text: string): string[] {
  const lines = text.split(text.includes('\n') ? /\r?\n/ : '\r');
  while (lines.at(-1)?.trim() === '') lines.pop();
  return lines;
}

/** Parses `1-100`, `1-100:2` or `1,3,5`. Throws `bad-input`. */
export function parseArrayOption(text: string, name: string): NonNullable<Submission['each']> {
  const ranges = text.split(',').map((part) => parseRange(part.trim(), text, name));
  const [only, second] = ranges;
  if (only !== undefined && second === undefined) return { type: 'range', ...only };
  const count = ranges.reduce((sum, { from, to, step }) => sum + Math.floor((to - from) / step) + 1, 0);
  if (count > tasksMax)
    throw usageError(msg('input.tooManyNumbers', { flag: name, text, count, max: tasksMax }), msg('files.splitJob'));
  const digitsOf = new Map<number, number>();
  for (const { from, to, step, digits = 0 } of ranges)
    for (let number = from; number <= to; number += step) digitsOf.set(number, digitsOf.get(number) ?? digits);
  const digits = [...digitsOf.values()];
  return { type: 'numbers', numbers: [...digitsOf.keys()], ...(digits.some((count) => count > 0) ? { digits } : {}) };
}

/** `7`, `1-100`, `1..100`, and with a step `1-100:2` or `1..100..2`. A leading zero, as in `001-100`, gives all numbers that width. */
function parseRange(
  part: string,
  whole: string,
  name: string,
): { readonly from: number; readonly to: number; readonly step: number; readonly digits?: number } {
  const match = /^(\d{1,15})(?:\s*(?:[-–]|\.\.)\s*(\d{1,15})(?:(?::|\.\.)(\d{1,15}))?)?$/.exec(part);
  const [, from, to = from, step = '1'] = match ?? [];
  if (from === undefined || Number(to) < Number(from) || Number(step) < 1) {
    throw usageError(msg('jobFile.invalidValue', { key: name, text: whole }), msg('input.rangeExamples'));
  }
  const padded = [from, to].find((end) => /^0\d/.test(end ?? ''));
  return {
    from: Number(from),
    to: Number(to),
    step: Number(step),
    ...(padded === undefined ? {} : { digits: padded.length }),
  };
}
