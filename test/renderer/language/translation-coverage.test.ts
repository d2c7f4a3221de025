import { expect, test } from 'vitest';
import { singleWords } from '../../../shared/language/german/single-words.ts';
import { german } from '../../../shared/language/german/german.ts';
import { nodeSentences } from './node-sentences.ts';
import { windowTexts } from './window-texts.ts';

const { keys, bare } = windowTexts();
const sentences = nodeSentences();
const placeholdersOf = (text: string): ReadonlySet<string> => new Set(text.match(/(?<=[{<])\d(?=[}>])/g));

test('every text of the window is translatable', () => {
  expect(bare).toEqual([]);
});

test('every text of the window has a German translation', () => {
  expect([...keys].filter(([english]) => german.window[english] === undefined)).toEqual([]);
});

test('every message of the node process that can reach the window has a German translation', () => {
  expect([...sentences].filter(([english]) => german.sentences[english] === undefined)).toEqual([]);
});

test('no German translation is obsolete or uses a placeholder that the English text lacks', () => {
  const said = new Set([...keys.keys(), ...sentences.keys()]);
  const entries = Object.entries({ ...german.window, ...german.sentences });
  expect(entries.filter(([english]) => singleWords[english] === undefined && !said.has(english))).toEqual([]);
  expect(
    entries.filter(([english, text]) => [...placeholdersOf(text)].some((hole) => !placeholdersOf(english).has(hole))),
  ).toEqual([]);
});
