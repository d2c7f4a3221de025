import type { Job } from '../../../shared/contract/tasks.ts';
import type { CliContext } from './cli-context.ts';
import { printable } from './visible-text.ts';
import { bytesWords, spanWords } from './words.ts';

/** One line that is written over; only where somebody watches. */
export class ProgressLine {
  readonly #context: CliContext;
  #shown = '';

  constructor(context: CliContext) {
    this.#context = context;
  }

  /** Whether anybody would see it. */
  get seen(): boolean {
    return this.#context.world.stderr.isTTY === true;
  }

  /** Prints a line that stays, above this one. */
  note(text: string): void {
    const shown = this.#shown;
    this.show('');
    this.#context.note(text);
    this.show(shown);
  }

  /** An empty text clears it. */
  show(text: string): void {
    if (!this.seen || text === this.#shown) return;
    this.#shown = text;
    this.#context.world.stderr.write(`\r\u001B[K${printable(text)}`);
  }
}

/** How far files are on their way, as in “1.2 GiB of 3.0 GiB, 30.1 MiB/s, 1m left”. */
export function transferWords({ bytes, total, bytesPerSecond }: NonNullable<Job['transfer']>): string {
  const far = `${bytesWords(bytes)} of ${bytesWords(total)}`;
  if (bytesPerSecond === 0) return far;
  const leftMs = (1_000 * (total - bytes)) / bytesPerSecond;
  return `${far}, ${bytesWords(Math.round(bytesPerSecond))}/s, ${spanWords(leftMs)} left`;
}
