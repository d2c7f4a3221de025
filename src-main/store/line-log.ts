import { mkdir, open, type FileHandle } from 'node:fs/promises';
import { dirname } from 'node:path';
import { unwrapResult, FailureError } from '../../shared/domain/failure.ts';
import { writeFileAtomically } from './atomic-file.ts';
import { writeFailure } from './write-failure.ts';
import { pathIn, type HomeEntry } from './record.ts';
import { removeFile } from '../os/single-files.ts';

interface Batch {
  readonly lines: Buffer[];
  bytes: number;
  sync: boolean;
  /** Resolves with the batch's offset in the file once it is written. */
  readonly written: Promise<number>;
}

/** How long the file stays open after a write: opening and closing it costs more than an append. */
const keepOpenMs = 200;

interface OpenHandle {
  readonly file: FileHandle;
  readonly closing: NodeJS.Timeout;
  bytes: number;
}

/**
 * A record that grows by lines, where rewriting it would cost too much. Lines appended during a write are written and synced
 * as one batch (group commit). Readers skip a line that a crash cut short. Methods throw on disk errors.
 */
export class LineLog {
  readonly #path: string;
  #opened: OpenHandle | null = null;
  #next: Batch | null = null;
  #last: Promise<unknown> = Promise.resolve();

  constructor(type: HomeEntry, folder: string, key: string) {
    this.#path = pathIn(folder, type, key);
  }

  /** Replaces the file atomically. The text must end with a newline. */
  async replace(text: string | AsyncIterable<string>): Promise<void> {
    await this.close();
    unwrapResult(await writeFileAtomically(this.#path, text));
  }

  /** Yields the lines from the offset `start` on, with their offsets, without holding them in memory. */
  lines(start = 0): ReturnType<typeof streamFileLines> {
    return streamFileLines(this.#path, start);
  }

  async remove(): Promise<void> {
    await this.close();
    await removeFile(this.#path);
  }

  /** Returns the record's offset once it is written, and synced to disk if `sync`. */
  async append(record: string, sync: boolean): Promise<number> {
    const batch = (this.#next ??= this.#startBatch());
    // Start with a newline, in case a crash cut the previous record short.
    const at = batch.bytes + 1;
    const line = Buffer.from(`\n${record}\n`);
    batch.lines.push(line);
    batch.bytes += line.length;
    batch.sync ||= sync;
    return (await batch.written) + at;
  }

  /** Returns the line that starts at offset `at`. */
  async lineAt(at: number): Promise<string> {
    return (await this.linesAt([at]))[0] ?? '';
  }

  /** Returns the lines that start at these offsets, once each and in the order of the file. */
  async linesAt(offsets: readonly number[]): Promise<readonly string[]> {
    if (offsets.length === 0) return [];
    // The shared handle may be closed during the read; the file is then opened again.
    const lines = this.#opened === null ? null : await readLinesAt(this.#opened.file, offsets).catch(() => null);
    if (lines !== null) return lines;
    await using file = await open(this.#path);
    return await readLinesAt(file, offsets);
  }

  /** Closes the file once pending records are written. A later append reopens it. */
  close(): Promise<unknown> {
    return (this.#last = this.#last.then(() => this.#close()));
  }

  #startBatch(): Batch {
    const written = this.#last.then(() => {
      this.#next = null;
      return this.#write(batch).catch((cause: unknown) => {
        throw new FailureError(writeFailure(this.#path, cause), { cause });
      });
    });
    const batch: Batch = { lines: [], bytes: 0, sync: false, written };
    this.#last = written.catch(() => undefined);
    return batch;
  }

  async #write({ lines, sync }: Batch): Promise<number> {
    const opened = (this.#opened ??= await this.#open());
    const { file, bytes: at, closing } = opened;
    const text = Buffer.concat(lines);
    try {
      await file.appendFile(text);
      if (sync) await file.datasync();
    } catch (error) {
      // After a failed write the file's length is unknown, so reopen it next time.
      await this.#close();
      throw error;
    }
    opened.bytes += text.length;
    closing.refresh();
    return at;
  }

  async #open(): Promise<OpenHandle> {
    const file = (await open(this.#path, 'a+', 0o600).catch(nullIfAbsent)) ?? (await this.#create());
    const { size } = await file
      .stat()
      .catch((error: unknown) => file.close().then(() => Promise.reject(error as Error)));
    return { file, bytes: size, closing: setTimeout(() => void this.close(), keepOpenMs).unref() };
  }

  async #close(): Promise<void> {
    const opened = this.#opened;
    this.#opened = null;
    clearTimeout(opened?.closing);
    // Errors on close do not matter: durable records were already synced.
    await opened?.file.close().catch(() => undefined);
  }

  async #create(): Promise<FileHandle> {
    await mkdir(dirname(this.#path), { recursive: true, mode: 0o700 });
    return open(this.#path, 'a+', 0o600);
  }
}

/** Most files and lines are short, so reads start small and grow. */
const firstReadBytes = 4_000;
const readChunkBytes = 1_024 * 1_024;
const nearbyBytes = 64 * 1_024;
const newline = 10;

async function* streamFileLines(
  path: string,
  start: number,
): AsyncGenerator<{ readonly at: number; readonly line: Buffer }, undefined> {
  const file = await open(path).catch(nullIfAbsent);
  if (file === null) return;
  await using _ = file;
  let partial: Buffer = Buffer.alloc(0);
  let at = start;
  for (let bytes = firstReadBytes; ; bytes = Math.max(partial.length, Math.min(16 * bytes, readChunkBytes))) {
    const piece = await readAt(file, at + partial.length, bytes);
    const text = Buffer.concat([partial, piece]);
    let from = 0;
    for (let end = text.indexOf(newline, partial.length); end >= 0; end = text.indexOf(newline, from)) {
      yield { at: at + from, line: text.subarray(from, end) };
      from = end + 1;
    }
    at += from;
    partial = text.subarray(from);
    if (piece.length === 0) break;
  }
  if (partial.length > 0) yield { at, line: partial };
}

async function readLinesAt(file: FileHandle, offsets: readonly number[]): Promise<readonly string[]> {
  const sorted = [...new Set(offsets)].sort((one, other) => one - other);
  const lines: string[] = [];
  let text: Buffer = Buffer.alloc(0);
  let start = 0;
  for (const [index, at] of sorted.entries()) {
    let end = text.indexOf(newline, at - start);
    for (
      let bytes = (sorted[index + 1] ?? Infinity) - at < nearbyBytes ? nearbyBytes : firstReadBytes;
      end < 0;
      bytes *= 16
    ) {
      text = await readAt(file, at, bytes);
      start = at;
      end = text.indexOf(newline);
      if (end < 0 && text.length < bytes) end = text.length;
    }
    lines.push(text.toString('utf8', at - start, end));
  }
  return lines;
}

async function readAt(file: FileHandle, at: number, bytes: number): Promise<Buffer> {
  const { buffer, bytesRead } = await file.read(Buffer.allocUnsafe(bytes), 0, bytes, at);
  return buffer.subarray(0, bytesRead);
}

function nullIfAbsent(error: NodeJS.ErrnoException): null {
  if (error.code === 'ENOENT') return null;
  throw error;
}
