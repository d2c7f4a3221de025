/** The node acknowledges forwarded output in steps of this size. The process is blocked when it is two steps ahead. */
export const forwardedStepBytes = 128 * 1_024;

/** Passes an output stream on to the node, in place of a `CappedOutputFile`. */
export class ForwardedOutput {
  readonly path: string;
  writtenBytes = 0;
  readonly #send: (bytes: Buffer) => void;
  #readTo = 0;
  #onDrain = (): void => undefined;

  constructor(path: string, send: (bytes: Buffer) => void) {
    this.path = path;
    this.#send = send;
  }

  get isBlocked(): boolean {
    return this.writtenBytes - this.#readTo >= 2 * forwardedStepBytes;
  }

  write(chunk: Buffer, onDrain: () => void): boolean {
    this.writtenBytes += chunk.length;
    this.#onDrain = onDrain;
    this.#send(chunk);
    return this.isBlocked;
  }

  acknowledge(offset: number): void {
    this.#readTo = Math.max(this.#readTo, offset);
    if (!this.isBlocked) this.#onDrain();
  }

  close(): number {
    return 0;
  }
}
