/** Looks for rows of an `--each-row` table that may not be data, such as units, totals and notes. */
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';

/** A row of a table, with its line number in the file. */
export interface TableFileRow {
  readonly line: number;
  readonly cells: readonly string[];
}

export interface RowFindings {
  /** Warnings about lines that were skipped, or that may or may not be data. */
  readonly remarks: readonly Text[];
  /** Why rows are clearly no data. */
  readonly notData: readonly Text[];
  /** The rows that have fewer cells than the table has columns. */
  readonly shortRows: readonly TableFileRow[];
}

const sumWord = /^((grand )?totals?|sum|summe|gesamt(summe|ergebnis)?|insgesamt):?$/i;
const number = /^[-+]?\d[\d.,]*$/;

/** `width` is the number of header columns. */
export function inspectRows(rows: readonly TableFileRow[], width: number): RowFindings {
  const first = rows[0];
  const last = rows.at(-1);
  const remarks: Text[] = [];
  const notData: Text[] = [];

  const units = first === undefined ? [] : textAmongNumbers(first, rows.slice(1));
  if (first !== undefined && units.length > 0) {
    // A word such as `none` or `auto` may be one of the values of a single column, or stand beside other data.
    const isUnitsRow = width > 1 && units.length === first.cells.filter(isFilled).length;
    if (isUnitsRow) notData.push(msg('submit.isUnitsRow', { line: first.line }));
    else remarks.push(msg('submit.textAmongNumbers', { line: first.line }));
  }
  // A short row may be a note below the table.
  const shortRows = rows.filter(({ cells }) => cells.length < width);
  if (shortRows[0] !== undefined) remarks.push(msg('submit.tooFewCells', { line: shortRows[0].line }));
  if (last !== undefined && last !== first && isCalledSum(last)) {
    if (addsUp(last, rows.slice(0, -1))) notData.push(msg('submit.isTotalRow', { line: last.line }));
    else remarks.push(msg('submit.looksLikeTotal', { line: last.line }));
  }
  const paddedRow = rows.find(({ cells }) => cells.some(hasSpacesAround));
  if (paddedRow !== undefined) remarks.push(spacesRemark(paddedRow.line));
  return { remarks, notData, shortRows };
}

const isFilled = (cell: string): boolean => cell.trim() !== '';

export const hasSpacesAround = (text: string): boolean => text !== text.trim() && isFilled(text);

export const spacesRemark = (line: number): Text => msg('submit.paddedCell', { line });

const isCalledSum = ({ cells }: TableFileRow): boolean => sumWord.test(cells.find(isFilled)?.trim() ?? '');

/** Whether one of the row's cells is the sum of its column, with either decimal separator. */
const addsUp = ({ cells }: TableFileRow, others: readonly TableFileRow[]): boolean =>
  [/[^\d.-]/g, /[^\d,-]/g].some((decoration) => {
    const valueOf = (cell = ''): number => Number(cell.replace(decoration, '').replace(',', '.'));
    const sumOf = (column: number): number => others.reduce((sum, row) => sum + valueOf(row.cells[column]), 0);
    return cells.some((cell, column) => /[1-9]/.test(cell) && Math.abs(valueOf(cell) - sumOf(column)) < 0.005);
  });

const textAmongNumbers = ({ cells }: TableFileRow, others: readonly TableFileRow[]): readonly string[] =>
  cells.filter(
    (cell, column) =>
      others.length > 1 &&
      isFilled(cell) &&
      !/\d/.test(cell) &&
      others.every((row) => number.test(row.cells[column]?.trim() ?? '')),
  );
