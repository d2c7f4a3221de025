/** Finds tables whose rows would not be used as they are meant. */
import { readableName } from '../../../../../shared/domain/file-name-encoding.ts';
import { FailureError } from '../../../../../shared/domain/failure.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { toFsPath } from '../../../../os/fs-path.ts';
import { lineCount, readStart } from '../../../../os/repeated-header.ts';
import { placeholdersIn } from '../../../common/placeholders.ts';
import type { SelectedFile } from '../../../files/inputs/folder-walk.ts';
import { isTable } from '../../../files/pieces/text-format.ts';
import type { PlannedItem } from '../../../programs/planning.ts';
import { classifyFirstRow } from '../parse/first-row.ts';
import { findColumn, readTable, type ParsedTable } from '../parse/table-parser.ts';
import { parseSplit } from '../plan/split-files.ts';
import type { ResolvedJob } from '../plan/submission-plan.ts';
import type { Mistake } from './mistake.ts';

const sampleBytes = 64 * 1_024;

const formatFirstRow = ({ columns }: ParsedTable): string => columns.join(', ').slice(0, 100);

export function rowMistakes({ submission: { each }, template, table }: ResolvedJob): readonly Mistake[] {
  if (table === null || each.type !== 'rows') return [];
  const texts = [...template.argv, ...template.outputs, ...Object.values(template.env)];
  const used = placeholdersIn(texts).flatMap((name) => {
    const column = findColumn(table, name);
    return column === null ? [] : { column, isByNumber: name === String(column + 1) };
  });

  const mistakes: Mistake[] = [];
  // A command that names a column has confirmed the header.
  const isAssumed = table.hasHeader && each.header !== true && used.every(({ isByNumber }) => isByNumber);
  if (isAssumed && classifyFirstRow(table) !== 'header')
    mistakes.push({
      problem: msg('submit.firstRowIsHeader', { row: formatFirstRow(table) }),
      remedy: msg('submit.noHeaderOrNames'),
    });
  const lastUsed = Math.max(...used.map(({ column }) => column));
  const short = table.shortRows.find(({ cells }) => cells.length <= lastUsed);
  if (short !== undefined)
    mistakes.push({ problem: msg('submit.lacksUsedCell', { line: short.line }), remedy: msg('submit.completeRow') });
  return [...mistakes, ...table.notData.map((problem) => ({ problem, remedy: msg('submit.removeRow') }))];
}

/** Every piece of a split table starts with the first row, so a row of data would be processed once for each piece. */
export async function splitMistakes(
  { submission: { split = 'auto' } }: ResolvedJob,
  items: readonly PlannedItem[],
): Promise<readonly Mistake[]> {
  if (split === 'auto') return [];
  const { size, hasHeader } = parseSplit(split);
  if (hasHeader !== undefined) return [];
  for (const { file } of items) {
    if (file === null || file.stored !== undefined || !isTable(file.path)) continue;
    if (size.unit === 'bytes' && file.bytes <= size.amount) continue;
    const start = await readStart(toFsPath(file.absolute));
    if (size.unit === 'lines' && start.length === file.bytes && lineCount(start.toString('latin1')) <= size.amount)
      continue;
    const table = sampleOf(start, file);
    if (table === null || classifyFirstRow(table) !== 'data') continue;
    const problem = msg('split.firstRowIsData', { name: readableName(file.path), row: formatFirstRow(table) });
    return [{ problem, remedy: msg('split.sayNoHeader') }];
  }
  return [];
}

/** The first rows. Null if they cannot be read as a table, which a split does not require. */
function sampleOf(start: Buffer, { bytes }: SelectedFile): ParsedTable | null {
  const end = bytes <= sampleBytes ? bytes : start.lastIndexOf('\n', sampleBytes) + 1;
  try {
    const table = readTable(start.toString('utf8', 0, end));
    return table.hasHeader ? table : null;
  } catch (error) {
    if (error instanceof FailureError) return null;
    throw error;
  }
}
