import { createHash, randomBytes } from 'node:crypto';
import { chmod, mkdir, stat, utimes } from 'node:fs/promises';
import { join } from 'node:path';
import { fail, ok, type Result } from '../../../shared/domain/failure.ts';
import { contentHash, type ContentHash } from '../../../shared/domain/ids.ts';
import type { StagedEntry } from '../../../shared/domain/task.ts';
import type { Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import {
  movedFileBytesMin,
  type BlobPin,
  type ContentStore,
  type ExtractedFile,
  type FileFingerprints,
  type FileToReference,
  type FileToStore,
  type IncomingBlob,
  type PiecedBlob,
  type PlacedPart,
  type PlacingOptions,
  type RetainedBlobs,
  type StagingOptions,
  type StoredBlob,
  type StoredFile,
  type UnpackOptions,
} from '../../ports/content-store.ts';
import type { CloneFile } from '../../ports/file-clone.ts';
import type { FlushFileSystem } from '../../ports/file-system-flush.ts';
import type { FindOpenFiles, UserFiles } from '../../ports/user-files.ts';
import { BlobOutput } from './blobs/blob-output.ts';
import { absentBlob, unexpectedBlob } from './blobs/blob-failures.ts';
import { FileReferences } from './blobs/file-references.ts';
import { MovedInputs } from './blobs/moved-inputs.ts';
import { PartialDownloads, isResumable } from './blobs/partial-downloads.ts';
import {
  readFileChunks,
  writeAndHash,
  syncFileData,
  fileMatchesHash,
  blobStoreFailure,
  hashOfFile,
} from './blobs/verified-copy.ts';
import { batchPerTick } from './blobs/batch-per-tick.ts';
import { HardLinkExports } from './blobs/hard-link-exports.ts';
import {
  listBlobs,
  listEvictable,
  hashPattern,
  type BlobEntry,
  type EvictionFilter,
  listIncoming,
} from './blobs/blob-listing.ts';
import { BlobHolds } from './blobs/blob-holds.ts';
import { BulkFlush } from './blobs/bulk-flush.ts';
import { FileHashCache } from './blobs/file-hash-cache.ts';
import { openPieced } from './blobs/piece-hashing.ts';
import { stageFiles, stagingBytes, type StagingStore } from './blobs/staging.ts';
import { ThreadedStat } from './blobs/threaded-stat.ts';
import { FileWorkerPool } from './blobs/file-worker-pool.ts';
import { unpackEntries } from './blobs/unpacking.ts';
import { diskFailure, errorPath, unreadableFailure } from './disk-failure.ts';
import { ThreadedUserFiles } from './user-files/threaded-user-files.ts';
import { pieceBytes } from '../../core/machine/limits.ts';
import { removeFile, renameFileSync } from '../../os/single-files.ts';
import type { HashLog } from './blobs/hashed-files.ts';

const temporaryFolder = 'incoming';
/** Suffix of the file next to a large blob that holds the digests of its pieces. */
const digestsEnding = '.pieces';

/** Matches the size of Node's thread pool for file operations. */
const lookupConcurrency = 4;

/** Hashing this many bytes takes less than a millisecond. */
const inlineHashBytesMax = 1_024 * 1_024;

/** Called before a write with the total bytes about to be written, and how many of those are blobs. */
type EnsureSpace = (bytes: number, contentBytes: number) => Promise<void>;

/**
 * Opens or creates the store in `dir` and removes what unfinished writes left behind. `ensureSpace` is awaited before each
 * write. `owner` keeps this store's temporary files apart from those of other machines in a shared folder. Fails with
 * `disk-full` or `disk-failed`.
 */
export async function openContentStore(
  dir: string,
  ensureSpace: EnsureSpace = () => Promise.resolve(),
  flushAll: FlushFileSystem | null = null,
  owner: string = dir,
  clone: CloneFile = () => Promise.resolve(false),
  hashLog?: HashLog,
  findOpenFiles: FindOpenFiles = (paths) => Promise.resolve(paths),
): Promise<Result<ContentStore>> {
  try {
    const incoming = join(dir, temporaryFolder);
    await mkdir(incoming, { recursive: true, mode: 0o700 });
    const departures = new HardLinkExports({ waiting: incoming, digestsEnding, of: (hash) => blobPath(dir, hash) });
    await departures.rollBackPending();
    // Empty the folder rather than recreate it: a full disk may have no space for a new one.
    for (const name of await listIncoming(incoming))
      if (!(await isResumable(join(incoming, name)))) await removeFile(join(incoming, name));
    let bytes = 0;
    const large = new Map<ContentHash, number>();
    for await (const entry of listBlobs(dir, { mayBlock: true })) {
      bytes += entry.bytes;
      if (entry.bytes > pieceBytes) large.set(entry.hash, entry.bytes);
    }
    const parts = { owner, ensureSpace, departures, flushAll, clone, findOpenFiles, large, hashLog };
    return ok(new FileContentStore(dir, bytes, parts));
  } catch (error) {
    return { ok: false, failure: diskFailure(error, msg('disk.openingStore'), dir) };
  }
}

const blobPath = (dir: string, hash: string): string => join(dir, hash.slice(0, 2), hash);

interface StoreParts {
  readonly large: Map<ContentHash, number>;
  readonly owner: string;
  readonly ensureSpace: EnsureSpace;
  readonly departures: HardLinkExports;
  readonly clone: CloneFile;
  readonly findOpenFiles: FindOpenFiles;
  readonly hashLog: HashLog | undefined;
  readonly flushAll: FlushFileSystem | null;
}

/** Stores each blob at `<first two hex digits>/<hash>`. A file's modification time records when the blob was last used. */
class FileContentStore implements ContentStore {
  readonly #dir: string;
  #bytes: number;
  readonly #holds = new BlobHolds();
  /** Serialises commits per hash, so that a blob that arrives twice at once is counted once. */
  readonly #commits = new Map<ContentHash, Promise<void>>();
  readonly #ensureSpace: EnsureSpace;
  /** Bytes reserved for writes that are in progress or about to start. */
  #incomingBytes = 0;
  #pruned: Promise<unknown> = Promise.resolve();
  readonly #pool = new FileWorkerPool();
  readonly statReader = new ThreadedStat(this.#pool);
  readonly reuseTaskFolder: ContentStore['reuseTaskFolder'] = batchPerTick((passings) =>
    this.#pool.run({ type: 'pass-on', passings }).catch(() => passings.map(() => 'nothing')),
  );
  readonly prepare = (): void => this.#pool.prepare();
  readonly userFiles: UserFiles;
  readonly #output: BlobOutput;
  /** Large blobs that were verified on arrival since the node started. */
  readonly #verified = new Set<ContentHash>();
  /** The sizes of the blobs that have pieces. */
  readonly #large: Map<ContentHash, number>;
  readonly #hashCache = new FileHashCache((hashes) => this.missing(hashes));
  readonly #downloads: PartialDownloads;
  readonly #exports: HardLinkExports;
  readonly #references = new FileReferences(this.#pool, this.#holds);
  readonly #clone: CloneFile;
  readonly #staging: StagingStore = {
    clone: (from, to) => this.#clone(from, to),
    workers: this.#pool,
    statReader: this.statReader,
    known: this.#hashCache,
    pieced: async (hash) => openPieced(await this.pathOf(hash), digestsEnding),
    pathOf: (hash) => this.pathOf(hash),
    temporary: () => this.#temporary(),
    keep: (path, content, digests) => this.#commit(path, content, digests),
  };
  readonly #moved = new MovedInputs({
    ...this.#staging,
    digestsEnding,
    holds: this.#holds,
    removed: (blob) => this.#removed(blob),
  });

  constructor(
    dir: string,
    bytes: number,
    { owner, ensureSpace, departures, flushAll, clone, findOpenFiles, large, hashLog }: StoreParts,
  ) {
    this.#hashCache.log = hashLog;
    this.#large = large;
    this.#clone = clone;
    const flush = new BulkFlush(flushAll);
    this.userFiles = new ThreadedUserFiles(this.#pool, flush, findOpenFiles);
    this.#output = new BlobOutput({
      owner,
      clone,
      digestsEnding,
      workers: this.#pool,
      flush,
      references: this.#references,
      pathOf: async (hash) => (await this.pathOf(hash)) ?? departures.pathOf(hash),
      isVerified: (hash) => this.#verified.has(hash),
      exportByLink: (file, to, retainedBlobs) => this.#exportByLink(file, to, retainedBlobs),
    });
    this.#dir = dir;
    this.#bytes = bytes;
    this.#ensureSpace = ensureSpace;
    this.#exports = departures;
    this.#downloads = new PartialDownloads(join(dir, temporaryFolder), {
      workers: this.#pool,
      digestsEnding,
      references: this.#references,
      blobs: () =>
        [...large].map(([hash, size]) => ({
          path: this.#blobPath(hash),
          bytes: size,
          isVerified: this.#verified.has(hash),
        })),
      ensureSpace: (coming) => this.#ensureSpace(this.#incomingBytes + coming, this.#incomingBytes + coming),
      keep: (path, content, digests) => this.#commit(path, content, digests),
    });
  }

  ensureSpaceFor(bytes: number): Promise<void> {
    return this.#ensureSpace(this.#incomingBytes + bytes, this.#incomingBytes);
  }

  get bytes(): number {
    return this.#bytes;
  }

  hold(purpose?: 'task-input'): BlobPin {
    return this.#holds.hold(purpose);
  }

  async putFile(path: string, hold?: BlobPin): Promise<Result<StoredBlob>> {
    // If `stat` fails, the read fails too and reports the reason.
    const found = await stat(path).catch(() => null);
    return this.#store(readFileChunks(path), null, path, found?.size ?? 0, hold);
  }

  async putBytes(bytes: Uint8Array, hold?: BlobPin, expected?: ContentHash): Promise<Result<StoredBlob>> {
    const wanted = expected === undefined ? null : { hash: expected, bytes: bytes.length };
    if (bytes.length > inlineHashBytesMax)
      return this.#store([bytes], wanted, msg('disk.dataIn', { folder: this.#dir }), bytes.length, hold);
    const content = { hash: contentHash(createHash('sha256').update(bytes).digest('hex')), bytes: bytes.length };
    if (wanted !== null && wanted.hash !== content.hash)
      return unexpectedBlob(msg('disk.storedFile', { hash: wanted.hash }), content);
    const temporary = this.#temporary();
    hold?.keep([content.hash]);
    try {
      await this.#withSpace(bytes.length, () => this.#commit(temporary, content, null, bytes));
      return ok(content);
    } catch (error) {
      await removeFile(temporary);
      return { ok: false, failure: blobStoreFailure(error, false, msg('disk.dataIn', { folder: this.#dir })) };
    }
  }

  putStream(expected: StoredBlob, chunks: AsyncIterable<Uint8Array>): Promise<Result<StoredBlob>> {
    return this.#store(chunks, expected, msg('disk.storedFile', { hash: expected.hash }), expected.bytes);
  }

  async stage(files: readonly FileToStore[], options: StagingOptions): Promise<Result<readonly StoredFile[]>> {
    const bytes = files.reduce((sum, file) => sum + file.bytes, 0);
    try {
      return ok(await this.#withSpace(bytes, () => stageFiles(files, this.#staging, options)));
    } catch (error) {
      if (options.signal?.aborted === true) return fail('cancelled', msg('disk.readingCancelled'));
      const unreadable = unreadableFailure(error, files);
      return { ok: false, failure: unreadable ?? blobStoreFailure(error, false, errorPath(error) ?? 'files') };
    }
  }

  stagingBytes(files: readonly FileToStore[], hold: BlobPin): Promise<number> {
    return stagingBytes(files, this.#staging, hold);
  }

  reference(file: FileToReference, options: StagingOptions): Promise<Result<StoredFile>> {
    return this.#references.add(file, options);
  }

  async isReferenced(hash: ContentHash): Promise<boolean> {
    return (await this.#references.getIntact(hash)) !== null;
  }

  async pieced(hash: ContentHash): Promise<PiecedBlob | null> {
    const whole =
      (await this.#staging.pieced(hash)) ?? (await this.#references.getIntact(hash)) ?? this.#moved.get(hash);
    return whole !== null && whole.bytes > pieceBytes ? whole : this.#downloads.find(hash);
  }

  receiveOutside<Value>(hash: ContentHash, path: string, fetch: () => Promise<Value>): Promise<Value> {
    return this.#downloads.receiveOutside(hash, path, fetch);
  }

  receive(content: StoredBlob, digests: Uint8Array): Promise<Result<IncomingBlob>> {
    return this.#downloads.receive(content, digests);
  }

  async has(hash: ContentHash): Promise<boolean> {
    await this.#moved.restore(hash);
    return (await this.pathOf(hash)) !== null;
  }

  async missing(hashes: Iterable<ContentHash>): Promise<ReadonlySet<ContentHash>> {
    const missing = new Set(hashes);
    const asked = [...missing].values();
    const lane = async (): Promise<void> => {
      for (const hash of asked) if (await this.has(hash)) missing.delete(hash);
    };
    await Promise.all(Array.from({ length: lookupConcurrency }, lane));
    return missing;
  }

  async missingBytes(contents: Iterable<StoredBlob>): Promise<number> {
    const all = [...contents];
    const missing = await this.missing(all.map(({ hash }) => hash));
    let lacking = 0;
    for (const { hash, bytes } of all)
      if (missing.has(hash)) lacking += Math.max(0, bytes - (await this.#downloads.diskUsage(hash)));
    return lacking;
  }

  async pathOf(hash: ContentHash): Promise<string | null> {
    if (!hashPattern.test(hash)) return null;
    const path = this.#blobPath(hash);
    try {
      const now = new Date();
      await utimes(path, now, now);
      return path;
    } catch {
      // An unreadable blob is treated as absent.
      return null;
    }
  }

  async read(hash: ContentHash, bytesMax: number): Promise<Result<Uint8Array>> {
    if (!hashPattern.test(hash)) return absentBlob(hash);
    const path = this.#blobPath(hash);
    try {
      const read =
        (await this.#pool.run({ type: 'read', path, bytesMax })) ?? (await this.#references.read(hash, bytesMax));
      if (typeof read === 'number')
        return fail(
          'limit-reached',
          msg('disk.storedFileTooLarge', { hash, read: String(read), max: String(bytesMax) }),
        );
      return read === null ? absentBlob(hash) : ok(Buffer.from(read.buffer, read.byteOffset, read.byteLength));
    } catch (error) {
      return { ok: false, failure: diskFailure(error, 'reading', path) };
    }
  }

  place(file: StoredFile, path: string, options: PlacingOptions): Promise<Result<null>> {
    return this.#output.place(file, path, options);
  }

  placeTogether(hash: ContentHash, files: readonly PlacedPart[]): Promise<Result<null>> {
    return this.#output.placeTogether(hash, files);
  }

  extract(
    hash: ContentHash,
    files: readonly ExtractedFile[],
    retainedBlobs?: PlacingOptions['retainedBlobs'],
  ): Promise<Result<null>> {
    return this.#output.extract(hash, files, retainedBlobs);
  }

  /** Moves a blob that is no longer needed to `to` by hard link. Returns false if the blob must be copied instead. */
  async #exportByLink(
    { hash, bytes }: StoredBlob,
    to: string,
    retainedBlobs: PlacingOptions['retainedBlobs'],
  ): Promise<boolean> {
    // A blob not verified since the node started has to be read anyway, so it is copied.
    if (retainedBlobs === undefined || bytes < movedFileBytesMin || !this.#verified.has(hash)) return false;
    return this.#holds.deferReleases(async () => {
      const { needed, useful } = await retainedBlobs();
      if (needed.has(hash) || useful.has(hash)) return false;
      const gone = await this.#exports.begin(hash, to, () => !this.#holds.has(hash));
      if (gone) this.#removed({ hash, bytes });
      return gone;
    });
  }

  placed(hashes: Iterable<ContentHash>): void {
    for (const hash of hashes) this.#exports.commit(hash);
  }

  async unpack(
    entries: readonly StagedEntry[],
    folder: string,
    options: UnpackOptions = {},
  ): Promise<Result<FileFingerprints>> {
    try {
      const isCopied = ({ hash }: StoredBlob): boolean =>
        !(options.movable?.has(hash) === true && this.#holds.isSoleInput(hash));
      await this.ensureSpaceFor(
        entries.reduce((sum, entry) => sum + (entry.type === 'file' && isCopied(entry) ? entry.bytes : 0), 0),
      );
      const sources = {
        clone: this.#clone,
        workers: this.#pool,
        references: this.#references,
        moved: this.#moved,
        pathOf: (hash: ContentHash) => this.pathOf(hash),
      };
      return ok(await unpackEntries(entries, { ...options, folder }, sources));
    } catch (error) {
      return { ok: false, failure: blobStoreFailure(error, false, errorPath(error) ?? folder) };
    }
  }

  reclaim(folder: string): Promise<void> {
    return this.#moved.reclaim(folder);
  }

  async strip(folder: string, marks: FileFingerprints): Promise<Result<FileFingerprints>> {
    try {
      return ok(await this.#pool.run({ type: 'strip', folder, marks }));
    } catch (error) {
      return { ok: false, failure: diskFailure(error, 'clearing', errorPath(error) ?? folder) };
    }
  }

  async *contents(): ReturnType<ContentStore['contents']> {
    for await (const { hash, bytes } of listBlobs(this.#dir)) yield { hash, bytes, held: this.#holds.has(hash) };
  }

  isOriginal(path: string, hash: ContentHash): Promise<boolean> {
    return fileMatchesHash(path, hash, this.#pool).catch(() => false);
  }

  hashOf(path: string, bytes: number): Promise<ContentHash> {
    return hashOfFile(path, bytes, this.#pool);
  }

  forgetFileHashes(): Promise<void> {
    return this.#hashCache.clear();
  }

  async age(hashes: Iterable<ContentHash>, byMs: number): Promise<void> {
    const used = new Date(Date.now() - byMs);
    for (const hash of new Set(hashes)) await utimes(this.#blobPath(hash), used, used).catch(() => undefined);
  }

  async prune(bytes: number, retainedBlobs: () => Promise<RetainedBlobs>, canEvict?: EvictionFilter): Promise<number> {
    // One at a time: while sweeps overlap, no hold is ever released.
    const pruning = this.#pruned.then(() =>
      this.#holds.deferReleases(async () =>
        this.#sweep(bytes, await listEvictable(this.#dir, await retainedBlobs(), canEvict), canEvict),
      ),
    );
    this.#pruned = pruning.catch(() => undefined);
    return pruning;
  }

  async #sweep(bytes: number, entries: readonly BlobEntry[], canEvict: EvictionFilter | undefined): Promise<number> {
    // A filtered prune leaves partial downloads alone; abandoned ones are removed when the store is opened.
    let freed = canEvict === undefined ? await this.#downloads.removeInactive(bytes) : 0;
    for (const entry of entries) {
      if (freed >= bytes) break;
      if (this.#holds.has(entry.hash)) continue;
      // Rename in the same tick as the check for holds, so that any later holder finds the blob missing.
      const gone = join(this.#dir, temporaryFolder, randomBytes(12).toString('hex'));
      try {
        renameFileSync(entry.path, gone);
      } catch {
        // The file is already gone, or is open elsewhere, which prevents a rename on some systems.
        continue;
      }
      this.#removed(entry);
      await removeFile(gone);
      await removeFile(`${entry.path}${digestsEnding}`);
      freed += entry.diskBytes;
    }
    return freed;
  }

  #removed({ hash, bytes }: StoredBlob): void {
    this.#bytes -= bytes;
    this.#verified.delete(hash);
    this.#large.delete(hash);
    this.#holds.removed(hash);
  }

  #blobPath(hash: string): string {
    return blobPath(this.#dir, hash);
  }

  async #store(
    chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
    expected: StoredBlob | null,
    what: Text,
    size: number,
    hold?: BlobPin,
  ): Promise<Result<StoredBlob>> {
    const temporary = this.#temporary();
    try {
      return await this.#withSpace(size, async () => {
        const copied = await writeAndHash(chunks, temporary, expected?.bytes);
        if (expected !== null && (copied.hash !== expected.hash || copied.bytes !== expected.bytes)) {
          await removeFile(temporary);
          return unexpectedBlob(what, copied);
        }
        hold?.keep([copied.hash]);
        await this.#commit(temporary, copied, null);
        return ok(copied);
      });
    } catch (error) {
      await removeFile(temporary);
      return { ok: false, failure: blobStoreFailure(error, expected !== null, what) };
    }
  }

  #temporary(): string {
    return join(this.#dir, temporaryFolder, randomBytes(12).toString('hex'));
  }

  /** Runs `work`, which writes `bytes` bytes, once there is space for them and for all other pending writes. */
  async #withSpace<Value>(bytes: number, work: () => Promise<Value>): Promise<Value> {
    this.#incomingBytes += bytes;
    try {
      await this.#ensureSpace(this.#incomingBytes, this.#incomingBytes);
      return await work();
    } finally {
      this.#incomingBytes -= bytes;
    }
  }

  /**
   * Moves the complete file `from`, or the bytes in `content`, into the store. The blob is on disk when the promise
   * resolves.
   */
  async #commit(
    from: string,
    { hash, bytes }: StoredBlob,
    digests: Uint8Array | null,
    content: Uint8Array | null = null,
  ): Promise<void> {
    // Syncing a large blob is slow, so it is done here, where it does not block the shared worker.
    if (bytes > pieceBytes) {
      // A moved file still has the mode that the task gave it.
      await chmod(from, 0o600);
      await syncFileData(from);
    }
    const to = this.#blobPath(hash);
    const order = {
      type: 'keep',
      from,
      content,
      to,
      digests: digests === null ? null : { path: `${to}${digestsEnding}`, bytes: digests },
    } as const;
    const committed = (this.#commits.get(hash) ?? Promise.resolve()).then(async () => {
      const replaced = await this.#pool.run(order);
      this.#bytes += bytes - replaced;
      if (bytes <= pieceBytes) return;
      if (replaced === 0) this.#holds.arrived(hash);
      this.#verified.add(hash);
      this.#large.set(hash, bytes);
    });
    const settled = committed.catch(() => undefined);
    this.#commits.set(hash, settled);
    await committed.finally(() => {
      if (this.#commits.get(hash) === settled) this.#commits.delete(hash);
    });
  }
}
