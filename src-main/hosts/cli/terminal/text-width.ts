/** Measures and truncates text in the columns of a terminal, where Chinese characters and emoji take two. */
import { stripVTControlCharacters } from 'node:util';

export interface Ruler {
  /** Colour codes have no width. */
  widthOf(text: string): number;
  /** Returns `text` if it fits into `columns`, and otherwise its start, without colours, and an ellipsis. */
  truncate(text: string, columns: number): string;
}

/** Latin letters, punctuation, colour codes and the command line's own symbols: one column for each character shown. */
const narrowText = /^[\u001B -~\u00A0-\u00AC\u00AE-\u02FF\u2010-\u2027\u2190-\u22FF\u2500-\u25FC✓✗⧖]*$/;

/** Returns a ruler for `texts`. Loading Unicode's tables takes 25 ms, so most commands do without them. */
export async function rulerFor(texts: readonly string[]): Promise<Ruler> {
  if (texts.every((text) => narrowText.test(text)))
    return createRuler(
      (text) => text.length,
      (text) => text,
    );
  const { default: stringWidth } = await import('string-width');
  return createRuler(stringWidth, function* (text) {
    for (const { segment } of new Intl.Segmenter().segment(text)) yield segment;
  });
}

function createRuler(widthOf: (plain: string) => number, graphemesOf: (plain: string) => Iterable<string>): Ruler {
  return {
    widthOf: (text) => widthOf(stripVTControlCharacters(text)),
    truncate(text, columns) {
      let start = '';
      let width = 0;
      for (const grapheme of graphemesOf(stripVTControlCharacters(text))) {
        width += widthOf(grapheme);
        if (width > columns) return `${start}…`;
        if (width < columns) start += grapheme;
      }
      return text;
    },
  };
}
