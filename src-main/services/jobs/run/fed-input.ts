import { appendFile, mkdir, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { fail, FailureError } from '../../../../shared/domain/failure.ts';
import { readFailure } from '../../common/file-failure.ts';

/** Input that lies ready and was not asked for yet; then whoever gives it waits. */
const aheadBytesMax = 4 * 1_024 * 1_024;

/**
 * The standard input of one job, given while it runs. It is kept in a file until the job is over, so that a further
 * attempt reads it from its first byte.
 */
export class FedInput {
  readonly path: string;
  #bytes = 0;
  /** How far the attempt that is furthest has read; null before the first one asks. */
  #read: number | null = null;
  #ended = false;
  #attended = false;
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

  /** Whether anybody ever came to give it. */
  get attended(): boolean {
    return this.#attended;
  }

  /** Throws `bad-input` for a part that does not begin where the last one ended, or what the disk answers. */
  async add(offset: number, part: Uint8Array): Promise<void> {
    if (this.#ended || offset !== this.#bytes)
      throw new FailureError(fail('bad-input', `The input goes on at byte ${this.#bytes}, not at ${offset}.`).failure);
    try {
      if (offset === 0) {
        await mkdir(dirname(this.path), { recursive: true });
        await rm(this.path, { force: true });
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

  /** Yields where the next part begins, each time there is need for one, until the input has ended or `signal` aborts. */
  async *wanted(signal: AbortSignal): AsyncGenerator<number> {
    this.#attended = true;
    let asked = -1;
    for (;;) {
      const isWanted = (): boolean =>
        this.#read !== null && this.#bytes > asked && this.#bytes - this.#read < aheadBytesMax;
      await this.#until(() => this.#ended || isWanted(), signal);
      if (this.#ended || signal.aborted) return;
      asked = this.#bytes;
      yield asked;
    }
  }

  /** Resolves when there is something at `offset`, or never will be, or `signal` aborts. */
  async arrival(offset: number, signal: AbortSignal): Promise<void> {
    this.#read = Math.max(this.#read ?? 0, offset);
    this.#changed();
    await this.#until(() => this.#ended || this.#bytes > offset, signal);
  }

  #changed(): void {
    this.#change.resolve(null);
    this.#change = Promise.withResolvers();
  }

  async #until(holds: () => boolean, signal: AbortSignal): Promise<void> {
    const stop = Promise.withResolvers<null>();
    const stopped = (): void => stop.resolve(null);
    signal.addEventListener('abort', stopped, { once: true });
    while (!holds() && !signal.aborted) await Promise.race([this.#change.promise, stop.promise]);
    signal.removeEventListener('abort', stopped);
  }
}
