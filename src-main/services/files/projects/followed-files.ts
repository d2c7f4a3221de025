/**
 * An ignored file is not sent, so a workspace's version of it could differ from the user's unnoticed. This remembers the ones that have
 * come back. When the user has changed or deleted one, or another workspace has returned it, each workspace learns with its next job to
 * drop its own. Methods throw on disk errors.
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
/** A workspace that has not been used for 30 days is deleted. One that has missed a drop this old all the same is emptied. */
const dropsKeptMs = 45 * 24 * 3_600_000;

interface Options {
  readonly home: string;
  readonly store: ContentStore;
  readonly clock: Clock;
}

export interface Arrival {
  readonly path: string;
  readonly version: Version;
  /** The command has not written it: the set-up or an earlier command has. */
  readonly isUntouched?: boolean;
  readonly isOutput?: boolean;
}

/** What a project's next job has to tell the workspaces. */
export interface FollowedPlan {
  /** The real path of the project. */
  readonly root: string;
  readonly isInProject: (path: string) => boolean;
  /** Every workspace starts empty. */
  readonly isFresh: boolean;
}

export class FollowedFiles {
  readonly #options: Options;
  readonly #placed: Pick<PlacedFiles, 'inFolder'>;
  readonly #logs = new Map<string, FollowedLog>();
  readonly #lists = new WeakMap<FollowedLog, FollowedState>();
  readonly #mutex = new KeyedMutex();

  constructor(options: Options, placed: Pick<PlacedFiles, 'inFolder'>) {
    this.#options = options;
    this.#placed = placed;
  }

  /** Records the results that a task has returned to the project at the real path `root`. */
  arrived(root: string, arrivals: readonly Arrival[]): Promise<void> {
    return this.#use(root, async (log) => log.add(await this.#linesFor(root, arrivals, log)));
  }

  /** The followed files that the user has changed, and the deleted paths that a workspace may still have. */
  review({ root, isInProject }: FollowedPlan): Promise<Record<'changed' | 'deleted', readonly string[]>> {
    return this.#use(root, async (log) => {
      const { updates, changed } = await reviewFollowed(root, log.files, isInProject, this.#options.store);
      await succeeds(log.add(this.#withSerial(updates, log)));
      const deleted = [...log.files.values()].filter(
        ({ path, version, serial }) => version === undefined && serial !== undefined && !isInProject(path),
      );
      return { changed, deleted: deleted.map(({ path }) => path) };
    });
  }

  /** Stores the list of drops as of the last review, and holds it. Returns undefined if there has never been any. */
  publish({ root, isFresh }: FollowedPlan, hold: BlobPin): Promise<FollowedState | undefined> {
    const { store, clock } = this.#options;
    return this.#use(root, async (log) => {
      if (isFresh) await log.add([{ emptiedAt: this.#nextSerial(log) }], { sync: true });
      await succeeds(log.add(expiredLines(log, clock.wall() - dropsKeptMs)));
      const { serial, emptiedAt = 0 } = log;
      if (serial === 0) return undefined;
      const known = this.#lists.get(log);
      if (known?.serial === serial && known.list !== undefined) {
        hold.keep([known.list]);
        if (await store.has(known.list)) return { serial, emptiedAt, list: known.list };
      }
      const drops = dropsIn(log);
      if (drops.length === 0) return { serial, emptiedAt };
      const blob = unwrapResult(await store.putBytes(await compress(Buffer.from(JSON.stringify(drops))), hold));
      const state = { serial, emptiedAt, list: blob.hash };
      this.#lists.set(log, state);
      return state;
    });
  }

  #use<Value>(root: string, work: (log: FollowedLog) => Promise<Value>): Promise<Value> {
    const key = hash('sha256', pathKey(root)).slice(0, 32);
    return this.#mutex.run(key, async () => {
      const log = this.#logs.get(key) ?? (await this.#open(root, key));
      setNewest(this.#logs, key, log, openLogsMax);
      return work(log);
    });
  }

  /** A new log begins with the results that the ledger knows, which releases up to 0.7 have delivered. */
  async #open(root: string, key: string): Promise<FollowedLog> {
    const folder = join(this.#options.home, dirname(lineLogs.followedFiles.file));
    const log = await FollowedLog.open(new LineLog(lineLogs.followedFiles, folder, key));
    if (log.emptiedAt !== undefined) return log;
    const results = (await this.#placed.inFolder(root)).filter(({ wasInput }) => !wasInput);
    const arrivals = results.map(({ entry }) => ({ path: entry.path, version: entryVersion(entry) }));
    await succeeds(log.add([...(await this.#linesFor(root, arrivals, log)), { emptiedAt: 0 }]));
    return log;
  }

  async #linesFor(root: string, arrivals: readonly Arrival[], log: FollowedLog): Promise<FollowedFile[]> {
    const stats = await statEach(
      this.#options.store.statReader,
      arrivals.map(({ path }) => join(root, path)),
    );
    return arrivals.map(({ path, version, isUntouched, isOutput }, index) => {
      const known = log.files.get(path);
      if (version.type === 'folder') return { path, version, serial: known?.serial };
      // Another drop would only repeat the set-up that has made this file again.
      if (isUntouched === true && known?.isChanged === true && isSameVersion(known.version ?? null, version))
        return known;
      const stat = stats[index];
      // Otherwise the result has been saved beside the user's file or appended to it, and the next review reads that.
      const isInPlace = stat?.type === 'file' && version.type === 'file' && isAsWritten(stat, version);
      const isRepeated =
        known?.isNew !== true && known?.isChanged !== true && isSameVersion(known?.version ?? null, version);
      const stamp = isInPlace ? formatStamp(stat, 'contents') : undefined;
      return { path, version, stamp, isOutput, serial: known?.serial, isNew: !isRepeated };
    });
  }

  #withSerial(updates: readonly FollowedFile[], log: FollowedLog): FollowedFile[] {
    const serial = this.#nextSerial(log);
    return updates.map(({ isNew, ...file }) => (isNew === true ? { ...file, serial } : file));
  }

  /** Serials are times, so that they keep growing if the log is lost. */
  #nextSerial({ serial }: FollowedLog): number {
    return Math.max(serial + 1, Math.floor(this.#options.clock.wall()));
  }
}

/** An emptied workspace has nothing older to drop. */
function dropsIn({ files, emptiedAt = 0 }: FollowedLog): Drop[] {
  const drops: Drop[] = [];
  for (const { path, serial = 0, version, isChanged } of files.values()) {
    const isKept = version?.type !== 'folder' && isChanged !== true;
    if (serial > emptiedAt) drops.push({ path: composed(path), serial, version: isKept ? version : undefined });
  }
  return drops;
}

function expiredLines({ files, emptiedAt = 0 }: FollowedLog, before: number): FollowedLine[] {
  const expired = [...files.values()].filter(({ serial }) => serial !== undefined && serial < before);
  if (expired.length === 0) return [];
  const latest = expired.reduce((max, { serial = 0 }) => Math.max(max, serial), emptiedAt);
  return [{ emptiedAt: latest }, ...expired.map((file) => ({ ...file, serial: undefined }))];
}
