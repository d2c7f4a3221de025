import { mkdir, open, type FileHandle } from 'node:fs/promises';
import { dirname } from 'node:path';

interface Batch {
  readonly notes: Buffer[];
  bytes: number;
  mustStay: boolean;
  /** Resolves with where it begins in the file, once it is there. */
  readonly written: Promise<number>;
}

/** To open and close the file costs more than a note. */
const openMs = 200;

interface Opened {
  readonly file: FileHandle;
  readonly closing: NodeJS.Timeout;
  bytes: number;
}

/** Notes at the end of a file, a line each. Those that come while others are being written go together, and are synced together. */
export class NoteFile {
  readonly #path: string;
  #opened: Opened | null = null;
  #next: Batch | null = null;
  #last: Promise<unknown> = Promise.resolve();

  constructor(path: string) {
    this.#path = path;
  }

  /** Answers where the note begins, once it is written; on the disk if it `mustStay`. Throws what the system answers. */
  async add(note: string, mustStay: boolean): Promise<number> {
    const batch = (this.#next ??= this.#begin());
    // On a line of its own, whatever a crash may have left of the one before.
    const at = batch.bytes + 1;
    const line = Buffer.from(`\n${note}\n`);
    batch.notes.push(line);
    batch.bytes += line.length;
    batch.mustStay ||= mustStay;
    return (await batch.written) + at;
  }

  /** The line that begins at this place. Throws what the system answers. */
  async lineAt(at: number): Promise<string> {
    // It may be closed meanwhile.
    const line = this.#opened === null ? null : await lineIn(this.#opened.file, at).catch(() => null);
    if (line !== null) return line;
    await using file = await open(this.#path);
    return await lineIn(file, at);
  }

  /** Once what has been added is written. A further note opens it again. */
  close(): Promise<unknown> {
    return (this.#last = this.#last.then(() => this.#close()));
  }

  #begin(): Batch {
    const written = this.#last.then(() => {
      this.#next = null;
      return this.#write(batch);
    });
    const batch: Batch = { notes: [], bytes: 0, mustStay: false, written };
    this.#last = written.catch(() => undefined);
    return batch;
  }

  async #write({ notes, mustStay }: Batch): Promise<number> {
    const opened = (this.#opened ??= await this.#open());
    const { file, bytes: at, closing } = opened;
    const text = Buffer.concat(notes);
    try {
      await file.appendFile(text);
      if (mustStay) await file.datasync();
    } catch (error) {
      // Nobody knows how long it is now.
      await this.#close();
      throw error;
    }
    opened.bytes += text.length;
    closing.refresh();
    return at;
  }

  async #open(): Promise<Opened> {
    const file = (await open(this.#path, 'a+').catch(unlessAbsent)) ?? (await this.#create());
    const { size } = await file
      .stat()
      .catch((error: unknown) => file.close().then(() => Promise.reject(error as Error)));
    return { file, bytes: size, closing: setTimeout(() => void this.close(), openMs).unref() };
  }

  async #close(): Promise<void> {
    const opened = this.#opened;
    this.#opened = null;
    clearTimeout(opened?.closing);
    // What had to stay was synced before.
    await opened?.file.close().catch(() => undefined);
  }

  async #create(): Promise<FileHandle> {
    await mkdir(dirname(this.#path), { recursive: true });
    return open(this.#path, 'a+');
  }
}

const pieceBytes = 1_024 * 1_024;
const lineEnd = 10;

/** Lines of a file that need not fit into memory, each with where it begins; none where there is no file. Throws what the system answers. */
export async function* linesOf(
  path: string,
): AsyncGenerator<{ readonly at: number; readonly line: Buffer }, undefined> {
  const file = await open(path).catch(unlessAbsent);
  if (file === null) return;
  await using _ = file;
  let begun: Buffer = Buffer.alloc(0);
  let at = 0;
  for await (const piece of file.createReadStream({ highWaterMark: pieceBytes, autoClose: false })) {
    const text = Buffer.concat([begun, piece as Buffer]);
    let from = 0;
    for (let end = text.indexOf(lineEnd, begun.length); end >= 0; end = text.indexOf(lineEnd, from)) {
      yield { at: at + from, line: text.subarray(from, end) };
      from = end + 1;
    }
    at += from;
    begun = text.subarray(from);
  }
  if (begun.length > 0) yield { at, line: begun };
}

async function lineIn(file: FileHandle, at: number): Promise<string> {
  for (let bytes = 4_096; ; bytes *= 16) {
    const { buffer, bytesRead } = await file.read(Buffer.alloc(bytes), 0, bytes, at);
    const end = buffer.indexOf(lineEnd);
    if (end >= 0 || bytesRead < bytes) return buffer.toString('utf8', 0, end >= 0 ? end : bytesRead);
  }
}

function unlessAbsent(error: NodeJS.ErrnoException): null {
  if (error.code === 'ENOENT') return null;
  throw error;
}
