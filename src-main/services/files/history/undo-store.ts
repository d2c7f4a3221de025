/** The folder with the change logs of this machine's jobs and their copies. It is not part of the blob store, so no other machine can ask for it. */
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
const keptMs = undoDays * 24 * 3_600_000;
const sweepMs = 3_600_000;
const copiesSuffix = '.copies';
const isLogName = (name: string): boolean => /^\d+-[0-9a-f]+$/.test(name);

/** A log that is on disk. Its folder is not known until it has been read. */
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
  /** The size of each log's copies. */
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

  /** The log of a job whose results go to the real path `folder`. Nothing is written until it gets a line. */
  logOf(job: JobId, manifest: ContentHash, folder: string): ChangeLog {
    return this.#open(`${job}-${runIdOf(manifest)}`, folder);
  }

  /** The latest log of each job number. */
  async list(): Promise<readonly StoredLog[]> {
    const latest = new Map<JobId, StoredLog>();
    for (const { name, usedAt } of await this.#oldestFirst((await listOwn(this.#folder)).filter(isLogName))) {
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
      if (parked !== null) logs.push(log.at(parked.folder));
    }
    return logs;
  }

  /**
   * Deletes the copies that are a week old, and the oldest ones if they alone exceed the limit. A log that has lost copies stays for
   * another week, to name them.
   */
  async tidy(): Promise<void> {
    const { clock, limitBytes } = this.#options;
    await this.#measure();
    await this.evict(this.#bytes - limitBytes());
    if (Math.abs(clock.wall() - this.#sweptAt) < sweepMs) return;
    this.#sweptAt = clock.wall();
    const logs = (await listOwn(this.#folder)).filter(isLogName);
    for (const { name, usedAt } of await this.#oldestFirst([...new Set([...logs, ...this.#sizes.keys()])])) {
      if (clock.wall() - usedAt < keptMs) return;
      await (this.#sizes.has(name) ? this.#expire(name) : removeFile(join(this.#folder, name)));
    }
  }

  /** Deletes the copies of whole jobs, oldest first, until `bytes` are freed. Returns the bytes freed. */
  async evict(bytes: number): Promise<number> {
    const before = this.#bytes;
    for (const { name } of bytes > 0 ? await this.#oldestFirst([...this.#sizes.keys()]) : [])
      if (before - this.#bytes < bytes) await this.#expire(name);
    return before - this.#bytes;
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
        // Until the copies are measured, none is counted.
        release: (bytes) => void this.#measured?.then(() => this.#count(name, -bytes)),
      },
    });
  }

  /** A new copy never displaces an older one, which may be all that is left of a file. */
  async #reserve(name: string, bytes: number, written: number): Promise<boolean> {
    const { limitBytes, makeRoom } = this.#options;
    await this.#measure();
    if (this.#bytes + bytes > limitBytes()) return false;
    this.#count(name, bytes);
    const hasRoom =
      (await makeRoom(written).catch(() => false)) &&
      (await succeeds(mkdir(join(this.#folder, name + copiesSuffix), { recursive: true, mode: 0o700 })));
    if (!hasRoom) this.#count(name, -bytes);
    return hasRoom;
  }

  #count(name: string, bytes: number): void {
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

  #measure(): Promise<void> {
    const measure = async (): Promise<void> => {
      for (const name of await listOwn(this.#folder)) {
        if (!name.endsWith(copiesSuffix)) continue;
        const { founds } = await this.#options.store.statReader.list(join(this.#folder, name), Number.MAX_SAFE_INTEGER);
        this.#count(
          name.slice(0, -copiesSuffix.length),
          founds.reduce((sum, found) => sum + (found?.bytes ?? 0), 0),
        );
      }
    };
    return (this.#measured ??= measure().catch((error: unknown) =>
      this.#options.logger.warn('could not measure the copies for undo', { reason: String(error) }),
    ));
  }

  async #oldestFirst(names: readonly string[]): Promise<{ readonly name: string; readonly usedAt: number }[]> {
    // Copies are made before their log's first line.
    const paths = names.flatMap((name) => [name, name + copiesSuffix]).map((name) => join(this.#folder, name));
    const stats = paths.length === 0 ? [] : await this.#options.store.statReader.stat(paths);
    const usedAt = (at: number): number => (stats[2 * at] ?? stats[2 * at + 1])?.modifiedMs ?? Infinity;
    return names.map((name, at) => ({ name, usedAt: usedAt(at) })).sort((one, other) => one.usedAt - other.usedAt);
  }
}
