import { expect, it } from 'vitest';
import { unwrapResult } from '../../../shared/domain/failure.ts';
import { wallTime } from '../../../shared/domain/ids.ts';
import { WeeklyHours } from '../../../src-main/formats/weekly-hours.ts';

const days = ['Sun', 'Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat'];

/** Converts a text such as “Mon 23:00” to a time in the week that begins on Sunday, 4 January 2026. */
function at(words: string) {
  const [day = '', time = ''] = words.split(' ');
  const [hour, minute] = time.split(':').map(Number);
  return wallTime(new Date(2026, 0, 4 + days.indexOf(day), hour, minute).getTime());
}

it.each([
  { words: '22:00-07:00', inside: 'Mon 23:00, Tue 06:59', outside: 'Mon 07:00, Mon 21:59', next: 'Mon 22:00' },
  { words: '22:00-07:00, weekends', inside: 'Sat 12:00, Sun 15:00', outside: 'Fri 12:00', next: 'Fri 22:00' },
  { words: 'Mon-Fri 6 pm to 8 am', inside: 'Mon 18:00, Sat 07:00', outside: 'Mon 07:00, Sat 08:00', next: 'Mon 18:00' },
  { words: 'fri-mon', inside: 'Fri 00:00, Sun 12:00, Mon 23:59', outside: 'Tue 00:00', next: 'Fri 00:00' },
  { words: 'sat and sun noon-24:00', inside: 'Sun 12:00, Sat 23:00', outside: 'Sun 11:00', next: 'Sun 12:00' },
  { words: 'every night 23:00-05:00', inside: 'Wed 04:00', outside: 'Wed 05:00', next: 'Wed 23:00' },
])('parses “$words” as weekly hours', ({ words, inside, outside, next }) => {
  const hours = unwrapResult(WeeklyHours.parse(words));
  for (const time of inside.split(', ')) expect(hours.includes(at(time)), time).toBe(true);
  for (const time of outside.split(', ')) expect(hours.includes(at(time)), time).toBe(false);
  expect(hours.nextStart(at(outside.split(', ')[0] ?? ''))).toBe(at(next));
});

it('empty hours mean always, and invalid hours are rejected', () => {
  expect(unwrapResult(WeeklyHours.parse(' ')).includes(at('Wed 03:00'))).toBe(true);
  for (const words of ['at night', '25:00-07:00', '22:00', 'mon-noday', '22:00-07:00, whenever'])
    expect(WeeklyHours.parse(words), words).toMatchObject({ failure: { code: 'bad-input' } });
});
