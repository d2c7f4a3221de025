import { wallTime, type WallTime } from '../../../shared/domain/ids.ts';
import { timeOfClock, zoneOffsets } from '../../../shared/domain/time-zone.ts';
import { timeOfDay, weekdayOf, type TimeOfDay } from './day-words.ts';
import { cron, type Said } from './cron-times.ts';

const dayMs = 24 * 3_600_000;
const spansMs = new Map([
  ['minute', 60_000],
  ['min', 60_000],
  ['hour', 3_600_000],
  ['h', 3_600_000],
  ['day', dayMs],
  ['d', dayMs],
  ['week', 7 * dayMs],
]);

/** “2026-12-24 18:00”, “tomorrow 7:00”, “friday 18:30”, “in 2 hours”; null for anything else. */
export function singleTime({ words, timeZone, since }: Said): WallTime | null {
  const wait = /^in (\d{1,4}) ?([a-z]+?)s?$/.exec(words);
  if (wait !== null) {
    const spanMs = spansMs.get(wait[2] ?? '');
    return spanMs === undefined ? null : wallTime(since + Number(wait[1]) * spanMs);
  }
  // As programs write it, with the zone in it.
  if (/^\d{4}-\d\d-\d\dt[\d:.]+(z|[+-]\d\d:?\d\d)$/.test(words)) return known(Date.parse(words.toUpperCase()));
  const [, day = '', hours = ''] =
    /^(?:(\d{4}-\d\d-\d\d|[a-z]+)(?:t| at | ))?(\d[^t]*|noon|midnight)$/.exec(words) ?? [];
  const time = timeOfDay(hours);
  if (time === null) return null;
  const weekday = day === '' ? '*' : weekdayOf(day);
  if (weekday !== null) return cron(`${time.minute} ${time.hour} * * ${weekday}`, timeZone).after(since);
  const ahead = ['today', 'tomorrow'].indexOf(day);
  return momentOf(ahead < 0 ? day : dateAfter(since, ahead, timeZone), time, timeZone);
}

const known = (time: number): WallTime | null => (Number.isNaN(time) ? null : wallTime(time));

/** Null for a day that no calendar has. */
function momentOf(date: string, { hour, minute }: TimeOfDay, timeZone: string): WallTime | null {
  const day = /^\d{4}-\d\d-\d\d$/.test(date) ? Date.parse(date) : NaN;
  if (Number.isNaN(day) || !new Date(day).toISOString().startsWith(date)) return null;
  return wallTime(timeOfClock(zoneOffsets(timeZone), day + (hour * 60 + minute) * 60_000));
}

/** The date there, so many days later. */
const dateAfter = (time: WallTime, days: number, timeZone: string): string =>
  new Date(time + zoneOffsets(timeZone)(time) + days * dayMs).toISOString().slice(0, 10);
