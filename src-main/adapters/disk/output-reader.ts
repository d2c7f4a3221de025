import { open, readdir, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { fail, ok, type Result } from '../../../shared/domain/failure.ts';
import { diskFailure } from './disk-failure.ts';

export interface OutputPiece {
  readonly bytes: Uint8Array;
  /** Where they begin: behind what was asked for when that is not kept. */
  readonly offset: number;
  /** Where the next read continues, in bytes from the beginning. */
  readonly nextOffset: number;
  /** Bytes that were written at the time of reading, kept or not. */
  readonly totalBytes: number;
}

interface Part {
  readonly path: string;
  readonly start: number;
}

/** Files that grow are looked at this often while somebody waits. */
const lookMs = 50;
const waitMsMax = 60_000;

/**
 * Reads output that may still grow, from `offset`, at most `bytesMax` bytes. With nothing to read there it waits up to
 * `waitMs` for more, or until `enough` aborts. An empty piece means that none came. Fails with `not-found` or `disk-failed`.
 *
 * The output is in the file `path` and, when there was much, in further files beside it that are named by the byte they
 * begin with: `stdout.25165824`. Those of the middle may be missing.
 */
export async function readOutput(
  path: string,
  offset: number,
  bytesMax: number,
  waitMs = 0,
  enough?: AbortSignal,
): Promise<Result<OutputPiece>> {
  try {
    const until = performance.now() + Math.min(waitMs, waitMsMax);
    let found = await look(path);
    while ((found?.totalBytes ?? 0) <= offset && performance.now() < until && enough?.aborted !== true) {
      // Whoever says that it is enough does so after the last byte: one more look finds it.
      await pause(lookMs, null, enough === undefined ? {} : { signal: enough }).catch(() => null);
      found = await look(path);
    }
    if (found === null) return fail('not-found', `${path} does not exist.`);
    const { parts, totalBytes } = found;
    for (const part of parts.filter((_, at) => (parts[at + 1]?.start ?? Infinity) > offset)) {
      const from = Math.max(offset, part.start);
      const bytes = await readPart(part, from, Math.min(bytesMax, totalBytes - from));
      if (bytes.length > 0) return ok({ bytes, offset: from, nextOffset: from + bytes.length, totalBytes });
    }
    return ok({ bytes: new Uint8Array(0), offset, nextOffset: offset, totalBytes });
  } catch (error) {
    return { ok: false, failure: diskFailure(error, 'reading', path) };
  }
}

/** The last `bytesMax` bytes of the output. Fails as `readOutput` does. */
export async function readTail(path: string, bytesMax: number): Promise<Result<OutputPiece>> {
  const start = await readOutput(path, 0, 0);
  if (!start.ok) return start;
  const { totalBytes } = start.value;
  const offset = Math.max(0, totalBytes - bytesMax);
  const found: Uint8Array[] = [];
  for (let at = offset; at < totalBytes;) {
    const piece = await readOutput(path, at, totalBytes - at);
    if (!piece.ok) return piece;
    if (piece.value.bytes.length === 0) break;
    found.push(piece.value.bytes);
    at = piece.value.nextOffset;
  }
  return ok({ bytes: Buffer.concat(found), offset, nextOffset: totalBytes, totalBytes });
}

/** The parts in order of what they hold, and how much was written; null while there is nothing yet. */
async function look(path: string): Promise<{ readonly parts: readonly Part[]; readonly totalBytes: number } | null> {
  const begin = `${basename(path)}.`;
  const folder = dirname(path);
  try {
    const starts = (await readdir(folder))
      .filter((name) => name.startsWith(begin))
      .map((name) => Number(name.slice(begin.length)))
      .filter((start) => Number.isSafeInteger(start))
      .sort((one, other) => one - other);
    const first = { path, start: 0 };
    const parts = [first, ...starts.map((start) => ({ path: join(folder, `${begin}${start}`), start }))];
    const last = parts.at(-1) ?? first;
    return { parts, totalBytes: last.start + (await stat(last.path)).size };
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return null;
    throw error;
  }
}

/** Nothing where the part has been dropped in the meantime. */
async function readPart({ path, start }: Part, from: number, bytesMax: number): Promise<Uint8Array> {
  if (bytesMax <= 0) return new Uint8Array(0);
  const file = await open(path, 'r').catch((error: NodeJS.ErrnoException) => {
    if (start > 0 && error.code === 'ENOENT') return null;
    throw error;
  });
  if (file === null) return new Uint8Array(0);
  try {
    const { size } = await file.stat();
    const buffer = Buffer.allocUnsafeSlow(Math.max(0, Math.min(bytesMax, start + size - from)));
    const { bytesRead } = await file.read(buffer, 0, buffer.byteLength, from - start);
    return buffer.subarray(0, bytesRead);
  } finally {
    await file.close();
  }
}
