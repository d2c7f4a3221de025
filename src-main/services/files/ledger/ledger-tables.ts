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
 * Each results folder has a table. Tasks without results count in any folder, so they are in a table of their command, which
 * is `recent`, and may be deleted, unless `newOnly` has been used with it. A `disk` table only marks a mount point.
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
  /** Up to this number of folders, missing ones are remembered too: they may only have been moved for a while. */
  folders: 200,
  recentTables: 1_024,
};
/** A `recent` table counts once for each of these that it takes. */
const recentUnitBytes = 256 * 1_024;
/** Checking this many random folders for each new one keeps the deleted ones at about a quarter of all. */
const foldersChecked = 4;
const openTablesMax = 32;
/** The index of a table with more entries leaves the memory when it has not been used for `largeIdleMs`. */
const largeEntries = 50_000;
const largeIdleMs = 60_000;

const namePattern = /^(folder|command|recent|disk)-[0-9a-f]{32}$/;
const nameOf = ({ kind, of }: TableId): string =>
  `${kind}-${hash('sha256', kind === 'folder' || kind === 'disk' ? pathKey(of) : of).slice(0, 32)}`;

/** Opens, compacts and deletes the files of the ledger. All of that is caused by writes, so an idle node does none of it. */
export class LedgerTables {
  readonly #options: Required<LedgerOptions>;
  readonly #folder: string;
  readonly #mutex = new KeyedMutex();
  readonly #closing = new AbortController();
  /** Least recently used first. */
  readonly #open = new Map<string, { readonly table: KeyedLog; readonly idle: NodeJS.Timeout | undefined }>();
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
    return (await this.#list()).has(name)
      ? ledgerFolderSchema.safeParse(await KeyedLog.first(this.#logOf(name))).data
      : undefined;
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
      const { bytes } = table;
      names.add(name);
      if (id.kind === 'folder' && !table.has(keys.folder)) {
        await table.put(new Map([[keys.folder, { folder: id.of, mount: await mountPointOf(id.of) }]]));
        // Not awaited, because a folder may be on a share that does not answer.
        this.#dropDeletedFolders().catch(this.#warn);
      }
      await table.put(await change(table));
      if (id.kind === 'recent') this.#recentUnits += Number(bytes === 0) + (table.bytes - bytes) / recentUnitBytes;
    });
    if (id.kind === 'recent' && this.#recentUnits > limits.recentTables / 10)
      await this.#trimRecent(name).catch(this.#warn);
  }

  /** Ends a series of writes. Compacting only now saves doing it again and again while a large job delivers. */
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

  #use<Value>(name: string, work: (table: KeyedLog) => Promise<Value>): Promise<Value> {
    const unload = (other: string): void => void this.#mutex.run(other, () => this.#unload(other));
    return this.#mutex.run(name, async () => {
      const known = this.#open.get(name);
      const table = known?.table ?? (await KeyedLog.open(this.#logOf(name)));
      this.#closing.signal.throwIfAborted();
      clearTimeout(known?.idle);
      const idle = table.size > largeEntries ? setTimeout(unload, largeIdleMs, name).unref() : undefined;
      this.#open.delete(name);
      this.#open.set(name, { table, idle });
      if (known === undefined) [...this.#open.keys()].slice(0, -openTablesMax).forEach(unload);
      return work(table).catch(async (error: unknown) => {
        // The file may have been deleted or changed behind the index.
        await this.#unload(name);
        throw error;
      });
    });
  }

  async #unload(name: string): Promise<void> {
    const { table, idle } = this.#open.get(name) ?? {};
    clearTimeout(idle);
    this.#open.delete(name);
    await table?.close();
  }

  async #dropDeletedFolders(): Promise<void> {
    const names = await this.#namesOf('folder');
    if (this.#isCheckingFolders || names.length <= this.#options.limits.folders) return;
    this.#isCheckingFolders = true;
    try {
      const first = randomInt(names.length);
      for (const name of [...names.slice(first), ...names].slice(0, foldersChecked))
        await this.#mutex.run(name, async () => {
          const { data } = ledgerFolderSchema.safeParse(await KeyedLog.first(this.#logOf(name)));
          if (data !== undefined && (await stateOfFolder(data)) === 'deleted') await this.#remove(name);
        });
    } finally {
      this.#isCheckingFolders = false;
    }
  }

  async #trimRecent(current: string): Promise<void> {
    this.#recentUnits = 0;
    const others = (await this.#namesOf('recent')).filter((name) => name !== current);
    const files = await Promise.all(
      others.map((name) =>
        stat(pathIn(this.#folder, lineLogs.ledger, name)).then(
          ({ size, mtimeMs }) => ({ name, size, mtimeMs }),
          () => [],
        ),
      ),
    );
    let units = 0;
    for (const { name, size } of files.flat().sort((one, other) => other.mtimeMs - one.mtimeMs)) {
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

  #list(): Promise<Set<string>> {
    return (this.#names ??= listKeys(this.#folder, lineLogs.ledger).then(
      (names) => new Set(names.filter((name) => namePattern.test(name))),
      (error: unknown) => {
        this.#names = null;
        throw error;
      },
    ));
  }

  #logOf(name: string): LineLog {
    return new LineLog(lineLogs.ledger, this.#folder, name);
  }

  readonly #warn = (error: unknown): void =>
    this.#options.logger.warn('could not compact the ledger', { reason: String(error) });
}
