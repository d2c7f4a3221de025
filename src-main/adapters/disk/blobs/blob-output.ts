/** Makes files outside the store from its blobs. See `place`, `placeTogether` and `extract` of `ContentStore`. */
import { createHash } from 'node:crypto';
import { chmod, mkdir, utimes } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { ok, type Result } from '../../../../shared/domain/failure.ts';
import type { ContentHash } from '../../../../shared/domain/ids.ts';
import { pieceBytes } from '../../../core/machine/limits.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import { removeFile, renameFile, syncFolder } from '../../../os/single-files.ts';
import type {
  ExtractedFile,
  PlacedPart,
  PlacingOptions,
  StoredBlob,
  StoredFile,
} from '../../../ports/content-store.ts';
import type { CloneFile } from '../../../ports/file-clone.ts';
import { errorPath, placingFailure } from '../disk-failure.ts';
import { absentBlob, damagedBlob } from './blob-failures.ts';
import type { BulkFlush } from './bulk-flush.ts';
import type { FileReferences } from './file-references.ts';
import { toFileTime } from './file-time.ts';
import type { FileWorkerPool } from './file-worker-pool.ts';
import { copyBlobOut } from './verified-copy.ts';

type Kept = PlacingOptions['retainedBlobs'];

interface BlobOutputOptions {
  /** Keeps this store's temporary files apart from those of other machines in a shared folder. */
  readonly owner: string;
  readonly clone: CloneFile;
  readonly digestsEnding: string;
  readonly workers: FileWorkerPool;
  readonly flush: BulkFlush;
  readonly references: FileReferences;
  pathOf(hash: ContentHash): Promise<string | null>;
  isVerified(hash: ContentHash): boolean;
  /** Moves a blob that is no longer needed. Returns false if it must be copied instead. */
  exportByLink(blob: StoredBlob, to: string, retainedBlobs: Kept): Promise<boolean>;
}

export class BlobOutput {
  readonly #options: BlobOutputOptions;

  constructor(options: BlobOutputOptions) {
    this.#options = options;
  }

  async place(file: StoredFile, path: string, options: PlacingOptions): Promise<Result<null>> {
    const { mode, modifiedMs, retainedBlobs, needsFolder } = options;
    const { hash, at, bytes } = file;
    if (bytes <= pieceBytes) return this.placeTogether(hash, [{ at, bytes, to: path, mode, modifiedMs, needsFolder }]);
    const temporary = this.#temporaryBeside(path);
    try {
      if (needsFolder !== true) await mkdir(toFsPath(dirname(path)), { recursive: true });
      const extracted = await this.#extractLarge(file, temporary, retainedBlobs);
      if (!extracted.ok) return extracted;
      if (modifiedMs !== null) await utimes(toFsPath(temporary), toFileTime(modifiedMs), toFileTime(modifiedMs));
      await chmod(toFsPath(temporary), mode);
      await renameFile(toFsPath(temporary), toFsPath(path));
      await syncFolder(dirname(path));
      return ok(null);
    } catch (error) {
      await removeFile(toFsPath(temporary));
      return { ok: false, failure: placingFailure(error, path) };
    }
  }

  async placeTogether(hash: ContentHash, parts: readonly PlacedPart[]): Promise<Result<null>> {
    const { workers, flush } = this.#options;
    const source = await this.#options.pathOf(hash);
    if (source === null) return absentBlob(hash);
    const files = parts.map((part) => ({ ...part, temporary: this.#temporaryBeside(part.to) }));
    const firstPath = files[0]?.to ?? source;
    const isBulkFlush = flush.isWorthTrying(dirname(firstPath), files.length);
    try {
      if (!(await workers.run({ type: 'take-out', source, hash, files, flush: !isBulkFlush })))
        return damagedBlob(hash);
      const isFlushed = !isBulkFlush || (await flush.tryFlush(dirname(firstPath)));
      await workers.run({ type: 'name', files, flush: !isFlushed });
      return ok(null);
    } catch (error) {
      for (const { temporary } of files) await removeFile(toFsPath(temporary));
      return { ok: false, failure: placingFailure(error, errorPath(error) ?? firstPath) };
    }
  }

  async extract(hash: ContentHash, files: readonly ExtractedFile[], retainedBlobs: Kept): Promise<Result<null>> {
    try {
      for (const { bytes, temporary } of files.filter((file) => file.bytes > pieceBytes)) {
        const extracted = await this.#extractLarge({ hash, bytes }, temporary, retainedBlobs);
        if (!extracted.ok) return extracted;
      }
      const small = files.filter((file) => file.bytes <= pieceBytes);
      return small.length === 0 ? ok(null) : await this.#extractSmall(hash, small);
    } catch (error) {
      const failed = files.find(({ temporary }) => temporary === errorPath(error)) ?? files[0];
      return { ok: false, failure: placingFailure(error, failed?.to ?? hash) };
    }
  }

  async #extractSmall(hash: ContentHash, parts: readonly ExtractedFile[]): Promise<Result<null>> {
    const source = await this.#options.pathOf(hash);
    if (source === null) return absentBlob(hash);
    const files = parts.map((part) => ({ ...part, mode: 0o600, modifiedMs: null, needsFolder: true }));
    const isIntact = await this.#options.workers.run({ type: 'take-out', source, hash, files, flush: false });
    return isIntact ? ok(null) : damagedBlob(hash);
  }

  /** The file is synced. Throws on disk errors. */
  async #extractLarge(blob: StoredBlob, temporary: string, retainedBlobs: Kept): Promise<Result<null>> {
    const { clone, workers, digestsEnding, references } = this.#options;
    const stored = (await this.#options.pathOf(blob.hash)) ?? references.get(blob.hash);
    if (stored === null) return absentBlob(blob.hash);
    // A crash may have left a temporary file that is hard-linked to the store.
    await removeFile(toFsPath(temporary));
    if (typeof stored !== 'string') {
      await references.takeOut(stored, temporary);
      return ok(null);
    }
    if (await this.#options.exportByLink(blob, temporary, retainedBlobs)) return ok(null);
    const isChecked = this.#options.isVerified(blob.hash);
    if (await copyBlobOut(stored, blob.hash, temporary, { clone, workers, digestsEnding, isChecked })) return ok(null);
    await removeFile(toFsPath(temporary));
    return damagedBlob(blob.hash);
  }

  /** It is deterministic, so placing the file again removes what a crash left behind. */
  #temporaryBeside(path: string): string {
    const mark = createHash('sha256').update(`${this.#options.owner}\0${path}`).digest('hex').slice(0, 12);
    return join(dirname(path), `.${basename(path).slice(0, 40)}.${mark}.tmp`);
  }
}
