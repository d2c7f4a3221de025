import { IntlMessageFormat } from 'intl-messageformat';
import { expect, test } from 'vitest';
import { messages as english, type MessageId } from '../../../shared/language/english/messages.ts';
import { terms } from '../../../shared/language/german/node/terms.ts';
import { german } from '../../../shared/language/german/german.ts';
import { nodeSentences } from './node-sentences.ts';
import { windowTexts } from './window-texts.ts';

const { uses, bare } = windowTexts();
const sentences = nodeSentences();
const placeholdersOf = (text: string): ReadonlySet<string> => new Set(text.match(/(?<=[{<])\d(?=[}>])/g));
const ids = Object.keys(english) as MessageId[];

type Elements = ReturnType<IntlMessageFormat['getAst']>;

/** The sorted argument names of an ICU message, including those inside plural branches. Throws on invalid syntax. */
function argumentsOf(message: string): readonly string[] {
  const parse = (text: string): Elements => new IntlMessageFormat(text, 'en', {}, { ignoreTag: true }).getAst();
  const literal = parse('text')[0]?.type;
  const namesIn = (elements: Elements): string[] =>
    elements.flatMap((element) => [
      ...('value' in element && element.type !== literal ? [element.value] : []),
      ...('options' in element ? Object.values(element.options).flatMap(({ value }) => namesIn(value)) : []),
    ]);
  return [...new Set(namesIn(parse(message)))].sort();
}

test('every text of the window is translatable', () => {
  expect(bare).toEqual([]);
});

test('every message has the same placeholders in English and German', () => {
  for (const id of ids) expect(argumentsOf(german.messages[id]), id).toEqual(argumentsOf(english[id]));
});

test('every call of t has a literal id and passes exactly the placeholders of that message', () => {
  for (const { file, id, values } of uses) {
    expect(id in english, `${file}: ${id}`).toBe(true);
    expect(values, `${file}: ${id}`).toEqual(argumentsOf(english[id as MessageId]));
  }
});

test('every message is used', () => {
  const used = new Set(uses.map(({ id }) => id));
  expect(ids.filter((id) => !used.has(id))).toEqual([]);
});

test('every message of the node process that can reach the window has a German translation', () => {
  expect([...sentences].filter(([source]) => german.sentences[source] === undefined)).toEqual([]);
});

test('no German translation of a node message is obsolete or uses a placeholder that the English text lacks', () => {
  const entries = Object.entries(german.sentences);
  expect(entries.filter(([source]) => terms[source] === undefined && !sentences.has(source))).toEqual([]);
  expect(
    entries.filter(([source, text]) => [...placeholdersOf(text)].some((hole) => !placeholdersOf(source).has(hole))),
  ).toEqual([]);
});
