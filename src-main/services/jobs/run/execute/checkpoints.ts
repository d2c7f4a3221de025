import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { unwrapResult, failureError } from '../../../../../shared/domain/failure.ts';
import type { StagedEntry } from '../../../../../shared/domain/task.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { BlobPin } from '../../../../ports/content-store.ts';
import type { Logger } from '../../../../ports/logger.ts';
import type { ProcessExit, RunningProcess } from '../../../../ports/process-runner.ts';
import type { AttemptWork } from '../../../common/attempt-work.ts';
import { pause } from '../../../common/backoff.ts';
import { findUnsupportedPath } from '../../../files/manifests/portable-paths.ts';
import { filesOf, outputFilesMax } from '../../../../formats/staged-entries.ts';
import { linkStaysInside } from '../../../files/results/placing/result-paths.ts';
import { createFolderInside } from '../../../files/task-folders/paths-inside.ts';
import type { Transfer } from '../../../files/copies/replicator.ts';
import type { TaskFiles } from '../../../files/copies/task-files.ts';
import {
  openFilesAmong,
  scanState,
  snapshotState,
  stampOf,
  type StateFolderOptions,
  type StateSnapshot,
} from './state-folder.ts';
import { removeTree } from '../../../../os/own-folders.ts';

const pollMs = 1_000;
/** The wait between checkpoints is the run time so far divided by this, but at most `intervalMsMax`. */
const runTimeDivisor = 20;
const intervalMsMax = 60_000;
/** The wait is also at least this multiple of the time for which the last checkpoint paused the process. */
const pauseFactor = 20;
/** A checkpoint waits for the folder to stay unchanged for one poll interval, but only for this long. */
const quietWaitMsMax = 5_000;
/** An open file may be half written, so it is waited for. One that stays open for this long is a log or a database. */
const openMsMax = 10_000;
/** A program that fails this soon without touching its state may have been unable to read it. */
const startUpMsMax = 300_000;

/**
 * A checkpoint's file list also contains a second checkpoint, below one of these folders.
 * Normally that is the previous checkpoint. While an attempt tries the previous one, it is the newer one.
 */
const previousFolder = '.skein-previous/';
const newerFolder = '.skein-newer/';

export interface CheckpointOptions extends StateFolderOptions {
  readonly taskFiles: Pick<TaskFiles, 'put' | 'latestCheckpoint'>;
  readonly logger: Logger;
}

type SnapshotRules = Pick<Parameters<typeof snapshotState>[1], 'setPaused' | 'mayBeOpen'>;

/** Restores the state folder (`--state`) of one attempt, and copies it to other machines as it changes. */
export class Checkpoints {
  readonly #work: AttemptWork;
  readonly #options: CheckpointOptions;
  /** The file list of the checkpoint that was restored or last saved. */
  #list: readonly StagedEntry[] = [];
  /** The state folder's stamp (see `stampOf`) at that checkpoint. */
  #savedStamp = '';
  #restored = { stamp: '', at: 0 };
  /** The clock reading at which the task would have started if it had always run here. */
  #virtualStart = 0;

  constructor(work: AttemptWork, options: CheckpointOptions) {
    this.#work = work;
    this.#options = options;
  }

  /** The entries of the checkpoint itself, without the second checkpoint and without links that lead outside. */
  get #current(): readonly StagedEntry[] {
    return this.#list.filter(
      (entry) =>
        entry.path.startsWith(`${this.#options.state}/`) &&
        (entry.type !== 'link' || linkStaysInside(entry, process.platform)),
    );
  }

  /** Creates the state folder, with the latest checkpoint if there is one. Throws a FailureError. */
  async restore(hold: BlobPin, signal: AbortSignal): Promise<void> {
    const { folder, state, taskFiles, store, clock } = this.#options;
    await createFolderInside(folder, state);
    const latest = this.#work.key.attempt === 1 ? null : await taskFiles.latestCheckpoint(this.#work.key, hold, signal);
    if (latest !== null) {
      this.#list = latest.entries;
      const reason = findUnsupportedPath(this.#current);
      if (reason !== null) throw failureError('precondition-failed', msg('run.cannotCreateFiles', { reason }));
      await removeTree(join(folder, state));
      await mkdir(join(folder, state));
      unwrapResult(await store.unpack(this.#current, folder));
    }
    this.#savedStamp = stampOf(await scanState(this.#options));
    this.#restored = { stamp: this.#savedStamp, at: clock.now() };
    this.#virtualStart = clock.now() - (latest?.workMs ?? 0);
  }

  /** Takes checkpoints until the process exits or is asked to stop. Never rejects. */
  async follow({ exit, hold: setPaused }: Pick<RunningProcess, 'exit' | 'hold'>, stop: AbortSignal): Promise<void> {
    const ended = new AbortController();
    void exit.then(() => ended.abort());
    const signal = AbortSignal.any([ended.signal, stop]);
    const { clock } = this.#options;
    let previousStamp = '';
    // The time from which unsaved changes count as overdue.
    let cleanAt: number = clock.now();
    let openSince = new Map<string, number>();
    let waitMs = pollMs;
    while (await pause(clock, waitMs, signal)) {
      waitMs = pollMs;
      await this.#logFailure(async () => {
        const entries = await scanState(this.#options);
        const stamp = stampOf(entries);
        const open = [...(await openFilesAmong(entries))];
        const now = clock.now();
        openSince = new Map(open.map((path) => [path, openSince.get(path) ?? now]));
        const isQuiet = stamp === previousStamp;
        previousStamp = stamp;
        if (stamp === this.#savedStamp) {
          cleanAt = now;
          return;
        }

        // A program that keeps opening new files must not put off its checkpoint for ever.
        const mayBeOpen = (path: string): boolean => {
          const waitingSince = Math.min(openSince.get(path) ?? now, cleanAt + 2 * openMsMax);
          return now - waitingSince >= openMsMax;
        };
        if (!open.every(mayBeOpen)) return;
        if (!isQuiet && now - cleanAt < quietWaitMsMax) return;

        const saved = await this.#save({ setPaused, mayBeOpen }, { signal, priority: 'copy' });
        if (saved === null) return;
        const intervalMs = Math.min(intervalMsMax, (clock.now() - this.#virtualStart) / runTimeDivisor);
        waitMs = Math.max(pollMs, pauseFactor * saved.pausedMs, intervalMs);
        cleanAt = clock.now() + waitMs;
      });
    }
  }

  /**
   * Takes a last checkpoint after the process has ended. Returns true if the program has failed on the checkpoint that it was given,
   * and the next attempt will get the one before. Never rejects.
   */
  async finish(exit: ProcessExit, signal: AbortSignal): Promise<boolean> {
    const transfer = { signal, priority: 'urgent' } as const;
    const fallsBack = await this.#logFailure(async () => {
      const stamp = stampOf(await scanState(this.#options));
      const hasFailed = exit.type === 'signalled' || (exit.type === 'exited' && exit.exitCode !== 0);
      const isUntouched = stamp === this.#restored.stamp;
      if (hasFailed && isUntouched && this.#options.clock.now() - this.#restored.at < startUpMsMax)
        return this.#fallBack(transfer);
      // A process that was killed may have been writing, so its state is saved only if there is no checkpoint yet.
      const isComplete = hasFailed || exit.type === 'exited' || (exit.type === 'killed' && exit.isGraceful === true);
      if (stamp !== this.#savedStamp && (isComplete || this.#list.length === 0))
        await this.#save({ setPaused: () => undefined, mayBeOpen: () => true }, transfer);
      return false;
    });
    return fallsBack === true;
  }

  /**
   * Makes the previous checkpoint the current one, and returns whether there was one. If the program then fails on that
   * too, the checkpoint was not the cause, and the next call makes the newer one current again.
   */
  async #fallBack(transfer: Transfer): Promise<boolean> {
    const previous = withoutPrefix(previousFolder, this.#list);
    const newer = withoutPrefix(newerFolder, this.#list);
    if (previous.length > 0) await this.#put([...previous, ...withPrefix(newerFolder, this.#current)], transfer);
    else if (newer.length > 0) await this.#put(newer, transfer);
    return previous.length > 0;
  }

  async #save(rules: SnapshotRules, transfer: Transfer): Promise<StateSnapshot | null> {
    const { store } = this.#options;
    using hold = store.hold();
    const snapshot = await snapshotState(this.#options, { ...rules, hold, signal: transfer.signal });
    // Some programs empty the folder before they write the next checkpoint.
    if (snapshot === null || filesOf(snapshot.entries).length === 0 || transfer.signal.aborted) return null;
    const both = [...snapshot.entries, ...withPrefix(previousFolder, this.#current)];
    await this.#put(both.length > outputFilesMax ? snapshot.entries : both, transfer);
    // An interrupted copy is repeated by `finish`.
    if (!transfer.signal.aborted) this.#savedStamp = snapshot.stamp;
    return snapshot;
  }

  async #put(list: readonly StagedEntry[], transfer: Transfer): Promise<void> {
    const { store, taskFiles, clock } = this.#options;
    const hold = store.hold();
    await taskFiles
      .put(this.#work, list, { kind: 'checkpoint', workMs: clock.now() - this.#virtualStart, hold, ...transfer })
      .finally(() => hold.release());
    this.#list = list;
  }

  /** Runs `step` and logs its error, because a failed checkpoint must not fail the task. */
  #logFailure(step: () => Promise<unknown>): Promise<unknown> {
    return step().catch((error: unknown) =>
      this.#options.logger.warn('could not save a checkpoint', { job: this.#work.key.job, reason: String(error) }),
    );
  }
}

const withPrefix = (folder: string, entries: readonly StagedEntry[]): readonly StagedEntry[] =>
  entries.map((entry) => ({ ...entry, path: folder + entry.path }));

/** The entries below `folder`, with paths relative to it. */
const withoutPrefix = (folder: string, entries: readonly StagedEntry[]): readonly StagedEntry[] =>
  entries.flatMap((entry) =>
    entry.path.startsWith(folder) ? { ...entry, path: entry.path.slice(folder.length) } : [],
  );
