/** The `append` operation of `ports/user-files.ts`. It blocks, and so runs in the file worker. */
import { closeSync, constants, fdatasyncSync, fstatSync, openSync, truncateSync } from 'node:fs';
import { toFsPath } from '../../../os/fs-path.ts';
import type { FileOperation } from '../../../ports/user-files.ts';
import { copyRange } from '../blobs/copy-range.ts';
import { type OperationReply, serializeError } from '../blobs/file-worker-messages.ts';
import { inspectPath } from './inspect-paths.ts';
import { setMetadata } from './metadata.ts';

type Append = Extract<FileOperation, { type: 'append' }>;

/** Appends in place, so that other writers and `tail -f` keep working with the same file. Throws if the file cannot be opened. */
export function appendFile(operation: Append): OperationReply {
  const { path, createMode, metadata } = operation;
  const { O_WRONLY, O_APPEND, O_CREAT, O_EXCL, O_NOFOLLOW = 0 } = constants;
  const createFlags = createMode === undefined ? 0 : O_CREAT | O_EXCL;
  const file = openSync(toFsPath(path), O_WRONLY | O_APPEND | O_NOFOLLOW | createFlags, createMode);
  using _ = { [Symbol.dispose]: () => closeSync(file) };
  const { ino: inode, size: offset } = fstatSync(file);
  let written = 0;
  try {
    if (operation.bytes > 0) copySource(operation, file, (bytes) => (written += bytes));
    fdatasyncSync(file);
    const current = inspectPath(path);
    if (current !== null) setMetadata(path, current, metadata);
    return { type: 'done' };
  } catch (error) {
    const isPartial = written > 0 && !rollBack(path, { inode, offset, written });
    return { type: 'failed', error: serializeError(error), isPartial };
  }
}

function copySource(operation: Append, file: number, onWritten: (bytes: number) => void): void {
  const source = openSync(operation.source, 'r');
  try {
    copyRange(source, file, operation, onWritten);
  } finally {
    closeSync(source);
  }
}

/** Cuts off the `written` bytes, unless another program has changed the file too. Returns whether they are gone. */
function rollBack(path: string, { inode, offset, written }: Record<'inode' | 'offset' | 'written', number>): boolean {
  try {
    const current = inspectPath(path);
    if (current?.inode !== inode || current.bytes !== offset + written) return false;
    // Windows cannot truncate a file through a handle that appends.
    truncateSync(toFsPath(path), offset);
    return true;
  } catch {
    return false;
  }
}
