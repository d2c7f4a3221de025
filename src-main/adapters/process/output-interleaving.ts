import { closeSync, openSync, writeSync } from 'node:fs';
import { basename } from 'node:path';
import type { CappedOutputFile } from './capped-output-file.ts';

/** The size limit of the log. A process that constantly alternates between its streams would otherwise fill the disk. */
const orderBytesMax = 1_048_576;

/**
 * Records the order in which a process wrote to stdout and stderr, as far as it can be observed from outside. Each line
 * marks a switch: `stdout 1234` means that stdout had 1,234 bytes when stderr took over. Most processes write to only
 * one stream and get no such file.
 */
export class OutputInterleavingLog {
  readonly #path: string;
  #latest: CappedOutputFile | null = null;
  #descriptor: number | null = null;
  #bytesLeft = orderBytesMax;

  constructor(path: string) {
    this.#path = path;
  }

  /** Call before each write to `output`. */
  switchTo(output: CappedOutputFile): void {
    if (output === this.#latest) return;
    if (this.#latest !== null) this.#append(`${basename(this.#latest.path)} ${this.#latest.writtenBytes}\n`);
    this.#latest = output;
  }

  close(): void {
    if (this.#descriptor !== null) closeSync(this.#descriptor);
    this.#descriptor = null;
    this.#bytesLeft = 0;
  }

  #append(line: string): void {
    if (line.length > this.#bytesLeft) return this.close();
    try {
      this.#descriptor ??= openSync(this.#path, 'a', 0o600);
      this.#bytesLeft -= writeSync(this.#descriptor, line);
    } catch {
      // On a full disk, losing the order is acceptable.
      this.close();
    }
  }
}
