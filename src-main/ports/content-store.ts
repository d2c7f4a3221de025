import type { Result } from '../../shared/domain/failure.ts';
import type { FileStamp } from '../../shared/domain/file-stamp.ts';
import type { ContentHash } from '../../shared/domain/ids.ts';
import type { StagedEntry } from '../../shared/domain/task.ts';
import type { TreeReader } from './file-stats.ts';
import type { UserFiles } from './user-files.ts';

/** Files up to this size are packed into one blob with others. */
export const packedFileBytesMax = 64 * 1_024;
/** `place` copies smaller blobs, which is as fast as finding out whether they are still needed. */
export const movedFileBytesMin = 64 * 1_024 * 1_024;

export interface StoredBlob {
  readonly hash: ContentHash;
  readonly bytes: number;
}

/** A task's working folder, inside a root folder that holds the task's other files. */
interface NestedFolders {
  readonly root: string;
  readonly work: string;
}

export interface FolderHandover {
  readonly from: NestedFolders;
  readonly to: NestedFolders;
}

export type FolderHandoverResult = keyof NestedFolders | 'nothing';

/** Blobs that this machine has a use for and that no other machine is known to have. */
export interface RetainedBlobs {
  /** Losing one of these blobs would lose work. */
  readonly needed: ReadonlySet<ContentHash>;
  readonly useful: ReadonlySet<ContentHash>;
}

export interface UnneededBlob {
  readonly bytes: number;
  readonly unusedMs: number;
  /** How many other blobs that are not needed have been used more recently. */
  readonly newer: number;
}

/** Protects blobs from being pruned while they are in use, until it is released. */
export interface BlobPin extends Disposable {
  /** Pins these blobs, including any that have not been stored yet. */
  keep(hashes: Iterable<ContentHash>): void;
  release(): void;
}

/** A file, with its stat fields at the time it was selected. */
export interface FileToStore extends FileStamp {
  /** Names as in `shared/domain/file-name-encoding.ts`. */
  readonly absolute: string;
}

/** The location of a file's bytes: a blob of its own, or offset `at` in a blob shared by small files. */
export interface StoredFile extends StoredBlob {
  readonly at: number;
}

/**
 * Fingerprints of files as they were written, by path. A file keeps its fingerprint as long as it is the same file and
 * unchanged. Empty if the file system cannot provide them.
 */
export type FileFingerprints = ReadonlyMap<string, bigint>;

export interface PlacingOptions {
  /** Whether a missing folder is an error instead of being created. */
  readonly needsFolder?: boolean | undefined;
  /** Permission bits. */
  readonly mode: number;
  readonly modifiedMs: number | null;
  /**
   * The blobs that must remain in the store. A large blob not among them may be moved out to become the file, which
   * saves a copy; `placed` completes the move.
   */
  readonly retainedBlobs?: (() => Promise<RetainedBlobs>) | undefined;
}

/** A small file within a possibly shared blob, and the path to copy it to. */
export interface PlacedPart extends Pick<PlacingOptions, 'needsFolder'> {
  readonly at: number;
  readonly bytes: number;
  readonly to: string;
  /** Permission bits. */
  readonly mode: number;
  readonly modifiedMs: number | null;
}

/** A part of a blob, or all of a large one, that will be renamed from `temporary` to `to`. */
export interface ExtractedFile extends Pick<PlacedPart, 'at' | 'bytes' | 'to'> {
  readonly temporary: string;
}

/** A file outside the store, or a part of it, to be used as a blob where it is. */
export interface FileToReference extends FileToStore {
  /** The blob is the file's first `headerBytes`, followed by its bytes from `start` up to `end`. */
  readonly range?: { readonly headerBytes: number; readonly start: number; readonly end: number } | undefined;
}

export interface UnpackOptions {
  /** Whether to return the files' fingerprints. */
  readonly isMarked?: boolean;
  /**
   * Blobs that may be moved into the folder instead of copied. Only a large blob that was fetched for tasks, and that one
   * task alone has pinned, is moved. `reclaim` returns it.
   */
  readonly movable?: ReadonlySet<ContentHash> | undefined;
}

export interface StagingOptions {
  readonly hold: BlobPin;
  readonly signal?: AbortSignal | undefined;
  /** The source files are no longer needed, so they may be moved instead of copied. */
  readonly mayMove?: boolean;
  /** Nobody is writing the files, however recently they were changed. */
  readonly isSettled?: boolean;
  /** Called for a file that changed during every attempt to read it, so the stored bytes may mix old and new data. */
  readonly onUnstableFile?: ((path: string) => void) | undefined;
  /** Called with the byte counts as files are stored. */
  readonly progress?: ((bytes: number) => void) | undefined;
}

/** A large blob that can be read or received in pieces of `pieceBytes` each; the last piece may be shorter. */
export interface PiecedBlob {
  readonly bytes: number;
  /** The concatenated SHA-256 digests of the pieces. */
  readonly digests: Uint8Array;
  has(index: number): boolean;
  /** Fills `into`, which must have the piece's length. Returns false if the piece is not, or no longer, present. */
  read(index: number, into: Uint8Array): Promise<boolean>;
}

/** A large blob that is being received. Received pieces survive a restart and are verified when the transfer resumes. */
export interface IncomingBlob extends PiecedBlob {
  /**
   * Stores a piece; another thread hashes it in place. Returns false if the hash does not match. Rejects with a
   * FailureError on a disk error.
   */
  put(index: number, piece: Uint8Array<SharedArrayBuffer>): Promise<boolean>;
  /** Adds the blob to the store, once all pieces have arrived. */
  finish(hold?: BlobPin): Promise<Result<StoredBlob>>;
  /** Closes the transfer so that it can be resumed later. */
  close(): Promise<void>;
}

/**
 * A store of blobs addressed by SHA-256. Every blob in it is complete, verified and on disk. A blob may be pruned to
 * free space unless it is pinned or a record of this machine needs it.
 */
export interface ContentStore {
  readonly statReader: TreeReader;
  readonly userFiles: UserFiles;
  /** Starts, in the background, what the first file would wait for. */
  prepare(): void;
  /** A blob that only ever had `task-input` pins is a cached copy, which no record of this machine needs. */
  hold(purpose?: 'task-input'): BlobPin;
  /**
   * Frees disposable data, as far as possible, until `bytes` fit on the disk. Storing does this automatically; call it
   * before creating files from stored blobs.
   */
  ensureSpaceFor(bytes: number): Promise<void>;
  /** Copies a file into the store, pinned from the start. Fails with `not-found`, `disk-full` or `disk-failed`. */
  putFile(path: string, hold?: BlobPin): Promise<Result<StoredBlob>>;
  /** Fails with `corrupt` if the bytes do not have the `expected` hash. */
  putBytes(bytes: Uint8Array, hold?: BlobPin, expected?: ContentHash): Promise<Result<StoredBlob>>;
  /**
   * Stores many files: large ones in pieces, small ones packed into shared blobs. Returns their locations in input
   * order; fails like `putFile`.
   */
  stage(files: readonly FileToStore[], options: StagingOptions): Promise<Result<readonly StoredFile[]>>;
  /** The disk space that `stage` would use: none for files that are already stored or can be cloned. Pins the former. */
  stagingBytes(files: readonly FileToStore[], hold: BlobPin): Promise<number>;
  /**
   * Hashes a file without copying it. While its content is unchanged, `pieced`, `read`, `unpack` and `place` take the blob
   * from there, until the node stops or some minutes after its last pin. It does not count as stored. Fails with
   * `precondition-failed` if its size is another, or its content changes while it is read.
   */
  reference(file: FileToReference, options: StagingOptions): Promise<Result<StoredFile>>;
  /** Whether the blob can be taken from a referenced file now. */
  isReferenced(hash: ContentHash): Promise<boolean>;
  /** While `fetch` runs, this large blob is received at `path`, on any disk. It is then referenced, and may be moved. */
  receiveOutside<Value>(hash: ContentHash, path: string, fetch: () => Promise<Value>): Promise<Value>;
  /** Returns null if the blob is absent, or was stored without pieces by an older version. */
  pieced(hash: ContentHash): Promise<PiecedBlob | null>;
  /**
   * Starts or resumes receiving a large blob. Fails with `corrupt` if `digests` do not match the blob, or like
   * `putFile`.
   */
  receive(content: StoredBlob, digests: Uint8Array): Promise<Result<IncomingBlob>>;
  /** Stores a stream if it has exactly this hash and length; otherwise stores nothing and fails with `corrupt`. */
  putStream(expected: StoredBlob, chunks: AsyncIterable<Uint8Array>): Promise<Result<StoredBlob>>;
  has(hash: ContentHash): Promise<boolean>;
  /** Returns the hashes that are not in the store. */
  missing(hashes: Iterable<ContentHash>): Promise<ReadonlySet<ContentHash>>;
  /** Returns how many bytes of these blobs still have to be fetched, allowing for partly received ones. */
  missingBytes(contents: Iterable<StoredBlob>): Promise<number>;
  /** Returns the path of the blob's file, which must not be modified; null if absent. */
  pathOf(hash: ContentHash): Promise<string | null>;
  /** Reads a whole blob of up to `bytesMax`; fails with `not-found` or `limit-reached`. */
  read(hash: ContentHash, bytesMax: number): Promise<Result<Uint8Array>>;
  /**
   * Atomically writes a copy of a stored file to `path` (temporary name, fsync, rename), creating folders. Fails with
   * `corrupt` if the stored blob is damaged.
   */
  place(file: StoredFile, path: string, options: PlacingOptions): Promise<Result<null>>;
  /** Like `place` for several small files of one blob, in a fifth of the time. Each file is either complete or absent. */
  placeTogether(hash: ContentHash, files: readonly PlacedPart[]): Promise<Result<null>>;
  /**
   * Writes private files under their temporary names, and reads the blob only once. They need not be synced, and may be left
   * behind on a failure. See `PlacingOptions` for `retainedBlobs`.
   */
  extract(
    hash: ContentHash,
    files: readonly ExtractedFile[],
    retainedBlobs?: PlacingOptions['retainedBlobs'],
  ): Promise<Result<null>>;
  /**
   * Reports that the files made from these blobs are in place and recorded, so the blobs will not be requested again
   * after a crash.
   */
  placed(hashes: Iterable<ContentHash>): void;
  /**
   * Writes entries into a folder that contains none of them yet, except folders. Does not fsync, so use it for files
   * that are recreated if lost or synced later. Fails with `precondition-failed` if a referenced file has changed.
   */
  unpack(entries: readonly StagedEntry[], folder: string, options?: UnpackOptions): Promise<Result<FileFingerprints>>;
  /** Takes back the blobs that `unpack` moved into a folder, if they are unchanged. Call once its task has ended. */
  reclaim(folder: string): Promise<void>;
  /**
   * Removes everything from a folder except files that still match their fingerprints. Returns the fingerprints of
   * those.
   */
  strip(folder: string, marks: FileFingerprints): Promise<Result<FileFingerprints>>;
  /**
   * Empties the working folder and moves it, together with the root folder if that holds nothing else. Never rejects:
   * on an error it moves nothing.
   */
  reuseTaskFolder(passing: FolderHandover): Promise<FolderHandoverResult>;
  /** Lists all blobs, and whether each is pinned. */
  contents(): AsyncIterable<StoredBlob & { readonly held: boolean }>;
  /**
   * Whether this blob, which may have left the store, was created from the file at `path`. Small files may share a
   * blob.
   */
  isOriginal(path: string, hash: ContentHash): Promise<boolean>;
  /** The hash that a file, or its first `bytes`, would have as a blob of its own. Nothing is stored or served. Throws on disk errors. */
  hashOf(path: string, bytes: number): Promise<ContentHash>;
  /** Forgets the paths of the files that have been stored, which only spare reading them again. */
  forgetFileHashes(): Promise<void>;
  /** Moves the last-use time of these blobs back by `byMs`. */
  age(hashes: Iterable<ContentHash>, byMs: number): Promise<void>;
  /**
   * Removes blobs until `bytes` are freed, least recently used first and useful ones last. Never removes needed or
   * pinned blobs, or those that `mayGo` rejects. A blob unpinned while `retainedBlobs` is running counts as pinned, because
   * `retainedBlobs` may have missed its record. Returns the bytes freed.
   */
  prune(
    bytes: number,
    retainedBlobs: () => Promise<RetainedBlobs>,
    mayGo?: (blob: UnneededBlob) => boolean,
  ): Promise<number>;
  readonly bytes: number;
}
