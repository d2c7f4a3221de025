import { expect, test } from 'vitest';
import { german } from '../../../shared/language/german/german.ts';
import { readersLanguage } from '../../../shared/language/languages.ts';
import { Sentences } from '../../../shared/language/sentences.ts';
import { phrase, speak, understood } from '../../../shared/language/words.ts';
import { parseSchedule } from '../../../src-main/services/plans/parse-schedule.ts';
import { unwrapResult } from '../../../shared/domain/failure.ts';
import { wallTime } from '../../../shared/domain/ids.ts';

const sentences = new Sentences(german.sentences, ',');

test.each([
  [
    '228 of 480 done, 36 at work, about 25 min left, files on their way: 1.2 GiB of 3.0 GiB, 46.0 MiB/s, 40 s left',
    '228 von 480 fertig, 36 in Arbeit, noch etwa 25 min, Dateien unterwegs: 1,2 GiB von 3,0 GiB, 46,0 MiB/s, noch 40 s',
  ],
  [
    'no machine may run it (attic: runs no tasks; farm: its owner said no; and others)',
    'kein Rechner darf es ausführen (attic: führt keine Aufgaben aus; farm: sein Besitzer hat nein gesagt; und andere)',
  ],
  ['running on attic, 18 %: frame 432', 'läuft auf attic, 18 %: frame 432'],
  ['“Thumbnails” has succeeded, 26 of 26 tasks done', '„Thumbnails“ ist gelungen, 26 von 26 Aufgaben fertig'],
  ['runs only ffmpeg, lame for others', 'führt für andere nur ffmpeg, lame aus'],
  [
    'running on attic: soonest done of 3 machines, in about 4 min (4 of 12 slots used, other load 5 %)',
    'läuft auf attic: am ehesten fertig von 3 Rechnern, in etwa 4 min (4 von 12 Plätzen belegt, andere Last 5 %)',
  ],
  ['exit code 137: killed, probably out of memory', 'Rückgabewert 137: abgewürgt, wahrscheinlich fehlte Speicher'],
  ['There is no job 81. List the jobs with “skein ps”.', 'Es gibt keinen Auftrag 81. Alle Aufträge zeigt „skein ps“.'],
])('translates a message composed by the node process into German: %s', (english, text) => {
  expect(sentences.translate(english)).toBe(text);
});

test('leaves a sentence in English if it cannot be fully translated, and leaves names unchanged', () => {
  for (const text of ['A new kind of trouble with 3 tasks of this job.', 'attic'])
    expect(sentences.translate(text)).toBe(text);
});

test('uses the first supported language of the user, unless one was chosen', () => {
  expect(readersLanguage(['fr', 'de-AT', 'en-GB'], null)).toEqual({ language: 'de', locale: 'de-AT' });
  expect(readersLanguage(['de-AT', 'en-GB'], 'en')).toEqual({ language: 'en', locale: 'en-GB' });
  expect(readersLanguage(['fr'], null)).toEqual({ language: 'en', locale: 'fr' });
  expect(readersLanguage(['en-US'], 'de')).toEqual({ language: 'de', locale: 'de' });
});

test.each([
  ['at', 'tomorrow 7:00'],
  ['at', 'in 2 hours'],
  ['at', 'friday 18:30'],
  ['every', 'day at 02:00'],
  ['every', 'weekday at 18:30'],
  ['every', 'monday at 9:00'],
  ['every', 'hour'],
] as const)('parses a German time expression like its English equivalent: %s %s', (type, english) => {
  speak('de', german);
  const since = wallTime(Date.UTC(2026, 0, 1));
  const next = (text: string): unknown =>
    unwrapResult(parseSchedule({ type, text, timeZone: 'Europe/Berlin' }, since)).after(since);
  expect(phrase(english)).not.toBe(english);
  expect(next(understood(phrase(english)))).toBe(next(english));
  expect(understood('am 24.12.2026 um 18:00 Uhr')).toBe('2026-12-24 at 18:00');
});

test('translates task output quickly, however many ways there are to split it', () => {
  const written = 'a, b and c: d or e; '.repeat(15);
  expect(sentences.translate(`running on attic, 18 %: ${written}odd thing here`)).toMatch(
    /^läuft auf attic, 18 %: a, b and c/,
  );
});
