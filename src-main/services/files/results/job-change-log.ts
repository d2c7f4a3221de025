import { isAsWritten } from '../../../../shared/domain/file-stamp.ts';
import type { ChangeLine, Version } from '../../../formats/change-log.ts';
import type { ContentStore, PlacingOptions } from '../../../ports/content-store.ts';
import { succeeds } from '../../common/succeeds.ts';
import type { ChangeLog } from '../history/change-log.ts';
import type { Found } from '../history/read-paths.ts';
import { isSameVersion } from '../history/versions.ts';
import { pathKey } from '../ledger/runs.ts';
import { FolderWriter, type Outcomes } from '../writer/folder-writer.ts';
import type { Step } from '../writer/steps.ts';

/** Bounds the memory of a job with a million tasks. Later files are told from the user's own by the ledger. */
const writersMax = 200_000;
/** A crash can have left temporary files only for the last steps that were logged. */
const interruptedStepsMax = 20_000;

interface Writer {
  /** The task that first wrote the path. */
  readonly task: number;
  readonly isAppend: boolean;
  /** What the job last left there; undefined if it has appended, which gives no known version. */
  readonly left: Version | null | undefined;
}

/** What the deliveries of one job share: its log, its writer, and which task has written which path. */
export class JobChangeLog {
  readonly log: ChangeLog;
  readonly writer: FolderWriter;
  hasSharedSources = false;
  readonly #writers = new Map<string, Writer>();
  #unloggedWorkdir: string | undefined;

  private constructor(log: ChangeLog, store: ContentStore) {
    this.log = log;
    this.writer = new FolderWriter(log, store);
  }

  /** A log that cannot be read counts as empty. `workdir` is the subfolder in which the job's command runs. */
  static async open(log: ChangeLog, store: ContentStore, workdir?: string): Promise<JobChangeLog> {
    const opened = new JobChangeLog(log, store);
    opened.#unloggedWorkdir = workdir || undefined;
    await succeeds(opened.#read());
    return opened;
  }

  writerOf(name: string): Writer | undefined {
    return this.#writers.get(pathKey(name));
  }

  /** Whether nobody has saved the file since the job wrote it. A large one that has not been read is judged by its size and time. */
  isAsLeft(name: string, { stat, version }: Found): boolean {
    const writer = this.writerOf(name);
    if (writer === undefined) return false;
    const { left } = writer;
    if (left === undefined) return true;
    if (version === null && stat && left?.type === 'file') return isAsWritten(stat, left);
    return version !== null && isSameVersion(version, left);
  }

  /** Call before the first line is written. */
  async begin(): Promise<void> {
    const workdir = this.#unloggedWorkdir;
    this.#unloggedWorkdir = undefined;
    if (workdir !== undefined) await succeeds(this.log.add([{ kind: 'workdir', path: workdir }]));
  }

  async take(steps: readonly Step[], kept: PlacingOptions['kept']): Promise<Outcomes> {
    await this.begin();
    const outcomes = await this.writer.run(steps, kept);
    for (const [{ lines }, { type }] of outcomes) if (type === 'done') for (const line of lines) this.#note(line);
    return outcomes;
  }

  async #read(): Promise<void> {
    /** The paths of the last steps, each with its writer before that step. */
    const latest = new Map<string, Writer | undefined>();
    for await (const line of this.log.read()) {
      if (line.kind === 'skipped' && line.later === undefined) this.#restore(line.path, latest.get(line.path));
      if (line.kind === 'placed' || line.kind === 'appended') {
        latest.delete(line.path);
        latest.set(line.path, this.writerOf(line.path));
      }
      if (latest.size > interruptedStepsMax) latest.delete(latest.keys().next().value ?? '');
      this.#note(line);
    }
    if (latest.size > 0) await this.writer.recover([...latest.keys()]);
  }

  #restore(name: string, writer: Writer | undefined): void {
    if (writer === undefined) this.#writers.delete(pathKey(name));
    else this.#writers.set(pathKey(name), writer);
  }

  #note(line: ChangeLine): void {
    if (line.kind === 'sources' && line.task === undefined) this.hasSharedSources = true;
    if (line.kind !== 'placed' && line.kind !== 'appended') return;
    const left = line.kind === 'placed' ? line.after : undefined;
    const writer = this.writerOf(line.path);
    if (writer !== undefined) this.#writers.set(pathKey(line.path), { ...writer, left });
    else if (this.#writers.size < writersMax)
      this.#writers.set(pathKey(line.path), { task: line.task, isAppend: line.kind === 'appended', left });
  }
}
