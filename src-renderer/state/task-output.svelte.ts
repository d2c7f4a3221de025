import { tick } from 'svelte';
import type { SkeinClient } from '../../shared/contract/client.ts';
import { failureOf } from '../../shared/contract/client.ts';
import type { Output } from '../../shared/contract/tasks.ts';
import type { Failure } from '../../shared/domain/failure.ts';
import { withoutAnsi } from '../format/ansi.ts';
import { formatBytes } from '../format/bytes.ts';
import { waitFor } from './live-view.svelte.ts';
import { t } from '../../shared/language/i18n.ts';

export interface OutputSource {
  readonly selector: string;
  readonly attempt: number | undefined;
  /** The only stream to show; undefined for both. */
  readonly only: Stream | undefined;
  /** Stops reading after this line, to show an earlier part of a long output. */
  readonly lastLine?: number | undefined;
}

type Stream = Output['parts'][number]['stream'];

export interface OutputLine {
  readonly stream: Stream;
  readonly text: string;
}

type ReadOutput = SkeinClient['tasks']['readOutput'];

/** The most lines kept in the window. Older ones are dropped, and the view shows how many. */
export const linesMax = 200_000;
const chunkBytes = 262_144;
const waitMs = 10_000;
const retryMs = 2_000;
/** The shortest pause between renders. It grows when rendering is slow, to keep scrolling smooth. */
const renderPauseMs = 100;
const renderPauseMsMax = 500;
const renderPauseFactor = 20;

/** The output of one attempt, read from the first byte and then followed until it ends. */
export class TaskOutput {
  lines = $state.raw<readonly OutputLine[]>([]);
  totalBytes = $state(0);
  missingBytes = $state(0);
  /** Bytes that the process wrote beyond the retention limit, known once it has ended. */
  pastLimitBytes = $state(0);
  droppedLines = $state(0);
  /** Whether reading stopped at `lastLine`, before the end. */
  hasLaterLines = $state(false);
  ended = $state(false);
  started = $state(false);
  source = $state<Output['source']>('none');
  failure = $state.raw<Failure | null>(null);
  #abort: AbortController | null = null;
  /** The unterminated last line of each stream. They are shown last, and replaced as more arrives. */
  #partialLines: Readonly<Record<Stream, string>> = { stdout: '', stderr: '' };
  /** The lines received so far; `lines` is a rendered copy. */
  #buffer: OutputLine[] = [];
  #shownAtMs = 0;
  #renderPauseMs = renderPauseMs;

  async follow(readOutput: ReadOutput, { lastLine = Infinity, ...source }: OutputSource): Promise<void> {
    this.stop();
    this.#reset();
    const abort = new AbortController();
    this.#abort = abort;
    let from = { stdout: 0, stderr: 0, order: 0 };
    while (!abort.signal.aborted && !this.ended) {
      try {
        const output = await readOutput(
          { ...source, from, bytesMax: chunkBytes, waitMs: this.started ? waitMs : 0 },
          { signal: abort.signal },
        );
        if (abort.signal.aborted) return;
        this.#append(output);
        this.totalBytes = output.totalBytes;
        this.pastLimitBytes = output.droppedBytes;
        this.source = output.source;
        this.started = true;
        this.failure = null;
        this.ended = output.ended;
        if (this.droppedLines + this.#buffer.length > lastLine) {
          this.#buffer.length = lastLine - this.droppedLines;
          this.hasLaterLines = true;
          return await this.#show();
        }
        const isBehind = !this.ended && isFull(output);
        if (!isBehind || performance.now() - this.#shownAtMs > this.#renderPauseMs) await this.#show();
        // Pause, so that a node that answers at once with nothing is not polled in a tight loop.
        if (!this.ended && !isBehind)
          await waitFor(output.parts.length === 0 ? 250 : this.#renderPauseMs, abort.signal);
        from = output.next;
      } catch (error) {
        if (abort.signal.aborted) return;
        this.failure = failureOf(error);
        await this.#show();
        await waitFor(retryMs, abort.signal);
      }
    }
  }

  stop(): void {
    this.#abort?.abort();
    this.#abort = null;
  }

  async #show(): Promise<void> {
    if (this.#buffer.length + this.lines.length === 0) return;
    const surplus = Math.max(0, this.#buffer.length - linesMax);
    this.#buffer.splice(0, surplus);
    this.droppedLines += surplus;
    const startedAt = performance.now();
    this.lines = [...this.#buffer];
    await tick();
    this.#shownAtMs = performance.now();
    this.#renderPauseMs = Math.min(
      renderPauseMsMax,
      Math.max(renderPauseMs, renderPauseFactor * (this.#shownAtMs - startedAt)),
    );
  }

  #reset(): void {
    this.lines = [];
    this.#buffer = [];
    this.#partialLines = { stdout: '', stderr: '' };
    this.totalBytes = 0;
    this.missingBytes = 0;
    this.pastLimitBytes = 0;
    this.droppedLines = 0;
    this.hasLaterLines = false;
    this.ended = false;
    this.started = false;
    this.source = 'none';
    this.failure = null;
  }

  #append({ parts, source }: Output): void {
    if (parts.length === 0) return;
    const openLines = Object.values(this.#partialLines).filter((text) => text !== '').length;
    const open = { ...this.#partialLines };
    this.#buffer.length -= openLines;
    const write = (stream: Stream, text: string): void => {
      const ended = (open[stream] + text).split('\n');
      open[stream] = ended.pop() ?? '';
      for (const line of ended) this.#buffer.push({ stream, text: applyCarriageReturns(line) });
    };
    for (const { stream, missingBytes, text } of parts) {
      this.missingBytes += missingBytes;
      // Gaps are only marked in output read from the worker. Otherwise the machine is gone, and this is just the
      // retained tail.
      if (missingBytes > 0 && source === 'worker')
        write(
          stream,
          `${open[stream] === '' ? '' : '\n'}${t('jobs.outputGap', { size: formatBytes(missingBytes) })}\n`,
        );
      write(stream, text);
    }
    for (const stream of ['stdout', 'stderr'] as const)
      if (open[stream] !== '') this.#buffer.push({ stream, text: applyCarriageReturns(open[stream]) });
    this.#partialLines = open;
  }
}

/** Whether the response is so large that more output is probably waiting. */
const isFull = ({ parts }: Output): boolean => parts.reduce((sum, { text }) => sum + text.length, 0) > chunkBytes / 4;

/** A carriage return overwrites its line on a terminal, so only the text after the last one is shown. */
const applyCarriageReturns = (line: string): string => line.replace(/\r$/, '').replace(/^.*\r/, '');

/** The indexes of the lines that contain the text, ignoring case; none for an empty text. */
export function findLines(lines: readonly OutputLine[], text: string): readonly number[] {
  if (text === '') return [];
  const wanted = text.toLowerCase();
  const found: number[] = [];
  lines.forEach((line, index) => {
    if (withoutAnsi(line.text).toLowerCase().includes(wanted)) found.push(index);
  });
  return found;
}
