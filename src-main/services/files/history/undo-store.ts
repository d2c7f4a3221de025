/**
 * Manages the folder in Skein's home that holds the data for `skein undo`, and limits its size and age. For each job, it has:
 *
 * - a *log* (`ChangeLog`) of what the job changed in the user's results folder;
 * - *copies* of the files that the job replaced or deleted. They are not in the blob store, so no other machine can request them;
 * - at times, a list of *parked* files: files of the user that have temporary names while they take each other's names, as in a swap.
 */
import { mkdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { ContentHash, JobId } from '../../../../shared/domain/ids.ts';
import type { Text } from '../../../../shared/language/message.ts';
import type { EvictionCause, LostCopies } from '../../../formats/change-log.ts';
import { lineLogs, records } from '../../../formats/records.ts';
import { listOwn, removeTree } from '../../../os/own-folders.ts';
import { removeFile } from '../../../os/single-files.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import type { Logger } from '../../../ports/logger.ts';
import { LineLog } from '../../../store/line-log.ts';
import { Ordinals } from '../../../store/ordinals.ts';
import { listKeys, StoredRecord } from '../../../store/record.ts';
import { succeeds } from '../../common/succeeds.ts';
import { runIdOf } from '../ledger/runs.ts';
import { ChangeLog } from './change-log.ts';
import { describeLostCopies, LostCopiesList } from './lost-copies.ts';

export const undoDays = 7;
const retentionMs = undoDays * 24 * 3_600_000;
const sweepIntervalMs = 3_600_000;
/** The most free space that a job's copies have to leave; see `#reserve`. */
const headroomBytesMax = 4 * 1_024 ** 3;
const copiesSuffix = '.copies';
/** A log is named `<job number>-<run id>`. Its copies are in a folder of that name plus `copiesSuffix`. */
const isLogName = (name: string): boolean => /^\d+-[0-9a-f]+$/.test(name);

/** Stands in for the results folder of a log that is opened by name. The real path is recorded inside the log. */
const unknownFolder = '';

interface DatedLog {
  readonly name: string;
  readonly modifiedAt: number;
}

/** A log found on disk. `log.folder` is `unknownFolder`; callers find the real one with `locateFolder`. */
export interface StoredLog {
  readonly job: JobId;
  readonly log: ChangeLog;
  readonly writtenAt: number;
}

export interface UndoStoreOptions {
  readonly home: string;
  readonly store: ContentStore;
  /** The limit that the user has set with `skein keep`. Without one it is infinite, and only the disk limits the copies. */
  readonly limitBytes: () => number;
  /** Evicts caches that exceed the limit. Returns whether the disk has space for `bytes`, without waiting for any. */
  readonly makeRoom: (bytes: number) => Promise<boolean>;
  /** Called with a sentence for the user when copies have been deleted early. */
  readonly onEvicted?: (notice: Text) => void;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class UndoStore {
  readonly #options: UndoStoreOptions;
  readonly #folder: string;
  readonly #ordinals: Ordinals;
  readonly #lost: LostCopiesList;
  /** The size of each log's copies, by the log's name. Complete only after `#measureOnce`. */
  readonly #copyBytesByLog = new Map<string, number>();
  #bytes = 0;
  #measured: Promise<void> | null = null;
  #sweptAt = -Infinity;

  constructor(options: UndoStoreOptions) {
    this.#options = options;
    this.#folder = dirname(join(options.home, lineLogs.changes.file));
    const { home, logger, clock } = options;
    this.#ordinals = new Ordinals(new StoredRecord(records.changeOrder, home, { logger }), clock);
    this.#lost = new LostCopiesList(new StoredRecord(records.lostCopies, home, { logger }), clock);
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Says which jobs have lost their copies early and why, for as long as those would have lasted. */
  get lostCopies(): Text[] {
    return describeLostCopies(this.#lost.current);
  }

  /** The log of a job whose results go to the real path `folder`. Its file is created with the first line. */
  logOf(job: JobId, manifest: ContentHash, folder: string): ChangeLog {
    return this.#open(`${job}-${runIdOf(manifest)}`, folder);
  }

  /** The latest log of each job number. Numbers start again in each swarm. */
  async list(): Promise<readonly StoredLog[]> {
    const logs = await this.#oldestFirst((await listOwn(this.#folder)).filter(isLogName));
    const latest: StoredLog[] = [];
    for (const sameNumber of Map.groupBy(logs, ({ name }) => Number.parseInt(name)).values())
      for (const { name, modifiedAt } of (await this.#byLastChange(sameNumber)).slice(-1)) {
        const log = this.#open(name, unknownFolder);
        latest.push({ job: log.job, log, writtenAt: modifiedAt });
      }
    return latest;
  }

  /** The logs that have parked files, which must be put back after a crash. */
  async withParkedFiles(): Promise<readonly ChangeLog[]> {
    const logs: ChangeLog[] = [];
    for (const name of await listKeys(this.#folder, records.parkedFiles)) {
      const log = this.#open(name, unknownFolder);
      const parked = await log.parked.read();
      if (parked !== null) logs.push(log.withFolder(parked.folder));
    }
    return logs;
  }

  /**
   * Deletes the oldest copies while the copies alone exceed the limit, which happens when the user lowers it. At most
   * once an hour, it also deletes copies that are a week old, and week-old logs that have no copies.
   */
  async tidy(): Promise<void> {
    const { clock, limitBytes } = this.#options;
    await this.#measureOnce();
    await this.#evict(this.#bytes - limitBytes(), 'limit');

    if (Math.abs(clock.wall() - this.#sweptAt) < sweepIntervalMs) return;
    this.#sweptAt = clock.wall();
    const logs = (await listOwn(this.#folder)).filter(isLogName);
    const names = [...new Set([...logs, ...this.#copyBytesByLog.keys()])];
    for (const { name, modifiedAt } of await this.#oldestFirst(names)) {
      if (clock.wall() - modifiedAt < retentionMs) return;
      if (this.#copyBytesByLog.has(name)) await this.#expireCopies(name);
      else await succeeds(removeFile(join(this.#folder, name)));
    }
  }

  /**
   * The last resort of a full disk. Returns the bytes freed. No copy is given up if even all of them would leave the disk
   * full.
   */
  async freeSpace(bytes: number): Promise<number> {
    await this.#measureOnce();
    return bytes > this.#bytes ? 0 : this.#evict(bytes, 'disk-full');
  }

  /** Deletes the copies of whole jobs, oldest first, until `bytes` are freed. Returns the bytes freed. */
  async #evict(bytes: number, cause: EvictionCause): Promise<number> {
    if (bytes <= 0) return 0;
    const before = this.#bytes;
    const freed = (): number => before - this.#bytes;
    const logs = await this.#byLastChange(await this.#oldestFirst([...this.#copyBytesByLog.keys()]));
    const lost: LostCopies[number][] = [];
    for (const { name, modifiedAt } of logs) {
      if (freed() >= bytes || !this.#copyBytesByLog.get(name)) continue;
      await this.#expireCopies(name, cause);
      const dueAt = Math.min(modifiedAt, this.#options.clock.wall()) + retentionMs;
      lost.push({ job: Number.parseInt(name), cause, dueAt });
    }
    await this.#lost.add(lost);
    for (const notice of describeLostCopies(lost)) this.#options.onEvicted?.(notice);
    return freed();
  }

  #open(name: string, folder: string): ChangeLog {
    const { store } = this.#options;
    return new ChangeLog(folder, {
      clock: this.#options.clock,
      ordinals: this.#ordinals,
      files: store.userFiles,
      lines: new LineLog(lineLogs.changes, this.#folder, name),
      parked: new StoredRecord(records.parkedFiles, this.#folder, { key: name }),
      copies: {
        path: join(this.#folder, name + copiesSuffix),
        reserve: (bytes, newDiskBytes) => this.#reserve(name, bytes, newDiskBytes),
        // If the copies have not been measured yet, there is nothing to subtract from.
        release: (bytes) => void this.#measured?.then(() => this.#addBytes(name, -bytes)),
      },
    });
  }

  /**
   * Counts `bytes` of new copies against the limit, and creates their folder. Only `newDiskBytes` of them need free disk
   * space, because a copy that is a hard link to the old file needs none. Returns false if there is no room: new copies
   * never evict older ones, because an older copy may be all that is left of a file.
   *
   * Copies that take space must leave as much free as the job's copies take. Otherwise those from a larger disk would fill
   * this one, and then be deleted because it is full.
   */
  async #reserve(name: string, bytes: number, newDiskBytes: number): Promise<boolean> {
    const { limitBytes, makeRoom } = this.#options;
    await this.#measureOnce();
    if (this.#bytes + bytes > limitBytes()) return false;
    this.#addBytes(name, bytes);
    const headroom = newDiskBytes === 0 ? 0 : Math.min(this.#copyBytesByLog.get(name) ?? 0, headroomBytesMax);
    const hasRoom =
      (await makeRoom(newDiskBytes + headroom).catch(() => false)) &&
      (await succeeds(mkdir(join(this.#folder, name + copiesSuffix), { recursive: true, mode: 0o700 })));
    if (!hasRoom) this.#addBytes(name, -bytes);
    return hasRoom;
  }

  #addBytes(name: string, bytes: number): void {
    this.#copyBytesByLog.set(name, (this.#copyBytesByLog.get(name) ?? 0) + bytes);
    this.#bytes += bytes;
  }

  /**
   * Deletes a log's copies and appends a line to the log. That renews the log's modification time, so `tidy` keeps the log
   * for another week, in which undo can say which files it cannot restore.
   *
   * A copy that cannot be deleted, such as a locked one, must not hold up the later jobs. It is counted and tried again after a restart.
   */
  async #expireCopies(name: string, cause?: EvictionCause): Promise<void> {
    const { logger } = this.#options;
    const copies = join(this.#folder, name + copiesSuffix);
    await removeTree(copies).then(
      () => logger.info('deleted the copies of the files that a job replaced', { log: name, cause: cause ?? 'age' }),
      (error: unknown) => logger.warn('could not delete a copy for undo', { log: name, reason: String(error) }),
    );
    this.#bytes -= this.#copyBytesByLog.get(name) ?? 0;
    this.#copyBytesByLog.delete(name);

    const lines = new LineLog(lineLogs.changes, this.#folder, name);
    const syncToDisk = false;
    await succeeds(lines.append(JSON.stringify({ kind: 'expired', cause }), syncToDisk));
  }

  /** Adds up the sizes of the copies on disk, and reads which are lost. Does so only on the first call. */
  #measureOnce(): Promise<void> {
    const measure = async (): Promise<void> => {
      await this.#lost.load();
      for (const name of await listOwn(this.#folder)) {
        if (!name.endsWith(copiesSuffix)) continue;
        const { entryStats } = await this.#options.store.statReader.list(
          join(this.#folder, name),
          Number.MAX_SAFE_INTEGER,
        );
        const bytes = entryStats.reduce((sum, stat) => sum + (stat?.bytes ?? 0), 0);
        this.#addBytes(name.slice(0, -copiesSuffix.length), bytes);
      }
    };
    this.#measured ??= measure().catch((error: unknown) =>
      this.#options.logger.warn('could not measure the copies for undo', { reason: String(error) }),
    );
    return this.#measured;
  }

  /** Sorts logs by their last change to their folder, oldest first. Unlike their modification times, that does not depend on the clock. */
  async #byLastChange(logs: readonly DatedLog[]): Promise<readonly DatedLog[]> {
    if (logs.length < 2) return logs;
    const ordered: (DatedLog & { readonly order: number })[] = [];
    for (const log of logs) {
      const lastChange = await this.#open(log.name, unknownFolder)
        .lastChange()
        .catch(() => undefined);
      ordered.push({ ...log, order: lastChange ?? log.modifiedAt });
    }
    return ordered.sort((one, other) => one.order - other.order);
  }

  /** Sorts logs by their modification time. */
  async #oldestFirst(names: readonly string[]): Promise<DatedLog[]> {
    // A log may not exist yet although its copies do, since those are made first. The time of their folder counts then.
    const paths = names.flatMap((name) => [name, name + copiesSuffix]).map((name) => join(this.#folder, name));
    const stats = paths.length === 0 ? [] : await this.#options.store.statReader.stat(paths);
    return names
      .map((name, index) => {
        const [logStat, copiesStat] = stats.slice(2 * index, 2 * index + 2);
        return { name, modifiedAt: (logStat ?? copiesStat)?.modifiedMs ?? Infinity };
      })
      .sort((one, other) => one.modifiedAt - other.modifiedAt);
  }
}
