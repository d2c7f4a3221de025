/** Operations of the file worker that must reach the disk before they are acknowledged. */
import { createHash } from 'node:crypto';
import {
  chmodSync,
  closeSync,
  existsSync,
  fchmodSync,
  fdatasyncSync,
  fsyncSync,
  futimesSync,
  mkdirSync,
  openSync,
  readFileSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname } from 'node:path';
import { toFsPath } from '../../../os/fs-path.ts';
import { toFileTime } from './file-time.ts';
import type {
  CommitBlobRequest,
  RenameFilesRequest,
  ExtractFilesRequest,
  SyncRequest,
} from './file-worker-messages.ts';
import { removeFileSync, renameFileSync } from '../../../os/single-files.ts';

/** Moves a complete file to its path in the store. Returns the size of the file it replaced, or 0. */
export function commitBlob({ from, content, to, digests }: CommitBlobRequest): number {
  if (content === null) {
    // A moved file still has the mode that the task gave it.
    chmodSync(from, 0o600);
    syncPath(from, 'r+', fdatasyncSync);
  } else writeFileSync(from, content, { mode: 0o600, flag: 'wx', flush: true });
  const before = statSync(to, { throwIfNoEntry: false })?.size ?? 0;
  if (mkdirSync(dirname(to), { recursive: true, mode: 0o700 }) !== undefined) flushFolder(dirname(dirname(to)));
  if (digests !== null) writeFileSync(digests.path, digests.bytes, { mode: 0o600, flush: true });
  renameFileSync(from, to, { retry: true });
  flushFolder(dirname(to));
  return before;
}

/** Copies small files out of a blob. Returns false, with nothing written, if the blob does not match its hash. */
export function extractFiles({ source, hash, files, flush }: ExtractFilesRequest): boolean {
  const content = readFileSync(source);
  if (createHash('sha256').update(content).digest('hex') !== hash) return false;
  for (const { at, bytes, temporary, mode, modifiedMs, needsFolder } of files) {
    if (needsFolder !== true) mkdirSync(toFsPath(dirname(temporary)), { recursive: true });
    const file = createFresh(toFsPath(temporary));
    try {
      writeFileSync(file, content.subarray(at, at + bytes));
      if (modifiedMs !== null) futimesSync(file, toFileTime(modifiedMs), toFileTime(modifiedMs));
      fchmodSync(file, mode);
      if (flush) fsyncSync(file);
    } finally {
      closeSync(file);
    }
  }
  return true;
}

/** Creates a temporary file, replacing one that a crash left behind. */
function createFresh(path: string | Buffer): number {
  try {
    return openSync(path, 'wx', 0o600);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    removeFileSync(path);
    return openSync(path, 'wx', 0o600);
  }
}

export function renameDurably({ files, flush }: Omit<RenameFilesRequest, 'type'>): null {
  if (flush) for (const { temporary } of files) syncPath(temporary, 'r', fsyncSync);
  for (const { temporary, to } of files) renameFileSync(toFsPath(temporary), toFsPath(to), { retry: true });
  for (const folder of new Set(files.map(({ to }) => dirname(to)))) flushFolder(folder);
  return null;
}

export function syncAll({ files, folders }: SyncRequest): null {
  // Windows syncs only a file that is open for writing.
  for (const file of files) syncPath(file, 'r+', fsyncSync);
  // The user may have removed or renamed a folder meanwhile.
  for (const folder of folders) if (existsSync(toFsPath(folder))) flushFolder(folder);
  return null;
}

/** Windows cannot sync a folder; its file systems journal names themselves. */
function flushFolder(path: string): void {
  if (process.platform !== 'win32') syncPath(path, 'r', fsyncSync);
}

function syncPath(path: string, flags: string, flush: (file: number) => void): void {
  const file = openSync(toFsPath(path), flags);
  try {
    flush(file);
  } finally {
    closeSync(file);
  }
}
