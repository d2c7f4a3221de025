import { afterEach, expect, test } from 'vitest';
import { describePlanTrigger } from '../../../shared/domain/plan.ts';
import { german } from '../../../shared/language/german/german.ts';
import { readersLanguage } from '../../../shared/language/languages.ts';
import { amount, english, sentences, storedText, type Text } from '../../../shared/language/message.ts';
import { currentWording } from '../../../shared/language/stored-text.ts';
import { setLanguage, t, toEnglishTime, translated } from '../../../shared/language/i18n.ts';
import { msg } from '../../../shared/language/msg.ts';
import { parseSchedule } from '../../../src-main/services/plans/parse-schedule.ts';
import { unwrapResult } from '../../../shared/domain/failure.ts';
import { wallTime } from '../../../shared/domain/ids.ts';

function inGerman(text: Text): string {
  setLanguage('de', german);
  return translated(storedText(text));
}

afterEach(() => setLanguage('en', null));

test.each([
  [
    '228 of 480 done, 36 running, about 25 min left, files being transferred: 1.2 GiB of 3.0 GiB, 46.0 MiB/s, 40 s left',
    '228 von 480 fertig, 36 in Arbeit, noch etwa 25 min, Dateien unterwegs: 1,2 GiB von 3,0 GiB, 46,0 MiB/s, noch 40 s',
  ],
  [
    'no machine may run it (attic: runs no tasks; farm: its owner declined; and others)',
    'kein Rechner darf es ausführen (attic: führt keine Aufgaben aus; farm: sein Besitzer hat nein gesagt; und andere)',
  ],
  ['running on attic, 18 %: frame 432', 'läuft auf attic, 18 %: frame 432'],
  ['“Thumbnails” has succeeded, 26 of 26 tasks done', 'gelungen · „Thumbnails“, 26 von 26 Aufgaben fertig'],
  ['runs only ffmpeg, lame for others', 'führt für andere nur ffmpeg, lame aus'],
  [
    'running on attic: earliest finish of 3 machines, in about 4 min (4 of 12 slots used, other load 5 %)',
    'läuft auf attic: am ehesten fertig von 3 Rechnern, in etwa 4 min (4 von 12 Plätzen belegt, andere Last 5 %)',
  ],
  ['exit code 137: killed, probably out of memory', 'Rückgabewert 137: abgewürgt, wahrscheinlich fehlte Speicher'],
  [
    'There is no job 81. List the jobs with “skein ps”.',
    'Es gibt keinen Auftrag 81. Die Seite „Aufgaben“ zeigt alle Aufträge.',
  ],
])('translates a stored text into German: %s', (original, text) => {
  expect(inGerman(original)).toBe(text);
});

test.each([
  ['minute', 'jede Minute'],
  ['3 days', 'alle 3 Tage'],
  ['monday at 9:00', 'jeden Montag um 9:00'],
  ['5 2 1,15 * *', 'wiederholt: 5 2 1,15 * *'],
  ['monday and thursday at noon', 'wiederholt: Montag und Donnerstag um 12:00'],
  ['month on the last day', 'wiederholt: Monat am letzten Tag'],
])('translates the schedule “%s”', (text, expected) => {
  const trigger = describePlanTrigger({ type: 'every', text });
  expect([english(trigger), inGerman(trigger)]).toEqual([`every ${text}`, expected]);
});

test.each([
  [english(msg('files.outputMissing', { message: 'Nothing matches x.' })), 'Nichts passt zu x.'],
  ['echo has failed: 1', 'echo ist gescheitert: 1'],
  ['the job stops after 3 failures', '3 Fehlschlägen'],
  ['first success', 'dem ersten Erfolg'],
  [msg('placement.lessMemory', { memory: amount(23.5, ''), needed: 800 }), '23,5 von 800 GiB'],
])('leaves no English inside %s', (text, expected) => {
  expect(inGerman(text)).toContain(expected);
});

const awkwardNames = [
  '01. Intro.mp3',
  'clip 1.5 s.mp4',
  'Dr. No, part 2: the end (cut).mkv',
  'It failed. Try again',
  '{path}',
];

test.each(awkwardNames)('translates messages about %s, also in a list, and leaves the name as it is', (path) => {
  const original = msg('results.largerThanInput', { path, size: amount('1.5', 'MiB'), original: amount('1.0', 'MiB') });
  const text = `${path} (1,5 MiB) ist größer als das Original (1,0 MiB).`;
  expect(inGerman(original)).toBe(text);
  expect(inGerman(sentences(original, original))).toBe(`${text} ${text}`);
});

test.each(awkwardNames.slice(0, 2))('translates a text of an older release about %s', (path) => {
  expect(inGerman(`${path} (2.5 MiB) is larger than its original (1.0 MiB).`)).toBe(
    `${path} (2,5 MiB) ist größer als das Original (1,0 MiB).`,
  );
});

test('leaves a sentence in English if it cannot be fully translated, and leaves names unchanged', () => {
  for (const text of ['A new kind of trouble with 3 tasks of this job.', 'attic']) expect(inGerman(text)).toBe(text);
});

test('uses the first supported language of the user, unless one was chosen', () => {
  expect(readersLanguage(['fr', 'de-AT', 'en-GB'], null)).toEqual({ language: 'de', locale: 'de-AT' });
  expect(readersLanguage(['de-AT', 'en-GB'], 'en')).toEqual({ language: 'en', locale: 'en-GB' });
  expect(readersLanguage(['fr'], null)).toEqual({ language: 'en', locale: 'fr' });
  expect(readersLanguage(['en-US'], 'de')).toEqual({ language: 'de', locale: 'de' });
});

test('formats a message in the current language, with the plural form and digit grouping of a count', () => {
  const counts = (): string[] => [1, 1_204].map((count) => t('common.taskCount', { count }));
  expect(counts()).toEqual(['1 task', '1,204 tasks']);
  setLanguage('de', german);
  expect(counts()).toEqual(['1 Aufgabe', '1.204 Aufgaben']);
});

test('uses English plural forms for English texts in any locale', () => {
  setLanguage('fr', null);
  expect(t('common.taskCount', { count: 0 })).toBe('0 tasks');
});

test('inserts ids and names unchanged', () => {
  expect(t('common.jobId', { id: 12_345 })).toBe('job 12345');
  expect(t('jobs.openFile', { name: "<b>{it's}#" })).toBe("Open <b>{it's}#");
});

test.each([
  ['at', 'newJob.exampleTomorrow'],
  ['at', 'newJob.exampleInTwoHours'],
  ['at', 'newJob.exampleFriday'],
  ['every', 'newJob.exampleDaily'],
  ['every', 'newJob.exampleWeekdays'],
  ['every', 'newJob.exampleMonday'],
  ['every', 'newJob.exampleHourly'],
] as const)('parses a German time expression like its English equivalent: %s %s', (type, id) => {
  const original = t(id);
  setLanguage('de', german);
  const since = wallTime(Date.UTC(2026, 0, 1));
  const next = (text: string): unknown =>
    unwrapResult(parseSchedule({ type, text, timeZone: 'Europe/Berlin' }, since)).after(since);
  expect(t(id)).not.toBe(original);
  expect(next(toEnglishTime(t(id)))).toBe(next(original));
  expect(toEnglishTime('am 24.12.2026 um 18:00 Uhr')).toBe('2026-12-24 at 18:00');
});

test('translates task output quickly, however many ways there are to split it', () => {
  const written = 'a, b and c: d or e; '.repeat(15);
  expect(inGerman(`running on attic, 18 %: ${written}odd thing here`)).toMatch(/^läuft auf attic, 18 %: a, b and c/);
});

test('shows a text of the replicated state in its current wording, in both languages', () => {
  const stored = 'lock deploy has others in line';
  expect(english(currentWording(stored))).toBe('lock deploy has other requests waiting');
  expect(english(currentWording('exit code 3; waits for another attempt, 1 of 2 retries left after it'))).toBe(
    'exit code 3; will be retried, with 1 of 2 retries left after that',
  );
  expect(english(currentWording('the {reason} of a user'))).toBe('the {reason} of a user');
  expect(inGerman(currentWording(stored))).toMatch(/Sperre deploy/);
  expect(inGerman(stored)).toBe(inGerman(currentWording(stored)));
});
