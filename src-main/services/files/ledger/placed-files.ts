/**
 * The part of the ledger that records which files in the user's folders are results, and of which tasks. Each results folder has
 * a table, which maps a file's path to its *history*: the results that were delivered there, newest first.
 *
 * - A *run* is the ledger's record of one job: its command, its results folder and when it was submitted.
 * - A *result* is one file that a task returned. Its `entry.path` is relative to the results folder, and `targetOf` gives the
 *   absolute path. Lookups take absolute paths.
 * - A *conflict name*, such as `a (from job 81).txt`, is given to a result whose own name is taken, or that a later result sets aside.
 */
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
import {
  formatProducer,
  isUnmodifiedResult,
  newestRunFirst,
  targetOf,
  type PlacedResult,
  type TaskResult,
} from './runs.ts';
import { keys, newRunEntries, readFiles, readRuns } from './table-entries.ts';

/** Several commands may take turns at writing one path. The latest results of this many are remembered. */
const resultsPerPathMax = 8;
const batchSize = 512;

/**
 * The counters of the conflict names that are looked for: 2 gives `a (from job 81, 2).txt`, and 1 gives `a (from job 81).txt`.
 * Writers take the first free name, so the higher counter is the later file, and comes first. Writers count on without
 * limit, but a result with a counter above 2 is not found.
 */
const conflictCounters = [2, 1];

/** The conflict names under which a result is looked for, relative to its results folder. */
export const conflictNamesOf = ({ run, task, entry }: TaskResult): readonly string[] =>
  conflictCounters.map((counter) => conflictName(entry.path, formatProducer(run, task), counter));

/**
 * How results reached their folder. `plain`: just now, under their own names. `conflict`: just now, with a file in the way. `earlier`: at
 * some earlier time, so they may be recorded already.
 */
type Arrival = 'plain' | 'conflict' | 'earlier';

type FileWithHash = SizeAndTime & { readonly hash: ContentHash | undefined };

/** A result, and a name under which it exists in its results folder. */
interface LocatedResult {
  readonly result: PlacedResult;
  readonly relativePath: string;
}

interface WaitingWrite {
  readonly results: PlacedResult[];
  readonly arrival: Arrival;
  readonly written: Promise<void>;
}

/** Methods throw on disk errors. */
export class PlacedFiles {
  /**
   * Resolves once the results that an earlier release delivered have been added. Lookups wait for it. It is writable because
   * the migration runs outside this class, and chains its work onto this promise.
   */
  migrated: Promise<unknown> = Promise.resolve();
  readonly #tables: LedgerTables;
  readonly #store: ContentStore;
  /** By results folder, the newest write that has not begun. */
  readonly #lastWaiting = new Map<string, WaitingWrite>();

  constructor(tables: LedgerTables, store: ContentStore) {
    this.#tables = tables;
    this.#store = store;
  }

  /** The results that were delivered to each of these absolute paths, newest first. */
  async resultsAt(paths: Iterable<string>): Promise<ReadonlyMap<string, readonly PlacedResult[]>> {
    await this.migrated;
    const found = new Map<string, readonly PlacedResult[]>();
    // A result is recorded in the table of its job's results folder, which may be any folder above it.
    for (const [folder, siblingGroups] of groupByAncestor(paths))
      await this.#tables.read({ kind: 'folder', of: folder }, async (table) => {
        for (const batch of inBatches(siblingGroups.flat(), batchSize)) {
          const recorded = await readResults(table, batch);
          for (const path of batch) {
            const results = [...(found.get(path) ?? []), ...(recorded.get(keys.file(path)) ?? [])];
            if (results.length > 0) found.set(path, results.sort(newestRunFirst));
          }
        }
      });
    return found;
  }

  /** The files that have the size and time with which they were delivered, so that nothing has written to them since. */
  async untouchedAmong<File extends SizeAndTime & { readonly absolute: string }>(
    files: readonly File[],
  ): Promise<ReadonlySet<File>> {
    if (files.length === 0) return new Set();
    const results = await this.resultsAt(files.map(({ absolute }) => absolute));
    const isUntouched = (file: File): boolean =>
      (results.get(file.absolute) ?? []).some(
        (result) => result.entry.modifiedMs !== null && isUnmodifiedResult(result, file),
      );
    return new Set(files.filter(isUntouched));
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
    // A packed result was sent in one blob with other files, and `entry.hash` is the hash of that blob, so size and time must do.
    // Mistaking a user's file for a result loses no data: at worst, a later result sets the file aside under a conflict name.
    return (entry.modifiedMs !== null && isUnmodifiedResult(result, file)) || isSameFile(path, entry, this.#store);
  }

  /** Records results, which must all be of one run. */
  async add(results: readonly PlacedResult[], arrival: Arrival): Promise<void> {
    const folder = results[0]?.run.folder ?? '';
    for (const batch of inBatches(results, batchSize)) {
      const stamped = arrival === 'plain' ? await this.#withChangeTimes(batch) : batch;
      await this.#write(folder, stamped, arrival);
    }
  }

  /**
   * A table takes one write at a time, and a job of short tasks would deliver faster than that. So results that arrive without a
   * conflict join a write of their run that still waits for its turn (group commit).
   */
  #write(folder: string, batch: readonly PlacedResult[], arrival: Arrival): Promise<void> {
    const last = this.#lastWaiting.get(folder);
    const mayJoin =
      arrival === 'plain' &&
      last?.arrival === 'plain' &&
      last.results[0]?.run.id === batch[0]?.run.id &&
      last.results.length + batch.length <= batchSize;
    if (mayJoin) {
      last.results.push(...batch);
      return last.written;
    }

    const results = [...batch];
    const close = (): void => {
      if (this.#lastWaiting.get(folder)?.results === results) this.#lastWaiting.delete(folder);
    };
    const written = this.#tables
      .write({ kind: 'folder', of: folder }, (table) => {
        close();
        return this.#entriesFor(table, folder, results, arrival);
      })
      .finally(close);
    this.#lastWaiting.set(folder, { results, arrival, written });
    return written;
  }

  /** Adds `changedMs` to the results that have just replaced their inputs. Each `newOnly` run has to tell those from the user's edits. */
  async #withChangeTimes(results: readonly PlacedResult[]): Promise<readonly PlacedResult[]> {
    const inPlace = results.filter(({ wasInput }) => wasInput);
    if (inPlace.length === 0) return results;
    const stats = await this.#store.statReader.stat(inPlace.map(targetOf)).catch(() => []);
    const times = new Map(inPlace.map((result, index) => [result, stats[index]?.changedMs]));
    return results.map((result) => ({ ...result, changedMs: times.get(result) }));
  }

  /** The table entries that record a batch of results. */
  async #entriesFor(
    table: KeyedLog,
    folder: string,
    batch: readonly PlacedResult[],
    arrival: Arrival,
  ): Promise<ReadonlyMap<string, unknown>> {
    const resultsByKey = await readResults(table, batch.map(targetOf));
    const historyAtPathOf = (result: PlacedResult): readonly PlacedResult[] =>
      resultsByKey.get(keys.file(targetOf(result))) ?? [];
    const isInTable = (result: PlacedResult): boolean =>
      historyAtPathOf(result).some((other) => isSameResult(result, other));
    const added = arrival === 'earlier' ? batch.filter((result) => !isInTable(result)) : batch;

    // A stored result refers to its run by id, so a run that the table does not have yet gets an entry too.
    const entries = newRunEntries(table, added);
    const setHistory = (relativePath: string, results: readonly PlacedResult[]): void => {
      const key = keys.file(join(folder, relativePath));
      resultsByKey.set(key, results);
      entries.set(key, { path: relativePath, results: results.map(toStoredResult) });
    };

    // After a conflict, the new result or an earlier one may be under a conflict name.
    const possiblyRenamed = arrival === 'plain' ? [] : added.flatMap((result) => [result, ...historyAtPathOf(result)]);
    const underOwnName = new Set<PlacedResult>();
    for (const { result, relativePath } of await this.#locate(possiblyRenamed)) {
      if (relativePath === result.entry.path) underOwnName.add(result);
      else setHistory(relativePath, [result]);
    }

    for (const result of added) {
      const history = [result, ...historyAtPathOf(result)];
      if (arrival === 'earlier') history.sort(newestRunFirst);
      const latest = latestOfEachCommand(history);
      // The result that is at the path now is remembered, however old it is.
      const occupant = history.find((candidate) => underOwnName.has(candidate));
      const remembered = history.filter((candidate) => candidate === occupant || latest.includes(candidate));
      setHistory(result.entry.path, remembered);
    }
    return entries;
  }

  /** Finds the names under which these results exist unmodified in their folder: their own, or conflict names. */
  async #locate(results: readonly PlacedResult[]): Promise<LocatedResult[]> {
    if (results.length === 0) return [];
    const names = results.flatMap((result) =>
      [result.entry.path, ...conflictNamesOf(result)].map((relativePath) => ({ result, relativePath })),
    );
    const stats = await this.#store.statReader
      .stat(names.map(({ result, relativePath }) => join(result.run.folder, relativePath)))
      .catch(() => []);
    return names.filter(
      ({ result }, index) => stats[index]?.type === 'file' && isUnmodifiedResult(result, stats[index]),
    );
  }
}

/**
 * For every folder above any of these absolute paths, the paths below it. Paths with the same parent stay in one array that
 * all their ancestors share, so that a path is not copied once for each ancestor.
 */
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

const isSameResult = (one: TaskResult, other: TaskResult): boolean =>
  one.run.id === other.run.id && one.task === other.task && one.entry.modifiedMs === other.entry.modifiedMs;

/**
 * The newest result of each command. A result that updated one of its task's inputs in place (`wasInput`) is counted apart from
 * one that created the file, so that the ledger still knows which task created it.
 */
const latestOfEachCommand = (newestFirst: readonly PlacedResult[]): readonly PlacedResult[] =>
  [...Map.groupBy(newestFirst, ({ run, wasInput }) => `${run.command} ${wasInput}`).values()]
    .flatMap((results) => results.slice(0, 1))
    .slice(0, resultsPerPathMax);

/** The stored `file` field uses the codec for lists of files, so it is a list of one. `readResultsByKey` unwraps it. */
const toStoredResult = ({ run, entry, ...rest }: PlacedResult) => ({ ...rest, run: run.id, file: [entry] });

/** The results at these absolute paths, by table key. */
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
