/**
 * Keeps the ignored files in a project's workspaces consistent with the user's folder. Runs on the submitter. Ignored
 * files are not sent with a job, so a workspace's version of one could differ from the user's unnoticed. This module
 * therefore follows each ignored file that a task has returned. When the user changes or deletes one, or another
 * workspace returns it, the file gets a `Drop` with a new serial number. The next job carries the list of drops, and
 * each workspace removes its stale version (`workspaces/drop-files.ts`). Methods throw on disk errors.
 */
import { hash } from 'node:crypto';
import { dirname, join } from 'node:path';
import { setNewest } from '../../../../shared/domain/collections.ts';
import { unwrapResult } from '../../../../shared/domain/failure.ts';
import { formatStamp, isAsWritten } from '../../../../shared/domain/file-stamp.ts';
import type { FollowedState } from '../../../../shared/domain/task.ts';
import type { Version } from '../../../formats/change-log.ts';
import type { Drop, FollowedFile, FollowedLine } from '../../../formats/followed-files.ts';
import { lineLogs } from '../../../formats/records.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { BlobPin, ContentStore } from '../../../ports/content-store.ts';
import { LineLog } from '../../../store/line-log.ts';
import { KeyedMutex } from '../../common/concurrency.ts';
import { succeeds } from '../../common/succeeds.ts';
import { entryVersion, isSameVersion } from '../history/versions.ts';
import type { PlacedFiles } from '../ledger/placed-files.ts';
import { pathKey } from '../ledger/runs.ts';
import { compress } from '../manifests/shared-input-lists.ts';
import { statEach } from '../paths/existence.ts';
import { FollowedLog } from './followed-log.ts';
import { reviewFollowed } from './review-followed.ts';
import { composed } from '../../../os/composed-names.ts';

const openLogsMax = 8;
/**
 * How long a drop stays in the list. Workspaces are deleted after 30 days without use. If a workspace has nevertheless
 * missed a drop that has expired, it is emptied.
 */
const dropRetentionMs = 45 * 24 * 3_600_000;

interface Options {
  readonly home: string;
  readonly store: ContentStore;
  readonly clock: Clock;
}

/** A file or folder that a task has returned to the project. */
export interface ReturnedFile {
  readonly path: string;
  readonly version: Version;
  /** The file was written by the set-up or by an earlier command, not by this task's command. */
  readonly isUntouched?: boolean;
  /** Whether `--output` has named it. */
  readonly isOutput?: boolean;
}

/** Describes the project of a job that is being submitted. */
export interface FollowedProject {
  /** The real path of the project. */
  readonly root: string;
  /** Whether a path is sent with the job, because no rule ignores it. */
  readonly isInProject: (path: string) => boolean;
  /** Whether the job asks for every workspace to be emptied first. */
  readonly isFresh: boolean;
}

export class FollowedFiles {
  readonly #options: Options;
  readonly #placed: Pick<PlacedFiles, 'inFolder'>;
  readonly #logs = new Map<string, FollowedLog>();
  /** The last published state of each log, so that an unchanged list of drops is not stored again. */
  readonly #published = new WeakMap<FollowedLog, FollowedState>();
  readonly #mutex = new KeyedMutex();

  constructor(options: Options, placed: Pick<PlacedFiles, 'inFolder'>) {
    this.#options = options;
    this.#placed = placed;
  }

  /** Records the results that a task has returned to the project at the real path `root`. */
  recordReturned(root: string, arrivals: readonly ReturnedFile[]): Promise<void> {
    return this.#withLog(root, async (log) => log.add(await this.#linesFor(root, arrivals, log)));
  }

  /**
   * Compares the followed files with the user's folder, and records the drops that are needed. Returns the files that
   * the user has changed, and the deleted paths that a workspace may still have.
   */
  review({ root, isInProject }: FollowedProject): Promise<Record<'changed' | 'deleted', readonly string[]>> {
    return this.#withLog(root, async (log) => {
      const { updates, changed } = await reviewFollowed(root, log.files, isInProject, this.#options.store);
      await succeeds(log.add(this.#withSerial(updates, log)));
      const deleted = [...log.files.values()].filter(
        ({ path, version, serial }) => version === undefined && serial !== undefined && !isInProject(path),
      );
      return { changed, deleted: deleted.map(({ path }) => path) };
    });
  }

  /**
   * Stores the list of drops as of the last `review` in a blob, pinned by `hold`, and returns the state for the job's
   * manifest. Returns undefined if the project has never had a drop and has never been emptied.
   */
  publish({ root, isFresh }: FollowedProject, hold: BlobPin): Promise<FollowedState | undefined> {
    const { store, clock } = this.#options;
    return this.#withLog(root, async (log) => {
      if (isFresh) await log.add([{ emptiedAt: this.#nextSerial(log) }], { sync: true });
      await succeeds(log.add(expiredLines(log, clock.wall() - dropRetentionMs)));
      const { serial, emptiedAt = 0 } = log;
      if (serial === 0) return undefined;

      const published = this.#published.get(log);
      if (published?.serial === serial && published.list !== undefined) {
        hold.keep([published.list]);
        if (await store.has(published.list)) return { serial, emptiedAt, list: published.list };
      }

      const drops = dropsIn(log);
      if (drops.length === 0) return { serial, emptiedAt };
      const compressed = await compress(Buffer.from(JSON.stringify(drops)));
      const blob = unwrapResult(await store.putBytes(compressed, hold));
      const state = { serial, emptiedAt, list: blob.hash };
      this.#published.set(log, state);
      return state;
    });
  }

  /** Runs `work` with exclusive access to the log of the project at `root`. */
  #withLog<Value>(root: string, work: (log: FollowedLog) => Promise<Value>): Promise<Value> {
    const key = hash('sha256', pathKey(root)).slice(0, 32);
    return this.#mutex.run(key, async () => {
      const log = this.#logs.get(key) ?? (await this.#open(root, key));
      setNewest(this.#logs, key, log, openLogsMax);
      return work(log);
    });
  }

  /** Releases up to 0.7 kept no such log, so a new log starts with the delivered results that the ledger lists. */
  async #open(root: string, key: string): Promise<FollowedLog> {
    const folder = join(this.#options.home, dirname(lineLogs.followedFiles.file));
    const log = await FollowedLog.open(new LineLog(lineLogs.followedFiles, folder, key));
    if (log.emptiedAt !== undefined) return log;
    const results = (await this.#placed.inFolder(root)).filter(({ wasInput }) => !wasInput);
    const arrivals = results.map(({ entry }) => ({ path: entry.path, version: entryVersion(entry) }));
    await succeeds(log.add([...(await this.#linesFor(root, arrivals, log)), { emptiedAt: 0 }]));
    return log;
  }

  /** Returns the log records for files that have just been returned. */
  async #linesFor(root: string, arrivals: readonly ReturnedFile[], log: FollowedLog): Promise<FollowedFile[]> {
    const stats = await statEach(
      this.#options.store.statReader,
      arrivals.map(({ path }) => join(root, path)),
    );
    return arrivals.map(({ path, version, isUntouched, isOutput }, index) => {
      const previous = log.files.get(path);
      if (version.type === 'folder') return { path, version, serial: previous?.serial };

      const isSameAsPrevious = isSameVersion(previous?.version ?? null, version);
      // The set-up has recreated a file that was dropped because the user changed it. Another drop would only make the
      // set-up run again.
      if (isUntouched === true && previous?.isChanged === true && isSameAsPrevious) return previous;

      // A result that is not in place was saved beside the user's file or appended to it. It gets no stamp, so that the
      // next review reads the user's file.
      const stat = stats[index];
      const isInPlace = stat?.type === 'file' && version.type === 'file' && isAsWritten(stat, version);
      const stamp = isInPlace ? formatStamp(stat, 'contents') : undefined;
      const isRepeated = previous?.isNew !== true && previous?.isChanged !== true && isSameAsPrevious;
      return { path, version, stamp, isOutput, serial: previous?.serial, isNew: !isRepeated };
    });
  }

  /** Turns each update that is marked `isNew` into a drop, by giving it the next serial. */
  #withSerial(updates: readonly FollowedFile[], log: FollowedLog): FollowedFile[] {
    const serial = this.#nextSerial(log);
    return updates.map(({ isNew, ...file }) => (isNew === true ? { ...file, serial } : file));
  }

  /** Serials are times, so that they keep growing if the log is lost. */
  #nextSerial({ serial }: FollowedLog): number {
    return Math.max(serial + 1, Math.floor(this.#options.clock.wall()));
  }
}

/**
 * Returns the drops after `emptiedAt`. Older ones are not needed, because a workspace that has missed them is emptied.
 */
function dropsIn({ files, emptiedAt = 0 }: FollowedLog): Drop[] {
  const drops: Drop[] = [];
  for (const { path, serial = 0, version, isChanged } of files.values()) {
    // A workspace keeps a file that equals the drop's version. Without a version, it always removes the path.
    const userHasVersion = version?.type !== 'folder' && isChanged !== true;
    if (serial > emptiedAt) drops.push({ path: composed(path), serial, version: userHasVersion ? version : undefined });
  }
  return drops;
}

/** Returns log lines that retire the drops older than `before`, and advance `emptiedAt` to the latest of them. */
function expiredLines({ files, emptiedAt = 0 }: FollowedLog, before: number): FollowedLine[] {
  const expired = [...files.values()].filter(({ serial }) => serial !== undefined && serial < before);
  if (expired.length === 0) return [];
  const latest = expired.reduce((max, { serial = 0 }) => Math.max(max, serial), emptiedAt);
  return [{ emptiedAt: latest }, ...expired.map((file) => ({ ...file, serial: undefined }))];
}
