import { dirname, join } from 'node:path';
import { inBatches } from '../../../../shared/domain/collections.ts';
import type { SizeAndTime } from '../../../../shared/domain/file-stamp.ts';
import type { ContentHash } from '../../../../shared/domain/ids.ts';
import { pieceBytes } from '../../../core/machine/limits.ts';
import { filesOf } from '../../../formats/staged-entries.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import type { KeyedLog } from '../../../store/keyed-log.ts';
import { isSameFile } from '../manifests/compare-files.ts';
import { conflictName } from '../paths/name-suffix.ts';
import type { LedgerTables } from './ledger-tables.ts';
import { formatProducer, isUnmodifiedResult, targetOf, type PlacedResult, type TaskResult } from './runs.ts';
import { keys, newRunEntries, readFiles, readRuns } from './table-entries.ts';

/** Several commands may take turns at writing one path. The latest results of this many are remembered. */
const resultsPerPathMax = 8;
const batchSize = 512;

/** The conflict names that a result may have: it gets one if its own name was taken, or when a later result sets it aside. */
export const conflictNamesOf = ({ run, task, entry }: TaskResult): readonly string[] =>
  [2, 1].map((count) => conflictName(entry.path, formatProducer(run, task), count));

/**
 * How results reached their folder. `plain`: just now, under their own names. `conflict`: just now, with a file in the way. `earlier`: at
 * some earlier time, so they may be recorded already.
 */
type Arrival = 'plain' | 'conflict' | 'earlier';

type FileWithHash = SizeAndTime & { readonly hash: ContentHash | undefined };

/** The part of the ledger that records which files in the user's folders are results, and of which tasks. Methods throw on disk errors. */
export class PlacedFiles {
  /** Resolves once the results that an earlier release delivered have been added. Lookups wait for it. */
  migrated: Promise<unknown> = Promise.resolve();
  readonly #tables: LedgerTables;
  readonly #store: ContentStore;

  constructor(tables: LedgerTables, store: ContentStore) {
    this.#tables = tables;
    this.#store = store;
  }

  /** The results that were delivered to each of these absolute paths, newest first. */
  async resultsAt(paths: Iterable<string>): Promise<ReadonlyMap<string, readonly PlacedResult[]>> {
    await this.migrated;
    const found = new Map<string, readonly PlacedResult[]>();
    // A result is recorded in the table of its job's results folder, which may be any folder above it.
    for (const [folder, groups] of groupByAncestor(paths))
      await this.#tables.read({ kind: 'folder', of: folder }, async (table) => {
        for (const batch of inBatches(groups.flat(), batchSize)) {
          const recorded = await readResults(table, batch);
          for (const path of batch) {
            const results = [...(found.get(path) ?? []), ...(recorded.get(keys.file(path)) ?? [])];
            if (results.length > 0) found.set(path, results.sort(newestRunFirst));
          }
        }
      });
    return found;
  }

  /** The newest result of each path, among the results of the jobs that delivered to exactly this folder. */
  async inFolder(folder: string): Promise<readonly PlacedResult[]> {
    await this.migrated;
    const newest: PlacedResult[] = [];
    await this.#tables.read({ kind: 'folder', of: folder }, async (table) => {
      for (const batch of table.keys(keys.filePrefix))
        for (const [result] of (await readResultsByKey(table, batch)).values())
          if (result !== undefined) newest.push(result);
    });
    return newest;
  }

  /** For each file, the newest result that has the same content. The caller supplies the hashes of small files. */
  async producersOf(files: ReadonlyMap<string, FileWithHash>): Promise<ReadonlyMap<string, PlacedResult>> {
    const producers = new Map<string, PlacedResult>();
    if (files.size === 0) return producers;
    for (const [path, results] of await this.resultsAt(files.keys())) {
      const file = files.get(path);
      if (file === undefined) continue;
      for (const result of results) {
        if (!(await this.#hasContentOf(result, path, file))) continue;
        producers.set(path, result);
        break;
      }
    }
    return producers;
  }

  async #hasContentOf(result: PlacedResult, path: string, file: FileWithHash): Promise<boolean> {
    const { entry, isPacked } = result;
    if (entry.bytes !== file.bytes) return false;
    if (entry.hash === file.hash) return true;
    // Release 0.1 gave large files another kind of hash.
    if (isPacked !== true) return entry.bytes > pieceBytes && isSameFile(path, entry, this.#store);
    // A packed result has no hash of its own, so size and time must do. A mistake is harmless: a later result would only rename the file.
    return (entry.modifiedMs !== null && isUnmodifiedResult(result, file)) || isSameFile(path, entry, this.#store);
  }

  /** Records results, which must all be of one run. */
  async add(results: readonly PlacedResult[], arrival: Arrival): Promise<void> {
    const folder = results[0]?.run.folder ?? '';
    for (const batch of inBatches(results, batchSize))
      await this.#tables.write({ kind: 'folder', of: folder }, (table) =>
        this.#entriesFor(table, folder, batch, arrival),
      );
  }

  /** The table entries that record a batch of results. */
  async #entriesFor(
    table: KeyedLog,
    folder: string,
    batch: readonly PlacedResult[],
    arrival: Arrival,
  ): Promise<ReadonlyMap<string, unknown>> {
    const recorded = await readResults(table, batch.map(targetOf));
    const recordedAtPathOf = (result: PlacedResult): readonly PlacedResult[] =>
      recorded.get(keys.file(targetOf(result))) ?? [];
    const isRecorded = (result: PlacedResult): boolean =>
      recordedAtPathOf(result).some((other) => isSameResult(result, other));
    const added = arrival === 'earlier' ? batch.filter((result) => !isRecorded(result)) : batch;

    const entries = newRunEntries(table, added);
    const record = (path: string, results: readonly PlacedResult[]): void => {
      const key = keys.file(join(folder, path));
      recorded.set(key, results);
      entries.set(key, {
        path,
        results: results.map(({ run, entry, ...rest }) => ({ ...rest, run: run.id, file: [entry] })),
      });
    };

    // After a conflict, the new result or an earlier one may be under a conflict name.
    const possiblyRenamed = arrival === 'plain' ? [] : added.flatMap((result) => [result, ...recordedAtPathOf(result)]);
    const underOwnName = new Set<PlacedResult>();
    for (const { result, path } of await this.#locate(possiblyRenamed)) {
      if (path === result.entry.path) underOwnName.add(result);
      else record(path, [result]);
    }

    for (const result of added) {
      const history = [result, ...recordedAtPathOf(result)];
      if (arrival === 'earlier') history.sort(newestRunFirst);
      const latest = latestOfEachCommand(history);
      const occupant = history.find((candidate) => underOwnName.has(candidate));
      const remembered = history.filter((candidate) => candidate === occupant || latest.includes(candidate));
      record(result.entry.path, remembered);
    }
    return entries;
  }

  /** Finds the names under which these results exist unmodified in their folder: their own, or conflict names. */
  async #locate(results: readonly PlacedResult[]): Promise<{ readonly result: PlacedResult; readonly path: string }[]> {
    if (results.length === 0) return [];
    const names = results.flatMap((result) =>
      [result.entry.path, ...conflictNamesOf(result)].map((path) => ({ result, path })),
    );
    const stats = await this.#store.statReader
      .stat(names.map(({ result, path }) => join(result.run.folder, path)))
      .catch(() => []);
    return names.filter(
      ({ result }, index) => stats[index]?.type === 'file' && isUnmodifiedResult(result, stats[index]),
    );
  }
}

/** For every folder above any of these paths, the paths below it, in one group for each parent folder. */
function groupByAncestor(paths: Iterable<string>): ReadonlyMap<string, readonly string[][]> {
  const byAncestor = new Map<string, string[][]>();
  for (const [parent, siblings] of Map.groupBy(new Set(paths), (path) => dirname(path))) {
    for (let folder = parent; ; folder = dirname(folder)) {
      const groups = byAncestor.get(folder) ?? [];
      groups.push(siblings);
      byAncestor.set(folder, groups);
      if (folder === dirname(folder)) break;
    }
  }
  return byAncestor;
}

const newestRunFirst = (one: TaskResult, other: TaskResult): number => other.run.submittedAt - one.run.submittedAt;

const isSameResult = (one: TaskResult, other: TaskResult): boolean =>
  one.run.id === other.run.id && one.task === other.task && one.entry.modifiedMs === other.entry.modifiedMs;

/** Results that created a file are kept apart from those that updated it in place, so that the ledger still knows who created it. */
const latestOfEachCommand = (newestFirst: readonly PlacedResult[]): readonly PlacedResult[] =>
  [...Map.groupBy(newestFirst, ({ run, wasInput }) => `${run.command} ${wasInput}`).values()]
    .flatMap((results) => results.slice(0, 1))
    .slice(0, resultsPerPathMax);

/** The results at these paths, by key. */
const readResults = (table: KeyedLog, paths: readonly string[]) => readResultsByKey(table, paths.map(keys.file));

async function readResultsByKey(
  table: KeyedLog,
  wanted: readonly string[],
): Promise<Map<string, readonly PlacedResult[]>> {
  const files = await readFiles(table, wanted);
  const runs = await readRuns(
    table,
    [...files.values()].flatMap(({ results }) => results),
  );
  return new Map(
    [...files].map(([key, { results }]) => [
      key,
      results.flatMap(({ file, ...rest }) => {
        const run = runs.get(rest.run);
        return run === undefined ? [] : filesOf(file).map((entry) => ({ ...rest, run, entry }));
      }),
    ]),
  );
}
