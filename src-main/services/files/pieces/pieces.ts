import { mkdir, mkdtemp } from 'node:fs/promises';
import { extname, join } from 'node:path';
import { FailureError, fail, unwrapResult, usageError } from '../../../../shared/domain/failure.ts';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import type { StagedEntry } from '../../../../shared/domain/task.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { BlobPin, ContentStore, StoredFile } from '../../../ports/content-store.ts';
import type { RunTool } from '../../../ports/local-tool.ts';
import { readFailure } from '../../common/file-failure.ts';
import { removeTree } from '../../common/remove-folder.ts';
import { succeeds } from '../../common/succeeds.ts';
import { toSelectedFile, type SelectedFile } from '../inputs/folder-walk.ts';
import { filesOf, totalFileBytes } from '../manifests/staged-entries.ts';
import type { CutRequest, FileFormat, FormatContext, SplitFile } from './file-format.ts';
import { isAudio, isVideo, mediaFormat } from './media-format.ts';
import { pdfFormat } from './pdf-format.ts';
import { textFormat } from './text-format.ts';

export interface PiecesOptions {
  /** A folder for temporary files, on the same disk as the store. */
  readonly home: string;
  readonly store: ContentStore;
  readonly runTool: RunTool;
}

interface Operation extends Pick<FormatContext, 'remark' | 'signal'> {
  readonly hold: BlobPin;
}

const formatOf = (path: string): FileFormat =>
  isVideo(path) || isAudio(path) ? mediaFormat : /\.pdf$/i.test(path) ? pdfFormat : textFormat;

/** Cuts files into stored pieces, and joins the results of the pieces. Both throw a FailureError. */
export class Pieces {
  readonly #options: PiecesOptions;
  /** Resolves once what a crash left behind is gone. */
  readonly #cleaned: Promise<unknown>;

  constructor(options: PiecesOptions) {
    this.#options = options;
    this.#cleaned = succeeds(removeTree(options.home));
  }

  /** Returns no pieces if the file is to be used whole. */
  cut(
    file: SelectedFile,
    request: CutRequest,
    operation: Operation,
  ): Promise<Pick<SplitFile, 'header' | 'starts'> & { readonly pieces: readonly StoredFile[] }> {
    const format = formatOf(file.path);
    if (!format.units.includes(request.size.unit))
      throw usageError(msg('split.wrongUnit', { name: readableName(file.path) }), msg('split.sizeExamples'));
    return this.#inFolder(file.bytes, operation, async (context) => {
      const { pieces, ...details } = await format.cut(file.absolute, request, context);
      return { ...details, pieces: pieces.length < 2 ? [] : await this.#moveToStore(pieces, operation) };
    });
  }

  /** Joins the results that have the same path, in the order given. Any other entry is passed on as it is. */
  async join(results: readonly StagedEntry[], split: SplitFile, operation: Operation): Promise<readonly StagedEntry[]> {
    const joined: StagedEntry[] = [];
    for (const [path, entries] of Map.groupBy(results, (entry) => entry.path)) {
      const files = filesOf(entries);
      const [first, second] = files;
      if (first === undefined || second === undefined) joined.push(...entries.slice(0, 1));
      else
        await this.#inFolder(2 * totalFileBytes(files), operation, async (context) => {
          // A worker chose the path, so nothing but a plain extension reaches the tools.
          const extension = /^\.\w+$/.exec(extname(path))?.[0] ?? '';
          const parts = files.map((file, at) => ({ ...file, path: `part${at}${extension}`, mode: 0o600 }));
          unwrapResult(await this.#options.store.unpack(parts, context.folder));
          await formatOf(path).join(
            parts.map((part) => part.path),
            `whole${extension}`,
            split,
            context,
          );
          const [stored] = await this.#moveToStore([join(context.folder, `whole${extension}`)], operation);
          joined.push({ ...first, ...stored, modifiedMs: Date.now() });
        });
    }
    return joined;
  }

  async #moveToStore(paths: readonly string[], { hold, signal }: Operation): Promise<readonly StoredFile[]> {
    const { store } = this.#options;
    const stats = await store.statReader.stat(paths);
    const files = paths.map((path, at) => {
      if (stats[at]?.type === 'file') return toSelectedFile('', path, stats[at]);
      throw new FailureError(fail('not-found', msg('disk.pathMissing', { path })).failure);
    });
    return unwrapResult(await store.stage(files, { hold, signal, mayMove: true }));
  }

  async #inFolder<Value>(
    bytes: number,
    { remark, signal }: Operation,
    work: (context: FormatContext) => Promise<Value>,
  ): Promise<Value> {
    const { home, store, runTool } = this.#options;
    await this.#cleaned;
    await store.ensureSpaceFor(bytes);
    await mkdir(home, { recursive: true, mode: 0o700 });
    const folder = await mkdtemp(join(home, 'split-'));
    const run: FormatContext['run'] = async (argv) => {
      const result = await runTool(argv, { cwd: folder, signal });
      if (result.ok || result.failure.code !== 'not-found') return unwrapResult(result);
      throw new FailureError({ ...result.failure, hint: msg('split.installTools') });
    };
    try {
      return await work({ folder, run, remark, signal });
    } catch (error) {
      throw error instanceof FailureError ? error : new FailureError(readFailure(folder, error), { cause: error });
    } finally {
      await removeTree(folder);
    }
  }
}
