import { parseDurationWithUnits } from '../../../shared/domain/duration.ts';
import { wallTime, type WallTime } from '../../../shared/domain/ids.ts';
import { localClockToTime, zoneOffsets } from '../../../shared/domain/time-zone.ts';
import { parseTimeOfDay, parseCronWeekday, type TimeOfDay } from '../../../shared/domain/parse-day-time.ts';
import { cron, type TimeExpression } from './cron-times.ts';

const dayMs = 24 * 3_600_000;
/** About two centuries, which keeps the result a valid date. */
const waitMsMax = 70_000 * dayMs;

/** Parses "2026-12-24 18:00", "tomorrow 7:00", "friday 18:30" or "in 2 hours"; null for anything else. */
export function parseOneOffTime({ words, timeZone, since }: TimeExpression): WallTime | null {
  if (words.startsWith('in ')) {
    const waitMs = parseDurationWithUnits(words.slice('in '.length));
    return waitMs === null || waitMs > waitMsMax ? null : wallTime(since + waitMs);
  }
  // An ISO 8601 timestamp with its own UTC offset.
  if (/^\d{4}-\d\d-\d\dt[\d:.]+(z|[+-]\d\d:?\d\d)$/.test(words)) return validTime(Date.parse(words.toUpperCase()));
  const [, day = '', hours = ''] =
    /^(?:(\d{4}-\d\d-\d\d|[a-z]+)(?:t| at | ))?(\d[^t]*|noon|midnight)$/.exec(words) ?? [];
  const time = parseTimeOfDay(hours);
  if (time === null) return null;
  const weekday = day === '' ? '*' : parseCronWeekday(day);
  if (weekday !== null) return cron(`${time.minute} ${time.hour} * * ${weekday}`, timeZone).after(since);
  const ahead = ['today', 'tomorrow'].indexOf(day);
  return momentOf(ahead < 0 ? day : dateAfter(since, ahead, timeZone), time, timeZone);
}

const validTime = (time: number): WallTime | null => (Number.isNaN(time) ? null : wallTime(time));

/** Combines a date and a time of day in a time zone. Returns null for an invalid date. */
function momentOf(date: string, { hour, minute }: TimeOfDay, timeZone: string): WallTime | null {
  const day = /^\d{4}-\d\d-\d\d$/.test(date) ? Date.parse(date) : NaN;
  if (Number.isNaN(day) || !new Date(day).toISOString().startsWith(date)) return null;
  return wallTime(localClockToTime(zoneOffsets(timeZone), day + (hour * 60 + minute) * 60_000));
}

/** The date in `timeZone`, `days` days after `time`. */
const dateAfter = (time: WallTime, days: number, timeZone: string): string =>
  new Date(time + zoneOffsets(timeZone)(time) + days * dayMs).toISOString().slice(0, 10);
