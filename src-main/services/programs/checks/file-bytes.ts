import { open } from 'node:fs/promises';
import { toFsPath } from '../../../os/fs-path.ts';

export interface FileBytes extends AsyncDisposable {
  readonly size: number;
  /** Bytes beyond the end of the file read as zero. */
  read(offset: number, length: number): Promise<Buffer>;
  /** The last bytes, or all of a shorter file. */
  tail(length: number): Promise<Buffer>;
}

export async function openBytes(path: string): Promise<FileBytes> {
  const handle = await open(toFsPath(path));
  const { size } = await handle.stat();
  const read = async (offset: number, length: number): Promise<Buffer> => {
    const bytes = Buffer.alloc(length);
    if (offset < size) await handle.read(bytes, 0, length, offset);
    return bytes;
  };
  const tail = (length: number) => read(Math.max(0, size - length), Math.min(size, length));
  return { size, read, tail, [Symbol.asyncDispose]: () => handle.close() };
}
