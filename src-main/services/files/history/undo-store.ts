/**
 * Manages the folder in Skein's home that holds each job's change log and the copies of the files that the job replaced or deleted. It
 * limits their size and age. The copies are not in the blob store, so no other machine can request them.
 */
import { mkdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { ContentHash, JobId } from '../../../../shared/domain/ids.ts';
import { lineLogs, records } from '../../../formats/records.ts';
import { listOwn, removeTree } from '../../../os/own-folders.ts';
import { removeFile } from '../../../os/single-files.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import type { Logger } from '../../../ports/logger.ts';
import { LineLog } from '../../../store/line-log.ts';
import { listKeys, StoredRecord } from '../../../store/record.ts';
import { succeeds } from '../../common/succeeds.ts';
import { runIdOf } from '../ledger/runs.ts';
import { ChangeLog } from './change-log.ts';

export const undoDays = 7;
const retentionMs = undoDays * 24 * 3_600_000;
const sweepIntervalMs = 3_600_000;
const copiesSuffix = '.copies';
const isLogName = (name: string): boolean => /^\d+-[0-9a-f]+$/.test(name);

/** A log on disk. Its `folder` is empty, since the path is recorded inside the log: see `locateFolder`. */
export interface StoredLog {
  readonly job: JobId;
  readonly log: ChangeLog;
  readonly writtenAt: number;
}

export interface UndoStoreOptions {
  readonly home: string;
  readonly store: ContentStore;
  /** The limit of `skein keep`. */
  readonly limitBytes: () => number;
  /** Evicts caches that exceed the limit. Returns whether the disk has space for `bytes`, without waiting for any. */
  readonly makeRoom: (bytes: number) => Promise<boolean>;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class UndoStore {
  readonly #options: UndoStoreOptions;
  readonly #folder: string;
  /** The size of each log's copies, by the log's name. */
  readonly #sizes = new Map<string, number>();
  #bytes = 0;
  #measured: Promise<void> | null = null;
  #sweptAt = -Infinity;

  constructor(options: UndoStoreOptions) {
    this.#options = options;
    this.#folder = dirname(join(options.home, lineLogs.changes.file));
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** The log of a job whose results go to the real path `folder`. Its file is created with the first line. */
  logOf(job: JobId, manifest: ContentHash, folder: string): ChangeLog {
    return this.#open(`${job}-${runIdOf(manifest)}`, folder);
  }

  /** The latest log of each job number. */
  async list(): Promise<readonly StoredLog[]> {
    const latest = new Map<JobId, StoredLog>();
    const names = (await listOwn(this.#folder)).filter(isLogName);
    for (const { name, usedAt } of await this.#oldestFirst(names)) {
      const log = this.#open(name, '');
      latest.set(log.job, { job: log.job, log, writtenAt: usedAt });
    }
    return [...latest.values()];
  }

  /** The logs that have files parked under temporary names. */
  async withParkedFiles(): Promise<readonly ChangeLog[]> {
    const logs: ChangeLog[] = [];
    for (const name of await listKeys(this.#folder, records.parkedFiles)) {
      const log = this.#open(name, '');
      const parked = await log.parked.read();
      if (parked !== null) logs.push(log.withFolder(parked.folder));
    }
    return logs;
  }

  /**
   * Deletes copies that are a week old, and the oldest ones while the copies alone exceed the limit. A log whose copies were deleted stays
   * for another week, so that undo can say which files it cannot restore.
   */
  async tidy(): Promise<void> {
    const { clock, limitBytes } = this.#options;
    await this.#measure();
    await this.evict(this.#bytes - limitBytes());

    if (Math.abs(clock.wall() - this.#sweptAt) < sweepIntervalMs) return;
    this.#sweptAt = clock.wall();
    const logs = (await listOwn(this.#folder)).filter(isLogName);
    for (const { name, usedAt } of await this.#oldestFirst([...new Set([...logs, ...this.#sizes.keys()])])) {
      if (clock.wall() - usedAt < retentionMs) return;
      if (this.#sizes.has(name)) await this.#expire(name);
      else await removeFile(join(this.#folder, name));
    }
  }

  /** Deletes the copies of whole jobs, oldest first, until `bytes` are freed. Returns the bytes freed. */
  async evict(bytes: number): Promise<number> {
    if (bytes <= 0) return 0;
    const before = this.#bytes;
    const freed = (): number => before - this.#bytes;
    for (const { name } of await this.#oldestFirst([...this.#sizes.keys()]))
      if (freed() < bytes) await this.#expire(name);
    return freed();
  }

  #open(name: string, folder: string): ChangeLog {
    const { store, clock } = this.#options;
    return new ChangeLog(folder, {
      clock,
      files: store.userFiles,
      lines: new LineLog(lineLogs.changes, this.#folder, name),
      parked: new StoredRecord(records.parkedFiles, this.#folder, { key: name }),
      copies: {
        path: join(this.#folder, name + copiesSuffix),
        reserve: (bytes, written) => this.#reserve(name, bytes, written),
        // If the copies have not been measured yet, there is nothing to subtract from.
        release: (bytes) => void this.#measured?.then(() => this.#addBytes(name, -bytes)),
      },
    });
  }

  /** Refuses instead of evicting older copies, because an older copy may be all that is left of a file. */
  async #reserve(name: string, bytes: number, written: number): Promise<boolean> {
    const { limitBytes, makeRoom } = this.#options;
    await this.#measure();
    if (this.#bytes + bytes > limitBytes()) return false;
    this.#addBytes(name, bytes);
    const hasRoom =
      (await makeRoom(written).catch(() => false)) &&
      (await succeeds(mkdir(join(this.#folder, name + copiesSuffix), { recursive: true, mode: 0o700 })));
    if (!hasRoom) this.#addBytes(name, -bytes);
    return hasRoom;
  }

  #addBytes(name: string, bytes: number): void {
    this.#sizes.set(name, (this.#sizes.get(name) ?? 0) + bytes);
    this.#bytes += bytes;
  }

  async #expire(name: string): Promise<void> {
    const { logger } = this.#options;
    await removeTree(join(this.#folder, name + copiesSuffix));
    this.#bytes -= this.#sizes.get(name) ?? 0;
    this.#sizes.delete(name);
    logger.info('deleted the copies of the files that a job replaced', { log: name });
    await succeeds(
      new LineLog(lineLogs.changes, this.#folder, name).append(JSON.stringify({ kind: 'expired' }), false),
    );
  }

  /** Adds up the sizes of the copies on disk. Does so only on the first call. */
  #measure(): Promise<void> {
    const measure = async (): Promise<void> => {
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

  async #oldestFirst(names: readonly string[]): Promise<{ readonly name: string; readonly usedAt: number }[]> {
    // A log may not exist yet although its copies do, since those are made first. The time of their folder counts then.
    const paths = names.flatMap((name) => [name, name + copiesSuffix]).map((name) => join(this.#folder, name));
    const stats = paths.length === 0 ? [] : await this.#options.store.statReader.stat(paths);
    const usedAt = (index: number): number => (stats[2 * index] ?? stats[2 * index + 1])?.modifiedMs ?? Infinity;
    return names
      .map((name, index) => ({ name, usedAt: usedAt(index) }))
      .sort((one, other) => one.usedAt - other.usedAt);
  }
}
