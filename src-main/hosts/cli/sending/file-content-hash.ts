import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { usage } from '../cli-context.ts';

/** A file larger than this is identified by the hash of its pieces' hashes (see docs/protocols/files.md). */
const pieceBytes = 4 * 1_024 * 1_024;

/** Computes the content hash under which blob stores address a file. Throws `bad-input` if the file cannot be read. */
export async function computeFileContentHash(path: string): Promise<string> {
  try {
    const { size } = await stat(path);
    if (size <= pieceBytes) return (await hashPiece(path, 0)).toString('hex');
    const pieces = createHash('sha512-256');
    for (let at = 0; at < size; at += pieceBytes) pieces.update(await hashPiece(path, at));
    return pieces.digest('hex');
  } catch (error) {
    throw usage(`“${path}” cannot be read: ${error instanceof Error ? error.message : String(error)}`, 'Name a file.');
  }
}

async function hashPiece(path: string, start: number): Promise<Buffer> {
  const hash = createHash('sha256');
  for await (const part of createReadStream(path, { start, end: start + pieceBytes - 1 })) hash.update(part as Buffer);
  return hash.digest();
}
