import { createHash } from 'node:crypto';

/** Joins the output of a program that started over, so that what was already printed is not printed again. */
export class RepeatedOutput {
  readonly #printed = createHash('sha256');
  #printedBytes = 0;
  #repeated = createHash('sha256');
  #bytesToSkip = 0;

  /** Whether the latest run has yet to print as much as the earlier ones did. */
  get isBehind(): boolean {
    return this.#bytesToSkip > 0;
  }

  startOver(): void {
    this.#repeated = createHash('sha256');
    this.#bytesToSkip = this.#printedBytes;
  }

  /** Returns the part of the bytes that is new; null if this run turns out to begin differently. */
  next(bytes: Uint8Array): Uint8Array | null {
    const skipped = Math.min(bytes.length, this.#bytesToSkip);
    if (skipped > 0) {
      this.#repeated.update(bytes.subarray(0, skipped));
      this.#bytesToSkip -= skipped;
      if (!this.isBehind && !this.#repeated.digest().equals(this.#printed.copy().digest())) return null;
    }
    const fresh = bytes.subarray(skipped);
    this.#printed.update(fresh);
    this.#printedBytes += fresh.length;
    return fresh;
  }
}
