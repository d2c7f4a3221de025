import { writeSync } from 'node:fs';
import { open, mkdir, readdir, readFile, unlink } from 'node:fs/promises';
import { join } from 'node:path';
import { renameFile, syncFolder } from '../../os/single-files.ts';

/** An open journal file. Offsets and lengths are in bytes; a write either completes or rejects. */
export interface JournalFile {
  write(bytes: Uint8Array, offset: number): Promise<void>;
  /** Resolves when all written bytes, and the file's length, are on disk. */
  sync(): Promise<void>;
  truncate(length: number): Promise<void>;
  close(): Promise<void>;
}

/**
 * The file operations that the journal uses, few enough for a test to record or fail each call. They reject with system
 * errors.
 */
export interface JournalFileSystem {
  makeFolder(path: string): Promise<void>;
  list(folder: string): Promise<readonly string[]>;
  read(path: string): Promise<Uint8Array>;
  /** Opens a file for writing. With `create` the file starts empty; otherwise it must exist. */
  open(path: string, create: boolean): Promise<JournalFile>;
  rename(from: string, to: string): Promise<void>;
  remove(path: string): Promise<void>;
  /** Makes names created, renamed or removed in this folder durable. */
  syncFolder(path: string): Promise<void>;
}

/**
 * Writes up to this size are synchronous. They only copy into the page cache, in microseconds, and a round trip to the
 * thread pool would cost several times that on every commit. The slow part, the sync, stays asynchronous.
 */
const blockingWriteBytesMax = 64 * 1_024;

async function openFile(path: string, create: boolean): Promise<JournalFile> {
  const handle = await open(path, create ? 'w' : 'r+', 0o600);
  return {
    async write(bytes, offset) {
      let done = 0;
      while (done < bytes.byteLength) {
        const left = bytes.byteLength - done;
        const bytesWritten =
          left <= blockingWriteBytesMax
            ? writeSync(handle.fd, bytes, done, left, offset + done)
            : (await handle.write(bytes, done, left, offset + done)).bytesWritten;
        if (bytesWritten === 0) throw new Error(`the system wrote nothing to ${path}`);
        done += bytesWritten;
      }
    },
    sync: () => handle.datasync(),
    truncate: (length) => handle.truncate(length),
    close: () => handle.close(),
  };
}

export const realFileSystem: JournalFileSystem = {
  makeFolder: async (path) => {
    await mkdir(path, { recursive: true, mode: 0o700 });
    await syncFolder(join(path, '..'));
  },
  list: (folder) => readdir(folder),
  read: (path) => readFile(path),
  open: openFile,
  rename: renameFile,
  remove: unlink,
  syncFolder,
};
