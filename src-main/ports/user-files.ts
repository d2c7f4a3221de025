/** Operations on users' own files, which other programs may change at any time. Only `services/files/writer` may use the ones that write. */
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

/** What an operation expects to find. The hash decides if a file's times cannot. */
export interface Expected extends PathStat {
  readonly hash?: ContentHash | undefined;
}

/** What is absent stays as it is. The owner, the attributes and the creation time are set where the system allows it. */
export interface Metadata {
  readonly mode?: number | undefined;
  readonly specialBits?: number | undefined;
  readonly owner?: Owner | undefined;
  readonly attributes?: Attributes | undefined;
  readonly modifiedMs?: number | null | undefined;
  readonly createdMs?: number | undefined;
}

/** Prepares a file of Skein's own at `path`. */
type Preparation =
  /** Links `source`, unless that has other names, through which it could change. */
  | { readonly type: 'hard-link'; readonly source: string; readonly expected?: Expected }
  | { readonly type: 'symlink'; readonly target: string }
  /** Takes over the owner and attributes of each of `like`, and then sets `metadata`. */
  | { readonly type: 'finish'; readonly like: readonly string[]; readonly metadata: Metadata }
  /** Cuts a copy to this length, and makes it private and writable. */
  | { readonly type: 'trim'; readonly bytes: number }
  | { readonly type: 'discard' };

/** Changes the user's `path`. A `temporary` path lies in the same folder. */
type Change =
  /** Expects nothing at the path. `isParked` if the temporary file is the user's own, and will not be cleaned away after a crash. */
  | { readonly type: 'create'; readonly temporary: string; readonly isParked?: boolean }
  | { readonly type: 'replace'; readonly temporary: string; readonly expected: Expected }
  | { readonly type: 'delete'; readonly temporary: string; readonly expected: Expected }
  /** Expects `to` to be free. */
  | { readonly type: 'rename'; readonly to: string; readonly expected: Expected; readonly metadata: Metadata }
  /** Changes the letter case of a name on a disk that ignores it. */
  | { readonly type: 'respell'; readonly to: string }
  /** Changes a file or folder in place. With `bytes`, the file is cut to that length. */
  | { readonly type: 'adjust'; readonly expected: Expected; readonly metadata: Metadata; readonly bytes?: number }
  /** Adds a part of `source`, and syncs. With `createMode` it expects nothing at the path, and otherwise any regular file. */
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
  | { readonly type: 'failed'; readonly failure: Failure };

export interface UserFiles {
  /** Null where nothing is, and undefined where that cannot be found out. Links are not followed. */
  inspect(paths: readonly string[]): Promise<readonly (PathStat | null | undefined)[]>;
  /** The hashes that these files, or their first `bytes`, would have as blobs. Null for a file that cannot be read. */
  hash(files: readonly { readonly path: string; readonly bytes: number }[]): Promise<readonly (ContentHash | null)[]>;
  /** Whether each path is an SQLite database that is open, or one of the files that such a database keeps beside it. */
  areOpenDatabases(paths: readonly string[]): Promise<readonly boolean[]>;
  /**
   * Carries out the operations in order. Each compares its path with what it expects and changes it in one synchronous step. On
   * Windows it waits a few seconds for a file that another program has open, and compares again before each try.
   */
  perform(operations: readonly FileOperation[]): Promise<readonly OperationResult[]>;
  /** Copies a file to a new path, as a clone if the disk can. */
  copy(from: string, to: string): Promise<OperationResult>;
  /** Syncs these writable files and these folders, which are on one disk. Throws a FailureError. */
  sync(paths: { readonly files?: readonly string[]; readonly folders?: readonly string[] }): Promise<void>;
}

/** Copies a file to a new path, with those of its tags that `Attributes` does not cover on this system. Throws on errors. */
export type CopyFile = (from: string, to: string) => Promise<void>;
