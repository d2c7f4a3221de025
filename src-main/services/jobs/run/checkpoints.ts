import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { FailureError, fail, unwrapResult } from '../../../../shared/domain/failure.ts';
import type { StagedEntry } from '../../../../shared/domain/task.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { upcomingLevel } from '../../../core/levels/feature-levels.ts';
import { instant } from '../../../core/machine/time.ts';
import { detectsOpenFiles, openForWriting } from '../../../os/wait-for-writers.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { BlobPin, ContentStore } from '../../../ports/content-store.ts';
import type { Logger } from '../../../ports/logger.ts';
import type { AttemptWork } from '../../common/attempt-work.ts';
import { pause } from '../../common/backoff.ts';
import { removeTree } from '../../common/remove-folder.ts';
import { selectFiles } from '../../files/inputs/file-selection.ts';
import type { SelectedEntry } from '../../files/inputs/folder-walk.ts';
import { storeEntries } from '../../files/inputs/store-entries.ts';
import { findUnsupportedPath } from '../../files/manifests/portable-paths.ts';
import { outputFilesMax } from '../../files/task-folders/attempt-folder.ts';
import { createFolderInside } from '../../files/task-folders/paths-inside.ts';
import type { IntermediateFiles } from '../../files/transfer/intermediate-files.ts';

const pollMs = 1_000;
/** Checkpoints are taken at most every twentieth of the run time so far, or every minute once that is longer. */
const intervalMsMax = 60_000;
/** A folder that never pauses for a poll interval is copied after this long, at a moment when no file is open. */
const restlessMs = 5_000;
/** A file that stays open for this long, such as a log, no longer holds back the others. */
const openMsMax = 30_000;
const copies = 2;

export interface CheckpointOptions {
  readonly store: ContentStore;
  readonly held: Pick<IntermediateFiles, 'put' | 'latestCheckpoint'>;
  readonly clock: Clock;
  readonly logger: Logger;
  /** The task's working folder. */
  readonly folder: string;
  /** The state folder within it. */
  readonly state: string;
}

/** Restores the state folder of one attempt, and copies it to other machines whenever it is changed and complete. */
export class Checkpoints {
  readonly #work: AttemptWork;
  readonly #options: CheckpointOptions;
  #saved: readonly StagedEntry[] = [];
  #savedStamp = '';
  /** The clock reading at which the task would have started if it had always run here. */
  #origin = 0;

  constructor(work: AttemptWork, options: CheckpointOptions) {
    this.#work = work;
    this.#options = options;
  }

  /** Creates the state folder, with the latest checkpoint if there is one. Throws a FailureError. */
  async restore(hold: BlobPin, signal: AbortSignal): Promise<void> {
    const { folder, state, held, store, clock } = this.#options;
    await createFolderInside(folder, state);
    const latest = this.#work.key.attempt === 1 ? null : await held.latestCheckpoint(this.#work.key, hold, signal);
    if (latest !== null) {
      this.#saved = latest.entries.filter(({ type, path }) => type !== 'link' && path.startsWith(`${state}/`));
      const reason = findUnsupportedPath(this.#saved);
      if (reason !== null)
        throw new FailureError(fail('precondition-failed', msg('run.cannotCreateFiles', { reason })).failure);
      await removeTree(join(folder, state));
      await mkdir(join(folder, state));
      unwrapResult(await store.unpack(this.#saved, folder));
    }
    this.#savedStamp = stampOf(await this.#scan());
    this.#origin = clock.now() - (latest?.workMs ?? 0);
  }

  /** Takes checkpoints until the process exits or is asked to stop. Never rejects. */
  async follow(exit: Promise<unknown>, stop: AbortSignal): Promise<void> {
    const ended = new AbortController();
    void exit.then(() => ended.abort());
    const exited = AbortSignal.any([ended.signal, stop]);
    const { clock } = this.#options;
    let previous = '';
    let cleanAt = clock.now();
    for (let waitMs = pollMs; await pause(clock, waitMs, exited);) {
      waitMs = pollMs;
      await this.#logFailure(async () => {
        const entries = await this.#scan();
        const open = new Set(
          await openForWriting(
            entries.filter((entry) => entry.type === 'file'),
            'any',
          ),
        );
        const closed = entries.filter((entry) => entry.type !== 'file' || !open.has(entry.absolute));
        const stamp = stampOf(closed);
        const isQuiet = stamp === previous;
        previous = stamp;
        if (stamp === this.#savedStamp) return void (cleanAt = clock.now());
        const dirtyMs = clock.now() - cleanAt;
        const isDue = open.size > 0 ? dirtyMs >= openMsMax : isQuiet || (detectsOpenFiles && dirtyMs >= restlessMs);
        if (!isDue || !(await this.#save(closed, { keepsOthers: open.size > 0, signal: exited }))) return;
        waitMs = Math.max(pollMs, Math.min(intervalMsMax, (clock.now() - this.#origin) / 20));
        cleanAt = instant(clock.now() + waitMs);
      });
    }
  }

  /** Takes a last checkpoint. Only for a process that exited by itself: one that was killed may have been writing. */
  async finish(signal: AbortSignal): Promise<void> {
    await this.#logFailure(async () => {
      const entries = await this.#scan();
      if (stampOf(entries) !== this.#savedStamp) await this.#save(entries, { keepsOthers: false, signal });
    });
  }

  /**
   * Returns false if the files changed meanwhile. With `keepsOthers`, files of the previous checkpoint that are not among
   * `entries` are carried over: an open file may be the unfinished replacement of a deleted one.
   */
  async #save(
    entries: readonly SelectedEntry[],
    { keepsOthers, signal }: { keepsOthers: boolean; signal: AbortSignal },
  ): Promise<boolean> {
    const { store, held, clock } = this.#options;
    // Some programs empty the folder before they write the next checkpoint.
    if (!entries.some(({ type }) => type === 'file')) return false;
    const hold = store.hold();
    try {
      const staged = await storeEntries(entries, store, {
        hold,
        signal,
        level: upcomingLevel,
        filesMax: outputFilesMax,
      });
      const paths = new Set(entries.map(({ path }) => path));
      const now = (await this.#scan()).filter(({ path }) => !keepsOthers || paths.has(path));
      if (stampOf(now) !== stampOf(entries) || signal.aborted) return false;
      const all = [...staged, ...(keepsOthers ? this.#saved.filter(({ path }) => !paths.has(path)) : [])];
      await held.put(this.#work, all, { kind: 'checkpoint', workMs: clock.now() - this.#origin, copies, hold, signal });
      this.#saved = all;
      if (!signal.aborted) this.#savedStamp = stampOf(entries);
      return true;
    } finally {
      hold.release();
    }
  }

  async #scan(): Promise<readonly SelectedEntry[]> {
    const { store, folder, state } = this.#options;
    const options = { cwd: folder, foldersWhole: true, filesMax: outputFilesMax, mayMiss: true, staysInside: true };
    const { entries } = unwrapResult(await selectFiles([state], { ...options, statReader: store.statReader }));
    return entries.filter(({ type }) => type !== 'link');
  }

  #logFailure(attempt: () => Promise<unknown>): Promise<unknown> {
    return attempt().catch((error: unknown) =>
      this.#options.logger.warn('a checkpoint was not taken', { job: this.#work.key.job, reason: String(error) }),
    );
  }
}

const stampOf = (entries: readonly SelectedEntry[]): string =>
  entries
    .flatMap((entry) => (entry.type === 'file' ? `${entry.path}\0${entry.bytes}\0${entry.changedMs}` : []))
    .sort()
    .join('\0');
