import { CsvError, parse } from 'csv-parse/sync';
import { FailureError, fail } from '../../../../shared/domain/failure.ts';
import { tasksPerJobMax } from '../../../core/machine/limits.ts';
import { isRecord } from '../../common/stream-messages.ts';
import { remarksOnRows, type Row } from './odd-rows.ts';

/** A table as text: what stands in each cell, and how the columns are called. */
export interface Table {
  readonly columns: readonly string[];
  readonly rows: readonly (readonly string[])[];
  /** Whether the first row was taken for the names of the columns. */
  readonly hasHeader: boolean;
  /** What was taken for something else than a row, in sentences. */
  readonly remarks: readonly string[];
}

/** Separators that spreadsheets and databases write. */
const separators = [',', ';', '\t', '|'];
/** Stands between the cells of a table with one column: nowhere. */
const noSeparator = '\u001f';
/** Rows that tell which separator a file has. */
const sampleRows = 200;
/** Of the line that tells how cells are written. */
const lineCharsMax = 65_536;

/** Reads CSV, TSV and the like as spreadsheets save them, JSON Lines, and a JSON array of objects. Throws `bad-input`, naming the line. */
export function readTable(marked: string, hasHeader = true): Table {
  const text = unfenced(marked.replace(/^\uFEFF/, ''));
  const table = /^\s*(\{\s*["}]|\[\s*\{)/.test(text) ? jsonTable(text) : csvTable(text, hasHeader);
  if (table.rows.length === 0)
    refuse(
      'The table has no rows below the names of its columns.',
      'Give at least one row, or add --no-header if the first row is data.',
    );
  if (table.rows.length > tasksPerJobMax) {
    const message = `The table has ${table.rows.length} rows: a job may have ${tasksPerJobMax} tasks.`;
    throw new FailureError(fail('limit-reached', message, 'Split it, and submit a job for each part.').failure);
  }
  if (table.rows.some((row) => row.some((cell) => cell.includes('\0'))))
    refuse('A cell holds a zero character, which no program can be given.', 'Take it out.');
  return table;
}

/** The place of the column that `{name}` means: by its name, in any letter case where that tells, or by its number from 1. Null: none. */
export function columnAt({ columns }: Table, name: string): number | null {
  const same = columns.flatMap((column, at) => (column === name ? [at] : []));
  const alike = columns.flatMap((column, at) => (column.toLowerCase() === name.trim().toLowerCase() ? [at] : []));
  const [found, second] = same.length > 0 ? same : alike;
  if (name.trim() === '') return null;
  if (found !== undefined && second !== undefined)
    refuse(`Several columns are called ${name}.`, `Say which by its number, such as {${found + 1}}.`);
  if (found !== undefined) return found;
  return /^[1-9]\d{0,4}$/.test(name) && Number(name) <= columns.length ? Number(name) - 1 : null;
}

/** Without the two lines of backticks that come along from a chat or a README. The other lines keep their numbers. */
function unfenced(text: string): string {
  const [opening] = /^```\w*(?=[\r\n])/.exec(text) ?? [];
  const whole = text.trimEnd();
  return opening !== undefined && /[\r\n]```$/.test(whole.slice(-4)) ? whole.slice(opening.length, -3) : text;
}

function csvTable(text: string, hasHeader: boolean): Table {
  const [line = '', named] = /^sep=(.)(?:\r\n|\n|\r)/i.exec(text) ?? [];
  const body = text.slice(line.length);
  const rows = csvRows(body, named ?? separatorOf(body), named === undefined ? 0 : 1);
  if (!hasHeader) return numberedTable(rows);
  const width = Math.max(0, ...rows.slice(0, sampleRows).map(({ cells }) => filledWidth(cells)));
  // One cell alone above a table with several columns is its title.
  const title = rows.findIndex(({ cells }) => width < 2 || filledWidth(cells) > 1);
  const [header, ...others] = rows.slice(Math.max(0, title));
  const columns = (header?.cells ?? []).map((cell) => cell.trim());
  const long = others.find(({ cells }) => filledWidth(cells) > columns.length);
  if (long !== undefined)
    refuse(
      `Line ${long.line} has ${filledWidth(long.cells)} cells, but line ${header?.line ?? 1} names ${columns.length} columns.`,
      'Put quotes around a cell that holds the separator, and the names of the columns into the first line.',
    );
  const above = rows.slice(0, Math.max(0, title)).map(({ cells }) => `“${cells[0] ?? ''}”`);
  const remarks: string[] = [];
  if (above.length > 0)
    remarks.push(`Taken as a title above the table, not as a row: ${above.slice(0, 3).join(', ')}.`);
  remarks.push(...remarksOnRows(others, filledWidth(columns)));
  return { columns, rows: others.map(({ cells }) => columns.map((_, at) => cells[at] ?? '')), hasHeader, remarks };
}

/** Every row is data, and the columns are called 1, 2 and so on. */
function numberedTable(rows: readonly Row[]): Table {
  const width = rows.reduce((most, { cells }) => Math.max(most, cells.length), 0);
  const columns = Array.from({ length: width }, (_, at) => String(at + 1));
  const cells = rows.map((row) => columns.map((_, at) => row.cells[at] ?? ''));
  return { columns, rows: cells, hasHeader: false, remarks: remarksOnRows(rows, width) };
}

/** Cells up to the last one that holds anything. */
const filledWidth = (cells: readonly string[]): number => cells.findLastIndex((cell) => cell.trim() !== '') + 1;

/** The rows that hold anything, with their lines in the file. */
function csvRows(text: string, delimiter: string, linesAbove: number, to = -1): readonly Row[] {
  try {
    const found = parse(text, {
      delimiter,
      to,
      info: true,
      ltrim: isSpaced(text, delimiter),
      relax_column_count: true,
      record_delimiter: ['\r\n', '\n', '\r'],
    }) as unknown as readonly { readonly info: { readonly lines: number }; readonly record: readonly string[] }[];
    return found
      .map(({ info, record }) => ({ line: info.lines + linesAbove, cells: record }))
      .filter(({ cells }) => filledWidth(cells) > 0);
  } catch (error) {
    if (!(error instanceof CsvError)) throw error;
    const line = typeof error['lines'] === 'number' ? error['lines'] + linesAbove : 1;
    return refuse(
      error.code === 'CSV_QUOTE_NOT_CLOSED'
        ? 'A quote is opened and never closed.'
        : `Line ${line}: a quote stands where none may be.`,
      'Put quotes around the whole cell, right beside the separators, and double those inside: "5"" disk".',
    );
  }
}

/** Whether people put a space behind each separator, which belongs to no cell. The first line that has any tells. */
function isSpaced(text: string, delimiter: string): boolean {
  const at = text.indexOf(delimiter);
  const [rest = ''] = at < 0 ? [] : text.slice(at, at + lineCharsMax).split(/[\r\n]/, 1);
  return at >= 0 && rest.split(delimiter).every((cell, place) => place === 0 || cell.startsWith(' '));
}

/** The separator that gives most rows the same number of cells. Where none can be read, whatever is wrong is said of the first. */
function separatorOf(text: string): string {
  const readable = separators.flatMap((separator) => {
    const alike = rowsAlike(text, separator);
    return alike === null ? [] : [{ separator, alike }];
  });
  if (readable.length === 0) return separators.find((separator) => text.includes(separator)) ?? noSeparator;
  const most = Math.max(...readable.map(({ alike }) => alike));
  const [best, other] = readable.filter(({ alike }) => alike > 0 && alike === most);
  if (best !== undefined && other !== undefined)
    refuse(
      `The cells may be separated by “${best.separator}” or by “${other.separator}”.`,
      `Say which in a first line of its own: sep=${best.separator}`,
    );
  return best?.separator ?? noSeparator;
}

/** How many rows have the same number of cells, two or more; 0 where only one of several has, null where it cannot be read so. */
function rowsAlike(text: string, separator: string): number | null {
  try {
    const widths = csvRows(text, separator, 0, sampleRows).map(({ cells }) => cells.length);
    const counts = [...Map.groupBy(widths, (width) => width)].map(([width, rows]) => (width > 1 ? rows.length : 0));
    const alike = Math.max(0, ...counts);
    return alike === 1 && widths.length > 1 ? 0 : alike;
  } catch (error) {
    if (error instanceof FailureError) return null;
    throw error;
  }
}

/** JSON source text access (ES2026), which TypeScript does not declare yet. */
const rawJson = JSON as unknown as { rawJSON(text: string): unknown; isRawJSON(value: unknown): boolean };

/** Keeps each number as it is written: as a double, 9007199254740993 and 1.10 would change. */
const exactly = (_key: string, value: unknown, context?: { readonly source?: string }): unknown =>
  typeof value === 'number' && context?.source !== undefined ? rawJson.rawJSON(context.source) : value;

function jsonTable(text: string): Table {
  const objects = text.trimStart().startsWith('[') ? jsonArray(text) : jsonLines(text);
  const columns = [...new Set(objects.flatMap((row) => Object.keys(row)))];
  const rows = objects.map((row) => columns.map((column) => (Object.hasOwn(row, column) ? cellText(row[column]) : '')));
  return { columns, rows, hasHeader: false, remarks: [] };
}

function jsonLines(text: string): readonly Readonly<Record<string, unknown>>[] {
  return text
    .split(/\r\n|\n|\r/)
    .flatMap((line, at) => (line.trim() === '' ? [] : [jsonObject(line, `Line ${at + 1}`)]));
}

function jsonArray(text: string): readonly Readonly<Record<string, unknown>>[] {
  const list = jsonValue(text, 'The list');
  return (Array.isArray(list) ? list : []).map((entry: unknown, at) => objectOf(entry, `Entry ${at + 1}`));
}

const jsonObject = (text: string, where: string): Readonly<Record<string, unknown>> =>
  objectOf(jsonValue(text, where), where);

function objectOf(value: unknown, where: string): Readonly<Record<string, unknown>> {
  return isRecord(value) && !rawJson.isRawJSON(value)
    ? value
    : refuse(`${where} is no JSON object.`, 'Give an object such as {"name": "Anna"} a line.');
}

function jsonValue(text: string, where: string): unknown {
  try {
    return JSON.parse(text, exactly) as unknown;
  } catch {
    return refuse(`${where} is no JSON.`, 'Give an object such as {"name": "Anna"} a line.');
  }
}

function cellText(value: unknown): string {
  if (value === undefined || value === null) return '';
  return typeof value === 'string' ? value : JSON.stringify(value);
}

function refuse(message: string, hint: string): never {
  throw new FailureError(fail('bad-input', message, hint).failure);
}
