/** Looks for rows of an `--each-row` table that are probably not data, such as units, totals and notes. */
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';

/** A row of a table, with its line number in the file. */
export interface TableFileRow {
  readonly line: number;
  readonly cells: readonly string[];
}

const sumWord = /^((grand )?totals?|sum|summe|gesamt(summe|ergebnis)?|insgesamt):?$/i;
const number = /^[-+]?\d[\d.,]*$/;

/**
 * Warns of rows that may not be meant as data. Only the user can know, so each still becomes a task. `width` is the
 * number of header columns.
 */
export function rowWarnings(rows: readonly TableFileRow[], width: number): readonly Text[] {
  const first = rows[0];
  const last = rows.at(-1);
  // A short row may be a note below the table.
  const shortRow = rows.find(({ cells }) => cells.length < width);
  const paddedRow = rows.find(({ cells }) => cells.some(hasSpacesAround));
  const remarks: Text[] = [];
  if (first !== undefined && looksLikeUnitsRow(first, rows.slice(1)))
    remarks.push(msg('submit.textAmongNumbers', { line: first.line }));
  if (shortRow !== undefined) remarks.push(msg('submit.tooFewCells', { line: shortRow.line }));
  if (last !== undefined && last !== first && isSum(last))
    remarks.push(msg('submit.looksLikeTotal', { line: last.line }));
  if (paddedRow !== undefined) remarks.push(spacesRemark(paddedRow.line));
  return remarks;
}

export const hasSpacesAround = (text: string): boolean => text !== text.trim() && text.trim() !== '';

export const spacesRemark = (line: number): Text => msg('submit.paddedCell', { line });

const isSum = ({ cells }: TableFileRow): boolean =>
  sumWord.test(cells.find((cell) => cell.trim() !== '')?.trim() ?? '');

const looksLikeUnitsRow = ({ cells }: TableFileRow, others: readonly TableFileRow[]): boolean =>
  others.length > 1 &&
  cells.some(
    (cell, column) =>
      cell.trim() !== '' && !/\d/.test(cell) && others.every((row) => number.test(row.cells[column]?.trim() ?? '')),
  );
