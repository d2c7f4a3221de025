import { hash, randomInt } from 'node:crypto';
import { stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { ledgerFolderSchema, type LedgerFolder } from '../../../formats/ledger.ts';
import { lineLogs } from '../../../formats/records.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import type { Logger } from '../../../ports/logger.ts';
import { KeyedLog } from '../../../store/keyed-log.ts';
import { LineLog } from '../../../store/line-log.ts';
import { listKeys, pathIn } from '../../../store/record.ts';
import { KeyedMutex } from '../../common/concurrency.ts';
import { mountPointOf } from '../paths/mount-points.ts';
import { pathKey } from './runs.ts';
import { keys, liveKeys, stateOfFolder } from './table-entries.ts';

/**
 * Identifies a table of the ledger. `of` is a path or a command's hash, depending on the kind:
 *
 * - `folder`: the results in one folder, and the tasks that made them.
 * - `command`: a command's tasks without results, which count in any folder. For commands that have been run with `--new-only`.
 * - `recent`: the same for other commands. Old tables of this kind are deleted.
 * - `disk`: only marks a mount point.
 */
export interface TableId {
  readonly kind: 'folder' | 'command' | 'recent' | 'disk';
  readonly of: string;
}

export interface LedgerOptions {
  readonly clock: Clock;
  readonly home: string;
  readonly store: ContentStore;
  readonly logger: Logger;
  readonly limits?: typeof defaultLimits;
}

const defaultLimits = {
  /** Up to this number of folders, the tables of missing ones are kept too: they may only have been moved for a while. */
  folders: 200,
  recentTables: 1_024,
};
/** Against the limit `recentTables`, a table counts as one unit for each of this many bytes. */
const recentUnitBytes = 256 * 1_024;
/** Each new folder triggers a check of this many random ones, which keeps deleted folders at about a quarter of all tables. */
const foldersChecked = 4;
const openTablesMax = 32;
/** The index of a table with more entries than this is unloaded when it has not been used for `largeIdleMs`. */
const largeEntries = 50_000;
const largeIdleMs = 60_000;

const namePattern = /^(folder|command|recent|disk)-[0-9a-f]{32}$/;

function nameOf({ kind, of }: TableId): string {
  const isOfPath = kind === 'folder' || kind === 'disk';
  return `${kind}-${hash('sha256', isOfPath ? pathKey(of) : of).slice(0, 32)}`;
}

/** Opens, compacts and deletes the ledger's tables, each of which is one file. Only writes trigger upkeep, so an idle node does none. */
export class LedgerTables {
  readonly #options: Required<LedgerOptions>;
  readonly #folder: string;
  readonly #mutex = new KeyedMutex();
  readonly #closing = new AbortController();
  /** The open tables by name, least recently used first. */
  readonly #open = new Map<string, { readonly table: KeyedLog; readonly idleTimer: NodeJS.Timeout | undefined }>();
  #names: Promise<Set<string>> | null = null;
  /** The units added to `recent` tables since they were last trimmed. */
  #recentUnits = Infinity;
  #isCheckingFolders = false;

  constructor(options: LedgerOptions) {
    this.#options = { limits: defaultLimits, ...options };
    this.#folder = join(options.home, dirname(lineLogs.ledger.file));
  }

  async has(id: TableId): Promise<boolean> {
    return (await this.#list()).has(nameOf(id));
  }

  drop(id: TableId): Promise<void> {
    return this.#mutex.run(nameOf(id), () => this.#remove(nameOf(id)));
  }

  /** The first entry of a folder's table, without loading the rest. */
  async describeFolder(folder: string): Promise<LedgerFolder | undefined> {
    const name = nameOf({ kind: 'folder', of: folder });
    if (!(await this.#list()).has(name)) return undefined;
    return ledgerFolderSchema.safeParse(await KeyedLog.first(this.#logOf(name))).data;
  }

  /** Returns undefined if there is no such table. */
  async read<Value>(id: TableId, work: (table: KeyedLog) => Promise<Value>): Promise<Value | undefined> {
    const name = nameOf(id);
    return (await this.#list()).has(name) ? this.#use(name, work) : undefined;
  }

  /** Appends the entries that `change` returns. */
  async write(id: TableId, change: (table: KeyedLog) => Promise<ReadonlyMap<string, unknown>>): Promise<void> {
    const { limits } = this.#options;
    const name = nameOf(id);
    const names = await this.#list();
    await this.#use(name, async (table) => {
      const bytesBefore = table.bytes;
      names.add(name);
      if (id.kind === 'folder' && !table.has(keys.folder)) {
        await table.put(new Map([[keys.folder, { folder: id.of, mount: await mountPointOf(id.of) }]]));
        // Not awaited, because a folder may be on a network share that does not answer.
        this.#dropDeletedFolders().catch(this.#warn);
      }
      await table.put(await change(table));
      if (id.kind === 'recent') {
        const unitsForNewTable = bytesBefore === 0 ? 1 : 0;
        this.#recentUnits += unitsForNewTable + (table.bytes - bytesBefore) / recentUnitBytes;
      }
    });
    if (id.kind === 'recent' && this.#recentUnits > limits.recentTables / 10)
      await this.#trimRecent(name).catch(this.#warn);
  }

  /** Makes a series of writes durable, and compacts the table if needed. Compacting on each write would slow down large jobs. */
  sync(id: TableId): Promise<void> {
    const name = nameOf(id);
    return this.#mutex.run(name, async () => {
      const table = this.#open.get(name)?.table;
      await table?.sync();
      if (table?.needsCompaction === true)
        await liveKeys(table, this.#options.store.statReader, this.#options.clock, this.#closing.signal)
          .then((live) => table.compact(live))
          .catch(this.#warn);
    });
  }

  async close(): Promise<void> {
    this.#closing.abort();
    await Promise.all([...this.#open.keys()].map((name) => this.#mutex.run(name, () => this.#unload(name))));
  }

  /** Runs `work` with exclusive access to a table, which is opened if necessary. */
  #use<Value>(name: string, work: (table: KeyedLog) => Promise<Value>): Promise<Value> {
    const unload = (other: string): void => void this.#mutex.run(other, () => this.#unload(other));
    return this.#mutex.run(name, async () => {
      const cached = this.#open.get(name);
      const table = cached?.table ?? (await KeyedLog.open(this.#logOf(name)));
      this.#closing.signal.throwIfAborted();
      clearTimeout(cached?.idleTimer);
      const idleTimer = table.size > largeEntries ? setTimeout(unload, largeIdleMs, name).unref() : undefined;
      this.#open.delete(name);
      this.#open.set(name, { table, idleTimer });
      if (cached === undefined) {
        const leastRecentlyUsed = [...this.#open.keys()].slice(0, -openTablesMax);
        leastRecentlyUsed.forEach(unload);
      }

      return work(table).catch(async (error: unknown) => {
        // The file may have been deleted or changed since it was indexed, so the next use opens it anew.
        await this.#unload(name);
        throw error;
      });
    });
  }

  async #unload(name: string): Promise<void> {
    const { table, idleTimer } = this.#open.get(name) ?? {};
    clearTimeout(idleTimer);
    this.#open.delete(name);
    await table?.close();
  }

  async #dropDeletedFolders(): Promise<void> {
    const names = await this.#namesOf('folder');
    if (this.#isCheckingFolders || names.length <= this.#options.limits.folders) return;
    this.#isCheckingFolders = true;
    try {
      const first = randomInt(names.length);
      const sample = [...names.slice(first), ...names].slice(0, foldersChecked);
      for (const name of sample)
        await this.#mutex.run(name, async () => {
          const { data } = ledgerFolderSchema.safeParse(await KeyedLog.first(this.#logOf(name)));
          if (data !== undefined && (await stateOfFolder(data)) === 'deleted') await this.#remove(name);
        });
    } finally {
      this.#isCheckingFolders = false;
    }
  }

  /** Deletes the oldest `recent` tables beyond the limit, except `current`. */
  async #trimRecent(current: string): Promise<void> {
    this.#recentUnits = 0;
    const others = (await this.#namesOf('recent')).filter((name) => name !== current);
    const files = await Promise.all(
      others.map((name) =>
        stat(pathIn(this.#folder, lineLogs.ledger, name)).then(
          ({ size, mtimeMs }) => ({ name, size, mtimeMs }),
          () => null,
        ),
      ),
    );
    const newestFirst = files.filter((file) => file !== null).sort((one, other) => other.mtimeMs - one.mtimeMs);
    let units = 0;
    for (const { name, size } of newestFirst) {
      units += Math.ceil(size / recentUnitBytes);
      if (units > this.#options.limits.recentTables) await this.#mutex.run(name, () => this.#remove(name));
    }
  }

  async #remove(name: string): Promise<void> {
    if (this.#closing.signal.aborted) return;
    await this.#unload(name);
    await this.#logOf(name).remove();
    (await this.#list()).delete(name);
  }

  async #namesOf(kind: TableId['kind']): Promise<string[]> {
    return [...(await this.#list())].filter((name) => name.startsWith(kind));
  }

  /** The names of all tables. The folder is listed once, and again only if that failed. */
  #list(): Promise<Set<string>> {
    this.#names ??= listKeys(this.#folder, lineLogs.ledger).then(
      (names) => new Set(names.filter((name) => namePattern.test(name))),
      (error: unknown) => {
        this.#names = null;
        throw error;
      },
    );
    return this.#names;
  }

  #logOf(name: string): LineLog {
    return new LineLog(lineLogs.ledger, this.#folder, name);
  }

  readonly #warn = (error: unknown): void =>
    this.#options.logger.warn('could not compact the ledger', { reason: String(error) });
}
