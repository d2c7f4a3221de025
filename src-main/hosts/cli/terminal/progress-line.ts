import { formatIecSize } from '../../../../shared/domain/byte-sizes.ts';
import type { Job } from '../../../../shared/contract/job-views.ts';
import type { CliContext } from '../cli-context.ts';
import { sanitizeForTerminal } from './sanitize-output.ts';
import { formatTimeSpan } from './format.ts';

const latestLines = new WeakMap<CliContext, ProgressLine>();
const suspended = new WeakSet<CliContext>();

/** Clears the command's progress line and keeps it away, until the returned function is called. */
export function suspendProgress(context: CliContext): () => void {
  latestLines.get(context)?.show('');
  suspended.add(context);
  return () => suspended.delete(context);
}

/** A status line that is overwritten in place. It is shown only if standard error is a terminal. */
export class ProgressLine {
  readonly #context: CliContext;
  #shown = '';

  constructor(context: CliContext) {
    this.#context = context;
  }

  get isVisible(): boolean {
    return this.#context.world.stderr.isTTY === true;
  }

  /** Prints a permanent line above the progress line. */
  note(text: string): void {
    const shown = this.#shown;
    this.show('');
    this.#context.note(text);
    this.show(shown);
  }

  /** Replaces the progress line; an empty text clears it. */
  show(text: string): void {
    if (!this.isVisible || text === this.#shown || suspended.has(this.#context)) return;
    latestLines.set(this.#context, this);
    this.#shown = text;
    this.#context.world.stderr.write(`\r\u001B[K${sanitizeForTerminal(text)}`);
  }
}

/** Formats a transfer's progress, such as "1.2 GiB of 3.0 GiB, 30.1 MiB/s, 1m left". */
export function formatTransferProgress({ bytes, total, bytesPerSecond }: NonNullable<Job['transfer']>): string {
  const progress = `${formatIecSize(bytes)} of ${formatIecSize(total)}`;
  if (bytesPerSecond === 0) return progress;
  const leftMs = (1_000 * (total - bytes)) / bytesPerSecond;
  return `${progress}, ${formatIecSize(Math.round(bytesPerSecond))}/s, ${formatTimeSpan(leftMs)} left`;
}
