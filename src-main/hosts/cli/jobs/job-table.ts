import { stringify } from 'csv-stringify/sync';
import type { CliContext } from '../cli-context.ts';
import { listTasks } from './job-tasks.ts';

/** A job as CSV: one row per task, with its parameters and the outcome of its last attempt. */
export async function* jobTable(context: CliContext, selector: string): AsyncGenerator<string> {
  let names: string[] | undefined;
  for await (const { task } of listTasks(context, selector)) {
    if (names === undefined) {
      names = Object.keys(task.parameters ?? {});
      yield row(['task', 'element', ...names, 'state', 'exit code', 'seconds', 'machine', 'attempts']);
    }
    const { assignedAt = null, startedAt, endedAt = null, exitCode = null, node } = task.attempts.at(-1) ?? {};
    // Workers do not report the start of very short tasks.
    const since = startedAt ?? (exitCode === null ? null : assignedAt);
    const seconds = since === null || endedAt === null ? null : Math.round(endedAt - since) / 1_000;
    yield row([
      task.index,
      task.label,
      ...names.map((name) => task.parameters?.[name]),
      task.state,
      exitCode,
      seconds,
      node?.name,
      task.attempts.length,
    ]);
  }
}

/** Text that a spreadsheet would take for a formula is escaped. Negative numbers are not. */
const row = (cells: readonly unknown[]): string =>
  stringify([cells], { cast: { string: (value) => ({ value, escape_formulas: Number.isNaN(Number(value)) }) } });
