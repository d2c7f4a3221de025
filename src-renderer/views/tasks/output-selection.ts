/** Only the lines in sight are in the document, so a selection is copied from the output itself. */
import { withoutAnsi } from '../../format/ansi.ts';
import type { OutputLine } from '../../format/output-lines.ts';

interface Place {
  readonly row: number;
  /** Infinity for the end of the line. */
  readonly column: number;
}

/** The row of the output that contains a node; null for none. */
export function rowOf(node: Node | null | undefined): number | null {
  const line = (node instanceof Element ? node : node?.parentElement)?.closest<HTMLElement>('[data-line]');
  return line ? Number(line.dataset['line']) : null;
}

/** The text of a selection over several lines of `log`; null for any other selection. */
export function selectedText(log: Element, range: Range, lines: readonly OutputLine[]): string | null {
  const texts = [...log.querySelectorAll('[data-line] > .text')].filter((text) => range.intersectsNode(text));
  const first = texts[0];
  const last = texts.at(-1);
  if (first === undefined || last === undefined || first === last) return null;
  const start = placeIn(first, range.startContainer, range.startOffset, 0);
  const end = placeIn(last, range.endContainer, range.endOffset, Infinity);
  return lines
    .slice(start.row, end.row + 1)
    .map(({ text }, at) =>
      withoutAnsi(text).slice(at === 0 ? start.column : 0, start.row + at === end.row ? end.column : Infinity),
    )
    .join('\n');
}

function placeIn(text: Element, node: Node, offset: number, columnIfOutside: number): Place {
  const row = rowOf(text) ?? 0;
  if (!text.contains(node)) return { row, column: columnIfOutside };
  const before = new Range();
  before.setStart(text, 0);
  before.setEnd(node, offset);
  return { row, column: before.toString().length };
}
