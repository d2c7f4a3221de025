/** What a task has done in a view. Paths are as in `view-source.ts`. */

/** An entry as the task was given it, at its path from before the task. */
export interface GivenVersion {
  readonly path: string;
  readonly type: 'file' | 'folder' | 'link';
  /** Null for an entry of the backing folder whose original the view was not told. */
  readonly version: string | null;
}

/**
 * The net effect of the task, not its steps: a file that was created and deleted does not appear, and one that was replaced by
 * another is `deleted` and `created`. `path` is a path after the task.
 */
export type ViewChange =
  /** A folder's entries are deleted or renamed by changes of their own. */
  | { readonly type: 'deleted'; readonly given: GivenVersion }
  /** A folder takes its entries along, also those that were never fetched. */
  | { readonly type: 'renamed'; readonly given: GivenVersion; readonly path: string }
  /** The entry is in the backing folder. Pipes and sockets are only reported. */
  | {
      readonly type: 'created';
      readonly path: string;
      readonly kind: 'file' | 'folder' | 'link' | 'pipe' | 'socket';
      /** The task has opened a file by this name without truncating it, and only wrote with O_APPEND. So it would have continued one. */
      readonly isAppended?: true;
    }
  /** `path` is a new hard link to the file that is at `existing` after the task, and that was `original` unless it is new. */
  | { readonly type: 'linked'; readonly path: string; readonly existing: string; readonly original?: GivenVersion }
  /** The whole file is in the backing folder. Its other hard links have changed with it. */
  | { readonly type: 'edited'; readonly given: GivenVersion; readonly path: string }
  /** The task only wrote with O_APPEND. A file that was not sent ahead also has its path and mode. The new bytes are those of the local file `content` from `start` on. */
  | {
      readonly type: 'appended';
      readonly given: GivenVersion;
      readonly path: string;
      readonly content: string;
      readonly start: number;
    }
  /** Each is null if it is as it was given. A folder's time counts only if the task has set it. */
  | {
      readonly type: 'attributes';
      readonly given: GivenVersion;
      readonly path: string;
      readonly mode: number | null;
      readonly modifiedNs: bigint | null;
    };

export interface ViewJournal {
  /**
   * First `deleted` and `renamed`, with the deepest given path first; then `created`, with each folder before its entries; then
   * `linked`, the contents, and `attributes`. Renames may form a cycle or lead into a created folder. So to replay the changes, take
   * out what is deleted or renamed, put what is renamed or created in place by rising depth, and then do the rest in order.
   */
  readonly changes: readonly ViewChange[];
  /** The files that the task has opened for reading or edited in place, and the links that it has followed. */
  readonly read: readonly GivenVersion[];
  readonly listed: readonly string[];
  /** The names that it has looked for in vain, also those that it then created. */
  readonly missed: readonly string[];
  /** The files and listings that the source has denied. */
  readonly denied: readonly string[];
  /** The content that came from the source, with what was read ahead. */
  readonly fetchedBytes: number;
}
