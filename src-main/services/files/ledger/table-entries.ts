/** The keys in a table of the ledger, and which of its entries still matter. */
import { join, parse } from 'node:path';
import {
  ledgerFileSchema,
  ledgerFolderSchema,
  ledgerRunSchema,
  ledgerTaskSchema,
  type LedgerFolder,
  type Run,
} from '../../../formats/ledger.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { FileStatReader } from '../../../ports/file-stats.ts';
import type { KeyedLog } from '../../../store/keyed-log.ts';
import { retainedResultMsMax } from '../../common/retention-periods.ts';
import { isMountPoint } from '../paths/mount-points.ts';
import { realPath } from '../paths/real-path.ts';
import { pathKey, shortHash } from './runs.ts';

export const keys = {
  folder: 'd',
  run: (id: string): string => `r${id}`,
  inputs: (hash: string): string => `i${hash}`,
  file: (path: string): string => `f${shortHash(pathKey(path))}`,
  tasksOf: (command: string): string => `t${command.slice(0, 4)}`,
  task: (command: string, element: string | number, folder = ''): string =>
    keys.tasksOf(command) + shortHash(`${command}\0${folder}\0${element}`),
};

export const readFiles = (table: KeyedLog, wanted: readonly string[]) => table.get(wanted, ledgerFileSchema);

export const readTasks = (table: KeyedLog, wanted: readonly string[]) => table.get(wanted, ledgerTaskSchema);

/** The runs that entries refer to, by id. */
export async function readRuns(
  table: KeyedLog,
  entries: Iterable<{ readonly run: string }>,
): Promise<ReadonlyMap<string, Run>> {
  const runs = await table.get(
    Array.from(entries, ({ run }) => keys.run(run)),
    ledgerRunSchema,
  );
  return new Map([...runs.values()].map((run) => [run.id, run]));
}

/** The entries for those of the runs that the table lacks. */
export const newRunEntries = (table: KeyedLog, entries: readonly { readonly run: Run }[]): Map<string, unknown> =>
  new Map(entries.flatMap(({ run }) => (table.has(keys.run(run.id)) ? [] : [[keys.run(run.id), run]])));

export async function stateOfFolder({ folder, mount }: LedgerFolder): Promise<'there' | 'deleted' | 'unreachable'> {
  try {
    if (mount === undefined ? (await realPath(parse(folder).root)) === null : !(await isMountPoint(mount)))
      return 'unreachable';
    return (await realPath(folder)) === null ? 'deleted' : 'there';
  } catch {
    return 'unreachable';
  }
}

/** A file's entry is live while the file exists, a task's while its results are its command's, and the rest while these refer to it. */
export async function liveKeys(
  table: KeyedLog,
  files: FileStatReader,
  clock: Clock,
  signal: AbortSignal,
): Promise<ReadonlySet<string>> {
  const about = (await table.get([keys.folder], ledgerFolderSchema)).get(keys.folder);
  const folder = about !== undefined && (await stateOfFolder(about)) === 'there' ? about.folder : null;
  const live = new Set([keys.folder]);
  const made = new Set<string>();
  for (const batch of table.keys('f')) {
    signal.throwIfAborted();
    const entries = [...(await readFiles(table, batch))];
    const runs = await readRuns(
      table,
      entries.flatMap(([, { results }]) => results),
    );
    const stats =
      folder === null ? [] : await files.stat(entries.map(([, { path }]) => join(folder, path))).catch(() => []);
    for (const [key, { results }] of entries.filter((_, at) => stats[at] !== null))
      for (const { run } of results) {
        live.add(key).add(keys.run(run));
        made.add(`${key} ${runs.get(run)?.command}`);
      }
  }
  for (const batch of table.keys('t')) {
    signal.throwIfAborted();
    const tasks = await readTasks(table, batch);
    const runs = await readRuns(table, tasks.values());
    for (const [key, { results, shared = '', run: id }] of tasks) {
      const run = runs.get(id);
      if (run === undefined) continue;
      const isLive =
        typeof results === 'string'
          ? results === 'discarded' || clock.wall() - run.submittedAt < retainedResultMsMax
          : results.length === 0 ||
            results.some(({ path }) => made.has(`${keys.file(join(run.folder, path))} ${run.command}`));
      if (isLive) live.add(key).add(keys.run(id)).add(keys.inputs(shared));
    }
  }
  return live;
}
