import { fail, ok, type Result } from '../../shared/domain/failure.ts';
import { wallTime, type WallTime } from '../../shared/domain/ids.ts';
import { msg } from '../../shared/language/msg.ts';
import { localClock, timeOfLocalClock } from '../os/local-time-zone.ts';
import { parseTimeOfDay, parseCronWeekday } from '../../shared/domain/parse-day-time.ts';

const dayMinutes = 24 * 60;
const weekMinutes = 7 * dayMinutes;
const partsMax = 50;

/** An interval in minutes from the start of the week, on Sunday. It may extend into the next week. */
interface Interval {
  readonly from: number;
  readonly length: number;
}

const time = '(?:noon|midnight|\\d{1,2}(?:[:.]\\d{2})?(?: ?[ap]m)?)';
const withTimes = new RegExp(`^(.*?) ?(${time}) ?(?:-|–|to) ?(${time})$`);

/** A set of weekly recurring time intervals, in this machine's local time. */
export class WeeklyHours {
  readonly #intervals: readonly Interval[];

  private constructor(intervals: readonly Interval[]) {
    this.#intervals = intervals;
  }

  /**
   * Parses a comma-separated union of intervals, such as “22:00-07:00, weekends” or “mon-fri 18:00-08:00”. Empty text
   * means any time.
   */
  static parse(text: string): Result<WeeklyHours> {
    const parts = text
      .toLowerCase()
      .split(',')
      .map((part) => part.trim().replace(/\s+/g, ' '))
      .filter((part) => part !== '');
    if (parts.length > partsMax)
      return fail('limit-reached', msg('swarm.tooManyHourRanges', { max: partsMax }), msg('jobFile.omitFields'));
    const intervals: Interval[] = [];
    for (const part of parts) {
      const found = parseIntervals(part);
      if (found === null) return fail('bad-input', msg('swarm.invalidHours', { part }), msg('swarm.hoursExample'));
      intervals.push(...found);
    }
    return ok(new WeeklyHours(intervals));
  }

  includes(at: WallTime): boolean {
    const minute = minuteOfWeek(localClock(at));
    return (
      this.#intervals.length === 0 || this.#intervals.some(({ from, length }) => minutesAfter(minute, from) < length)
    );
  }

  /** Returns when the next interval starts. */
  nextStart(after: WallTime): WallTime {
    const date = localClock(after);
    const minutes = Math.min(
      ...this.#intervals.map(({ from }) => minutesAfter(from, minuteOfWeek(date)) || weekMinutes),
    );
    // Add the minutes in local calendar time, because a day may have 23 hours.
    date.setUTCMinutes(date.getUTCMinutes() + minutes, 0, 0);
    const begins = timeOfLocalClock(date);
    // In the hour that repeats when daylight saving ends, the first occurrence of that local time may already be past.
    return wallTime(begins > after ? begins : after + date.getTime() - localClock(after).getTime());
  }
}

/** Returns how many minutes `minute` is after `from`, wrapping around the week. */
const minutesAfter = (minute: number, from: number): number => (minute - from + weekMinutes) % weekMinutes;

const minuteOfWeek = (date: Date): number =>
  date.getUTCDay() * dayMinutes + date.getUTCHours() * 60 + date.getUTCMinutes();

function parseIntervals(part: string): readonly Interval[] | null {
  const [, days = part, from = 'midnight', to = 'midnight'] = withTimes.exec(part) ?? [];
  // "Night" without times is rejected, because its start is ambiguous.
  const weekdays = days === part && part.includes('night') ? null : parseWeekdays(days);
  const begin = minuteOfDay(from);
  const end = minuteOfDay(to);
  if (weekdays === null || begin === null || end === null) return null;
  const length = (end - begin + dayMinutes) % dayMinutes || dayMinutes;
  return weekdays.map((day) => ({ from: day * dayMinutes + begin, length }));
}

function minuteOfDay(text: string): number | null {
  const found = parseTimeOfDay(text.replace(/^24[:.]?0?0?$/, 'midnight'));
  return found === null ? null : found.hour * 60 + found.minute;
}

/** Parses “mon-fri”, “sat and sun” or “weekends”; empty text means every day. */
function parseWeekdays(text: string): readonly number[] | null {
  const names = text.split(' ').filter((word) => !['', 'on', 'and', 'every', 'at'].includes(word));
  if (names.length === 0) return [0, 1, 2, 3, 4, 5, 6];
  const days = names.map((name) => {
    const [first = [], last] = name.split('-').map((word) => parseCronWeekdays(parseCronWeekday(word)));
    if (last === undefined) return first;
    const from = first[0];
    const to = last[0];
    if (first.length !== 1 || last.length !== 1 || from === undefined || to === undefined) return [];
    return Array.from({ length: ((to - from + 7) % 7) + 1 }, (_, at) => (from + at) % 7);
  });
  return days.some((found) => found.length === 0) ? null : [...new Set(days.flat())];
}

/** Parses a cron weekday field: “3”, “0,6”, “1-5” or “*”. */
function parseCronWeekdays(cron: string | null): readonly number[] {
  if (cron === null) return [];
  if (cron === '*') return [0, 1, 2, 3, 4, 5, 6];
  return cron === '1-5' ? [1, 2, 3, 4, 5] : cron.split(',').map(Number);
}
