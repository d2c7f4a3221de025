import { isAsWritten } from '../../../../../shared/domain/file-stamp.ts';
import type { ChangeLine, Version } from '../../../../formats/change-log.ts';
import type { ContentStore, PlacingOptions } from '../../../../ports/content-store.ts';
import { succeeds } from '../../../common/succeeds.ts';
import type { ChangeLog } from '../../history/change-log.ts';
import type { PathState } from '../../history/read-paths.ts';
import { isSameVersion } from '../../history/versions.ts';
import { pathKey } from '../../ledger/runs.ts';
import { FolderWriter, type Outcomes } from '../../writer/folder-writer.ts';
import type { Step } from '../../writer/steps.ts';

/**
 * Bounds the memory of a job with a million tasks. Beyond this many paths, only the ledger tells the job's results from
 * the user's own files.
 */
const writtenPathsMax = 200_000;
/** A crash can have left temporary files only for the last steps that were logged. */
const interruptedStepsMax = 20_000;

interface WrittenPath {
  /** The task that first wrote the path. */
  readonly task: number;
  readonly lastTask: number;
  readonly isAppend: boolean;
  /** The version that the job last wrote; undefined after an append, because the resulting version is not known. */
  readonly lastVersion: Version | null | undefined;
}

/**
 * The state that all tasks of a job share while their results are delivered: the change log that undo reads, the writer
 * for the results folder, and an index of which task wrote which path. The index is rebuilt from the log after a
 * restart.
 */
export class JobChangeLog {
  readonly log: ChangeLog;
  readonly writer: FolderWriter;
  /** Whether the shared inputs have been logged as the sources of all tasks' results. That is needed only once. */
  hasSharedSources = false;
  readonly #writtenPaths = new Map<string, WrittenPath>();
  #unloggedWorkdir: string | undefined;

  private constructor(log: ChangeLog, store: ContentStore) {
    this.log = log;
    this.writer = new FolderWriter(log, store, (name) => this.writtenAt(name)?.lastVersion);
  }

  /** A log that cannot be read counts as empty. `workdir` is the subfolder in which the job's command runs. */
  static async open(log: ChangeLog, store: ContentStore, workdir?: string): Promise<JobChangeLog> {
    const opened = new JobChangeLog(log, store);
    opened.#unloggedWorkdir = workdir || undefined;
    await succeeds(opened.#read());
    return opened;
  }

  writtenAt(name: string): WrittenPath | undefined {
    return this.#writtenPaths.get(pathKey(name));
  }

  /**
   * Whether the file is still as the job wrote it. A large file that has not been hashed is judged by its size and
   * time.
   */
  isAsLeft(name: string, { stat, version }: PathState): boolean {
    const written = this.writtenAt(name);
    if (written === undefined) return false;
    const { lastVersion } = written;
    if (lastVersion === undefined) return true;
    if (version === null && stat && lastVersion?.type === 'file') return isAsWritten(stat, lastVersion);
    return version !== null && isSameVersion(version, lastVersion);
  }

  /** Logs the job's working directory, once. Call this before any other line is written. */
  async begin(): Promise<void> {
    const workdir = this.#unloggedWorkdir;
    this.#unloggedWorkdir = undefined;
    if (workdir !== undefined) await succeeds(this.log.add([{ kind: 'workdir', path: workdir }]));
  }

  async runSteps(steps: readonly Step[], retainedBlobs: PlacingOptions['retainedBlobs']): Promise<Outcomes> {
    await this.begin();
    const outcomes = await this.writer.run(steps, retainedBlobs);
    for (const [step, outcome] of outcomes) {
      if (outcome.type !== 'done') continue;
      for (const line of step.lines) this.#track(line);
    }
    return outcomes;
  }

  /** Rebuilds the index from the log, and cleans up after steps that a crash may have interrupted. */
  async #read(): Promise<void> {
    /** The paths of the last steps, oldest first, each with its index entry before that step. */
    const latest = new Map<string, WrittenPath | undefined>();
    for await (const line of this.log.read()) {
      if (line.kind === 'skipped' && line.later === undefined) this.#restore(line.path, latest.get(line.path));
      if (line.kind === 'placed' || line.kind === 'appended') {
        latest.delete(line.path);
        latest.set(line.path, this.writtenAt(line.path));
      }
      if (latest.size > interruptedStepsMax) latest.delete(latest.keys().next().value ?? '');
      this.#track(line);
    }
    if (latest.size > 0) await this.writer.recover([...latest.keys()]);
  }

  /** Takes back the index entry of a step that was logged but then skipped. */
  #restore(name: string, previous: WrittenPath | undefined): void {
    if (previous === undefined) this.#writtenPaths.delete(pathKey(name));
    else this.#writtenPaths.set(pathKey(name), previous);
  }

  #track(line: ChangeLine): void {
    if (line.kind === 'sources' && line.task === undefined) this.hasSharedSources = true;
    if (line.kind !== 'placed' && line.kind !== 'appended') return;
    const last = { lastTask: line.task, lastVersion: line.kind === 'placed' ? line.after : undefined };
    const written = this.writtenAt(line.path);
    if (written !== undefined) this.#writtenPaths.set(pathKey(line.path), { ...written, ...last });
    else if (this.#writtenPaths.size < writtenPathsMax)
      this.#writtenPaths.set(pathKey(line.path), { task: line.task, isAppend: line.kind === 'appended', ...last });
  }
}
