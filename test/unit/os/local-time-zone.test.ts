import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, expect, it, vi } from 'vitest';
import { unwrapResult } from '../../../shared/domain/failure.ts';
import { wallTime } from '../../../shared/domain/ids.ts';
import { english } from '../../../shared/language/message.ts';
import { formatLocalTime } from '../../../src-main/hosts/cli/terminal/format.ts';
import { formatLocalTimeOfDay, localTimeZone, timeZoneFailure } from '../../../src-main/os/local-time-zone.ts';
import { formatUnavailability } from '../../../src-main/services/common/unavailability.ts';
import { WeeklyHours } from '../../../src-main/formats/weekly-hours.ts';

const at = (text: string) => wallTime(Date.parse(text));
const winter = at('2027-01-15T12:00Z');
const summer = at('2027-07-15T12:00Z');
const berlinRule = 'CET-1CEST,M3.5.0,M10.5.0/3';
const folder = mkdtempSync(join(tmpdir(), 'skein-zones-'));
mkdirSync(join(folder, 'copies'));
writeFileSync(join(folder, 'copies', 'office'), `TZif2\0\0\n\0\n${berlinRule}\n`);
writeFileSync(join(folder, 'text'), 'no zone\n');

afterEach(() => void vi.unstubAllEnvs());
afterAll(() => rmSync(folder, { recursive: true }));

it.each([
  ['Europe/Berlin', '13:00', '14:00'],
  [':Europe/Berlin', '13:00', '14:00'],
  ['posix/Asia/Tokyo', '21:00', '21:00'],
  [`:${join(folder, 'copies', 'office')}`, '13:00', '14:00'],
  ['', '12:00', '12:00'],
  ['UTC0', '12:00', '12:00'],
  ['<+03>-3', '15:00', '15:00'],
  ['GMT+3', '09:00', '09:00'],
  ['IST-5:30', '17:30', '17:30'],
  [berlinRule, '13:00', '14:00'],
  ['NZST-12NZDT,M9.5.0,M4.1.0/3', '01:00', '00:00'],
  ['AAA3BBB1,J60,300', '09:00', '11:00'],
  ['EST5EDT,0/0,J365/25', '08:00', '08:00'],
])('with TZ=%s, noon UTC is %s in January and %s in July', (zone, ...clocks) => {
  vi.stubEnv('TZ', zone);
  expect(timeZoneFailure()).toBeNull();
  expect([winter, summer].map(formatLocalTimeOfDay)).toEqual(clocks);
});

it('a relative name of a zone file is looked up in TZDIR', () => {
  expect(localTimeZone({ TZ: 'copies/office', TZDIR: folder })).toBe(berlinRule);
});

it.each(['Europe/Nowhere', 'CET-1CEST,M13.5.0,M10.5.0', folder, join(folder, 'text')])(
  'TZ=%s is named as the problem, and printed times say that they are UTC',
  (zone) => {
    vi.stubEnv('TZ', zone);
    expect(english(timeZoneFailure()?.message)).toContain(`TZ is “${zone}”`);
    expect(formatLocalTime(winter, winter)).toBe('Fri 15 Jan 12:00 UTC');
  },
);

it('a printed time has its year when it is far away', () => {
  vi.stubEnv('TZ', '<+13>-13');
  expect(formatLocalTime(winter, winter)).toBe('Sat 16 Jan 01:00');
  expect(formatLocalTime(at('2028-12-31T12:00Z'), winter)).toBe('Mon 1 Jan 2029 01:00');
});

it('sharing hours follow a POSIX rule across daylight saving changes', () => {
  vi.stubEnv('TZ', berlinRule);
  const hours = unwrapResult(WeeklyHours.parse('sun 22:00-07:00'));
  expect(['19:59', '20:00'].map((time) => hours.includes(at(`2027-03-28T${time}Z`)))).toEqual([false, true]);
  const now = at('2027-03-27T12:00Z');
  expect(hours.nextStart(now)).toBe(at('2027-03-28T20:00Z'));
  expect(english(formatUnavailability({ why: 'hours', until: hours.nextStart(now) }, now))).toBe(
    'is unavailable until Sunday, 22:00',
  );
  expect(unwrapResult(WeeklyHours.parse('02:30-02:45')).nextStart(at('2027-10-31T01:10Z'))).toBe(
    at('2027-10-31T01:30Z'),
  );
});
