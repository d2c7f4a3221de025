import type { Result } from '../../shared/domain/failure.ts';
import type { ContentHash } from '../../shared/domain/ids.ts';
import type { StagedEntry } from '../../shared/domain/task.ts';
import type { FileLooks, Standing } from './file-looks.ts';

export interface StoredContent {
  readonly hash: ContentHash;
  readonly bytes: number;
}

/** A folder in which a program runs, inside one for what else belongs to its task. */
interface NestedFolders {
  readonly root: string;
  readonly work: string;
}

export interface Passing {
  readonly from: NestedFolders;
  readonly to: NestedFolders;
}

export type Passed = keyof NestedFolders | 'nothing';

/** Contents that nobody else is known to have and this machine has a use for. */
export interface KeptContents {
  /** Losing one would lose work. */
  readonly needed: ReadonlySet<ContentHash>;
  readonly useful: ReadonlySet<ContentHash>;
}

/** Keeps contents in the store for whoever works with them, until it is released. */
export interface ContentHold {
  /** From now on these stay, or will stay once they are there. */
  keep(hashes: Iterable<ContentHash>): void;
  release(): void;
}

/** A file, and how it stood when it was chosen. */
export interface FileToStore extends Standing {
  /** Names as in `shared/domain/file-names.ts`. */
  readonly absolute: string;
}

/** Where the bytes of a file are: in a content of their own, or from `at` on in one that small files share. */
export interface StoredFile extends StoredContent {
  readonly at: number;
}

/**
 * By path, what files were as they were written: one that is the same file, and as it was, still has that mark. Empty where the
 * file system does not tell.
 */
export type Marks = ReadonlyMap<string, bigint>;

export interface PlacingOptions {
  /** Permission bits. */
  readonly mode: number;
  readonly modifiedMs: number | null;
  /**
   * What must stay apart from this file. A large content that is not among it may leave the store to become the file, which
   * saves a copy; `placed` ends that.
   */
  readonly kept?: (() => Promise<KeptContents>) | undefined;
}

/** A small file in a content that it may share, and where a copy of it goes. */
export interface PlacedPart {
  readonly at: number;
  readonly bytes: number;
  readonly to: string;
  /** Permission bits. */
  readonly mode: number;
  readonly modifiedMs: number | null;
}

export interface StagingOptions {
  readonly hold: ContentHold;
  readonly signal?: AbortSignal | undefined;
  /** The files are not needed where they are: they may be moved instead of copied. */
  readonly mayMove?: boolean;
  /** Told of a file that was written to each time it was read: what is stored may be half old and half new. */
  readonly restless?: ((path: string) => void) | undefined;
  /** Told of bytes as they are in. */
  readonly progress?: ((bytes: number) => void) | undefined;
}

/** A large content that can be read or taken in piece by piece (`pieceBytes` each, the last one shorter). */
export interface PiecedContent {
  readonly bytes: number;
  /** The SHA-256 of each piece, one after the other. */
  readonly digests: Uint8Array;
  has(index: number): boolean;
  /** Fills `into`, which has the length of the piece. Answers false when the piece is not, or no longer, there. */
  read(index: number, into: Uint8Array): Promise<boolean>;
}

/** A large content on its way in. What has arrived is kept when this machine stops, and checked when it goes on. */
export interface IncomingContent extends PiecedContent {
  /** Stores a piece, which is hashed where it lies, by another thread. Answers false when it is not what its hash says. Rejects with a FailureError of the disk. */
  put(index: number, piece: Uint8Array<SharedArrayBuffer>): Promise<boolean>;
  /** With all pieces in: makes the content part of the store. */
  finish(hold?: ContentHold): Promise<Result<StoredContent>>;
  /** Leaves it for later. */
  close(): Promise<void>;
}

/**
 * Bytes by their SHA-256. What is in it is whole, verified and on disk; it may be removed to make room as long as
 * nobody holds it and no record of this machine needs it.
 */
export interface ContentStore {
  readonly looks: FileLooks;
  hold(): ContentHold;
  /**
   * Makes sure that so many bytes fit on the disk, as far as there is something on it that can be done without. Storing
   * does so by itself; this is for files that are made of what is stored.
   */
  roomFor(bytes: number): Promise<void>;
  /** Copies a file in, held from the first moment. Fails with `not-found`, `disk-full` or `disk-failed`. */
  putFile(path: string, hold?: ContentHold): Promise<Result<StoredContent>>;
  /** Fails with `corrupt` where they are not what was `expected`. */
  putBytes(bytes: Uint8Array, hold?: ContentHold, expected?: ContentHash): Promise<Result<StoredContent>>;
  /** Reads many files in, large ones in pieces, small ones many to a content. Answers in their order; fails as `putFile`. */
  stage(files: readonly FileToStore[], options: StagingOptions): Promise<Result<readonly StoredFile[]>>;
  /** Null when it is not here, or was stored whole by an earlier version. */
  pieced(hash: ContentHash): Promise<PiecedContent | null>;
  /** Begins or goes on to take in a large content. Fails with `corrupt` when these are not its hashes, or as `putFile`. */
  receive(content: StoredContent, digests: Uint8Array): Promise<Result<IncomingContent>>;
  /** Stores a stream if it has exactly this hash and length; otherwise stores nothing and fails with `corrupt`. */
  putStream(expected: StoredContent, chunks: AsyncIterable<Uint8Array>): Promise<Result<StoredContent>>;
  has(hash: ContentHash): Promise<boolean>;
  /** Those that are not here. */
  missing(hashes: Iterable<ContentHash>): Promise<ReadonlySet<ContentHash>>;
  /** How many bytes of these are still to come: some may be here, also in part. */
  lacking(contents: Iterable<StoredContent>): Promise<number>;
  /** Path of the stored bytes, to read only; null when absent. */
  pathOf(hash: ContentHash): Promise<string | null>;
  /** Whole content up to `bytesMax`; fails with `not-found` or `limit-reached`. */
  read(hash: ContentHash, bytesMax: number): Promise<Result<Uint8Array>>;
  /**
   * Places a copy of a file at `path` atomically (temporary name, fsync, rename), creating folders. Fails with `corrupt` when
   * what is stored is damaged.
   */
  place(file: StoredFile, path: string, options: PlacingOptions): Promise<Result<null>>;
  /** The same for small files of one content, which takes a fifth of the time. Each is whole or not there. */
  placeTogether(hash: ContentHash, files: readonly PlacedPart[]): Promise<Result<null>>;
  /** The files made of these lie where they should, and that is on record: after a crash nobody asks for them again. */
  placed(hashes: Iterable<ContentHash>): void;
  /**
   * Writes entries into a folder that holds none of them yet; folders may be there. Not synced: for what is made anew when it is
   * lost, or synced later. Answers the marks of the files where these are asked for.
   */
  unpack(entries: readonly StagedEntry[], folder: string, isMarked?: boolean): Promise<Result<Marks>>;
  /** Removes everything from a folder but files that are as they were marked. Answers the marks of those. */
  strip(folder: string, marks: Marks): Promise<Result<Marks>>;
  /** Empties the inner folder and moves it; with the outer one where that holds nothing else. Never fails: it moves nothing then. */
  passOn(passing: Passing): Promise<Passed>;
  /** All there is, and whether somebody holds it. */
  contents(): AsyncIterable<StoredContent & { readonly held: boolean }>;
  /** Whether a file is what this content was stored from, which may have left the store. Small ones may share a content. */
  isOriginal(path: string, hash: ContentHash): Promise<boolean>;
  /** Makes contents count as unused for so much longer. */
  age(hashes: Iterable<ContentHash>, byMs: number): Promise<void>;
  /**
   * Removes contents until they gave back `bytes` of the disk: the longest unused first, useful ones after all others,
   * needed and held ones never, and only those that `mayGo`. What is let go while `kept` finds out counts as held, for it
   * may have missed its record. Answers the bytes given back.
   */
  prune(
    bytes: number,
    kept: () => Promise<KeptContents>,
    mayGo?: (content: { readonly bytes: number; readonly unusedMs: number }) => boolean,
  ): Promise<number>;
  readonly bytes: number;
}
