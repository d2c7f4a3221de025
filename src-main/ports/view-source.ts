/**
 * The submitter's files, as one attempt may see them. A view (`file-view.ts`) asks its source for whatever the task needs and the
 * backing folder lacks.
 *
 * Paths are relative to the view's root, which is `''`. They are separated by `/` on every system, never contain `.`, `..` or an
 * empty name, and never lead through a link: the worker's kernel resolves those. They are the paths from before the task, whatever
 * it has renamed since. Names and link targets that are not UTF-8 are encoded as in `shared/domain/file-name-encoding.ts`.
 */

interface EntryStat {
  /** The permission bits, at most 0o7777. The task counts as the owner. A system without modes supplies the usual ones. */
  readonly mode: number;
  readonly bytes: number;
  /** Unsigned, 64 bits. Files with `links > 1` and the same device and inode are one file. The inode is 0 if it is unknown. */
  readonly device: bigint;
  readonly inode: bigint;
  readonly links: number;
  /** Since 1970. */
  readonly modifiedNs: bigint;
  readonly changedNs: bigint;
  /** Opaque, and at most 256 characters. It differs whenever the content does. */
  readonly version: string;
}

/** The result of `lstat` on the submitter. Devices, sockets and pipes do not exist in a view. */
export type SourceEntry = EntryStat &
  (
    | { readonly type: 'file' | 'folder' }
    | {
        readonly type: 'link';
        readonly target: string;
        /** In a listing: the link was made since the submission. The view looks it up before it uses the target. */
        readonly isNew?: true | undefined;
      }
  );

export interface ListedEntry {
  readonly name: string;
  readonly entry: SourceEntry;
}

export interface FileVersion {
  readonly path: string;
  readonly version: string;
}

/** The most that one `read` or `readAhead` asks for. */
export const sourceReadBytesMax = 1_024 * 1_024;
/** The most files that one `readAhead` asks for. */
export const readAheadFilesMax = 256;

/**
 * Calls may overlap, and may take any time: an unreachable submitter or an open question means waiting. `signal` is aborted when the
 * view no longer wants the answer.
 *
 * **A rejection ends the attempt**, with the failure of its FailureError. So a source never answers "missing" or "denied" for
 * something that it could not find out. `program` is the name of the asking process, for the question to the user; a task can choose it.
 */
export interface ViewSource {
  /** Whether it is known without asking that the name does not exist. */
  lacks?(path: string): boolean;
  /**
   * Never asks the user. Null if the name does not exist for the task, also if its folder does not. The root is not looked up. Only
   * the spelling that `list` gives exists, even if the submitter's disk ignores case.
   */
  lookUp(path: string, signal: AbortSignal): Promise<SourceEntry | null>;
  /**
   * All entries in the order of the submitter's disk, which shows in the output of `tar` and `find`; none if the folder does not
   * exist. After `denied`, the folder lists only what was sent ahead or created, and its names can still be looked up.
   */
  list(path: string, program: string, signal: AbortSignal): Promise<readonly ListedEntry[] | 'denied'>;
  /**
   * Comes before the first `read` of a file. After `denied`, the file does not exist for the task. Rejects if the file has changed.
   * A task that only replaces, appends to, renames or deletes a file does not open it here.
   */
  open(file: FileVersion, program: string, signal: AbortSignal): Promise<'granted' | 'denied'>;
  /** Exactly `length` bytes, all within the file. Rejects if the file no longer has this version. */
  read(file: FileVersion, start: number, length: number, signal: AbortSignal): Promise<Uint8Array>;
  /** Like `list`, for a folder that the task has not listed. Never asks the user: null if that would be needed. */
  listAhead(path: string, signal: AbortSignal): Promise<readonly ListedEntry[] | null>;
  /**
   * The whole contents of small files that the task has not opened, in the order given. Never asks the user: null for each file
   * that `open` would not grant at once, or that has changed. The task may then read the others without a call of `open`.
   */
  readAhead(files: readonly FileVersion[], signal: AbortSignal): Promise<readonly (Uint8Array | null)[]>;
}

/** The source of a process that gets only what was sent ahead. */
export const emptySource: ViewSource = {
  lacks: () => true,
  lookUp: () => Promise.resolve(null),
  list: () => Promise.resolve([]),
  listAhead: () => Promise.resolve([]),
  open: () => Promise.resolve('denied'),
  read: () => Promise.reject(new Error('there is no file to read')),
  readAhead: (files) => Promise.resolve(files.map(() => null)),
};
