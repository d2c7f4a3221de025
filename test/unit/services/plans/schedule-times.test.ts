import { describe, expect, it } from 'vitest';
import { unwrapResult } from '../../../../shared/domain/failure.ts';
import { wallTime } from '../../../../shared/domain/ids.ts';
import { english } from '../../../../shared/language/message.ts';
import fc from '../../../seeded-check.ts';
import { parseSchedule, parseFutureSchedule } from '../../../../src-main/services/plans/parse-schedule.ts';

const at = (text: string) => wallTime(Date.parse(text));
const berlin = 'Europe/Berlin';

/** Returns the next run times of a schedule, formatted in its time zone. */
function next(
  type: 'every' | 'at',
  text: string,
  { from = '2026-12-16T12:00Z', timeZone = berlin, count = 3 } = {},
): string[] {
  const times = unwrapResult(parseSchedule({ type, text, timeZone }, at(from)));
  const words = new Intl.DateTimeFormat('sv', { timeZone, dateStyle: 'short', timeStyle: 'short' });
  const found: string[] = [];
  for (let time = times.after(at(from)); time !== null && found.length < count; time = times.after(time))
    found.push(words.format(time));
  return found;
}

// A Wednesday, 13:00 in Berlin.
describe('schedule expressions', () => {
  it.each([
    ['day at 02:00', '2026-12-17 02:00', '2026-12-18 02:00'],
    ['Every  NIGHT at 2 am', '2026-12-17 02:00', '2026-12-18 02:00'],
    ['18:30', '2026-12-16 18:30', '2026-12-17 18:30'],
    ['day at 9:00 and 13:30', '2026-12-16 13:30', '2026-12-17 09:00'],
    ['monday at 9:00', '2026-12-21 09:00', '2026-12-28 09:00'],
    ['Mon, Thu and Saturdays 9.15', '2026-12-17 09:15', '2026-12-19 09:15'],
    ['weekday at 18:30', '2026-12-16 18:30', '2026-12-17 18:30'],
    ['weekend at noon', '2026-12-19 12:00', '2026-12-20 12:00'],
    ['month on the 15th at 6:00', '2027-01-15 06:00', '2027-02-15 06:00'],
    ['month on the last day at 23:00', '2026-12-31 23:00', '2027-01-31 23:00'],
    ['week', '2026-12-21 00:00', '2026-12-28 00:00'],
    ['hour', '2026-12-16 14:00', '2026-12-16 15:00'],
    ['15 minutes', '2026-12-16 13:15', '2026-12-16 13:30'],
    ['6 hours', '2026-12-16 18:00', '2026-12-17 00:00'],
    ['90 minutes', '2026-12-16 14:30', '2026-12-16 16:00'],
    ['30 days', '2027-01-15 13:00', '2027-02-14 13:00'],
    ['2 weeks', '2026-12-30 13:00', '2027-01-13 13:00'],
    ['0 2 * * MON', '2026-12-21 02:00', '2026-12-28 02:00'],
    ['*/20 9-17 * * 1-5', '2026-12-16 13:20', '2026-12-16 13:40'],
  ])('every %s', (text, first, second) => {
    expect(next('every', text).slice(0, 2)).toEqual([first, second]);
  });

  it.each([
    ['2026-12-24 18:00', '2026-12-24 18:00'],
    ['2026-12-24T17:00:00.000Z', '2026-12-24 18:00'],
    ['Tomorrow 7:00', '2026-12-17 07:00'],
    ['today at 6pm', '2026-12-16 18:00'],
    ['friday 18:30', '2026-12-18 18:30'],
    ['9:00', '2026-12-17 09:00'],
    ['in 40d', '2027-01-25 13:00'],
    ['2027-03-28 02:30', '2027-03-28 03:00'],
    ['in 2 hours', '2026-12-16 15:00'],
    ['in 1h30m', '2026-12-16 14:30'],
    ['in 2 weeks', '2026-12-30 13:00'],
  ])('at %s, once', (text, only) => {
    expect(next('at', text)).toEqual([only]);
  });

  it.each([
    ['every', ''],
    ['every', 'now and then'],
    ['every', 'day at 25:00'],
    ['every', 'day at 13 pm'],
    ['every', 'month on the 32nd'],
    ['every', '0 minutes'],
    ['every', '61 * * * *'],
    ['every', '0 2 30 2 *'],
    ['at', '2026-02-31 10:00'],
    ['at', '2026-12-24'],
    ['at', 'today 7:00'],
    ['at', '0 2 * * *'],
    ['at', 'in 5'],
    ['at', 'in 2 months'],
    ['at', 'in 99999999999 weeks'],
  ] as const)('refuses %s “%s” with examples', (type, text) => {
    expect(english(parseFutureSchedule({ type, text, timeZone: berlin }, at('2026-12-16T12:00Z')))).toMatchObject({
      ok: false,
      failure: { code: 'bad-input', hint: expect.stringContaining('such as') as string },
    });
  });
});

describe('the days of a schedule', () => {
  const days = (text: string, from = '2027-02-10T12:00Z'): string =>
    next('every', text, { from })
      .map((time) => time.slice(2, 10))
      .join(' ');

  it.each([
    ['month on the 28th', '27-02-28 27-03-28 27-04-28'],
    ['month on the 29th', '27-02-28 27-03-29 27-04-29'],
    ['month on the 30th at 18:00', '27-02-28 27-03-30 27-04-30'],
    ['month on the 31st', '27-02-28 27-03-31 27-04-30'],
  ])('every %s takes the last day of a shorter month', (text, expected) => {
    expect(days(text)).toBe(expected);
  });

  it.each(['29th', '30th'])('the %s runs once in the February of a leap year', (day) => {
    expect(days(`month on the ${day}`, '2028-02-10T12:00Z')).toMatch(/^28-02-29 28-03-/);
  });

  it.each([
    ['0 0 30 * *', '27-03-30 27-04-30 27-05-30'],
    ['0 0 13 * 5', '27-02-12 27-02-13 27-02-19'],
    ['0 0 1-31/2 * 1', '27-02-11 27-02-13 27-02-15'],
    ['0 0 */2 * 1', '27-02-15 27-03-01 27-03-15'],
    ['0 0 */1 * mon', '27-02-15 27-02-22 27-03-01'],
    ['0 0 1 * */2', '27-04-01 27-05-01 27-06-01'],
    ['0 0 1-7 * */7', '27-03-07 27-04-04 27-05-02'],
    ['0 0 */100,1-7 * MON', '27-03-01 27-04-05 27-05-03'],
    ['0 0 29 2 */7', '32-02-29 60-02-29 88-02-29'],
    ['0 0 30 2 */2', ''],
    ['0 0 * * 6-7', '27-02-13 27-02-14 27-02-20'],
    ['0 0 * * */8', '27-02-14 27-02-21 27-02-28'],
    ['0 0 1 feb-dec/20 *', '28-02-01 29-02-01 30-02-01'],
    ['@weekly', '27-02-14 27-02-21 27-02-28'],
  ])('%s has the days that Debian’s cron gives it', (line, expected) => {
    expect(days(line)).toBe(expected);
  });
});

describe('a POSIX rule as the time zone', () => {
  const said = [
    ...['02:30', '0 1-3 * * *', '30 0-23/2 * * *', '30 minutes', 'hour', '*/20 2 * * *', 'month', '0 0 29 2 *'].map(
      (text) => ['every', text] as const,
    ),
    ...['tomorrow 2:30', 'sunday 1:45', '2031-07-01 12:00'].map((text) => ['at', text] as const),
  ];

  it.each([
    ['CET-1CEST,M3.5.0,M10.5.0/3', berlin, '2027-03-28T01:00Z', '2027-10-31T01:00Z'],
    ['AAA5BBB', 'America/New_York', '2027-03-14T07:00Z', '2027-11-07T06:00Z'],
    ['<+1030>-10:30<+11>-11,M10.1.0,M4.1.0', 'Australia/Lord_Howe', '2027-04-03T15:00Z', '2027-10-02T15:30Z'],
    ['IST-1GMT0,M10.5.0,M3.5.0/1', 'Europe/Dublin', '2027-03-28T01:00Z', '2027-10-31T01:00Z'],
    ['<+0545>-5:45', 'Asia/Kathmandu', '2027-01-01T00:00Z'],
    ['GMT+3', 'America/Sao_Paulo', '2027-01-01T00:00Z'],
  ])('%s gives the same times as %s, also around daylight saving changes', (rule, name, ...changes) => {
    for (const change of changes)
      for (const [type, text] of said)
        for (const minutes of [-1_200, -31, -1, 0, 10, 45]) {
          const from = wallTime(at(change) + minutes * 60_000);
          const [byRule, byName] = [rule, name].map((timeZone) =>
            unwrapResult(parseSchedule({ type, text, timeZone }, from)).after(from),
          );
          expect(byRule, `${type} ${text}, ${minutes} min after ${change}`).toBe(byName);
        }
  });
});

describe('daylight saving changes', () => {
  it.each([
    ['a time that is left out', berlin, '2026-03-28T12:00Z', '02:30', ['2026-03-29 03:00', '2026-03-30 02:30']],
    ['a time that comes twice', berlin, '2026-10-24T12:00Z', '02:30', ['2026-10-25 02:30', '2026-10-26 02:30']],
    [
      'a time that is left out',
      'America/New_York',
      '2026-03-07T12:00Z',
      '02:30',
      ['2026-03-08 03:00', '2026-03-09 02:30'],
    ],
    [
      'a time that comes twice',
      'America/New_York',
      '2026-10-31T12:00Z',
      '01:30',
      ['2026-11-01 01:30', '2026-11-02 01:30'],
    ],
  ])('runs once a day also at %s in %s', (_what, timeZone, from, hour, days) => {
    expect(next('every', `day at ${hour}`, { from, timeZone, count: 2 })).toEqual(days);
  });

  it('neither skips nor repeats a day in any year', async () => {
    const zones = fc.constantFrom(berlin, 'America/New_York', 'America/Santiago', 'Australia/Lord_Howe');
    const year = fc.integer({ min: 2026, max: 2036 });
    await fc.assert(
      fc.property(zones, year, fc.nat(23), fc.nat(59), fc.boolean(), (timeZone, from, hour, minute, loud) => {
        const clock = [hour, minute].map((part) => String(part).padStart(2, '0')).join(':');
        const text = loud ? `DAY AT ${clock}` : `day at ${clock}`;
        const runs = next('every', text, { from: `${from}-01-05T12:00Z`, timeZone, count: 360 });
        expect(new Set(runs.map((run) => run.slice(0, 10))).size).toBe(360);
        // The time may not exist on one day of the year.
        expect(runs.filter((run) => !run.endsWith(clock)).length).toBeLessThanOrEqual(1);
      }),
      { numRuns: 10 },
    );
  });

  it.each([
    ['30 0-23/2 * * *', '2027-03-28T00:00Z', ['03:00', '04:30', '06:30']],
    ['30 */2 * * *', '2027-03-28T00:00Z', ['04:30', '06:30', '08:30']],
    ['30 0-23/2 * * *', '2027-10-30T23:00Z', ['02:30', '04:30', '06:30']],
    ['30 */2 * * *', '2027-10-30T23:00Z', ['02:30', '02:30', '04:30']],
    ['@hourly', '2027-10-30T23:00Z', ['02:00', '02:00', '03:00']],
  ])('%s from %s follows the clock only if its minute or hour starts with *', (line, from, times) => {
    expect(next('every', line, { from }).map((time) => time.slice(11))).toEqual(times);
  });

  it('skips no hour', () => {
    expect(next('every', 'hour', { from: '2026-10-24T23:30Z' })).toEqual([
      '2026-10-25 02:00',
      '2026-10-25 02:00',
      '2026-10-25 03:00',
    ]);
  });
});
