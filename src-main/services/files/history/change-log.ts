import { basename, dirname, relative, resolve, sep } from 'node:path';
import { type JobId, jobId } from '../../../../shared/domain/ids.ts';
import { parseJson } from '../../../../shared/domain/json.ts';
import { type ChangeLine, changeLineSchema, type ParkedFiles } from '../../../formats/change-log.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { UserFiles } from '../../../ports/user-files.ts';
import type { LineLog } from '../../../store/line-log.ts';
import type { StoredRecord } from '../../../store/record.ts';

/** The folder in the home for one job's copies, and the count of their size. */
export interface CopiesFolder {
  readonly path: string;
  /** Counts `bytes` of copies, of which `written` need disk space, and creates the folder. Returns false if there is no room. */
  reserve(bytes: number, written: number): Promise<boolean>;
  release(bytes: number): void;
}

interface ChangeLogOptions {
  readonly files: UserFiles;
  readonly clock: Clock;
  readonly lines: LineLog;
  readonly copies: CopiesFolder;
  readonly parked: StoredRecord<ParkedFiles>;
}

/** One job's changes to its results folder. */
export class ChangeLog {
  /** The real path of the folder. */
  readonly folder: string;
  readonly copies: CopiesFolder;
  readonly parked: StoredRecord<ParkedFiles>;
  readonly #options: ChangeLogOptions;
  #hasHeader = false;
  #isNameSynced = false;

  constructor(folder: string, options: ChangeLogOptions) {
    this.folder = folder;
    this.copies = options.copies;
    this.parked = options.parked;
    this.#options = options;
  }

  /** Tells this log from all others of this machine. */
  get id(): string {
    return basename(this.copies.path);
  }

  get job(): JobId {
    return jobId(Number.parseInt(this.id));
  }

  /** The same log, for a folder that has moved. */
  at(folder: string): ChangeLog {
    return new ChangeLog(folder, this.#options);
  }

  nameOf = (path: string): string => relative(this.folder, path).replaceAll(sep, '/');

  pathOf = (name: string): string => resolve(this.folder, name);

  /** With `sync`, the lines are on disk when this resolves. Throws on disk errors. */
  async add(lines: readonly ChangeLine[], { sync = false } = {}): Promise<void> {
    if (lines.length === 0) return;
    const { files, clock } = this.#options;
    const all: ChangeLine[] = this.#hasHeader ? [] : [await this.#header()];
    if (lines.some(({ kind }) => kind === 'placed' || kind === 'appended'))
      all.push({ kind: 'time', at: clock.wall() });
    await this.#options.lines.append([...all, ...lines].map((line) => JSON.stringify(line)).join('\n'), sync);
    this.#hasHeader = true;
    if (sync && !this.#isNameSynced) await files.sync({ folders: [dirname(this.copies.path)] });
    this.#isNameSynced ||= sync;
  }

  /** Skips a line that a crash has cut short. */
  async *read(): AsyncGenerator<ChangeLine, undefined> {
    for await (const { line } of this.#options.lines.lines()) {
      const { data } = line.length === 0 ? {} : changeLineSchema.safeParse(parseJson(line.toString('utf8')));
      if (data !== undefined) yield data;
    }
  }

  async #header(): Promise<ChangeLine> {
    const [stat] = await this.#options.files.inspect([this.folder]);
    return { kind: 'folder', path: this.folder, createdMs: stat?.createdMs, inode: stat?.inode };
  }
}
