/** The keys of the entries in a ledger table, helpers that read them, and the rule for which entries survive compaction. */
import { join, parse } from 'node:path';
import {
  ledgerFileSchema,
  ledgerFolderSchema,
  ledgerRunSchema,
  ledgerTaskSchema,
  type LedgerFolder,
  type LedgerTask,
  type Run,
} from '../../../formats/ledger.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { FileStatReader } from '../../../ports/file-stats.ts';
import type { KeyedLog } from '../../../store/keyed-log.ts';
import { retainedResultMsMax } from '../../common/retention-periods.ts';
import { isMountPoint } from '../paths/mount-points.ts';
import { realPath } from '../paths/real-path.ts';
import { pathKey, shortHash } from './runs.ts';

/** The first letter of a key gives the kind of entry. Keys are stored, so they must not change. */
export const keys = {
  folder: 'd',
  run: (id: string): string => `r${id}`,
  inputs: (hash: string): string => `i${hash}`,
  observations: (hash: string): string => `o${hash}`,
  filePrefix: 'f',
  file: (path: string): string => keys.filePrefix + shortHash(pathKey(path)),
  taskPrefix: 't',
  tasksOf: (command: string): string => keys.taskPrefix + command.slice(0, 4),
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

/** New table entries for the runs that these items refer to and that the table does not have yet. */
export function newRunEntries(table: KeyedLog, items: readonly { readonly run: Run }[]): Map<string, unknown> {
  const entries = new Map<string, unknown>();
  for (const { run } of items) if (!table.has(keys.run(run.id))) entries.set(keys.run(run.id), run);
  return entries;
}

/** A folder counts as deleted only if its disk is present. */
export async function stateOfFolder({ folder, mount }: LedgerFolder): Promise<'there' | 'deleted' | 'unreachable'> {
  try {
    const isDiskPresent =
      mount === undefined ? (await realPath(parse(folder).root)) !== null : await isMountPoint(mount);
    if (!isDiskPresent) return 'unreachable';
    return (await realPath(folder)) === null ? 'deleted' : 'there';
  } catch {
    return 'unreachable';
  }
}

/**
 * The keys that compaction keeps. A file's entry is kept while the file may exist. A task's entry is kept while one of its results is
 * still recorded for its command. Runs, input lists and observations are kept while such an entry refers to them.
 */
export async function liveKeys(
  table: KeyedLog,
  files: FileStatReader,
  clock: Clock,
  signal: AbortSignal,
): Promise<ReadonlySet<string>> {
  const description = (await table.get([keys.folder], ledgerFolderSchema)).get(keys.folder);
  const folder =
    description !== undefined && (await stateOfFolder(description)) === 'there' ? description.folder : null;
  const live = new Set([keys.folder]);
  /** Pairs of a live file's key and a command that has produced the file. */
  const produced = new Set<string>();
  for (const batch of table.keys(keys.filePrefix)) {
    signal.throwIfAborted();
    const entries = [...(await readFiles(table, batch))];
    const runs = await readRuns(
      table,
      entries.flatMap(([, { results }]) => results),
    );
    const stats =
      folder === null ? [] : await files.stat(entries.map(([, { path }]) => join(folder, path))).catch(() => []);
    for (const [key, { results }] of entries.filter((_, index) => stats[index] !== null))
      for (const { run } of results) {
        live.add(key).add(keys.run(run));
        produced.add(`${key} ${runs.get(run)?.command}`);
      }
  }

  const isTaskLive = (results: LedgerTask['results'], run: Run): boolean => {
    if (results === 'discarded') return true;
    if (typeof results === 'string') return clock.wall() - run.submittedAt < retainedResultMsMax;
    if (results.length === 0) return true;
    return results.some(({ path }) => produced.has(`${keys.file(join(run.folder, path))} ${run.command}`));
  };
  for (const batch of table.keys(keys.taskPrefix)) {
    signal.throwIfAborted();
    const tasks = await readTasks(table, batch);
    const runs = await readRuns(table, tasks.values());
    for (const [key, { results, shared = '', observed = [], run: id }] of tasks) {
      const run = runs.get(id);
      if (run === undefined || !isTaskLive(results, run)) continue;
      live.add(key).add(keys.run(id)).add(keys.inputs(shared));
      if (observed !== 'unknown') for (const hash of observed) live.add(keys.observations(hash));
    }
  }
  return live;
}
