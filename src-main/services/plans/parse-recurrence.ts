import { wallTime, type WallTime } from '../../../shared/domain/ids.ts';
import { parseTimeOfDay, parseCronWeekday, type TimeOfDay } from '../../../shared/domain/parse-day-time.ts';
import { anyOf, cron, type DayRules, type TimeExpression, type DueTimes } from './cron-times.ts';

const minuteMs = 60_000;
const hourMinutes = 60;
const dayMinutes = 24 * hourMinutes;
/** Minutes per unit, keyed by the unit's first letter. */
const unitMinutes: Readonly<Record<string, number>> = { h: hourMinutes, d: dayMinutes, w: 7 * dayMinutes };

/**
 * Parses "day at 02:00", "monday and thursday at 9:00", "month on the 15th at 6:00", "15 minutes" or "30 days"; null
 * for anything else.
 */
export function parseRecurrence({ words, timeZone, since, dayRules }: TimeExpression): DueTimes | null {
  const text = words.replace(/^every /, '');
  const step = /^(?:(\d{1,4}) ?)?(minute|min|hour|h|day|d|week)s?$/.exec(text);
  // Without a number, "day" and "week" mean calendar days and weeks rather than intervals.
  if (step !== null && !/^(d|week)/.test(text)) {
    const minutes = Number(step[1] ?? 1) * (unitMinutes[step[2]?.[0] ?? ''] ?? 1);
    return minutes === 0 ? null : intervalTimes(minutes, timeZone, since);
  }
  const rule = parseCalendarRule(text, dayRules);
  if (rule === null) return null;
  const lines = rule.dates.flatMap((dates) => rule.clock.map(({ hour, minute }) => `${minute} ${hour} ${dates}`));
  return anyOf(lines.map((line) => cron(line, timeZone)));
}

/** Intervals that divide an hour or a day are aligned to the clock; others count from when the schedule was created. */
function intervalTimes(minutes: number, timeZone: string, since: WallTime): DueTimes {
  if (minutes === hourMinutes) return cron('0 * * * *', timeZone);
  if (hourMinutes % minutes === 0) return cron(`*/${minutes} * * * *`, timeZone);
  if (dayMinutes % minutes === 0 && minutes % hourMinutes === 0) {
    const hours = Array.from({ length: dayMinutes / minutes }, (_, at) => (at * minutes) / hourMinutes);
    return cron(`0 ${hours.join(',')} * * *`, timeZone);
  }
  const stepMs = minutes * minuteMs;
  return { after: (time) => wallTime(since + Math.max(1, Math.floor((time - since) / stepMs) + 1) * stepMs) };
}

interface CalendarRule {
  /** Alternatives, each with the cron fields for day of month, month and weekday. */
  readonly dates: readonly string[];
  readonly clock: readonly TimeOfDay[];
}

/** Parses days followed by times of day. Each may be a list, and either may be omitted. */
function parseCalendarRule(text: string, dayRules: DayRules): CalendarRule | null {
  const parts =
    /^(?:(month on (?:the )?(?:last day|\d{1,2}[a-z]*)|[a-z][a-z, ]*?))?(?:(?:^| )(?:at )?(\d.*|noon|midnight))?$/.exec(
      text,
    );
  if (parts === null || text === '') return null;
  const [, days = 'day', hours = 'midnight'] = parts;
  const dates = parseCronDates(days, dayRules);
  const clock = hours.split(/ ?, ?| and /).map(parseTimeOfDay);
  return dates === null || clock.includes(null) ? null : { dates, clock: clock.filter((time) => time !== null) };
}

function parseCronDates(words: string, dayRules: DayRules): string[] | null {
  if (words === 'week') return ['* * 1'];
  if (words === 'month') return ['1 * *'];
  if (/^month on (the )?last day$/.test(words)) return ['L * *'];
  const date = /^month on (?:the )?(\d{1,2})(?:st|nd|rd|th)?$/.exec(words);
  if (date !== null) return monthlyDates(Number(date[1]), dayRules);
  const days = words.split(/ ?, ?(?:and )?| and /).map(parseCronWeekday);
  return days.includes(null) ? null : [`* * ${days.join(',')}`];
}

/** A month that is too short for the day gets its last one. */
function monthlyDates(day: number, dayRules: DayRules): string[] | null {
  if (day < 1 || day > 31) return null;
  if (day <= 28 || dayRules === 'original') return [`${day} * *`];
  return day === 31 ? ['L * *'] : [`${day} * *`, 'L 2 *'];
}
