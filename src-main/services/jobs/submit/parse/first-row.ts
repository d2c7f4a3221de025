/** Tells from a table's cells whether its first row is a header. Only refusals depend on it: it never changes how a table is read. */
import type { ParsedTable } from './table-parser.ts';

const sampleRows = 200;

const shapes = {
  // Dates and times count too.
  number: /^[-+]?\d[\d.,:/TZ -]*$/,
  email: /^\S+@\S+\.\S+$/,
  url: /^\w+:\/\/\S+$/,
};
const shapeOf = (cell: string): string => Object.entries(shapes).find(([, shape]) => shape.test(cell))?.[0] ?? 'text';

/** Words that head a column of text in many tables, and are hardly ever data. */
const usualColumnName =
  /^((first|last|full|user|file|vor|nach)[ _-]?)?name$|^(id|e-?mail|url|file|path|title|date|city|country|customer|address|description|datei|titel|datum|ort|stadt|kunde|adresse)$/i;

export function classifyFirstRow({ columns, rows }: ParsedTable): 'header' | 'data' | 'unknown' {
  if (columns.some((cell) => usualColumnName.test(cell))) return 'header';
  // Tables that were joined repeat their header.
  const below = rows.slice(0, sampleRows).filter((row) => row.some((cell, at) => cell.trim() !== columns[at]));
  const signs = new Set(
    columns.map((first, at) =>
      signOfColumn(
        first,
        below.map((row) => row[at]?.trim() ?? ''),
      ),
    ),
  );
  if (signs.has('header')) return signs.has('data') ? 'unknown' : 'header';
  return signs.has('data') && (!countsUp(columns) || below.some(countsUp)) ? 'data' : 'unknown';
}

function signOfColumn(first: string, cells: readonly string[]): 'header' | 'data' | null {
  const filled = cells.filter((cell) => cell !== '');
  if (first === '' || filled.length === 0) return null;
  const shape = shapeOf(first);
  if (shape !== 'text') return filled.every((cell) => shapeOf(cell) === shape) ? 'data' : null;
  if (filled.includes(first)) return 'data';
  return filled.some((cell) => shapeOf(cell) === 'text') ? null : 'header';
}

/** Years, and the positions that pandas writes, are column names that look like data. */
function countsUp(cells: readonly string[]): boolean {
  const numbers = cells.filter((cell) => shapes.number.test(cell)).map(Number);
  const [first = NaN] = numbers;
  return numbers.length > 1 && (first === 0 || first > 1_900) && numbers.every((number, at) => number === first + at);
}
