import { addAbortListener } from 'node:events';
import { appendFile, mkdir } from 'node:fs/promises';
import { dirname } from 'node:path';
import { FailureError, failureError } from '../../../../shared/domain/failure.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { readFailure } from '../../common/file-failure.ts';
import { removeFile } from '../../../os/single-files.ts';

/** How much unread input is buffered before the feeding client has to wait. */
const readAheadBytesMax = 4 * 1_024 * 1_024;

/**
 * The standard input of one job, streamed while the job runs. It is stored in a file until the job ends, so that a
 * retry can read it from the first byte.
 */
export class StdinBuffer {
  readonly path: string;
  #bytes = 0;
  /** The furthest offset that any attempt has read; null before the first read. */
  #readOffset: number | null = null;
  #ended = false;
  #hasHadSource = false;
  #change = Promise.withResolvers<null>();

  constructor(path: string) {
    this.path = path;
  }

  get bytes(): number {
    return this.#bytes;
  }

  get ended(): boolean {
    return this.#ended;
  }

  /** Whether a client has ever connected to feed the input. */
  get hasHadSource(): boolean {
    return this.#hasHadSource;
  }

  /** Appends a chunk. Throws `bad-input` if it does not start where the last one ended, or a FailureError from the disk. */
  async add(offset: number, part: Uint8Array): Promise<void> {
    if (this.#ended || offset !== this.#bytes)
      throw failureError('bad-input', msg('run.stdinOffsetMismatch', { bytes: this.#bytes, offset }));
    try {
      if (offset === 0) {
        await mkdir(dirname(this.path), { recursive: true, mode: 0o700 });
        await removeFile(this.path);
      }
      await appendFile(this.path, part, { mode: 0o600 });
    } catch (error) {
      throw new FailureError(readFailure(this.path, error), { cause: error });
    }
    this.#bytes += part.length;
    this.#changed();
  }

  end(): void {
    this.#ended = true;
    this.#changed();
  }

  /** Yields the offset of the next chunk whenever one is needed, until the input has ended or `signal` aborts. */
  async *wanted(signal: AbortSignal): AsyncGenerator<number> {
    this.#hasHadSource = true;
    let requestedAt = -1;
    for (;;) {
      const isWanted = (): boolean =>
        this.#readOffset !== null && this.#bytes > requestedAt && this.#bytes - this.#readOffset < readAheadBytesMax;
      await this.#until(() => this.#ended || isWanted(), signal);
      if (this.#ended || signal.aborted) return;
      requestedAt = this.#bytes;
      yield requestedAt;
    }
  }

  /** Resolves when there is data at `offset`, the input has ended, or `signal` aborts. */
  async waitForData(offset: number, signal: AbortSignal): Promise<void> {
    this.#readOffset = Math.max(this.#readOffset ?? 0, offset);
    this.#changed();
    await this.#until(() => this.#ended || this.#bytes > offset, signal);
  }

  #changed(): void {
    this.#change.resolve(null);
    this.#change = Promise.withResolvers();
  }

  async #until(condition: () => boolean, signal: AbortSignal): Promise<void> {
    const stop = Promise.withResolvers<null>();
    using _ = addAbortListener(signal, () => stop.resolve(null));
    while (!condition() && !signal.aborted) await Promise.race([this.#change.promise, stop.promise]);
  }
}
