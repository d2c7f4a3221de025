/** Folds a job's change log into what it says about each path. */
import type { AddedText, ChangeLine, LineOf, Version } from '../../../formats/change-log.ts';
import type { ChangeLog } from './change-log.ts';
import { isSameVersion } from './versions.ts';

export interface PathHistory {
  readonly task: number;
  /** What was there before the job. */
  readonly original: Version | null;
  readonly note?: LineOf<'placed'>['note'];
  /** Where the job has moved the original. */
  movedTo?: string | undefined;
  /** What the job has put there, the latest last. A crash may have kept that from being written. */
  readonly results: (Version | null)[];
  /** What it has appended since, by offset. */
  readonly appends: Map<number, AddedText>;
  /** The original has lines that the job had appended before it replaced the file. */
  hasEarlierLines?: boolean;
  isUndone: boolean;
  isRedone: boolean;
  /** An edit or deletion that was held back has been carried out. */
  isApplied: boolean;
}

export class FolderHistory {
  readonly paths = new Map<string, PathHistory>();
  /** The edits that were saved beside each path, by task. */
  readonly edits = new Map<string, Map<number, LineOf<'edited'>>>();
  readonly deletions = new Map<number, LineOf<'deleted'>>();
  /** The tasks whose moves have been carried out, or whose results were written instead. */
  readonly arrived = new Set<number>();
  readonly sources = new Map<number | undefined, readonly string[]>();
  readonly respellings = new Map<string, string>();
  readonly collisions: LineOf<'collided'>[] = [];
  readonly withheld = { ignored: new Set<string>(), unnamed: new Set<string>() };
  /** Where the folder last was. */
  folder: LineOf<'folder'> | undefined;
  landmarks: LineOf<'landmarks'>['files'] = [];
  /** The subfolder in which the job's command ran. */
  workdir = '.';
  /** When the job last changed the folder. Release 0.7 did not log that. */
  changedAt: number | undefined;
  undo: 'none' | LineOf<'undo'>['state'] = 'none';
  hasSucceeded = false;

  get isEmpty(): boolean {
    return this.paths.size + this.edits.size + this.deletions.size === 0;
  }

  static async of(log: ChangeLog): Promise<FolderHistory> {
    const history = new FolderHistory();
    for (const line of await effectiveLines(log)) history.add(line);
    return history;
  }

  /** The paths to which the job has moved files, each with the path that the file came from. */
  moveSources(): ReadonlyMap<string, string> {
    const sources = new Map<string, string>();
    for (const [name, { movedTo }] of this.paths) if (movedTo !== undefined) sources.set(movedTo, name);
    return sources;
  }

  add(line: ChangeLine): void {
    switch (line.kind) {
      case 'placed':
        return this.#placed(line);
      case 'appended':
        return this.#appended(line);
      case 'undone':
        return this.#undone(line);
      case 'edited':
        return this.#edited(line);
      case 'deleted':
        this.deletions.set(line.task, line);
        this.arrived.delete(line.task);
        return;
      case 'arrived':
        for (const task of line.tasks) this.arrived.add(task);
        return;
      case 'sources':
        this.sources.set(line.task, line.paths);
        return;
      case 'respelled':
        this.respellings.set(line.path, line.to);
        this.undo = 'none';
        return;
      case 'collided':
        this.collisions.push(line);
        return;
      case 'withheld':
        for (const path of line.paths) this.withheld[line.isIgnored ? 'ignored' : 'unnamed'].add(path);
        return;
      case 'folder':
        this.folder = line;
        return;
      case 'landmarks':
        this.landmarks = line.files;
        return;
      case 'workdir':
        this.workdir = line.path;
        return;
      case 'time':
        this.changedAt = line.at;
        return;
      case 'undo':
        this.undo = line.state;
        return;
      case 'succeeded':
        this.hasSucceeded = true;
        return;
      case 'skipped':
      case 'expired':
        return;
    }
  }

  #placed(line: LineOf<'placed'>): void {
    const known = this.paths.get(line.path);
    // If the user has edited the file between two tasks, undo goes back to that edit.
    const continues =
      known !== undefined &&
      (line.continues === true ||
        [known.original, ...known.results].some((version) => isSameVersion(version, line.before)));
    const path = continues ? known : this.#begin(line, line.before, line.note);
    if (!continues && known !== undefined && known.appends.size > 0) path.hasEarlierLines = true;
    if (isSameVersion(line.before, path.original)) path.movedTo = line.movedTo;
    path.results.push(line.after);
    path.appends.clear();
    path.isUndone = false;
    path.isApplied ||= line.note === 'applied';
    path.isRedone ||= line.note === 'redone';
    this.undo = 'none';
  }

  #edited(line: LineOf<'edited'>): void {
    const byTask = this.edits.get(line.path) ?? new Map<number, LineOf<'edited'>>();
    this.edits.set(line.path, byTask.set(line.task, line));
  }

  #appended(line: LineOf<'appended'>): void {
    const path = this.paths.get(line.path) ?? this.#begin(line, line.before ?? null);
    path.appends.set(line.offset, line.text);
    path.isUndone = false;
    this.undo = 'none';
  }

  #undone(line: LineOf<'undone'>): void {
    // Release 0.7 logged neither the start of an undo nor its end.
    if (this.undo === 'none') this.undo = 'ended';
    const path = this.paths.get(line.path);
    if (path === undefined) return;
    if (line.from !== null) path.results.push(line.from);
    path.appends.clear();
    path.isUndone = true;
  }

  #begin({ task, path }: LineOf<'placed' | 'appended'>, original: Version | null, note?: PathHistory['note']) {
    const history: PathHistory = {
      task,
      original,
      note,
      results: [],
      appends: new Map(),
      isUndone: false,
      isRedone: false,
      isApplied: false,
    };
    this.paths.set(path, history);
    return history;
  }
}

export const describesStep = (line: ChangeLine): line is LineOf<'placed' | 'appended' | 'undone'> =>
  line.kind === 'placed' || line.kind === 'appended' || line.kind === 'undone';

/** The log without the lines of steps that were skipped. */
async function effectiveLines(log: ChangeLog): Promise<readonly ChangeLine[]> {
  const lines: (ChangeLine | null)[] = [];
  const indexesByPath = new Map<string, number[]>();
  for await (const line of log.read()) {
    if (line.kind === 'skipped') {
      const [skipped] = indexesByPath.get(line.path)?.splice(-1 - (line.later ?? 0), 1) ?? [];
      if (skipped !== undefined) lines[skipped] = null;
    } else if (describesStep(line)) {
      const indexes = indexesByPath.get(line.path) ?? [];
      indexesByPath.set(line.path, indexes);
      indexes.push(lines.length);
    }
    lines.push(line);
  }
  return lines.filter((line) => line !== null);
}
