/** The folder with the change logs of this machine's jobs and their copies. It is not part of the blob store, so no other machine can ask for it. */
import { dirname, join } from 'node:path';
import type { ContentHash, JobId } from '../../../../shared/domain/ids.ts';
import { lineLogs } from '../../../formats/records.ts';
import { listOwn, removeTree } from '../../../os/own-folders.ts';
import { removeFile } from '../../../os/single-files.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import type { Logger } from '../../../ports/logger.ts';
import { LineLog } from '../../../store/line-log.ts';
import { succeeds } from '../../common/succeeds.ts';
import { runIdOf } from '../ledger/runs.ts';
import { ChangeLog } from './change-log.ts';

export const undoDays = 7;
const keptMs = undoDays * 24 * 3_600_000;
const sweepMs = 3_600_000;
const copiesSuffix = '.copies';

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

  /** The latest log with this job number, for a job that is no longer listed. */
  async find(job: JobId): Promise<ChangeLog | null> {
    const names = (await listOwn(this.#folder)).filter(
      (name) => name.startsWith(`${job}-`) && !name.endsWith(copiesSuffix),
    );
    const [latest] = (await this.#oldestFirst(names)).slice(-1);
    if (latest === undefined) return null;
    for await (const line of this.#open(latest.name, '').read())
      if (line.kind === 'folder') return this.#open(latest.name, line.path);
    return null;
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
    const logs = (await listOwn(this.#folder)).filter((name) => !name.endsWith(copiesSuffix));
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
    const { store, limitBytes, makeRoom } = this.#options;
    return new ChangeLog(folder, {
      store,
      lines: new LineLog(lineLogs.changes, this.#folder, name),
      copies: join(this.#folder, name + copiesSuffix),
      // A new copy never displaces an older one, which may be all that is left of a file.
      reserve: async (bytes, written) => {
        await this.#measure();
        if (this.#bytes + bytes > limitBytes()) return false;
        this.#count(name, bytes);
        const hasRoom = await makeRoom(written).catch(() => false);
        if (!hasRoom) this.#count(name, -bytes);
        return hasRoom;
      },
      release: (bytes) => this.#count(name, -bytes),
    });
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
