/** Replays a job's change log into the state that `apply`, `undo` and the job's summary work from: above all, each path's versions. */
import type { AddedText, ChangeLine, EvictionCause, LineOf, Version } from '../../../formats/change-log.ts';
import type { ChangeLog } from './change-log.ts';
import { VersionPool } from './version-pool.ts';
import { isSameVersion } from './versions.ts';

export interface PathHistory {
  /** The first task that changed the path. */
  readonly task: number;
  /** The version before the job; null if the path was free. */
  readonly original: Version | null;
  readonly note?: LineOf<'placed'>['note'];
  /** Where the job has moved the original. */
  movedTo?: string | undefined;
  /** The versions that the job has put there, oldest first. The log is written ahead, so after a crash the last may never have arrived. */
  results: readonly (Version | null)[];
  /** The texts that the job has appended to the latest version, by offset. */
  appends: ReadonlyMap<number, AddedText>;
  /** `original` contains lines that this job appended before it replaced the file, so undo cannot fully restore the path. */
  hasEarlierLines?: boolean;
  isUndone: boolean;
  isRedone: boolean;
  /** `apply` has carried out a postponed edit, move or deletion of the path. */
  isApplied: boolean;
}

/** Few paths have appends, and an empty map for each of the others would take more memory than the rest of its history. */
const noAppends: PathHistory['appends'] = new Map();

export class FolderHistory {
  readonly paths = new Map<string, PathHistory>();
  /** The edits that were saved beside each path, by task. */
  readonly edits = new Map<string, Map<number, LineOf<'edited'>>>();
  /** The inputs that each task deleted or moved, by task. */
  readonly deletions = new Map<number, LineOf<'deleted'>>();
  /** The results that wait for `skein apply` without having been written, by task. */
  readonly held = new Map<number, LineOf<'held'>>();
  /** The tasks whose moves have been carried out, or whose results were written instead. */
  readonly arrived = new Set<number>();
  /** The inputs that each task's results were made from. The key `undefined` stands for every task. */
  readonly sources = new Map<number | undefined, readonly string[]>();
  /** The new spelling of each name whose letter case the job changed. */
  readonly respellings = new Map<string, string>();
  readonly collisions: LineOf<'collided'>[] = [];
  /** Files that tasks wrote but did not return, because they are ignored or no `--output` pattern matches them. */
  readonly withheld = { ignored: new Set<string>(), unnamed: new Set<string>() };
  /** The latest record of the folder's path and identity. */
  folder: LineOf<'folder'> | undefined;
  landmarks: LineOf<'landmarks'>['files'] = [];
  /** The subfolder in which the job's command ran. */
  workdir = '.';
  /** See `ChangeLog.lastChange`. */
  lastChange: number | undefined;
  undo: 'none' | LineOf<'undo'>['state'] = 'none';
  hasSucceeded = false;
  /** Why the job's copies were deleted early, if they were. */
  evictionCause: EvictionCause | undefined;
  /** The paths of each task's `edits`. */
  readonly #editedNames = new Map<number, string[]>();
  /** The latest attempt of each task that was delivered more than once. */
  readonly #retries = new Map<number, string>();

  get isEmpty(): boolean {
    return this.paths.size + this.edits.size + this.deletions.size + this.held.size === 0;
  }

  static async read(log: ChangeLog): Promise<FolderHistory> {
    const history = new FolderHistory();
    const skipped = await skippedPositions(log);
    const versions = new VersionPool();
    let position = 0;
    for await (const line of log.read()) if (!skipped.has(position++)) history.add(versions.share(line));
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
        return this.#addPlaced(line);
      case 'appended':
        return this.#addAppended(line);
      case 'undone':
        return this.#addUndone(line);
      case 'edited':
        return this.#addEdited(line);
      case 'deleted':
        this.deletions.set(line.task, line);
        this.arrived.delete(line.task);
        return;
      case 'retried':
        return this.#addRetried(line);
      case 'held':
        if (line.paths.length > 0) this.held.set(line.task, line);
        else this.held.delete(line.task);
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
        this.lastChange = line.at;
        return;
      case 'undo':
        this.undo = line.state;
        return;
      case 'succeeded':
        this.hasSucceeded = true;
        return;
      case 'expired':
        this.evictionCause = line.cause;
        return;
      case 'skipped':
        return;
    }
  }

  #addPlaced(line: LineOf<'placed'>): void {
    // A later attempt has written its result where an earlier one could not.
    if (line.note !== 'applied' && line.note !== 'redone') this.#forgetEdit(line.path, line.task);
    const earlier = this.paths.get(line.path);
    if (earlier?.isApplied === true && line.note === undefined) this.#forgetDeletionsOf(line.path, line.task);
    const startsFrom = (version: Version | null): boolean => isSameVersion(version, line.before);
    // If the user has edited the file between two tasks, its history starts anew, so that undo goes back to that edit.
    const continues =
      earlier !== undefined &&
      (line.continues === true || startsFrom(earlier.original) || earlier.results.some(startsFrom));
    const path = continues ? earlier : this.#startPath(line, line.before, line.note);
    if (!continues && earlier !== undefined && earlier.appends.size > 0) path.hasEarlierLines = true;
    if (isSameVersion(line.before, path.original)) path.movedTo = line.movedTo;
    path.results = withLast(path.results, line.after);
    path.appends = noAppends;
    path.isUndone = false;
    path.isApplied ||= line.note === 'applied';
    path.isRedone ||= line.note === 'redone';
    this.undo = 'none';
  }

  /** A later task of a job with a lock has written to a path that another had vacated, which must not be vacated again. */
  #forgetDeletionsOf(name: string, writingTask: number): void {
    for (const [task, line] of this.deletions) {
      if (task === writingTask) continue;
      const files = line.files.filter(({ path }) => path !== name);
      const moves = line.moves?.filter(({ from, to }) => from !== name && to !== name);
      this.deletions.set(task, { ...line, files, moves });
    }
  }

  #addRetried({ task, attempt }: LineOf<'retried'>): void {
    // Delivery is repeated after a crash.
    if (this.#retries.get(task) === attempt) return;
    this.#retries.set(task, attempt);
    // Undo and redo need the edits that have been applied.
    for (const name of this.#editedNames.get(task) ?? [])
      if (this.paths.get(name)?.isApplied !== true) this.#forgetEdit(name, task);
    this.deletions.delete(task);
    this.held.delete(task);
  }

  #addEdited(line: LineOf<'edited'>): void {
    const byTask = this.edits.get(line.path) ?? new Map<number, LineOf<'edited'>>();
    this.edits.set(line.path, byTask.set(line.task, line));
    this.#editedNames.getOrInsert(line.task, []).push(line.path);
  }

  #forgetEdit(name: string, task: number): void {
    const byTask = this.edits.get(name);
    if (byTask?.delete(task) === true && byTask.size === 0) this.edits.delete(name);
  }

  #addAppended(line: LineOf<'appended'>): void {
    const path = this.paths.get(line.path) ?? this.#startPath(line, line.before ?? null);
    const appends = path.appends === noAppends ? new Map() : (path.appends as Map<number, AddedText>);
    path.appends = appends.set(line.offset, line.text);
    path.isUndone = false;
    this.undo = 'none';
  }

  #addUndone(line: LineOf<'undone'>): void {
    // Release 0.7 logged neither the start of an undo nor its end.
    if (this.undo === 'none') this.undo = 'ended';
    const path = this.paths.get(line.path);
    if (path === undefined) return;
    if (line.from !== null) path.results = withLast(path.results, line.from);
    path.appends = noAppends;
    path.isUndone = true;
  }

  #startPath({ task, path }: LineOf<'placed' | 'appended'>, original: Version | null, note?: PathHistory['note']) {
    const history: PathHistory = {
      task,
      original,
      note,
      results: [],
      appends: noAppends,
      isUndone: false,
      isRedone: false,
      isApplied: false,
    };
    this.paths.set(path, history);
    return history;
  }
}

/** A repeated undo and apply adds the same versions again and again, of which only the last mention is kept. */
const withLast = (versions: PathHistory['results'], last: Version | null): PathHistory['results'] =>
  versions.filter((version) => version !== last).concat([last]);

/** Whether a line announces a step of the writer, and so can be cancelled by a later `skipped` line. */
export const describesStep = (line: ChangeLine): line is LineOf<'placed' | 'appended' | 'undone'> =>
  line.kind === 'placed' || line.kind === 'appended' || line.kind === 'undone';

/** The positions in the log of the lines whose steps were skipped. */
async function skippedPositions(log: ChangeLog): Promise<ReadonlySet<number>> {
  const positionsByPath = new Map<string, number[]>();
  for await (const line of log.read('skipped')) if (line.kind === 'skipped') positionsByPath.set(line.path, []);
  const skipped = new Set<number>();
  if (positionsByPath.size === 0) return skipped;
  let position = 0;
  for await (const line of log.read()) {
    if (describesStep(line)) positionsByPath.get(line.path)?.push(position);
    if (line.kind === 'skipped') {
      const positionFromEnd = 1 + (line.later ?? 0);
      for (const cancelled of positionsByPath.get(line.path)?.splice(-positionFromEnd, 1) ?? []) skipped.add(cancelled);
    }
    position++;
  }
  return skipped;
}
