import { stripVTControlCharacters } from 'node:util';
import type { Paint } from './terminal-colours.ts';
import { sanitizeCell } from './sanitize-output.ts';

export interface TableOptions {
  readonly paint: Paint;
  readonly headers: boolean;
  /** The terminal width; null for no limit. */
  readonly columns: number | null;
}

/** Formats a table as lines. Only the last cell of a row is truncated to fit the terminal. */
export function formatTable(
  headers: readonly string[],
  rows: readonly (readonly string[])[],
  options: TableOptions,
): string[] {
  const shown = rows.map((row) => row.map((cell) => sanitizeCell(cell)));
  const all = options.headers ? [headers.map((header) => options.paint('quiet', header)), ...shown] : shown;
  const widths = headers.map((_header, column) => Math.max(0, ...all.map((row) => widthOf(row[column] ?? ''))));
  return all.map((row) => {
    const padded = row.map((cell, column) =>
      column === row.length - 1 ? cell : cell + ' '.repeat((widths[column] ?? 0) - widthOf(cell)),
    );
    return fit(padded, options.columns).join('  ').trimEnd();
  });
}

/** Formats names and their values in two columns. */
export const formatFields = (rows: readonly (readonly string[])[], paint: Paint): string[] =>
  formatTable(['', ''], rows, { paint, headers: false, columns: null });

function fit(cells: readonly string[], columns: number | null): readonly string[] {
  const last = cells.at(-1);
  if (columns === null || last === undefined) return cells;
  const before = cells.slice(0, -1);
  const available = columns - before.reduce((sum, cell) => sum + widthOf(cell) + 2, 0);
  const bare = stripVTControlCharacters(last);
  if (widthOf(last) <= available || available < 8) return cells;
  return [...before, `${bare.slice(0, available - 1)}…`];
}

/**
 * The width of a text in columns. It counts characters rather than display width, which is good enough for names and
 * paths.
 */
const widthOf = (text: string): number => [...stripVTControlCharacters(text)].length;
