/** Assembles a program's output into lines. A line that the program rewrites, such as a progress bar, has its last state. */
import { withoutAnsi } from './ansi.ts';

type Stream = 'stdout' | 'stderr';

export interface OutputLine {
  readonly stream: Stream;
  readonly text: string;
}

const control = (final: string): string => String.raw`\u001b\[${final}`;
/** A new line, or the cursor going up by the captured number of lines. */
const lineMove = new RegExp(String.raw`\n|${control(String.raw`(\d*)[AF]`)}`);
const lineStart = new RegExp(String.raw`\r|${control('[01]?G')}|(?=${control('2K')})`);
const erasure = new RegExp(control('[02]?[KJ]'));
/** No program moves up further than its screen is high. */
const rowsMax = 200;

export class OutputLines {
  readonly closed: OutputLine[] = [];
  /** For each stream, the line with the cursor and those below it. They are shown last. */
  readonly #open: Readonly<Record<Stream, string[]>> = { stdout: [], stderr: [] };

  get all(): OutputLine[] {
    const open = (['stdout', 'stderr'] as const).flatMap((stream) =>
      this.#open[stream].flatMap((text) => (text === '' ? [] : { stream, text: lastState(text) })),
    );
    return this.closed.concat(open);
  }

  isAtLineStart(stream: Stream): boolean {
    return !this.#open[stream][0];
  }

  write(stream: Stream, text: string): void {
    const open = this.#open[stream];
    const pieces: (string | undefined)[] = text.split(lineMove);
    for (const [at, piece] of pieces.entries()) {
      if (at % 2 === 0) open[0] = (open[0] ?? '') + piece;
      else if (piece === undefined) this.closed.push({ stream, text: lastState(open.shift() ?? '') });
      else this.#reopen(stream, Math.min(rowsMax, Number(piece) || 1));
      if (at % 2 === 1 && open[0]) open[0] += '\r';
    }
    // A progress bar may be redrawn millions of times.
    const [line = ''] = open;
    const redrawnAt = line.lastIndexOf('\r');
    if (redrawnAt > 0) open[0] = lastState(line.slice(0, redrawnAt)) + line.slice(redrawnAt);
  }

  #reopen(stream: Stream, count: number): void {
    const last = Math.max(0, this.closed.length - rowsMax);
    for (let at = this.closed.length - 1, left = count; at >= last && left > 0; at -= 1) {
      if (this.closed[at]?.stream !== stream) continue;
      this.#open[stream].unshift(...this.closed.splice(at, 1).map(({ text }) => text));
      left -= 1;
    }
  }
}

function lastState(line: string): string {
  const state = line.split(lineStart).findLast((each) => withoutAnsi(each) !== '' || erasure.test(each)) ?? '';
  if (!state.includes('\b')) return state;
  const cells: string[] = [];
  let cursor = 0;
  for (const character of state) {
    if (character === '\b') cursor = Math.max(0, cursor - 1);
    else cells[cursor++] = character;
  }
  return cells.join('');
}

export const plainText = (lines: readonly OutputLine[]): string =>
  lines.map(({ text }) => `${withoutAnsi(text)}\n`).join('');
