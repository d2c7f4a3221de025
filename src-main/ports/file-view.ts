import type { Failure, Result } from '../../shared/domain/failure.ts';
import type { Text } from '../../shared/language/message.ts';
import type { ViewJournal } from './view-journal.ts';
import type { SourceEntry, ViewSource } from './view-source.ts';

/** An entry that exists in a view without being on a disk. A file is empty, and serves only as a mount point. */
export type FixedEntry = { readonly type: 'folder' | 'file' } | { readonly type: 'link'; readonly target: string };

/** The kernel remembers a view's name for a moment, so the next view with that name opens only this long after the last has ended. */
export const nameReuseMs = 50;

export interface ViewRequest {
  readonly source: ViewSource;
  /** The last part of the view's path, which no other open view may have. By default it is random. */
  readonly name?: string;
  /**
   * An existing folder that stands for the view's root. Its entries were sent ahead: they hide the source's, and are used without a
   * call to it. Its folders are merged with the source's. Nothing else may change it while the view is open. It only ever holds
   * whole files, and has the task's changes once `close` has succeeded. `os/own-layout.ts` must recognise it and `scratch`.
   */
  readonly backing: string;
  /** A folder on the same file system that takes the backing folder's place from `path` down. */
  readonly taskFolder?: { readonly path: string; readonly local: string };
  /**
   * By path, entries that count as sent ahead where the backing folder has none, with the folders above them. The task cannot remove or
   * rename those folders, nor the ones that lead to `taskFolder`.
   */
  readonly fixed?: ReadonlyMap<string, FixedEntry>;
  /** An empty folder on the same file system, for fetched ranges and unfinished files. The caller deletes it after the view. */
  readonly scratch: string;
  /**
   * By path, the submitter's entries for what was sent ahead. With these, the task sees the submitter's inodes, times and hard links,
   * and the journal has versions. One whose type, size or link target differs from the backing folder's is ignored.
   */
  readonly originals?: ReadonlyMap<string, SourceEntry>;
}

/** A folder that shows one attempt the submitter's files, and fetches what it opens. */
export interface FileView {
  /**
   * **Only the task may touch this path.** A process that waits for the view cannot answer it, so the node and its helpers must not
   * even `stat` it, or start a process with it as `cwd`. The task's own first process changes into it, as with `env -C`.
   */
  readonly path: string;
  /**
   * Add these to the task's environment. The view serves processes that started with them, and their descendants and sessions.
   * Others can neither open, list nor change anything, nor cause a fetch.
   */
  readonly env: Readonly<Record<string, string>>;
  /**
   * Resolves at once when a fetch fails, the view reaches a limit or its server dies, and otherwise never. The caller must then kill
   * the task and discard its result: programs take an I/O error for a missing file, and may exit with 0.
   */
  readonly failed: Promise<Failure>;
  /**
   * Call when the task's processes have ended. Fetches the rest of files that were edited in part, so it may wait for the source.
   * Fails if the view has failed at any time.
   */
  close(): Promise<Result<ViewJournal>>;
  /** Ends the view without a journal and without waiting for the source, also during `close`. Idempotent. */
  discard(): Promise<void>;
}

export interface ViewFlaw {
  readonly reason: Text;
  /** How to get views on this machine, if there is a way. */
  readonly remedy?: Text;
  /** Whether the system has said that it cannot. A test that merely did not finish, as on a busy machine, does not show that. */
  readonly isAbsent: boolean;
}

/** Makes views. No process stays stuck in one: a waiting task can be killed, and all requests end when this process dies. */
export interface ViewDriver {
  /** Removes what an earlier run has left mounted, and tests a view. Returns why views do not work on this machine; null if they do. */
  flaw(): Promise<ViewFlaw | null>;
  /** A server that has died is replaced. */
  open(request: ViewRequest): Promise<Result<FileView>>;
  /**
   * Fails each view in which a process waits for the source, and resolves when those processes have their answers. Linux cannot
   * suspend the machine while one waits. Until `resume`, a view also fails as soon as it would have to wait.
   */
  endWaiting(failure: Failure): Promise<void>;
  resume(): void;
  /** Fails the open views, and unmounts. */
  stop(): Promise<void>;
}
