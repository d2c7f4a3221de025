import { basename, dirname, relative, resolve, sep } from 'node:path';
import { type JobId, jobId } from '../../../../shared/domain/ids.ts';
import { parseJson } from '../../../../shared/domain/json.ts';
import { type ChangeLine, changeLineSchema, type ParkedFiles } from '../../../formats/change-log.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { UserFiles } from '../../../ports/user-files.ts';
import type { LineLog } from '../../../store/line-log.ts';
import type { Ordinals } from '../../../store/ordinals.ts';
import type { StoredRecord } from '../../../store/record.ts';

/** The folder in Skein's home that holds one job's copies for undo, and accounts for their size. */
export interface CopiesFolder {
  readonly path: string;
  /**
   * Adds `bytes` to the account and creates the folder. Only `written` of them need disk space: hard links need none.
   * False if there is no room.
   */
  reserve(bytes: number, written: number): Promise<boolean>;
  release(bytes: number): void;
}

interface ChangeLogOptions {
  readonly clock: Clock;
  readonly files: UserFiles;
  readonly ordinals: Ordinals;
  readonly lines: LineLog;
  readonly copies: CopiesFolder;
  readonly parked: StoredRecord<ParkedFiles>;
}

const parseLine = (line: Buffer): ChangeLine | undefined =>
  changeLineSchema.safeParse(parseJson(line.toString('utf8'))).data;

/**
 * The append-only log of the changes that one job has made to its results folder. `apply` and `undo` work from it, by way of
 * `FolderHistory`. In the log and its users, a *name* is a path relative to that folder, with `/` as the separator.
 */
export class ChangeLog {
  /** The real path of the folder. */
  readonly folder: string;
  readonly clock: Clock;
  readonly copies: CopiesFolder;
  readonly parked: StoredRecord<ParkedFiles>;
  readonly #options: ChangeLogOptions;
  #hasHeader = false;
  /** Whether the log file's entry in its own folder has been synced, without which a power cut could lose the whole file. */
  #isNameSynced = false;

  constructor(folder: string, options: ChangeLogOptions) {
    this.folder = folder;
    this.clock = options.clock;
    this.copies = options.copies;
    this.parked = options.parked;
    this.#options = options;
  }

  /** Unique among the logs of this machine. It begins with the job's number. */
  get id(): string {
    return basename(this.copies.path);
  }

  get job(): JobId {
    return jobId(Number.parseInt(this.id));
  }

  /** The same log, with its names resolved against another folder. Used when the job's folder has moved. */
  withFolder(folder: string): ChangeLog {
    return new ChangeLog(folder, this.#options);
  }

  nameOf = (path: string): string => relative(this.folder, path).replaceAll(sep, '/');

  pathOf = (name: string): string => resolve(this.folder, name);

  /** With `sync`, the lines are on disk when this resolves. Throws on disk errors. */
  async add(lines: readonly ChangeLine[], { sync = false } = {}): Promise<void> {
    if (lines.length === 0) return;
    const { files, ordinals } = this.#options;
    const preamble: ChangeLine[] = this.#hasHeader ? [] : [await this.#header()];
    const changesFolder = lines.some(({ kind }) => kind === 'placed' || kind === 'appended');
    if (changesFolder) preamble.push({ kind: 'time', at: await ordinals.next() });
    const text = [...preamble, ...lines].map((line) => JSON.stringify(line)).join('\n');
    await this.#options.lines.append(text, sync);
    this.#hasHeader = true;
    if (sync && !this.#isNameSynced) await files.sync({ folders: [dirname(this.copies.path)] });
    this.#isNameSynced ||= sync;
  }

  /**
   * Yields the lines in order, or only those of one `kind`, which saves parsing the others. Invalid ones, such as a line that a crash
   * has cut short, are skipped.
   */
  async *read(kind?: ChangeLine['kind']): AsyncGenerator<ChangeLine, undefined> {
    for await (const { line } of this.#options.lines.lines()) {
      if (line.length === 0 || (kind !== undefined && !line.includes(`"kind":"${kind}"`))) continue;
      const parsed = parseLine(line);
      if (parsed !== undefined) yield parsed;
    }
  }

  /** Like `read`, from an offset on. Each line comes with the offset at which to continue after it. */
  async *readFrom(start: number): AsyncGenerator<{ readonly line: ChangeLine; readonly end: number }, undefined> {
    for await (const { at, line } of this.#options.lines.lines(start)) {
      const parsed = line.length === 0 ? undefined : parseLine(line);
      if (parsed !== undefined) yield { line: parsed, end: at + line.length };
    }
  }

  /** The ordinal of the job's last change to its folder. Undefined if it has made none, and in the logs of release 0.7. */
  async lastChange(): Promise<number | undefined> {
    let ordinal: number | undefined;
    for await (const line of this.read('time')) if (line.kind === 'time') ordinal = line.at;
    return ordinal;
  }

  async #header(): Promise<ChangeLine> {
    const [stat] = await this.#options.files.inspect([this.folder]);
    return { kind: 'folder', path: this.folder, createdMs: stat?.createdMs, inode: stat?.inode };
  }
}
