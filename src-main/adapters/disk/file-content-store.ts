import { createHash, randomBytes } from 'node:crypto';
import { renameSync } from 'node:fs';
import { chmod, mkdir, readdir, rm, stat, utimes } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { fail, ok, type Result } from '../../../shared/domain/failure.ts';
import { contentHash, type ContentHash } from '../../../shared/domain/ids.ts';
import type { StagedEntry } from '../../../shared/domain/task.ts';
import type {
  ContentHold,
  ContentStore,
  FileToStore,
  IncomingContent,
  KeptContents,
  Marks,
  PiecedContent,
  PlacedPart,
  PlacingOptions,
  StagingOptions,
  StoredContent,
  StoredFile,
} from '../../ports/content-store.ts';
import type { FlushFileSystem } from '../../ports/file-system-flush.ts';
import { Arrivals, isWanted } from './contents/arrivals.ts';
import { chunksOf, copyChecked, copyOut, flush, isNamedAfter, storingFailure } from './contents/copying.ts';
import { askedTogether } from './contents/asked-together.ts';
import { Departures } from './contents/departures.ts';
import { entriesOf, expendable, hashPattern, type Entry, type MayGo } from './contents/entries.ts';
import { fileDate } from './contents/file-dates.ts';
import { Holds } from './contents/holds.ts';
import { FlushAtOnce } from './contents/flush-at-once.ts';
import { KnownFiles } from './contents/known-files.ts';
import { openPieced } from './contents/pieces.ts';
import { stageFiles } from './contents/staging.ts';
import { ThreadLooks } from './contents/looks.ts';
import { TreeHands } from './contents/tree-hands.ts';
import { unpackEntries } from './contents/unpacking.ts';
import { diskFailure, unreadableFailure } from './disk-failure.ts';
import { syncFolder } from './journal-file-system.ts';
import { pieceBytes } from '../../core/machine/limits.ts';
import { patientRename } from '../../patient-rename.ts';
import { systemPath } from '../../system-path.ts';

const temporaryFolder = 'incoming';
/** Beside a large content: the hashes of its pieces. */
const digestsEnding = '.pieces';
/** To copy less takes no longer than to find out who else needs it. */
const leavingBytesMin = 64 * 1_024 * 1_024;

/** Fewer are flushed one after the other as quickly. */
const flushedAtOnceMin = 50;

/** As many as the system looks at for Node at a time. */
const askedAtOnce = 4;

/** To hash so much takes less than a millisecond. */
const hashedAtOnceMax = 1_024 * 1_024;

/** Told how many bytes are about to be written, and how many of them are contents. */
type RoomFor = (bytes: number, contentBytes: number) => Promise<void>;

/**
 * Opens the store in `dir`, creating it, and removes what unfinished writes left. `roomFor` is asked before
 * anything is written. `owner` tells it from those of other machines that share a folder. Fails with `disk-full` or `disk-failed`.
 */
export async function openContentStore(
  dir: string,
  roomFor: RoomFor = () => Promise.resolve(),
  flushAll: FlushFileSystem | null = null,
  owner: string = dir,
): Promise<Result<ContentStore>> {
  try {
    const incoming = join(dir, temporaryFolder);
    await mkdir(incoming, { recursive: true, mode: 0o700 });
    const departures = new Departures({ waiting: incoming, digestsEnding, of: (hash) => placeIn(dir, hash) });
    await departures.takeBack();
    // Emptied, not made anew: on a full disk there may be no room for a folder.
    for (const name of await readdir(incoming))
      if (!(await isWanted(join(incoming, name)))) await remove(join(incoming, name));
    let bytes = 0;
    for await (const entry of entriesOf(dir)) bytes += entry.bytes;
    return ok(new FileContentStore(dir, bytes, { owner, roomFor, departures, flushAll }));
  } catch (error) {
    return { ok: false, failure: diskFailure(error, 'opening the content store in', dir) };
  }
}

const remove = (path: string): Promise<void> => rm(path, { recursive: true, force: true });

const placeIn = (dir: string, hash: string): string => join(dir, hash.slice(0, 2), hash);

interface StoreParts {
  readonly owner: string;
  readonly roomFor: RoomFor;
  readonly departures: Departures;
  readonly flushAll: FlushFileSystem | null;
}

/** Contents lie at `<first two digits>/<hash>`. The modification time of a file says when it was last used. */
class FileContentStore implements ContentStore {
  readonly #dir: string;
  readonly #owner: string;
  #bytes: number;
  readonly #holds = new Holds();
  /** The same content arriving twice at a time is counted once. */
  readonly #keeping = new Map<ContentHash, Promise<void>>();
  readonly #roomFor: RoomFor;
  /** Bytes that are being written or are about to be. */
  #coming = 0;
  readonly #hands = new TreeHands();
  readonly looks = new ThreadLooks(this.#hands);
  readonly passOn: ContentStore['passOn'] = askedTogether((passings) =>
    this.#hands.do({ type: 'pass-on', passings }).catch(() => passings.map(() => 'nothing')),
  );
  readonly #flush: FlushAtOnce;
  /** Large contents whose bytes were checked as they came, since this machine started. */
  readonly #checked = new Set<ContentHash>();
  readonly #known = new KnownFiles((hashes) => this.missing(hashes));
  readonly #arrivals: Arrivals;
  readonly #departures: Departures;

  constructor(dir: string, bytes: number, { owner, roomFor, departures, flushAll }: StoreParts) {
    this.#owner = owner;
    this.#flush = new FlushAtOnce(flushAll);
    this.#dir = dir;
    this.#bytes = bytes;
    this.#roomFor = roomFor;
    this.#departures = departures;
    this.#arrivals = new Arrivals(join(dir, temporaryFolder), {
      hands: this.#hands,
      roomFor: (coming) => this.#roomFor(this.#coming + coming, this.#coming + coming),
      keep: (path, content, digests) => this.#keep(path, content, digests),
    });
  }

  roomFor(bytes: number): Promise<void> {
    return this.#roomFor(this.#coming + bytes, this.#coming);
  }

  get bytes(): number {
    return this.#bytes;
  }

  hold(): ContentHold {
    return this.#holds.hold();
  }

  async putFile(path: string, hold?: ContentHold): Promise<Result<StoredContent>> {
    // What cannot be looked at cannot be read either, and reading tells why.
    const found = await stat(path).catch(() => null);
    return this.#store(chunksOf(path), null, path, found?.size ?? 0, hold);
  }

  async putBytes(bytes: Uint8Array, hold?: ContentHold, expected?: ContentHash): Promise<Result<StoredContent>> {
    const wanted = expected === undefined ? null : { hash: expected, bytes: bytes.length };
    if (bytes.length > hashedAtOnceMax) return this.#store([bytes], wanted, 'given bytes', bytes.length, hold);
    const content = { hash: contentHash(createHash('sha256').update(bytes).digest('hex')), bytes: bytes.length };
    if (wanted !== null && wanted.hash !== content.hash) return unexpected(`content ${wanted.hash}`, content);
    const temporary = this.#temporary();
    hold?.keep([content.hash]);
    try {
      await this.#expecting(bytes.length, () => this.#keep(temporary, content, null, bytes));
      return ok(content);
    } catch (error) {
      await rm(temporary, { force: true });
      return { ok: false, failure: storingFailure(error, false, 'given bytes') };
    }
  }

  putStream(expected: StoredContent, chunks: AsyncIterable<Uint8Array>): Promise<Result<StoredContent>> {
    return this.#store(chunks, expected, `content ${expected.hash}`, expected.bytes);
  }

  async stage(files: readonly FileToStore[], options: StagingOptions): Promise<Result<readonly StoredFile[]>> {
    const bytes = files.reduce((sum, file) => sum + file.bytes, 0);
    try {
      return ok(
        await this.#expecting(bytes, () =>
          stageFiles(
            files,
            {
              hands: this.#hands,
              looks: this.looks,
              known: this.#known,
              temporary: () => this.#temporary(),
              keep: (path, content, digests) => this.#keep(path, content, digests),
            },
            options,
          ),
        ),
      );
    } catch (error) {
      if (options.signal?.aborted === true) return fail('cancelled', 'Reading the files was given up.');
      const unreadable = unreadableFailure(error, files);
      return { ok: false, failure: unreadable ?? storingFailure(error, false, pathIn(error) ?? 'files') };
    }
  }

  async pieced(hash: ContentHash): Promise<PiecedContent | null> {
    return (await this.#arrivals.partOf(hash)) ?? openPieced(await this.pathOf(hash), digestsEnding);
  }

  receive(content: StoredContent, digests: Uint8Array): Promise<Result<IncomingContent>> {
    return this.#arrivals.receive(content, digests);
  }

  async has(hash: ContentHash): Promise<boolean> {
    return (await this.pathOf(hash)) !== null;
  }

  async missing(hashes: Iterable<ContentHash>): Promise<ReadonlySet<ContentHash>> {
    const missing = new Set(hashes);
    const asked = [...missing].values();
    const lane = async (): Promise<void> => {
      for (const hash of asked) if (await this.has(hash)) missing.delete(hash);
    };
    await Promise.all(Array.from({ length: askedAtOnce }, lane));
    return missing;
  }

  async lacking(contents: Iterable<StoredContent>): Promise<number> {
    const all = [...contents];
    const missing = await this.missing(all.map(({ hash }) => hash));
    let lacking = 0;
    for (const { hash, bytes } of all)
      if (missing.has(hash)) lacking += Math.max(0, bytes - (await this.#arrivals.roomOf(hash)));
    return lacking;
  }

  async pathOf(hash: ContentHash): Promise<string | null> {
    if (!hashPattern.test(hash)) return null;
    const path = this.#placeOf(hash);
    try {
      const now = new Date();
      await utimes(path, now, now);
      return path;
    } catch {
      // Absent, or unreadable, which is as good as absent to whoever wants to read it.
      return null;
    }
  }

  async read(hash: ContentHash, bytesMax: number): Promise<Result<Uint8Array>> {
    if (!hashPattern.test(hash)) return absent(hash);
    const path = this.#placeOf(hash);
    try {
      const read = await this.#hands.do({ type: 'read', path, bytesMax });
      if (typeof read === 'number')
        return fail('limit-reached', `content ${hash} has ${String(read)} bytes, more than ${String(bytesMax)}`);
      return read === null ? absent(hash) : ok(Buffer.from(read.buffer, read.byteOffset, read.byteLength));
    } catch (error) {
      return { ok: false, failure: diskFailure(error, 'reading', path) };
    }
  }

  async place(file: StoredFile, path: string, { mode, modifiedMs, kept }: PlacingOptions): Promise<Result<null>> {
    const { hash, at, bytes } = file;
    if (bytes <= pieceBytes) return this.placeTogether(hash, [{ at, bytes, to: path, mode, modifiedMs }]);
    const stored = (await this.pathOf(hash)) ?? this.#departures.pathOf(hash);
    if (stored === null) return absent(hash);
    const temporary = this.#temporaryBeside(path);
    try {
      await mkdir(systemPath(dirname(path)), { recursive: true });
      // A crash may have left one that shares its bytes with the store.
      await rm(systemPath(temporary), { force: true });
      if (
        !(await this.#letGo(file, temporary, kept)) &&
        !(await copyOut(stored, file.hash, systemPath(temporary), {
          hands: this.#hands,
          digestsEnding,
          isChecked: this.#checked.has(file.hash),
        }))
      ) {
        await rm(systemPath(temporary), { force: true });
        return damaged(file.hash);
      }
      if (modifiedMs !== null) await utimes(systemPath(temporary), fileDate(modifiedMs), fileDate(modifiedMs));
      await chmod(systemPath(temporary), mode);
      await patientRename(systemPath(temporary), systemPath(path));
      await syncFolder(dirname(path));
      return ok(null);
    } catch (error) {
      await rm(systemPath(temporary), { force: true });
      return { ok: false, failure: diskFailure(error, 'placing', path) };
    }
  }

  async placeTogether(hash: ContentHash, files: readonly PlacedPart[]): Promise<Result<null>> {
    const source = (await this.pathOf(hash)) ?? this.#departures.pathOf(hash);
    if (source === null) return absent(hash);
    const placed = files.map((file) => ({ ...file, temporary: this.#temporaryBeside(file.to) }));
    const folder = dirname(files[0]?.to ?? this.#dir);
    const atOnce = files.length >= flushedAtOnceMin && this.#flush.isWorthTrying(folder);
    try {
      const order = { source, hash, files: placed };
      if (!(await this.#hands.do({ type: 'take-out', ...order, flush: !atOnce }))) return damaged(hash);
      if (atOnce) await this.#hands.do({ type: 'name', files: placed, flush: !(await this.#flush.flushed(folder)) });
      return ok(null);
    } catch (error) {
      for (const { temporary } of placed) await rm(systemPath(temporary), { force: true });
      return { ok: false, failure: diskFailure(error, 'placing', pathIn(error) ?? files[0]?.to ?? hash) };
    }
  }

  /** Answers false when the file must be copied. */
  async #letGo({ hash, bytes }: StoredFile, to: string, kept: PlacingOptions['kept']): Promise<boolean> {
    // What was not checked since this machine started is read anyway.
    if (kept === undefined || bytes < leavingBytesMin || !this.#checked.has(hash)) return false;
    return this.#holds.during(async () => {
      const { needed, useful } = await kept();
      if (needed.has(hash) || useful.has(hash)) return false;
      const gone = await this.#departures.begin(hash, to, () => !this.#holds.has(hash));
      if (!gone) return false;
      this.#bytes -= bytes;
      this.#checked.delete(hash);
      return true;
    });
  }

  placed(hashes: Iterable<ContentHash>): void {
    for (const hash of hashes) this.#departures.end(hash);
  }

  async unpack(entries: readonly StagedEntry[], folder: string, isMarked = false): Promise<Result<Marks>> {
    try {
      await this.roomFor(entries.reduce((sum, entry) => sum + (entry.type === 'file' ? entry.bytes : 0), 0));
      const sources = { hands: this.#hands, pathOf: (hash: ContentHash) => this.pathOf(hash) };
      return ok(await unpackEntries(entries, { folder, isMarked }, sources));
    } catch (error) {
      return { ok: false, failure: storingFailure(error, false, pathIn(error) ?? folder) };
    }
  }

  async strip(folder: string, marks: Marks): Promise<Result<Marks>> {
    try {
      return ok(await this.#hands.do({ type: 'strip', folder, marks }));
    } catch (error) {
      return { ok: false, failure: diskFailure(error, 'clearing', pathIn(error) ?? folder) };
    }
  }

  async *contents(): ReturnType<ContentStore['contents']> {
    for await (const { hash, bytes } of entriesOf(this.#dir)) yield { hash, bytes, held: this.#holds.has(hash) };
  }

  isOriginal(path: string, hash: ContentHash): Promise<boolean> {
    return isNamedAfter(path, hash, this.#hands).catch(() => false);
  }

  async age(hashes: Iterable<ContentHash>, byMs: number): Promise<void> {
    const used = new Date(Date.now() - byMs);
    for (const hash of new Set(hashes)) await utimes(this.#placeOf(hash), used, used).catch(() => undefined);
  }

  async prune(bytes: number, kept: () => Promise<KeptContents>, mayGo?: MayGo): Promise<number> {
    return this.#holds.during(async () => this.#sweep(bytes, await expendable(this.#dir, await kept(), mayGo), mayGo));
  }

  async #sweep(bytes: number, entries: readonly Entry[], mayGo: MayGo | undefined): Promise<number> {
    // Those that nobody waits for any longer go when the store is opened.
    let freed = mayGo === undefined ? await this.#arrivals.drop(bytes) : 0;
    for (const entry of entries) {
      if (freed >= bytes) break;
      if (this.#holds.has(entry.hash)) continue;
      // In one turn with the question who holds it: whoever looks for it later finds that it has gone.
      const gone = join(this.#dir, temporaryFolder, randomBytes(12).toString('hex'));
      try {
        renameSync(entry.path, gone);
      } catch {
        // Gone already, or open somewhere, which some systems do not let go of.
        continue;
      }
      this.#bytes -= entry.bytes;
      this.#checked.delete(entry.hash);
      await rm(gone, { force: true });
      await rm(`${entry.path}${digestsEnding}`, { force: true });
      freed += entry.room;
    }
    return freed;
  }

  #placeOf(hash: string): string {
    return placeIn(this.#dir, hash);
  }

  async #store(
    chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
    expected: StoredContent | null,
    what: string,
    size: number,
    hold?: ContentHold,
  ): Promise<Result<StoredContent>> {
    const temporary = this.#temporary();
    try {
      return await this.#expecting(size, async () => {
        const copied = await copyChecked(chunks, temporary, expected?.bytes);
        if (expected !== null && (copied.hash !== expected.hash || copied.bytes !== expected.bytes)) {
          await rm(temporary, { force: true });
          return unexpected(what, copied);
        }
        hold?.keep([copied.hash]);
        await this.#keep(temporary, copied, null);
        return ok(copied);
      });
    } catch (error) {
      await rm(temporary, { force: true });
      return { ok: false, failure: storingFailure(error, expected !== null, what) };
    }
  }

  #temporary(): string {
    return join(this.#dir, temporaryFolder, randomBytes(12).toString('hex'));
  }

  /**
   * In the folder of the file that it will become. The same each time: what a crash leaves there is gone once the file is placed
   * again.
   */
  #temporaryBeside(path: string): string {
    const mark = createHash('sha256').update(`${this.#owner}\0${path}`).digest('hex').slice(0, 12);
    return join(dirname(path), `.${basename(path).slice(0, 40)}.${mark}.tmp`);
  }

  /** Does something that writes so many bytes, once there is room for them and all others that are on their way. */
  async #expecting<Value>(bytes: number, work: () => Promise<Value>): Promise<Value> {
    this.#coming += bytes;
    try {
      await this.#roomFor(this.#coming, this.#coming);
      return await work();
    } finally {
      this.#coming -= bytes;
    }
  }

  /** Makes a whole file, or `bytes`, part of the store. On disk when it resolves. */
  async #keep(
    from: string,
    { hash, bytes }: StoredContent,
    digests: Uint8Array | null,
    content: Uint8Array | null = null,
  ): Promise<void> {
    // A large one takes its time: nobody else should wait for it.
    if (bytes > pieceBytes) {
      // Moved files have the mode that their program gave them.
      await chmod(from, 0o600);
      await flush(from);
    }
    const to = this.#placeOf(hash);
    const order = {
      type: 'keep',
      from,
      content,
      to,
      digests: digests === null ? null : { path: `${to}${digestsEnding}`, bytes: digests },
    } as const;
    const kept = (this.#keeping.get(hash) ?? Promise.resolve()).then(async () => {
      this.#bytes += bytes - (await this.#hands.do(order));
      if (bytes > pieceBytes) this.#checked.add(hash);
    });
    const settled = kept.catch(() => undefined);
    this.#keeping.set(hash, settled);
    await kept.finally(() => {
      if (this.#keeping.get(hash) === settled) this.#keeping.delete(hash);
    });
  }
}

const absent = (hash: ContentHash): Result<never> => fail('not-found', `content ${hash} is not stored here`);

const unexpected = (what: string, { bytes }: StoredContent): Result<never> =>
  fail('corrupt', `${what}: ${String(bytes)} bytes arrived that do not match it`, 'fetch it from another member');

const damaged = (hash: ContentHash): Result<never> =>
  fail('corrupt', `the stored content ${hash} no longer matches its hash`, 'fetch it again from a member that has it');

const pathIn = (error: unknown): string | null =>
  error instanceof Error && 'path' in error && typeof error.path === 'string' && error.path !== '' ? error.path : null;
