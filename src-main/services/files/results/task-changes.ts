/** Writes what delivering one task's results does to the folder into the job's change log. */
import { sep } from 'node:path';
import type { StagedEntry, StagedFile, StagedLink } from '../../../../shared/domain/task.ts';
import type { AddedText, ChangeLine, LineOf, Version } from '../../../formats/change-log.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import { succeeds } from '../../common/succeeds.ts';
import type { ChangeLog } from '../changes/change-log.ts';
import { isSameVersion, entryVersion } from '../changes/versions.ts';
import { pathKey } from '../ledger/runs.ts';

/** Bounds the memory of a job with a million tasks. Later files are told from the user's own by their times. */
const writersMax = 200_000;

/** What the deliveries of one job share. */
export class JobChangeLog {
  readonly log: ChangeLog;
  /** The task that first wrote each path, and whether all have only appended to it. */
  readonly #writers = new Map<string, { readonly task: number; readonly isAppend: boolean }>();
  hasSharedSources = false;

  private constructor(log: ChangeLog) {
    this.log = log;
  }

  /** A log that cannot be read counts as empty. */
  static async open(log: ChangeLog): Promise<JobChangeLog> {
    const opened = new JobChangeLog(log);
    const read = async (): Promise<void> => {
      for await (const line of log.read()) opened.note(line);
    };
    await succeeds(read());
    return opened;
  }

  writerOf(name: string): { readonly task: number; readonly isAppend: boolean } | undefined {
    return this.#writers.get(pathKey(name));
  }

  note(line: ChangeLine): void {
    if (line.kind === 'sources' && line.task === undefined) this.hasSharedSources = true;
    if ((line.kind !== 'placed' && line.kind !== 'appended') || this.#writers.size >= writersMax) return;
    if (this.writerOf(line.path) === undefined)
      this.#writers.set(pathKey(line.path), { task: line.task, isAppend: line.kind === 'appended' });
  }
}

interface TaskChangesOptions {
  readonly job: JobChangeLog;
  readonly store: ContentStore;
  readonly task: number;
  readonly attempt: string;
  readonly linkedInputs: readonly (readonly [string, string])[];
  /** The results with hashes of their own. */
  readonly hashed: ReadonlyMap<StagedEntry, StagedFile>;
  /** The absolute paths of the files that the results are made from, and whether all tasks have these. */
  readonly sources: () => { readonly paths: readonly string[]; readonly isShared: boolean };
  /** Called before a line that the job's summary may have to mention. */
  readonly onNotable: () => Promise<void>;
}

/** A file that a result is about to replace. */
export interface Replacement {
  readonly entry: StagedFile | StagedLink;
  readonly path: string;
  readonly before: Version;
  readonly note?: 'unseen' | 'rerun' | undefined;
}

/** Delivery frees space in the home, so it must not depend on any: no method throws if the log cannot be written. */
export class TaskChanges {
  readonly #options: TaskChangesOptions;
  #hasSources = false;

  constructor(options: TaskChangesOptions) {
    this.#options = options;
  }

  versionOf(entry: StagedEntry): Version {
    return entryVersion(this.#options.hashed.get(entry) ?? entry);
  }

  /** How another task of the job has written this path, if one has. */
  siblingAt(path: string): 'appended' | 'wrote' | null {
    const { job, task } = this.#options;
    const writer = job.writerOf(this.nameOf(path));
    return writer === undefined || (writer.task === task && !writer.isAppend)
      ? null
      : writer.isAppend
        ? 'appended'
        : 'wrote';
  }

  isWritten(path: string): boolean {
    return this.#options.job.writerOf(this.nameOf(path)) !== undefined;
  }

  /** Undo follows no link, so a result in a linked folder is logged at its real place. */
  nameOf = (path: string): string => {
    const [link = '', target = ''] = this.#options.linkedInputs.find(([top]) => path.startsWith(top + sep)) ?? [];
    return this.#options.job.log.nameOf(target + path.slice(link.length));
  };

  /** Not synced: if a power cut loses the line, undo merely leaves the file. */
  async creating(created: readonly { readonly path: string; readonly after: Version }[]): Promise<void> {
    if (created.length === 0) return;
    const lines = created.map(({ path, after }) => this.#placed(path, null, after));
    await this.#add(
      [...(created.some(({ after }) => after.type !== 'folder') ? this.#sources() : []), ...lines],
      false,
    );
  }

  /** Keeps the files, and returns those for which there is no room. `goesAhead` selects those of them that are replaced anyway. */
  async replacing(
    all: readonly Replacement[],
    goesAhead: (replacement: Replacement) => boolean,
  ): Promise<ReadonlySet<Replacement>> {
    const { log } = this.#options.job;
    const unkept = new Set<Replacement>();
    const lines: ChangeLine[] = [];
    for (const replacement of all) {
      const { entry, path, before, note } = replacement;
      const after = this.versionOf(entry);
      const needsCopy = before.type === 'file' && note !== 'rerun' && !isSameVersion(before, after);
      if (needsCopy && !(await log.keep(path, before).catch(() => false))) unkept.add(replacement);
      if (!unkept.has(replacement) || goesAhead(replacement))
        lines.push({ ...this.#placed(path, before, after), note: unkept.has(replacement) ? 'no-room' : note });
    }
    const needKeeping = all.filter(
      ({ entry, before, note }) => note !== 'rerun' && !isSameVersion(before, this.versionOf(entry)),
    );
    const isLogged = await this.#add(
      lines,
      needKeeping.length > 0,
      all.some(({ note }) => note === 'unseen'),
    );
    return isLogged ? unkept : new Set(needKeeping);
  }

  async changingMode(folder: string, from: number, to: number): Promise<void> {
    if (from !== to)
      await this.#add([this.#placed(folder, { type: 'folder', mode: from }, { type: 'folder', mode: to })], false);
  }

  /** An earlier result is about to make way for `entry`. */
  async settingAside(entry: StagedEntry, path: string, aside: string, before: Version): Promise<void> {
    const moved = { ...this.#placed(path, before, this.versionOf(entry)), movedTo: this.nameOf(aside) };
    await this.#add([this.#placed(aside, null, before), moved], true);
  }

  async appending(path: string, offset: number, text: AddedText, before: Version | null | undefined): Promise<void> {
    const { bytes, digest, head } = text;
    const line = {
      kind: 'appended',
      task: this.#options.task,
      path: this.nameOf(path),
      offset,
      text: { bytes, digest, head },
      before,
    } as const;
    // Into an empty file, each task may write a header.
    await this.#add([...(before === null ? this.#sources() : []), line], false, offset === 0);
  }

  /** An edit of an input is about to be saved beside it. Its copy lets `apply` do without that file. */
  async holdingBack(
    entry: StagedEntry,
    { path, beside, given, isAppend }: { path: string; beside: string; given: Version; isAppend: boolean },
  ): Promise<void> {
    const { job, task } = this.#options;
    const after = this.versionOf(entry);
    if (entry.type === 'file' && after.type === 'file') await succeeds(job.log.keepResult(entry, after));
    await this.#add(
      [{ kind: 'edited', task, path: this.nameOf(path), given, after, beside: this.nameOf(beside), isAppend }],
      false,
      true,
    );
  }

  async collided(path: string, isConflict: boolean): Promise<void> {
    const { task, attempt } = this.#options;
    await this.#add([{ kind: 'collided', task, path: this.nameOf(path), attempt, isConflict }], false, true);
  }

  /** Returns whether the lines were written. */
  report(lines: readonly LineOf<'deleted' | 'withheld'>[]): Promise<boolean> {
    return this.#add(lines, true, true);
  }

  #placed(path: string, before: Version | null, after: Version): LineOf<'placed'> {
    return { kind: 'placed', task: this.#options.task, path: this.nameOf(path), before, after };
  }

  #sources(): readonly ChangeLine[] {
    const { job, task, sources } = this.#options;
    if (this.#hasSources || job.hasSharedSources) return [];
    this.#hasSources = true;
    const { paths, isShared } = sources();
    job.hasSharedSources = isShared;
    return paths.length === 0 ? [] : [{ kind: 'sources', ...(!isShared && { task }), paths: paths.map(this.nameOf) }];
  }

  async #add(lines: readonly ChangeLine[], mustStay: boolean, isNotable = false): Promise<boolean> {
    const { job, onNotable } = this.#options;
    for (const line of lines) job.note(line);
    if (isNotable && lines.length > 0 && !(await succeeds(onNotable()))) return false;
    return succeeds(job.log.add(lines, mustStay));
  }
}
