import { createHash } from 'node:crypto';
import { createWriteStream } from 'node:fs';
import type { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import type { Pin } from '../../../shared/domain/environment.ts';
import { FailureError, makeFailure, type Failure } from '../../../shared/domain/failure.ts';
import { msg } from '../../../shared/language/msg.ts';

export const wrongHash = (file: string): Failure =>
  makeFailure('corrupt', msg('packages.wrongHash', { file }), msg('packages.checkMirror'));

export const unexpectedAnswer = (file: string): Failure =>
  makeFailure('peer-unreachable', msg('packages.unexpectedAnswer', { file }));

/** Throws a FailureError if `source` is not the pinned file. A login page or half a file is not called a wrong hash. */
export async function savePinnedFile(source: Readable, pin: Pin, to: string, signal: AbortSignal): Promise<void> {
  const hash = createHash('sha256');
  let bytes = 0;
  let start = '';
  async function* checked(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
    for await (const chunk of chunks) {
      start += chunk.toString('latin1', 0, 2 - start.length);
      hash.update(chunk);
      if ((bytes += chunk.length) > pin.bytes) return;
      yield chunk;
    }
  }
  await pipeline(checked(source), createWriteStream(to, { mode: 0o700 }), { signal });
  if (bytes <= pin.bytes && hash.digest('hex') === pin.sha256) return;
  // Packages are zip or bzip2 files.
  const isWholeFile = bytes === pin.bytes || (bytes > pin.bytes && ['PK', 'BZ'].includes(start));
  throw new FailureError(isWholeFile ? wrongHash(pin.file) : unexpectedAnswer(pin.file));
}
