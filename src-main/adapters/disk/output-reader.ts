import { readdirSync, statSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { fail, ok, type Result } from '../../../shared/domain/failure.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { OutputPiece } from '../../ports/output-files.ts';
import { diskFailure, errorCode } from './disk-failure.ts';

interface Part {
  readonly path: string;
  readonly start: number;
}

/** How often a growing file is polled while a reader waits. */
const pollMs = 50;
const waitMsMax = 60_000;

/**
 * Reads at most `bytesMax` bytes from `offset` of output that may still grow. If there are none yet, waits up to
 * `waitMs` or until `stopWaiting` aborts; an empty piece means that nothing arrived. Fails with `not-found` or
 * `disk-failed`.
 *
 * The output is in the file `path`. Long output continues in sibling files named by their starting offset, such as
 * `stdout.25165824`. Parts in the middle may be missing.
 */
export async function readOutput(
  path: string,
  offset: number,
  bytesMax: number,
  waitMs = 0,
  stopWaiting?: AbortSignal,
): Promise<Result<OutputPiece>> {
  try {
    const until = performance.now() + Math.min(waitMs, waitMsMax);
    let found = listParts(path);
    while ((found?.totalBytes ?? 0) <= offset && performance.now() < until && stopWaiting?.aborted !== true) {
      // The signal aborts only after the last byte is written, so one more poll finds that byte.
      await pause(pollMs, null, stopWaiting === undefined ? {} : { signal: stopWaiting }).catch(() => null);
      found = listParts(path);
    }
    if (found === null) return fail('not-found', msg('disk.pathMissing', { path }));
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

/**
 * Returns the output's files in order and the total bytes written; null if there is no output yet. Synchronous, because the
 * folder has few entries, and waking a thread for each call would slow short tasks down.
 */
function listParts(path: string): { readonly parts: readonly Part[]; readonly totalBytes: number } | null {
  const prefix = `${basename(path)}.`;
  const folder = dirname(path);
  try {
    const starts = readdirSync(folder)
      .filter((name) => name.startsWith(prefix))
      .map((name) => Number(name.slice(prefix.length)))
      .filter((start) => Number.isSafeInteger(start))
      .sort((one, other) => one - other);
    const first = { path, start: 0 };
    const parts = [first, ...starts.map((start) => ({ path: join(folder, `${prefix}${start}`), start }))];
    const last = parts.at(-1) ?? first;
    const stats = statSync(last.path, { throwIfNoEntry: false });
    return stats === undefined ? null : { parts, totalBytes: last.start + stats.size };
  } catch (error) {
    if (errorCode(error) === 'ENOENT') return null;
    throw error;
  }
}

/** Returns no bytes if the part has been deleted in the meantime. */
async function readPart({ path, start }: Part, from: number, bytesMax: number): Promise<Uint8Array> {
  if (bytesMax <= 0) return new Uint8Array(0);
  await using file = await open(path, 'r').catch((error: NodeJS.ErrnoException) => {
    if (start > 0 && error.code === 'ENOENT') return null;
    throw error;
  });
  if (file === null) return new Uint8Array(0);
  const buffer = Buffer.allocUnsafeSlow(bytesMax);
  const { bytesRead } = await file.read(buffer, 0, buffer.byteLength, from - start);
  return buffer.subarray(0, bytesRead);
}
