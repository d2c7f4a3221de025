/** Parses the table of `--each-row`, whose rows become tasks and whose columns become placeholders. */
import { CsvError, parse } from 'csv-parse/sync';
import { FailureError, failureError, usageError } from '../../../../../shared/domain/failure.ts';
import { isObject } from '../../../../../shared/domain/json.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { tasksPerJobMax } from '../../../../core/machine/limits.ts';
import { inspectRows, type RowFindings, type TableFileRow } from './row-warnings.ts';

/** A parsed table: the column names and the text of each cell. */
export interface ParsedTable extends RowFindings {
  readonly columns: readonly string[];
  readonly rows: readonly (readonly string[])[];
  /** Whether the first row was used as the column names. */
  readonly hasHeader: boolean;
}

/** Separators that spreadsheets and databases write. */
const separators = [',', ';', '\t', '|'];
/** A separator that never occurs, used for tables with one column. */
const noSeparator = '\u001f';
/** How many rows are sampled to detect the separator. */
const sampleRows = 200;
/** How much of a line is inspected to detect spaces after separators. */
const lineCharsMax = 65_536;

/** Reads CSV, TSV and the like as spreadsheets save them, JSON Lines, and a JSON array of objects. Throws `bad-input`, naming the line. */
export function readTable(rawText: string, hasHeader = true): ParsedTable {
  const text = stripCodeFence(rawText.replace(/^\uFEFF/, ''));
  const table = /^\s*(\{\s*["}]|\[\s*\{)/.test(text) ? jsonTable(text) : csvTable(text, hasHeader);
  if (table.rows.length === 0) throw usageError(msg('submit.noRows'), msg('submit.addRowOrNoHeader'));
  if (table.rows.length > tasksPerJobMax) {
    const message = msg('submit.tooManyRows', { count: table.rows.length, max: tasksPerJobMax });
    throw failureError('limit-reached', message, msg('submit.splitJob'));
  }
  if (table.rows.some((row) => row.some((cell) => cell.includes('\0'))))
    throw usageError(msg('submit.nulInCell'), msg('submit.removeIt'));
  return table;
}

/**
 * The index of the column that `{name}` refers to: by exact name, by name in any case if unambiguous, or by number from
 * 1. Null if there is none.
 */
export function findColumn({ columns }: ParsedTable, name: string): number | null {
  const exactMatches = columns.flatMap((column, index) => (column === name ? [index] : []));
  const looseMatches = columns.flatMap((column, index) =>
    column.toLowerCase() === name.trim().toLowerCase() ? [index] : [],
  );
  const [found, second] = exactMatches.length > 0 ? exactMatches : looseMatches;
  if (name.trim() === '') return null;
  if (found !== undefined && second !== undefined)
    throw usageError(
      msg('submit.duplicateColumn', { name }),
      msg('submit.useColumnNumber', { example: `{${found + 1}}` }),
    );
  if (found !== undefined) return found;
  return /^[1-9]\d{0,4}$/.test(name) && Number(name) <= columns.length ? Number(name) - 1 : null;
}

/**
 * Removes the Markdown code fence that comes with text copied from a chat or a README. The other lines keep their
 * numbers.
 */
function stripCodeFence(text: string): string {
  const [opening] = /^```\w*(?=[\r\n])/.exec(text) ?? [];
  const whole = text.trimEnd();
  return opening !== undefined && /[\r\n]```$/.test(whole.slice(-4)) ? whole.slice(opening.length, -3) : text;
}

function csvTable(text: string, hasHeader: boolean): ParsedTable {
  // Excel may name the separator in a first line such as `sep=;`.
  const [separatorLine = '', separator] = /^sep=(.)(?:\r\n|\n|\r)/i.exec(text) ?? [];
  const body = text.slice(separatorLine.length);
  const rows = csvRows(body, separator ?? detectSeparator(body), separator === undefined ? 0 : 1);
  if (!hasHeader) return numberedTable(rows);
  const width = Math.max(0, ...rows.slice(0, sampleRows).map(({ cells }) => filledWidth(cells)));
  // A single cell above a table with several columns is the table's title.
  const firstWideRow = rows.findIndex(({ cells }) => width < 2 || filledWidth(cells) > 1);
  const headerIndex = Math.max(0, firstWideRow);
  const [header, ...dataRows] = rows.slice(headerIndex);
  const columns = (header?.cells ?? []).map((cell) => cell.trim());
  const overlongRow = dataRows.find(({ cells }) => filledWidth(cells) > columns.length);
  if (overlongRow !== undefined)
    throw usageError(
      msg('submit.tooManyCells', {
        line: overlongRow.line,
        cells: filledWidth(overlongRow.cells),
        headerLine: header?.line ?? 1,
        columns: columns.length,
      }),
      msg('submit.quoteSeparators'),
    );
  const titles = rows.slice(0, headerIndex).map(({ cells }) => `“${cells[0] ?? ''}”`);
  const remarks: Text[] = [];
  if (titles.length > 0) remarks.push(msg('submit.titleSkipped', { title: titles.slice(0, 3).join(', ') }));
  const findings = inspectRows(dataRows, filledWidth(columns));
  return {
    columns,
    rows: dataRows.map(({ cells }) => columns.map((_, index) => cells[index] ?? '')),
    hasHeader,
    ...findings,
    remarks: [...remarks, ...findings.remarks],
  };
}

/** Every row is data, and the columns are called 1, 2 and so on. */
function numberedTable(rows: readonly TableFileRow[]): ParsedTable {
  const width = rows.reduce((most, { cells }) => Math.max(most, cells.length), 0);
  const columns = Array.from({ length: width }, (_, index) => String(index + 1));
  const cells = rows.map((row) => columns.map((_, index) => row.cells[index] ?? ''));
  return { columns, rows: cells, hasHeader: false, ...inspectRows(rows, width) };
}

/** The number of cells up to the last non-empty one. */
const filledWidth = (cells: readonly string[]): number => cells.findLastIndex((cell) => cell.trim() !== '') + 1;

/** The non-empty rows, with their line numbers in the file. */
function csvRows(text: string, delimiter: string, linesAbove: number, to = -1): readonly TableFileRow[] {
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
    throw usageError(
      error.code === 'CSV_QUOTE_NOT_CLOSED' ? msg('submit.unclosedQuote') : msg('submit.misplacedQuote', { line }),
      msg('submit.quoteWholeCell'),
    );
  }
}

/**
 * Whether each separator is followed by a space that is not part of a cell. Decided by the first line that has a
 * separator.
 */
function isSpaced(text: string, delimiter: string): boolean {
  const index = text.indexOf(delimiter);
  const [rest = ''] = index < 0 ? [] : text.slice(index, index + lineCharsMax).split(/[\r\n]/, 1);
  return index >= 0 && rest.split(delimiter).every((cell, cellIndex) => cellIndex === 0 || cell.startsWith(' '));
}

/**
 * The separator that gives most rows the same number of cells. If none parses, the first that occurs is used, so that
 * its error is reported.
 */
function detectSeparator(text: string): string {
  const readable = separators.flatMap((separator) => {
    const consistentRows = countConsistentRows(text, separator);
    return consistentRows === null ? [] : [{ separator, consistentRows }];
  });
  if (readable.length === 0) return separators.find((separator) => text.includes(separator)) ?? noSeparator;
  const most = Math.max(...readable.map(({ consistentRows }) => consistentRows));
  const [best, other] = readable.filter(({ consistentRows }) => consistentRows > 0 && consistentRows === most);
  if (best !== undefined && other !== undefined)
    throw usageError(
      msg('submit.ambiguousSeparator', { first: best.separator, second: other.separator }),
      msg('submit.nameSeparator', { separator: best.separator }),
    );
  return best?.separator ?? noSeparator;
}

/**
 * How many rows share the same number of cells (two or more). Returns 0 if only one of several rows does, and null if
 * the text does not parse with this separator.
 */
function countConsistentRows(text: string, separator: string): number | null {
  try {
    const widths = csvRows(text, separator, 0, sampleRows).map(({ cells }) => cells.length);
    const counts = [...Map.groupBy(widths, (width) => width)].map(([width, rows]) => (width > 1 ? rows.length : 0));
    const consistentRows = Math.max(0, ...counts);
    return consistentRows === 1 && widths.length > 1 ? 0 : consistentRows;
  } catch (error) {
    if (error instanceof FailureError) return null;
    throw error;
  }
}

/** JSON source text access (ES2026), which TypeScript does not declare yet. */
const rawJson = JSON as unknown as { rawJSON(text: string): unknown; isRawJSON(value: unknown): boolean };

/** Keeps each number as it is written: as a double, 9007199254740993 and 1.10 would change. */
const preserveNumbers = (_key: string, value: unknown, context?: { readonly source?: string }): unknown =>
  typeof value === 'number' && context?.source !== undefined ? rawJson.rawJSON(context.source) : value;

function jsonTable(text: string): ParsedTable {
  const objects = text.trimStart().startsWith('[') ? jsonArray(text) : jsonLines(text);
  const columns = [...new Set(objects.flatMap((row) => Object.keys(row)))];
  const rows = objects.map((row) => columns.map((column) => (Object.hasOwn(row, column) ? cellText(row[column]) : '')));
  return { columns, rows, hasHeader: false, remarks: [], notData: [], shortRows: [] };
}

function jsonLines(text: string): readonly Readonly<Record<string, unknown>>[] {
  return text
    .split(/\r\n|\n|\r/)
    .flatMap((line, index) => (line.trim() === '' ? [] : [jsonObject(line, msg('jobFile.line', { line: index + 1 }))]));
}

function jsonArray(text: string): readonly Readonly<Record<string, unknown>>[] {
  const list = jsonValue(text, msg('submit.theList'));
  return (Array.isArray(list) ? list : []).map((entry: unknown, index) =>
    objectOf(entry, msg('submit.entry', { number: index + 1 })),
  );
}

const jsonObject = (text: string, where: Text): Readonly<Record<string, unknown>> =>
  objectOf(jsonValue(text, where), where);

function objectOf(value: unknown, where: Text): Readonly<Record<string, unknown>> {
  if (isObject(value) && !rawJson.isRawJSON(value)) return value;
  throw usageError(
    msg('submit.notJsonObject', { where }),
    msg('submit.oneObjectPerLine', { example: '{"name":"Anna"}' }),
  );
}

function jsonValue(text: string, where: Text): unknown {
  try {
    return JSON.parse(text, preserveNumbers) as unknown;
  } catch {
    throw usageError(
      msg('submit.invalidJson', { where }),
      msg('submit.oneObjectPerLine', { example: '{"name":"Anna"}' }),
    );
  }
}

function cellText(value: unknown): string {
  if (value === undefined || value === null) return '';
  return typeof value === 'string' ? value : JSON.stringify(value);
}
