import { tick } from 'svelte';
import type { SkeinClient } from '../../shared/contract/client.ts';
import { failureOf } from '../../shared/contract/client.ts';
import type { Output } from '../../shared/contract/task-output.ts';
import type { Failure } from '../../shared/domain/failure.ts';
import { withoutAnsi } from '../format/ansi.ts';
import { formatBytes } from '../format/bytes.ts';
import { OutputLines, plainText, type OutputLine } from '../format/output-lines.ts';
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

type ReadOutput = SkeinClient['tasks']['readOutput'];

/** The most lines kept in the window. Older ones are dropped, and the view shows how many. */
export const linesMax = 200_000;
const chunkBytes = 262_144;
const waitMs = 10_000;
/** A browser may first ask where to save the file. */
const downloadStartMs = 600_000;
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
  /** What Skein says about the attempt. It is not copied or saved with the lines. */
  remarks = $state.raw<readonly string[]>([]);
  droppedLines = $state(0);
  /** Whether reading stopped at `lastLine`, before the end. */
  hasLaterLines = $state(false);
  ended = $state(false);
  started = $state(false);
  source = $state<Output['source']>('none');
  failure = $state.raw<Failure | null>(null);
  #abort: AbortController | null = null;
  /** The lines received so far; `lines` is a rendered copy. */
  #buffer = new OutputLines();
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
        append(this.#buffer, output);
        for (const part of output.parts) this.missingBytes += part.missingBytes;
        this.totalBytes = output.totalBytes;
        this.pastLimitBytes = output.droppedBytes;
        this.remarks = output.remarks ?? [];
        this.source = output.source;
        this.started = true;
        this.failure = null;
        this.ended = output.ended;
        if (this.droppedLines + this.#buffer.closed.length > lastLine) {
          this.#buffer.closed.length = lastLine - this.droppedLines;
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
    const { closed } = this.#buffer;
    const surplus = closed.splice(0, Math.max(0, closed.length - linesMax)).length;
    this.droppedLines += surplus;
    const startedAt = performance.now();
    const lines = this.hasLaterLines ? [...closed] : this.#buffer.all;
    if (lines.length + this.lines.length === 0) return;
    this.lines = lines;
    await tick();
    this.#shownAtMs = performance.now();
    this.#renderPauseMs = Math.min(
      renderPauseMsMax,
      Math.max(renderPauseMs, renderPauseFactor * (this.#shownAtMs - startedAt)),
    );
  }

  #reset(): void {
    this.lines = [];
    this.#buffer = new OutputLines();
    this.totalBytes = 0;
    this.missingBytes = 0;
    this.pastLimitBytes = 0;
    this.remarks = [];
    this.droppedLines = 0;
    this.hasLaterLines = false;
    this.ended = false;
    this.started = false;
    this.source = 'none';
    this.failure = null;
  }
}

export function append(lines: OutputLines, { parts, source }: Output): void {
  for (const { stream, missingBytes, text } of parts) {
    // Gaps are only marked in output read from the worker. Otherwise the machine is gone, and this is just the
    // retained tail.
    if (missingBytes > 0 && source === 'worker') {
      const gap = t('jobs.outputGap', { size: formatBytes(missingBytes) });
      lines.write(stream, `${lines.isAtLineStart(stream) ? '' : '\n'}${gap}\n`);
    }
    lines.write(stream, text);
  }
}

/** All that an attempt has printed so far, as plain text, however little of it the window holds. */
export async function readWholeOutput(
  readOutput: ReadOutput,
  source: OutputSource,
): Promise<{ readonly text: string; readonly isWhole: boolean }> {
  const lines = new OutputLines();
  let isWhole = true;
  for (let from = { stdout: 0, stderr: 0, order: 0 }, end: number | undefined; ;) {
    const output = await readOutput({ ...source, from, bytesMax: chunkBytes });
    append(lines, output);
    isWhole &&= output.source !== 'none' && output.parts.every(({ missingBytes }) => missingBytes === 0);
    from = output.next;
    // A program may print faster than this reads.
    end ??= output.totalBytes;
    if (output.ended || output.parts.length === 0 || from.stdout + from.stderr >= end)
      return { text: plainText(lines.all), isWhole };
  }
}

/** Saves a text as an ordinary browser download, or through the desktop app's dialog. */
export async function saveText(text: string, name: string): Promise<void> {
  if (window.skein) return window.skein.saveText(text, name);
  const href = URL.createObjectURL(new Blob([text], { type: 'text/plain' }));
  Object.assign(document.createElement('a'), { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), downloadStartMs);
}

/** Whether the response is so large that more output is probably waiting. */
const isFull = ({ parts }: Output): boolean => parts.reduce((sum, { text }) => sum + text.length, 0) > chunkBytes / 4;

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
