import { closeSync, openSync, rmSync, writeSync } from 'node:fs';

/** What may be kept is divided into so many parts: the beginning of the output, and its end. */
const firstParts = 3;
const lastParts = 5;
/** A reader who was not heard of for this long is taken to be gone. */
const heldMs = 60_000;

interface Part {
  readonly path: string;
  readonly start: number;
}

/**
 * One output stream on disk, within a limit: its beginning in the file `path`, made for its first byte, and its end in files beside it, each named
 * by the byte it begins with (`stdout.25165824`). What lies between goes first. While somebody follows closely nothing
 * goes that they have not read: the program has to wait for them.
 */
export class KeptOutput {
  readonly path: string;
  readonly #partBytes: number;
  readonly #last: Part[] = [];
  #descriptor: number | null = null;
  #isClosed = false;
  #writtenBytes = 0;
  #partEnd: number;
  #lostBytes = 0;
  #readTo = 0;
  #heldUntil: number;
  #timer: NodeJS.Timeout | undefined;
  #onRoom: (() => void) | null = null;

  /** `isFollowed`: a reader is to be expected, though none has come yet. */
  constructor(path: string, bytesMax: number, isFollowed: boolean) {
    this.path = path;
    this.#partBytes = Math.ceil(bytesMax / (firstParts + lastParts));
    this.#partEnd = firstParts * this.#partBytes;
    this.#heldUntil = isFollowed ? performance.now() + heldMs : 0;
  }

  get writtenBytes(): number {
    return this.#writtenBytes;
  }

  /** Whether the program waits for its reader. */
  get isHeld(): boolean {
    return this.#onRoom !== null;
  }

  /** Writes all of it. Answers whether the program has to wait before it writes more, until `onRoom` is called. */
  write(chunk: Buffer, onRoom: () => void): boolean {
    let at = 0;
    try {
      while (at < chunk.length && !this.#isClosed) {
        if (this.#writtenBytes === this.#partEnd) this.#beginPart();
        this.#descriptor ??= openSync(this.path, 'a', 0o600);
        const room = this.#partEnd - this.#writtenBytes;
        const written = writeSync(this.#descriptor, chunk, at, Math.min(room, chunk.length - at));
        at += written;
        this.#writtenBytes += written;
      }
    } catch {
      // A full disk must not end the program; what is lost from here on is counted.
      this.#isClosed = true;
      this.#closeFile();
    }
    this.#lostBytes += chunk.length - at;
    this.#dropMiddle();
    if (this.#last.length <= lastParts) return false;
    this.#onRoom = onRoom;
    return true;
  }

  /** A reader has everything before `offset` and wants what follows. */
  heed(offset: number): void {
    this.#readTo = Math.max(this.#readTo, offset);
    this.#heldUntil = performance.now() + heldMs;
    this.#dropMiddle();
  }

  /** Returns the bytes that could not be written. */
  close(): number {
    clearTimeout(this.#timer);
    this.#isClosed = true;
    this.#closeFile();
    return this.#lostBytes;
  }

  #beginPart(): void {
    const part = { path: `${this.path}.${String(this.#writtenBytes)}`, start: this.#writtenBytes };
    this.#closeFile();
    this.#descriptor = openSync(part.path, 'a', 0o600);
    this.#last.push(part);
    this.#partEnd = part.start + this.#partBytes;
  }

  #dropMiddle(): void {
    clearTimeout(this.#timer);
    const heldMsLeft = this.#heldUntil - performance.now();
    while (this.#last.length > lastParts) {
      const [oldest, next] = this.#last;
      if (oldest === undefined || next === undefined) return;
      if (next.start > this.#readTo && heldMsLeft > 0) {
        this.#timer = setTimeout(() => this.#dropMiddle(), heldMsLeft);
        return;
      }
      rmSync(oldest.path, { force: true });
      this.#last.shift();
    }
    const onRoom = this.#onRoom;
    this.#onRoom = null;
    onRoom?.();
  }

  #closeFile(): void {
    if (this.#descriptor !== null) closeSync(this.#descriptor);
    this.#descriptor = null;
  }
}
