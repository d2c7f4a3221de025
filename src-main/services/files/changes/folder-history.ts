/** Folds a job's change log into what it says about each path. */
import type { AddedText, ChangeLine, LineOf, Version } from '../../../formats/change-log.ts';
import type { ChangeLog } from './change-log.ts';
import { isSameVersion } from './versions.ts';

export interface PathHistory {
  readonly task: number;
  /** What was there before the job. */
  readonly original: Version | null;
  readonly note?: LineOf<'placed'>['note'];
  readonly movedTo?: string | undefined;
  /** What the job has put there, the latest last. A crash may have kept that from being written. */
  readonly results: (Version | null)[];
  /** What it has appended since, by offset. */
  readonly appends: Map<number, AddedText>;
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
  readonly sources = new Map<number | undefined, readonly string[]>();
  readonly respellings = new Map<string, string>();
  readonly collisions: LineOf<'collided'>[] = [];
  readonly withheld = { ignored: new Set<string>(), unnamed: new Set<string>() };
  hasSucceeded = false;

  get isEmpty(): boolean {
    return this.paths.size + this.edits.size + this.deletions.size === 0;
  }

  static async of(log: ChangeLog): Promise<FolderHistory> {
    const history = new FolderHistory();
    for await (const line of log.read()) history.add(line);
    return history;
  }

  add(line: ChangeLine): void {
    switch (line.kind) {
      case 'placed':
        return this.#placed(line);
      case 'appended': {
        const path = this.paths.get(line.path) ?? this.#begin(line, line.before ?? null);
        path.appends.set(line.offset, line.text);
        path.isUndone = false;
        return;
      }
      case 'undone': {
        const path = this.paths.get(line.path);
        path?.results.push(line.from);
        path?.appends.clear();
        if (path !== undefined) path.isUndone = true;
        return;
      }
      case 'edited':
        return void this.edits.set(
          line.path,
          (this.edits.get(line.path) ?? new Map<number, LineOf<'edited'>>()).set(line.task, line),
        );
      case 'deleted':
        return void this.deletions.set(line.task, line);
      case 'sources':
        return void this.sources.set(line.task, line.paths);
      case 'respelled':
        return void this.respellings.set(line.path, line.to);
      case 'collided':
        return void this.collisions.push(line);
      case 'withheld':
        return line.paths.forEach((path) => this.withheld[line.isIgnored ? 'ignored' : 'unnamed'].add(path));
      case 'succeeded':
        this.hasSucceeded = true;
        return;
      case 'expired':
      case 'folder':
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
    const path = continues ? known : this.#begin(line, line.before);
    path.results.push(line.after);
    path.appends.clear();
    path.isUndone = false;
    path.isApplied ||= line.note === 'applied';
    path.isRedone ||= line.note === 'redone';
  }

  #begin({ task, path, ...line }: LineOf<'placed' | 'appended'>, original: Version | null): PathHistory {
    const { note, movedTo } = line.kind === 'placed' ? line : {};
    const history = {
      task,
      original,
      note,
      movedTo,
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
