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

/** The names that a result may have been given because its own was taken, or when a later result took it. */
export const otherNamesOf = ({ run, task, entry }: TaskResult): readonly string[] =>
  [2, 1].map((count) => conflictName(entry.path, formatProducer(run, task), count));

/**
 * How results reached their folder: just now under their own names, just now with a file in the way, or at some earlier time, in
 * which case they may be on record already.
 */
type Arrival = 'plain' | 'conflict' | 'earlier';

type FileWithHash = SizeAndTime & { readonly hash: ContentHash | undefined };

/** The part of the ledger that knows which files in the user's folders are results. Methods throw on disk errors. */
export class PlacedFiles {
  /** Lookups wait for this, while the results that an earlier release delivered are being added. */
  migrated: Promise<unknown> = Promise.resolve();
  readonly #tables: LedgerTables;
  readonly #store: ContentStore;

  constructor(tables: LedgerTables, store: ContentStore) {
    this.#tables = tables;
    this.#store = store;
  }

  /** The results that were delivered to each of these absolute paths, newest first. */
  async at(paths: Iterable<string>): Promise<ReadonlyMap<string, readonly PlacedResult[]>> {
    await this.migrated;
    const inFolder = new Map<string, string[][]>();
    for (const [parent, files] of Map.groupBy(new Set(paths), (path) => dirname(path)))
      for (let folder = parent, below = ''; folder !== below; below = folder, folder = dirname(folder))
        if (inFolder.get(folder)?.push(files) === undefined) inFolder.set(folder, [files]);
    const found = new Map<string, readonly PlacedResult[]>();
    for (const [folder, files] of inFolder)
      await this.#tables.read({ kind: 'folder', of: folder }, async (table) => {
        for (const batch of inBatches(files.flat(), batchSize)) {
          const known = await readResults(table, batch);
          for (const path of batch) {
            const results = [...(found.get(path) ?? []), ...(known.get(keys.file(path)) ?? [])];
            if (results.length > 0)
              found.set(
                path,
                results.sort((one, other) => other.run.submittedAt - one.run.submittedAt),
              );
          }
        }
      });
    return found;
  }

  /** The newest result of each path among those of the runs in this folder. */
  async inFolder(folder: string): Promise<readonly PlacedResult[]> {
    await this.migrated;
    const newest: PlacedResult[] = [];
    await this.#tables.read({ kind: 'folder', of: folder }, async (table) => {
      for (const batch of table.keys('f'))
        for (const [result] of (await readResultsByKey(table, batch)).values())
          if (result !== undefined) newest.push(result);
    });
    return newest;
  }

  /** For each file, the newest result that has its content. A small file comes with its hash. */
  async producersOf(files: ReadonlyMap<string, FileWithHash>): Promise<ReadonlyMap<string, PlacedResult>> {
    const producers = new Map<string, PlacedResult>();
    if (files.size === 0) return producers;
    for (const [path, results] of await this.at(files.keys())) {
      const file = files.get(path);
      for (const result of results)
        if (file !== undefined && !producers.has(path) && (await this.#hasContentOf(result, path, file)))
          producers.set(path, result);
    }
    return producers;
  }

  async #hasContentOf(result: PlacedResult, path: string, file: FileWithHash): Promise<boolean> {
    const { entry, isPacked } = result;
    if (entry.bytes !== file.bytes) return false;
    if (entry.hash === file.hash) return true;
    // Release 0.1 gave large files another kind of hash.
    if (isPacked !== true) return entry.bytes > pieceBytes && isSameFile(path, entry, this.#store);
    // Size and time must suffice for a result without a hash. One that takes over its name only renames it.
    return (entry.modifiedMs !== null && isUnmodifiedResult(result, file)) || isSameFile(path, entry, this.#store);
  }

  /** Takes results of one run. */
  async add(results: readonly PlacedResult[], arrival: Arrival): Promise<void> {
    const folder = results[0]?.run.folder ?? '';
    for (const batch of inBatches(results, batchSize))
      await this.#tables.write({ kind: 'folder', of: folder }, async (table) => {
        const known = await readResults(table, batch.map(targetOf));
        const before = (result: PlacedResult): readonly PlacedResult[] => known.get(keys.file(targetOf(result))) ?? [];
        const added = batch.filter(
          (result) => arrival !== 'earlier' || !before(result).some((other) => isSameResult(result, other)),
        );
        const entries = newRunEntries(table, added);
        const set = (path: string, all: readonly PlacedResult[]): void => {
          const key = keys.file(join(folder, path));
          known.set(key, all);
          entries.set(key, {
            path,
            results: all.map(({ run, entry, ...rest }) => ({ ...rest, run: run.id, file: [entry] })),
          });
        };
        const located = await this.#locate(
          arrival === 'plain' ? [] : added.flatMap((result) => [result, ...before(result)]),
        );
        for (const { result, path } of located) if (path !== result.entry.path) set(path, [result]);
        const inPlace = new Set(located.flatMap(({ result, path }) => (path === result.entry.path ? result : [])));
        for (const result of added) {
          const all = [result, ...before(result)];
          if (arrival === 'earlier') all.sort((one, other) => other.run.submittedAt - one.run.submittedAt);
          const latest = latestOfEachCommand(all);
          const occupant = all.find((each) => inPlace.has(each));
          set(
            result.entry.path,
            all.filter((each) => each === occupant || latest.includes(each)),
          );
        }
        return entries;
      });
  }

  /** The names under which the results are in their folder, unmodified. */
  async #locate(results: readonly PlacedResult[]): Promise<{ readonly result: PlacedResult; readonly path: string }[]> {
    if (results.length === 0) return [];
    const names = results.flatMap((result) =>
      [result.entry.path, ...otherNamesOf(result)].map((path) => ({ result, path })),
    );
    const stats = await this.#store.statReader
      .stat(names.map(({ result, path }) => join(result.run.folder, path)))
      .catch(() => []);
    return names.filter(({ result }, at) => stats[at]?.type === 'file' && isUnmodifiedResult(result, stats[at]));
  }
}

const isSameResult = (one: TaskResult, other: TaskResult): boolean =>
  one.run.id === other.run.id && one.task === other.task && one.entry.modifiedMs === other.entry.modifiedMs;

/** That a command once created a file stays known when it later updates the file in place. */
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
