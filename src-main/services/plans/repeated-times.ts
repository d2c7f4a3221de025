import { wallTime, type WallTime } from '../../../shared/domain/ids.ts';
import { timeOfDay, weekdayOf, type TimeOfDay } from './day-words.ts';
import { anyOf, cron, type Said, type Times } from './cron-times.ts';

const minuteMs = 60_000;
const hourMinutes = 60;
const dayMinutes = 24 * hourMinutes;
/** By the first letter of the unit. */
const unitMinutes: Readonly<Record<string, number>> = { h: hourMinutes, d: dayMinutes, w: 7 * dayMinutes };

/** “day at 02:00”, “monday and thursday at 9:00”, “month on the 15th at 6:00”, “15 minutes”, “30 days”; null for anything else. */
export function repeatedTimes({ words, timeZone, since }: Said): Times | null {
  const said = words.replace(/^every /, '');
  const step = /^(?:(\d{1,4}) ?)?(minute|min|hour|h|day|d|week)s?$/.exec(said);
  // Without a number, “day” and “week” mean the calendar's.
  if (step !== null && !/^(d|week)/.test(said)) {
    const minutes = Number(step[1] ?? 1) * (unitMinutes[step[2]?.[0] ?? ''] ?? 1);
    return minutes === 0 ? null : steps(minutes, timeZone, since);
  }
  const turn = turnOf(said);
  return turn && anyOf(turn.clock.map(({ hour, minute }) => cron(`${minute} ${hour} ${turn.dates}`, timeZone)));
}

/** What divides the hour or the day falls on the clock; other steps are counted from when they were asked for. */
function steps(minutes: number, timeZone: string, since: WallTime): Times {
  if (minutes === hourMinutes) return cron('0 * * * *', timeZone);
  if (hourMinutes % minutes === 0) return cron(`*/${minutes} * * * *`, timeZone);
  if (dayMinutes % minutes === 0 && minutes % hourMinutes === 0) {
    const hours = Array.from({ length: dayMinutes / minutes }, (_, at) => (at * minutes) / hourMinutes);
    return cron(`0 ${hours.join(',')} * * *`, timeZone);
  }
  const stepMs = minutes * minuteMs;
  return { after: (time) => wallTime(since + Math.max(1, Math.floor((time - since) / stepMs) + 1) * stepMs) };
}

interface Turn {
  /** Day of the month, month and weekday as cron writes them. */
  readonly dates: string;
  readonly clock: readonly TimeOfDay[];
}

/** Days, and times of the day: both may be several, and either may be left out. */
function turnOf(said: string): Turn | null {
  const parts =
    /^(?:(month on (?:the )?(?:last day|\d{1,2}[a-z]*)|[a-z][a-z, ]*?))?(?:(?:^| )(?:at )?(\d.*|noon|midnight))?$/.exec(
      said,
    );
  if (parts === null || said === '') return null;
  const [, days = 'day', hours = 'midnight'] = parts;
  const dates = datesOf(days);
  const clock = hours.split(/ ?, ?| and /).map(timeOfDay);
  return dates === null || clock.includes(null) ? null : { dates, clock: clock.filter((time) => time !== null) };
}

function datesOf(words: string): string | null {
  if (words === 'week') return '* * 1';
  if (words === 'month') return '1 * *';
  if (words === 'month on the last day') return 'L * *';
  const date = /^month on (?:the )?(\d{1,2})(?:st|nd|rd|th)?$/.exec(words);
  if (date !== null) return Number(date[1]) >= 1 && Number(date[1]) <= 31 ? `${Number(date[1])} * *` : null;
  const days = words.split(/ ?, ?(?:and )?| and /).map(weekdayOf);
  return days.includes(null) ? null : `* * ${days.join(',')}`;
}
