import { createReadStream } from 'node:fs';
import { access, copyFile, mkdir } from 'node:fs/promises';
import { extname, join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { assert } from '../../../../shared/assert.ts';
import { FailureError, unwrapResult, usageError, failureError } from '../../../../shared/domain/failure.ts';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import type { StagedEntry, StagedFile } from '../../../../shared/domain/task.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { pieceBytes } from '../../../core/machine/limits.ts';
import type { PlannedPiece, SplitFile } from '../../../formats/job-inputs.ts';
import { filesOf, totalFileBytes } from '../../../formats/staged-entries.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import { listOwn, makeTemporaryFolder, removeTree } from '../../../os/own-folders.ts';
import { removeFile } from '../../../os/single-files.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { BlobPin, ContentStore, StoredFile } from '../../../ports/content-store.ts';
import type { RunTool } from '../../../ports/local-tool.ts';
import { withReadFailure } from '../../common/file-failure.ts';
import { succeeds } from '../../common/succeeds.ts';
import { toSelectedFile, type SelectedFile } from '../inputs/folder-walk.ts';
import {
  pieceOfTask,
  uncut,
  type Cut,
  type CutRequest,
  type EarlyRelease,
  type FileFormat,
  type FormatContext,
} from './file-format.ts';
import { canConcatenate, textFormat } from './text-format.ts';

export interface PiecesOptions {
  readonly clock: Clock;
  /** A folder for temporary files, on the same disk as the store. */
  readonly home: string;
  readonly store: ContentStore;
  readonly runTool: RunTool;
  /** A file that matches none of these formats is treated as text. */
  readonly formats: readonly FileFormat[];
}

interface Operation extends Pick<FormatContext, 'remark' | 'signal'> {
  readonly hold: BlobPin;
}

export interface StoredRelease extends EarlyRelease<StoredFile> {
  /** Resolves when it is this piece's turn to be hashed and stored. */
  mayStore?(pieceIndex: number): Promise<unknown> | undefined;
}

/** How much of a result is read to tell text from binary data. */
const sniffedBytes = 4_096;

/** Results in formats that cannot be joined. */
const unjoinable =
  /\.(gif|a?png|jpe?g|jxl|webp|avif|hei[cf]|tiff?|bmp|ico|psd|exr|svg|e?ps|djvu|zip|tar(\.\w+)?|t[gx]z|7z|rar|br|gpg|age|(doc|xls|ppt)[xm]?|od[tsp]|rtf|epub|parquet|arrow|feather|avro|orc|sqlite3?|(duck)?db|np[yz]|pkl|pickle|pt|h(df)?5|mat|rds|bam|m3u8|mpd|ogv|mxf|wma|caf)$/i;
/** Text formats that cannot be concatenated: they have one root element, or times and page numbers that start again in every piece. */
const structuredText = /\.(srt|vtt|ass|lrc|json|xml|x?html?|hocr)$/i;

const unjoinableResult = (format: FileFormat, { results }: CutRequest): string | undefined =>
  results.find((path) => unjoinable.test(path) || (format !== textFormat && structuredText.test(path)));

/** A worker chose the path, so only a plain extension of it is passed to the tools. */
const plainExtension = (path: string): string => /^\.\w+$/.exec(extname(path))?.[0] ?? '';

const partName = ({ hash, at, bytes, path }: StagedFile): string => `${hash}-${at}-${bytes}${plainExtension(path)}`;

/**
 * Cuts files into pieces for `--split`, and joins the pieces' results, using the `FileFormat` of each file. Methods
 * throw a FailureError.
 */
export class Pieces {
  readonly #options: PiecesOptions;
  /** Resolves once the temporary folders that a crash left behind are deleted. */
  readonly #cleaned: Promise<unknown>;

  constructor(options: PiecesOptions) {
    this.#options = options;
    this.#cleaned = succeeds(
      listOwn(options.home).then((names) => Promise.all(names.map((name) => removeTree(join(options.home, name))))),
    );
  }

  isWorthSplitting(path: string): boolean {
    return this.#formatOf(path).isWorthSplitting?.(path) === true;
  }

  /** Returns no pieces if the file is to be used whole. */
  async cut(
    file: SelectedFile,
    request: CutRequest,
    operation: Operation,
    early?: StoredRelease,
  ): Promise<Cut<StoredFile | PlannedPiece>> {
    const format = this.#formatOf(file.path);
    if (!format.units.includes(request.size.unit))
      throw usageError(
        msg(format === textFormat ? 'split.readAsText' : 'split.wrongUnit', { name: readableName(file.path) }),
        msg(/\.ts$/i.test(file.path) ? 'split.renameStream' : 'split.sizeExamples'),
      );
    const unjoinablePath = unjoinableResult(format, request);
    if (unjoinablePath !== undefined) return uncut(msg('split.notJoinable', { name: unjoinablePath }));

    return this.#inTemporaryFolder(request.isInPlace ? 0 : file.bytes, operation, async (context) => {
      const stored = new Map<string, StoredFile | undefined>();
      const release: EarlyRelease<string> | undefined = early && {
        outlined: (outline) => early.outlined(outline),
        closed: async (pieceIndex, path) => {
          await early.mayStore?.(pieceIndex);
          const piece = await this.#storeFile(path, operation);
          stored.set(path, piece);
          await early.closed(pieceIndex, piece);
        },
      };
      const { pieces, ...details } = await format.cut(file.absolute, request, context, release);
      if (pieces.length < 2) return { ...details, pieces: [] };
      const damage = await format.findDamage?.(file.absolute);
      if (damage) return uncut(damage);

      const unstored = pieces.filter((piece): piece is string => typeof piece === 'string' && !stored.has(piece));
      const moved = await this.#moveToStore(unstored, operation);
      for (const [index, path] of unstored.entries()) stored.set(path, moved[index]);
      return {
        ...details,
        pieces: pieces.flatMap<StoredFile | PlannedPiece>((piece) =>
          typeof piece === 'string' ? (stored.get(piece) ?? []) : piece,
        ),
      };
    });
  }

  /** Cuts a planned piece into the store. */
  extract({ absolute }: SelectedFile, piece: PlannedPiece, options: Omit<Operation, 'remark'>): Promise<StoredFile> {
    const operation = { ...options, remark: () => undefined };
    const format = this.#options.formats.find(({ pieceTypes }) => pieceTypes.includes(piece.type));
    return this.#inTemporaryFolder(piece.bytes, operation, async (context) => {
      assert(format?.extract !== undefined, 'a format cuts the pieces that it plans');
      return this.#storeFile(await format.extract(absolute, piece, context), operation);
    });
  }

  /** Whether results like those of this piece can be joined, as far as their first bytes show. */
  async canJoin(results: readonly StagedEntry[]): Promise<boolean> {
    for (const { path, hash, at, bytes } of filesOf(results)) {
      const blob = bytes > 0 && this.#formatOf(path) === textFormat ? await this.#options.store.pathOf(hash) : null;
      if (blob === null) continue;
      const start = await buffer(createReadStream(blob, { start: at, end: at + Math.min(bytes, sniffedBytes) - 1 }));
      if (!canConcatenate(path, start)) return false;
    }
    return true;
  }

  /** Verifies the results of some tasks, given by task index, so that the join does not have to. */
  async check(
    results: ReadonlyMap<number, readonly StagedEntry[]>,
    split: SplitFile,
    signal: AbortSignal,
  ): Promise<void> {
    const allParts = [...results].flatMap(([task, entries]) =>
      filesOf(entries).map((file) => ({
        file,
        name: partName(file),
        at: pieceOfTask(task - split.first, split.firstPieceAt),
      })),
    );
    for (const [path, parts] of Map.groupBy(allParts, ({ file }) => file.path)) {
      const format = this.#formatOf(path);
      if (format.check === undefined) continue;
      const files = parts.map(({ file }) => file);
      await this.#inTemporaryFolder(totalFileBytes(files), { signal, remark: () => undefined }, async (context) => {
        await this.#unpack(files, context.folder);
        await format.check?.(parts, split, context);
      });
    }
  }

  /** Writes results to `outside`, the folder outside Skein's home in which they will be joined. Skips those that are there already. */
  async spill(results: readonly StagedEntry[], outside: string): Promise<void> {
    // Not recursive: the results folder above it may just have been renamed.
    await mkdir(toFsPath(outside)).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'EEXIST') throw error;
    });
    for (const file of filesOf(results)) {
      const path = join(outside, partName(file));
      if (!(await succeeds(access(toFsPath(path)))))
        unwrapResult(await this.#options.store.place(file, path, { mode: 0o600, modifiedMs: null, needsFolder: true }));
    }
  }

  /**
   * Joins the results that have the same path, in the order given. Any other entry is returned unchanged. If `outside` names a folder
   * outside Skein's home, the join happens there, and large joined files stay there and are only referenced by the store.
   */
  async join(
    results: readonly StagedEntry[],
    split: SplitFile,
    operation: Operation,
    outside?: string,
  ): Promise<readonly StagedEntry[]> {
    const joined: StagedEntry[] = [];
    for (const [path, entries] of Map.groupBy(results, (entry) => entry.path)) {
      const files = filesOf(entries);
      const [first, second] = files;
      if (first === undefined || (second === undefined && outside === undefined)) {
        joined.push(...entries.slice(0, 1));
        continue;
      }
      const joinedName = `whole${joined.length}${plainExtension(path)}`;
      const joinIn = async (context: FormatContext): Promise<void> => {
        const target = join(context.folder, joinedName);
        await removeFile(target);
        if (second === undefined) await copyFile(join(context.folder, partName(first)), target);
        else await this.#formatOf(path).join(files.map(partName), joinedName, split, context);
        joined.push({
          ...first,
          ...(await this.#storeFile(target, operation, outside !== undefined)),
          modifiedMs: this.#options.clock.wall(),
        });
      };
      if (outside === undefined) {
        await this.#inTemporaryFolder(2 * totalFileBytes(files), operation, async (context) => {
          await this.#unpack(files, context.folder);
          await joinIn(context);
        });
      } else {
        await this.spill(files, outside);
        await this.#runIn(outside, operation, joinIn);
      }
    }
    return joined;
  }

  async #unpack(files: readonly StagedFile[], folder: string): Promise<void> {
    const parts = new Map(files.map((file) => [partName(file), { ...file, path: partName(file), mode: 0o600 }]));
    unwrapResult(await this.#options.store.unpack([...parts.values()], folder));
  }

  #formatOf(path: string): FileFormat {
    return this.#options.formats.find((format) => format.matches(path)) ?? textFormat;
  }

  async #storeFile(path: string, { hold, signal }: Operation, isOutside = false): Promise<StoredFile> {
    const { store } = this.#options;
    const files = await this.#statFiles([path]);
    const options = { hold, signal, mayMove: true };
    if (isOutside && files[0] !== undefined && files[0].bytes > pieceBytes)
      return unwrapResult(await store.reference(files[0], options));
    const [stored] = unwrapResult(await store.stage(files, options));
    assert(stored !== undefined, 'a staged file has a blob');
    return stored;
  }

  async #moveToStore(paths: readonly string[], { hold, signal }: Operation): Promise<readonly StoredFile[]> {
    return unwrapResult(await this.#options.store.stage(await this.#statFiles(paths), { hold, signal, mayMove: true }));
  }

  async #statFiles(paths: readonly string[]): Promise<readonly SelectedFile[]> {
    const stats = await this.#options.store.statReader.stat(paths);
    return paths.map((path, index) => {
      if (stats[index]?.type === 'file') return toSelectedFile('', path, stats[index]);
      throw failureError('not-found', msg('disk.pathMissing', { path }));
    });
  }

  async #inTemporaryFolder<Value>(
    bytes: number,
    operation: Omit<Operation, 'hold'>,
    work: (context: FormatContext) => Promise<Value>,
  ): Promise<Value> {
    const { home, store } = this.#options;
    await this.#cleaned;
    await store.ensureSpaceFor(bytes);
    await mkdir(home, { recursive: true, mode: 0o700 });
    const folder = await makeTemporaryFolder('split', home);
    return this.#runIn(folder, operation, work).finally(() => removeTree(folder));
  }

  async #runIn<Value>(
    folder: string,
    { remark, signal }: Omit<Operation, 'hold'>,
    work: (context: FormatContext) => Promise<Value>,
  ): Promise<Value> {
    const run: FormatContext['run'] = async (argv, listeners) => {
      const result = await this.#options.runTool(argv, { cwd: folder, signal, ...listeners });
      if (result.ok || result.failure.code !== 'not-found') return unwrapResult(result);
      throw new FailureError({ ...result.failure, hint: msg('split.installTools') });
    };
    return withReadFailure(folder, () => work({ folder, run, remark, signal }));
  }
}
