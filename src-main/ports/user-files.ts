/**
 * Operations on the user's own files, which other programs may change at any time. Each operation that writes states what it expects to
 * find, and does nothing if the path has changed. Only `services/files/writer` may use the operations that write.
 */
import type { Failure } from '../../shared/domain/failure.ts';
import type { ContentHash } from '../../shared/domain/ids.ts';
import type { FileStat } from './file-stats.ts';

/** Extended attributes by name, with their values in Base64. They hold tags and access control lists. */
export type Attributes = Readonly<Record<string, string>>;

export interface Owner {
  readonly uid: number;
  readonly gid: number;
}

export interface PathStat extends FileStat {
  readonly owner: Owner;
  /** The setuid, setgid and sticky bits. */
  readonly specialBits: number;
  readonly hardLinks: number;
  /** Zero if the disk does not record it. */
  readonly createdMs: number;
  /** The file was modified so recently that another write could leave its times as they are. */
  readonly isRacy: boolean;
  /** Only for a symbolic link. */
  readonly target?: string;
  /** Only for a folder. */
  readonly attributes?: Attributes;
}

/** The file that an operation expects to find. Its hash is compared if its times cannot prove that it is unchanged. */
export interface Expected extends PathStat {
  readonly hash?: ContentHash | undefined;
}

/** Metadata to set. Absent fields are left unchanged. The owner, attributes and creation time are set only where the system allows it. */
export interface Metadata {
  readonly mode?: number | undefined;
  readonly specialBits?: number | undefined;
  readonly owner?: Owner | undefined;
  readonly attributes?: Attributes | undefined;
  readonly modifiedMs?: number | null | undefined;
  readonly createdMs?: number | undefined;
}

/** An operation that prepares one of Skein's own files at `path`: a temporary file, or a copy for undo. */
type Preparation =
  /** Makes a hard link to `source`. Refuses a file that has other hard links, through which its content could change, or may not be deleted. */
  | { readonly type: 'hard-link'; readonly source: string; readonly expected?: Expected }
  | { readonly type: 'symlink'; readonly target: string }
  /**
   * Copies the owner and attributes from each file in `like`, and then sets `metadata`. On macOS and Windows, the tags, streams and
   * access list are not merged: they come from one of those files, by preference the last. Fails if the file cannot get those of
   * one in its own folder.
   */
  | { readonly type: 'finish'; readonly like: readonly string[]; readonly metadata: Metadata }
  /** Cuts a copy to this length, and makes it private and writable. */
  | { readonly type: 'trim'; readonly bytes: number }
  | { readonly type: 'discard' };

/** An operation that changes the user's file at `path`. A `temporary` path lies in the same folder. */
type Change =
  /**
   * Renames `temporary` to the path, which must be free. `isParked` means that it is a user's file, which no clean-up
   * deletes after a crash.
   */
  | { readonly type: 'create'; readonly temporary: string; readonly isParked?: boolean }
  | { readonly type: 'replace'; readonly temporary: string; readonly expected: Expected }
  | { readonly type: 'delete'; readonly temporary: string; readonly expected: Expected }
  /** Expects `to` to be free. */
  | { readonly type: 'rename'; readonly to: string; readonly expected: Expected; readonly metadata: Metadata }
  /** Changes the letter case of a name on a disk that ignores it. */
  | { readonly type: 'respell'; readonly to: string }
  /** Changes a file or folder in place. With `bytes`, the file is cut to that length. */
  | { readonly type: 'adjust'; readonly expected: Expected; readonly metadata: Metadata; readonly bytes?: number }
  /**
   * Appends a range of `source`, and syncs. With `createMode` the path must be free; otherwise it may have any regular file. After an
   * error, the bytes that were written are cut off again.
   */
  | {
      readonly type: 'append';
      readonly source: string;
      readonly at: number;
      readonly bytes: number;
      readonly createMode?: number | undefined;
      readonly metadata: Metadata;
    }
  | { readonly type: 'make-folder'; readonly mode: number; readonly metadata: Metadata }
  /** Expects an empty folder. */
  | { readonly type: 'delete-folder' };

export type FileOperation = (Preparation | Change) & { readonly path: string };

export type OperationResult =
  /** A hard link changes a file's ctime, so `hard-link` returns the new stat. */
  | { readonly type: 'done'; readonly stat?: PathStat }
  /** The path was not as expected, and is left as it was found. */
  | { readonly type: 'changed' }
  /** `isPartial`: the bytes of a failed append could not be cut off. */
  | { readonly type: 'failed'; readonly failure: Failure; readonly isPartial?: boolean };

export interface UserFiles {
  /** Stats each path without following links. Gives null for a path that does not exist, and undefined for one that cannot be read. */
  inspect(paths: readonly string[]): Promise<readonly (PathStat | null | undefined)[]>;
  /** The hashes that these files, or their first `bytes`, would have as blobs. Null for a file that cannot be read. */
  hash(files: readonly { readonly path: string; readonly bytes: number }[]): Promise<readonly (ContentHash | null)[]>;
  /** Whether each path is an SQLite database that is open, or one of the files that such a database keeps beside it. */
  areOpenDatabases(paths: readonly string[]): Promise<readonly boolean[]>;
  /**
   * Carries out the operations in order. Each compares its path with what it expects and changes it in one synchronous step. On
   * Windows it waits a few seconds for a file that another program has open, and compares again before each try. Once such a wait
   * has been in vain, the operations that follow may fail without one.
   */
  perform(operations: readonly FileOperation[]): Promise<readonly OperationResult[]>;
  /** Copies a file to a new path, as a clone if the disk can. Its tags need a `finish`. */
  copy(from: string, to: string): Promise<OperationResult>;
  /** Syncs these writable files and these folders, which are on one disk. Throws a FailureError. */
  sync(paths: { readonly files?: readonly string[]; readonly folders?: readonly string[] }): Promise<void>;
}

/** Returns those of the files that a process has open, and those for which that cannot be ruled out. */
export type FindOpenFiles = (paths: readonly string[]) => Promise<readonly string[]>;
