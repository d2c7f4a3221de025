import { constants } from 'node:fs';
import { copyFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { inBatches } from '../../../../shared/domain/collections.ts';
import { FailureError } from '../../../../shared/domain/failure.ts';
import type { ContentHash } from '../../../../shared/domain/ids.ts';
import { pieceBytes } from '../../../core/machine/limits.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import { removeFile } from '../../../os/single-files.ts';
import type { CopyFile, FileOperation, OperationResult, UserFiles } from '../../../ports/user-files.ts';
import type { BulkFlush } from '../blobs/bulk-flush.ts';
import type { FileWorkerPool } from '../blobs/file-worker-pool.ts';
import { hashOfFile } from '../blobs/verified-copy.ts';
import { placingFailure } from '../disk-failure.ts';

/** Short requests leave the worker threads free for transfers in between. */
const pathsPerRequest = 256;

export const copyWithNode: CopyFile = (from, to) =>
  copyFile(toFsPath(from), toFsPath(to), constants.COPYFILE_FICLONE | constants.COPYFILE_EXCL);

/** Runs the operations on users' files in the file worker. */
export class ThreadedUserFiles implements UserFiles {
  readonly #pool: FileWorkerPool;
  readonly #flush: BulkFlush;
  readonly #copy: CopyFile;

  constructor(pool: FileWorkerPool, flush: BulkFlush, copy: CopyFile) {
    this.#pool = pool;
    this.#flush = flush;
    this.#copy = copy;
  }

  inspect(paths: readonly string[]): ReturnType<UserFiles['inspect']> {
    return inRequests(paths, (some) => this.#pool.run({ type: 'inspect', paths: some }));
  }

  areOpenDatabases(paths: readonly string[]): Promise<readonly boolean[]> {
    return inRequests(paths, (some) => this.#pool.run({ type: 'find-databases', paths: some }));
  }

  async hash(files: Parameters<UserFiles['hash']>[0]): Promise<readonly (ContentHash | null)[]> {
    const small = files.filter(({ bytes }) => bytes <= pieceBytes);
    const ofSmall = (await inRequests(small, (some) => this.#pool.run({ type: 'hash-files', files: some }))).values();
    const hashes: (ContentHash | null)[] = [];
    for (const { path, bytes } of files) {
      if (bytes <= pieceBytes) hashes.push(ofSmall.next().value ?? null);
      else hashes.push(await hashOfFile(path, bytes, this.#pool).catch(() => null));
    }
    return hashes;
  }

  perform(operations: readonly FileOperation[]): Promise<readonly OperationResult[]> {
    return inRequests(operations, (some) => this.#pool.run({ type: 'perform', operations: some }));
  }

  async copy(from: string, to: string): Promise<OperationResult> {
    try {
      await removeFile(toFsPath(to));
      await this.#copy(from, to);
      return { type: 'done' };
    } catch (error) {
      return { type: 'failed', failure: placingFailure(error, to) };
    }
  }

  async sync({ files = [], folders = [] }: Parameters<UserFiles['sync']>[0]): Promise<void> {
    const [onDisk] = [...folders, ...files.slice(0, 1).map(dirname)];
    if (onDisk === undefined) return;
    try {
      const isBulk = this.#flush.isWorthTrying(onDisk, files.length + folders.length);
      if (isBulk && (await this.#flush.tryFlush(onDisk).catch(() => false))) return;
      await Promise.all([
        ...[...inBatches(files, pathsPerRequest)].map((some) =>
          this.#pool.run({ type: 'sync', files: some, folders: [] }),
        ),
        folders.length === 0 ? null : this.#pool.run({ type: 'sync', files: [], folders }),
      ]);
    } catch (error) {
      throw new FailureError(placingFailure(error, files[0] ?? onDisk), { cause: error });
    }
  }
}

/** One request at a time, which keeps the order. */
async function inRequests<Item, Value>(
  items: readonly Item[],
  request: (some: readonly Item[]) => Promise<readonly Value[]>,
): Promise<Value[]> {
  const values: Value[] = [];
  for (const some of inBatches(items, pathsPerRequest)) values.push(...(await request(some)));
  return values;
}
