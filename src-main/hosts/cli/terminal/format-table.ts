import type { Paint } from './terminal-colours.ts';
import { sanitizeCell } from './sanitize-output.ts';
import { rulerFor, type Ruler } from './text-width.ts';

export interface TableOptions {
  readonly paint: Paint;
  readonly headers: boolean;
  /** The terminal width; null for no limit. */
  readonly columns: number | null;
}

/** Formats a table as lines. Only the last cell of a row is truncated to fit the terminal. */
export async function formatTable(
  headers: readonly string[],
  rows: readonly (readonly string[])[],
  options: TableOptions,
): Promise<string[]> {
  const shown = rows.map((row) => row.map((cell) => sanitizeCell(cell)));
  const all = options.headers ? [headers.map((header) => options.paint('quiet', header)), ...shown] : shown;
  const ruler = await rulerFor(all.flat());
  const widths = headers
    .slice(0, -1)
    .map((_header, column) => all.reduce((widest, row) => Math.max(widest, ruler.widthOf(row[column] ?? '')), 0));
  return all.map((row) => {
    const padded = row.map((cell, column) =>
      column === row.length - 1 ? cell : cell + ' '.repeat((widths[column] ?? 0) - ruler.widthOf(cell)),
    );
    return fit(padded, options.columns, ruler).join('  ').trimEnd();
  });
}

/** Formats names and their values in two columns. */
export const formatFields = (rows: readonly (readonly string[])[], paint: Paint): Promise<string[]> =>
  formatTable(['', ''], rows, { paint, headers: false, columns: null });

function fit(cells: readonly string[], columns: number | null, ruler: Ruler): readonly string[] {
  const last = cells.at(-1);
  if (columns === null || last === undefined) return cells;
  const before = cells.slice(0, -1);
  const available = columns - before.reduce((sum, cell) => sum + ruler.widthOf(cell) + 2, 0);
  return available < 8 ? cells : [...before, ruler.truncate(last, available)];
}
