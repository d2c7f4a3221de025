import { fail, ok, type Result } from '../../../shared/domain/failure.ts';
import { wallTime, type WallTime } from '../../../shared/domain/ids.ts';
import { localClock, timeOfLocalClock } from '../../local-zone.ts';
import { timeOfDay, weekdayOf } from '../plans/day-words.ts';

const dayMinutes = 24 * 60;
const weekMinutes = 7 * dayMinutes;
const partsMax = 50;

/** In minutes, from the beginning of a week on Sunday. It may reach into the next one. */
interface Stretch {
  readonly from: number;
  readonly length: number;
}

const time = '(?:noon|midnight|\\d{1,2}(?:[:.]\\d{2})?(?: ?[ap]m)?)';
const withTimes = new RegExp(`^(.*?) ?(${time}) ?(?:-|–|to) ?(${time})$`);

/** Times that come again every week, by the clock on the wall of this machine. */
export class WeekHours {
  readonly #stretches: readonly Stretch[];

  private constructor(stretches: readonly Stretch[]) {
    this.#stretches = stretches;
  }

  /** “22:00-07:00, weekends”, “mon-fri 18:00-08:00”: whatever one of the parts says. Nothing means any time. */
  static of(words: string): Result<WeekHours> {
    const parts = words
      .toLowerCase()
      .split(',')
      .map((part) => part.trim().replace(/\s+/g, ' '))
      .filter((part) => part !== '');
    if (parts.length > partsMax) return fail('limit-reached', `Hours have up to ${partsMax} parts.`, 'Leave some out.');
    const stretches: Stretch[] = [];
    for (const part of parts) {
      const found = stretchesOf(part);
      if (found === null)
        return fail(
          'bad-input',
          `“${part}” are no hours.`,
          'Say for example: 22:00-07:00, or mon-fri 18:00-08:00, weekends',
        );
      stretches.push(...found);
    }
    return ok(new WeekHours(stretches));
  }

  isIn(at: WallTime): boolean {
    const minute = minuteOf(localClock(at));
    return this.#stretches.length === 0 || this.#stretches.some(({ from, length }) => ahead(minute, from) < length);
  }

  /** When the next of them begins. */
  next(after: WallTime): WallTime {
    const date = localClock(after);
    const minutes = Math.min(...this.#stretches.map(({ from }) => ahead(from, minuteOf(date)) || weekMinutes));
    // Counted on the calendar: a day may have 23 hours.
    date.setUTCMinutes(date.getUTCMinutes() + minutes, 0, 0);
    const begins = timeOfLocalClock(date);
    // In the hour that comes twice, the first such reading of the clock may be over.
    return wallTime(begins > after ? begins : after + date.getTime() - localClock(after).getTime());
  }
}

/** How far `minute` of a week lies after `from`. */
const ahead = (minute: number, from: number): number => (minute - from + weekMinutes) % weekMinutes;

const minuteOf = (date: Date): number => date.getUTCDay() * dayMinutes + date.getUTCHours() * 60 + date.getUTCMinutes();

function stretchesOf(part: string): readonly Stretch[] | null {
  const [, days = part, from = 'midnight', to = 'midnight'] = withTimes.exec(part) ?? [];
  // Of a night by itself nobody knows when it begins.
  const weekdays = days === part && part.includes('night') ? null : weekdaysOf(days);
  const [begin, end] = [minuteOfDay(from), minuteOfDay(to)];
  if (weekdays === null || begin === null || end === null) return null;
  const length = (end - begin + dayMinutes) % dayMinutes || dayMinutes;
  return weekdays.map((day) => ({ from: day * dayMinutes + begin, length }));
}

function minuteOfDay(words: string): number | null {
  const found = timeOfDay(words.replace(/^24[:.]?0?0?$/, 'midnight'));
  return found === null ? null : found.hour * 60 + found.minute;
}

/** “mon-fri”, “sat and sun”, “weekends”; all for no word. */
function weekdaysOf(words: string): readonly number[] | null {
  const names = words.split(' ').filter((word) => !['', 'on', 'and', 'every', 'at'].includes(word));
  if (names.length === 0) return [0, 1, 2, 3, 4, 5, 6];
  const days = names.map((name) => {
    const [first = [], last] = name.split('-').map((word) => numbersOf(weekdayOf(word)));
    if (last === undefined) return first;
    const [from, to] = [first[0], last[0]];
    if (first.length !== 1 || last.length !== 1 || from === undefined || to === undefined) return [];
    return Array.from({ length: ((to - from + 7) % 7) + 1 }, (_, at) => (from + at) % 7);
  });
  return days.some((found) => found.length === 0) ? null : [...new Set(days.flat())];
}

/** A weekday as cron writes it: “3”, “0,6”, “1-5” or “*”. */
function numbersOf(cron: string | null): readonly number[] {
  if (cron === null) return [];
  if (cron === '*') return [0, 1, 2, 3, 4, 5, 6];
  return cron === '1-5' ? [1, 2, 3, 4, 5] : cron.split(',').map(Number);
}
