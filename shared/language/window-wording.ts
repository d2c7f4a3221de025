import { messages as englishLabels } from './english/messages.ts';
import { inWindow } from './english/node/in-window.ts';
import { nodeMessages, type NodeMessageId } from './english/node/messages.ts';
import { reworded } from './english/node/reworded.ts';
import { withFieldLabels } from './field-labels.ts';
import { createIcuFormat } from './icu-format.ts';
import { fillTemplate, mapValues, type Wording } from './message.ts';
import { TextMatcher } from './text-matcher.ts';
import type { Translation } from './translation.ts';

const wordIds = new Map<string, NodeMessageId>(
  Object.entries(nodeMessages).flatMap(([id, text]) =>
    text.includes('{') ? [] : [[text, id as NodeMessageId] as const],
  ),
);

/** The node's messages as the window shows them: in the user's language, and naming fields instead of flags. Null means English. */
export function windowWording(locale: string, translation: Translation | null): Wording {
  const catalog = translation?.nodeMessages ?? { ...nodeMessages, ...reworded, ...inWindow };
  const labels = translation ?? ({ messages: englishLabels, quotationMarks: ['“', '”'] } as const);
  const format = translation && createIcuFormat(locale, translation.language);
  const decimalSign = translation === null ? '.' : (0.5).toLocaleString(locale).slice(1, 2);
  const fill: Wording['message'] = (id, given) => {
    const [template, values] = withFieldLabels(labels, id, catalog[id].replaceAll(/<\/?t>/g, ''), given);
    return format?.(template, values) ?? fillTemplate(template, (name) => values[name] ?? '');
  };
  const word = (text: string): string => {
    const id = wordIds.get(text.trim());
    return id === undefined ? text : text.replace(text.trim(), () => fill(id, {}));
  };
  let matcher: TextMatcher | undefined;
  return {
    decimalSign,
    word,
    // A translation marks with <t> the values that are Skein's own words, such as a state.
    message: (id, values) =>
      fill(
        id,
        mapValues(values, (value, name) => (catalog[id].includes(`<t>{${name}}</t>`) ? word(value) : value)),
      ),
    stored: (text) =>
      translation === null && !/skein |(?:^| )--/.test(text)
        ? text
        : (matcher ??= new TextMatcher(catalog, fill, decimalSign)).translate(text),
  };
}
