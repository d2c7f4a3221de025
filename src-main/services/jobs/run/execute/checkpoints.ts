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
import { linkStaysInside } from '../../../files/results/result-paths.ts';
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
/** Checkpoints are taken at most every twentieth of the run time so far, or every minute once that is longer. */
const intervalMsMax = 60_000;
/** A folder that never rests for a poll interval is copied after this long. */
const restlessMs = 5_000;
/** An open file may be half written, so it is waited for. One that stays open for this long is a log or a database. */
const openMsMax = 10_000;
/** A program that fails this soon without touching its state may have been unable to read it. */
const startUpMsMax = 300_000;

/**
 * A checkpoint's list also has a second one, below one of these folders, which older versions ignore: normally the previous one,
 * and the newer one while the previous one is being tried.
 */
const previousFolder = '.skein-previous/';
const newerFolder = '.skein-newer/';

export interface CheckpointOptions extends StateFolderOptions {
  readonly taskFiles: Pick<TaskFiles, 'put' | 'latestCheckpoint'>;
  readonly logger: Logger;
}

type SnapshotRules = Pick<Parameters<typeof snapshotState>[1], 'setPaused' | 'mayBeOpen'>;

/** Restores the state folder of one attempt, and copies it to other machines as it changes. */
export class Checkpoints {
  readonly #work: AttemptWork;
  readonly #options: CheckpointOptions;
  /** The list of the checkpoint that was restored or last saved. */
  #list: readonly StagedEntry[] = [];
  #savedStamp = '';
  #restored = { stamp: '', at: 0 };
  /** The clock reading at which the task would have started if it had always run here. */
  #origin = 0;

  constructor(work: AttemptWork, options: CheckpointOptions) {
    this.#work = work;
    this.#options = options;
  }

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
    this.#origin = clock.now() - (latest?.workMs ?? 0);
  }

  /** Takes checkpoints until the process exits or is asked to stop. Never rejects. */
  async follow({ exit, hold: setPaused }: Pick<RunningProcess, 'exit' | 'hold'>, stop: AbortSignal): Promise<void> {
    const ended = new AbortController();
    void exit.then(() => ended.abort());
    const signal = AbortSignal.any([ended.signal, stop]);
    const { clock } = this.#options;
    let previous = '';
    let cleanAt: number = clock.now();
    let openSince = new Map<string, number>();
    for (let waitMs = pollMs; await pause(clock, waitMs, signal);) {
      waitMs = pollMs;
      await this.#logFailure(async () => {
        const entries = await scanState(this.#options);
        const stamp = stampOf(entries);
        const open = [...(await openFilesAmong(entries))];
        const now = clock.now();
        openSince = new Map(open.map((path) => [path, openSince.get(path) ?? now]));
        const isQuiet = stamp === previous;
        previous = stamp;
        if (stamp === this.#savedStamp) return void (cleanAt = now);
        const mayBeOpen = (path: string): boolean =>
          now - Math.min(openSince.get(path) ?? now, cleanAt + 2 * openMsMax) >= openMsMax;
        if (!open.every(mayBeOpen) || (!isQuiet && now - cleanAt < restlessMs)) return;
        const saved = await this.#save({ setPaused, mayBeOpen }, { signal, priority: 'copy' });
        if (saved === null) return;
        waitMs = Math.max(pollMs, 20 * saved.pausedMs, Math.min(intervalMsMax, (clock.now() - this.#origin) / 20));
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
      if (hasFailed && stamp === this.#restored.stamp && this.#options.clock.now() - this.#restored.at < startUpMsMax)
        return this.#fallBack(transfer);
      // A process that was killed may have been writing, so its state is only better than none.
      const isComplete = hasFailed || exit.type === 'exited' || (exit.type === 'killed' && exit.isGraceful === true);
      if (stamp !== this.#savedStamp && (isComplete || this.#list.length === 0))
        await this.#save({ setPaused: () => undefined, mayBeOpen: () => true }, transfer);
      return false;
    });
    return fallsBack === true;
  }

  /** If the program fails on the previous checkpoint too, the cause is elsewhere, and the newer one counts again. */
  async #fallBack(transfer: Transfer): Promise<boolean> {
    const previous = takenFrom(previousFolder, this.#list);
    const newer = takenFrom(newerFolder, this.#list);
    if (previous.length > 0) await this.#put([...previous, ...placedIn(newerFolder, this.#current)], transfer);
    else if (newer.length > 0) await this.#put(newer, transfer);
    return previous.length > 0;
  }

  async #save(rules: SnapshotRules, transfer: Transfer): Promise<StateSnapshot | null> {
    const { store } = this.#options;
    using hold = store.hold();
    const snapshot = await snapshotState(this.#options, { ...rules, hold, signal: transfer.signal });
    // Some programs empty the folder before they write the next checkpoint.
    if (snapshot === null || filesOf(snapshot.entries).length === 0 || transfer.signal.aborted) return null;
    const both = [...snapshot.entries, ...placedIn(previousFolder, this.#current)];
    await this.#put(both.length > outputFilesMax ? snapshot.entries : both, transfer);
    // An interrupted copy is repeated by `finish`.
    if (!transfer.signal.aborted) this.#savedStamp = snapshot.stamp;
    return snapshot;
  }

  async #put(list: readonly StagedEntry[], transfer: Transfer): Promise<void> {
    const { store, taskFiles, clock } = this.#options;
    const hold = store.hold();
    await taskFiles
      .put(this.#work, list, { kind: 'checkpoint', workMs: clock.now() - this.#origin, hold, ...transfer })
      .finally(() => hold.release());
    this.#list = list;
  }

  #logFailure(attempt: () => Promise<unknown>): Promise<unknown> {
    return attempt().catch((error: unknown) =>
      this.#options.logger.warn('could not save a checkpoint', { job: this.#work.key.job, reason: String(error) }),
    );
  }
}

const placedIn = (folder: string, entries: readonly StagedEntry[]): readonly StagedEntry[] =>
  entries.map((entry) => ({ ...entry, path: folder + entry.path }));

const takenFrom = (folder: string, entries: readonly StagedEntry[]): readonly StagedEntry[] =>
  entries.flatMap((entry) =>
    entry.path.startsWith(folder) ? { ...entry, path: entry.path.slice(folder.length) } : [],
  );
