import { randomFill } from 'node:crypto';
import { mkdir, open, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';

const blockBytes = 16 * 1_024 * 1_024;
export const smallFileBytes = 4_096;
const filesPerFolder = 500;
const fill = promisify<Buffer, Buffer>(randomFill);

/** Writes a file of fresh, incompressible random bytes and syncs it to disk. */
export async function writeRandomFile(path: string, bytes: number): Promise<void> {
  const file = await open(path, 'wx');
  try {
    let next = fill(Buffer.allocUnsafe(Math.min(blockBytes, bytes)));
    for (let at = 0; at < bytes; at += blockBytes) {
      const block = await next;
      // Generate the next block on another core while this one is written.
      next = fill(Buffer.allocUnsafe(Math.min(blockBytes, Math.max(0, bytes - at - blockBytes))));
      await file.writeFile(block);
    }
    await file.sync();
  } finally {
    await file.close();
  }
}

/** Creates `count` distinct small files, in sub-folders of a few hundred each. */
export async function writeRandomFolder(path: string, count: number): Promise<void> {
  const bytes = await fill(Buffer.allocUnsafe(count * smallFileBytes));
  for (let from = 0; from < count; from += filesPerFolder) {
    const folder = join(path, `part-${from / filesPerFolder}`);
    await mkdir(folder, { recursive: true });
    const numbers = Array.from({ length: Math.min(filesPerFolder, count - from) }, (_, at) => from + at);
    await Promise.all(
      numbers.map((number) =>
        writeFile(
          join(folder, `${number}.bin`),
          bytes.subarray(number * smallFileBytes, (number + 1) * smallFileBytes),
        ),
      ),
    );
  }
}
