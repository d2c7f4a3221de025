import { Cron } from 'croner';
import { wallTime, type WallTime } from '../../../shared/domain/ids.ts';
import type { PosixZone } from '../../../shared/domain/posix-time-zone.ts';
import { localClockToTime, zoneOffsets, zoneRule, type OffsetAt } from '../../../shared/domain/time-zone.ts';

/** The times at which a schedule is due. */
export interface DueTimes {
  /** The first due time after `time`; null if there is none. */
  after(time: WallTime): WallTime | null;
}

/**
 * How a recurrence selects its days. Schedules stored by releases up to 0.9 keep the `original` rules: a month that lacks
 * the day is left out, and a wildcard with a step restricts a cron line's day like any other value.
 */
export type DayRules = 'current' | 'original';

/** A time or recurrence as entered by the user. */
export interface TimeExpression {
  /** The text in lower case, with single spaces. */
  readonly words: string;
  readonly timeZone: string;
  /** When the expression was entered; relative times count from here. */
  readonly since: WallTime;
  readonly dayRules: DayRules;
}

type Next = (after: number) => number | null;

/** How many values each field has. */
const fieldSizes = [60, 24, 31, 12, 7];
const fieldStarts = [0, 0, 1, 1, 0];

const isWildcard = (field = ''): boolean => /^[*?]/.test(field);

/**
 * Parses a five-field cron expression as Debian's cron does; throws for any other text. That cron looks only at the first
 * character of a field to tell a wildcard, so one with a step counts too:
 *
 * - With a wildcard as the day of the month or of the week, a day must match both fields. Otherwise either is enough.
 * - With a wildcard as the minute or hour, the line follows the clock through a daylight saving change. Otherwise a time that
 *   is skipped runs right after the change, and one that occurs twice runs once.
 */
export function cron(line: string, timeZone: string, dayRules: DayRules = 'current'): DueTimes {
  const fields = (line === '@hourly' ? '0 * * * *' : line).split(' ');
  const [minute, hour, day, , weekday] = fields;
  const isFixedTime = !isWildcard(minute) && !isWildcard(hour);
  const rule = zoneRule(timeZone);
  // In UTC, Croner finds the next wall-clock time, which is then converted to an instant. It knows no POSIX TZ rules, and
  // has its own idea of which times are fixed.
  const pattern = new Cron(fields.map(withoutLongSteps).join(' '), {
    mode: '5-part',
    domAndDow: dayRules === 'current' && (isWildcard(day) || isWildcard(weekday)),
    ...(isFixedTime || rule !== null ? { utcOffset: 0 } : { timezone: timeZone }),
    paused: true,
  });
  const next: Next = (time) => pattern.nextRun(new Date(time))?.getTime() ?? null;
  const offsetAt = zoneOffsets(timeZone);
  const find: Next = (time) => {
    if (isFixedTime) return nextFixedTime(next, offsetAt, time);
    return rule === null ? next(time) : nextInterval(next, rule, time);
  };
  return {
    after(time) {
      const found = find(time);
      return found === null ? null : wallTime(found);
    },
  };
}

/** A step that is longer than its field selects only the start of its range. Croner would refuse it. */
const withoutLongSteps = (field: string, at: number): string =>
  field.replace(/(?<=^|,)(?:\*|(\w+)-\w+)\/(\d+)(?=,|$)/g, (range, start: string | undefined, step: string) =>
    Number(step) > (fieldSizes[at] ?? Infinity) ? (start ?? String(fieldStarts[at])) : range,
  );

function nextFixedTime(next: Next, offsetAt: OffsetAt, time: number): number | null {
  for (let clock = next(time + offsetAt(time)); clock !== null; clock = next(clock)) {
    const due = localClockToTime(offsetAt, clock);
    if (due > time) return due;
  }
  return null;
}

/** Searches each period between two UTC offset changes in turn. */
function nextInterval(next: Next, rule: PosixZone, time: number): number | null {
  for (let from = time + 1; ; from = rule.changeAfter(from)) {
    const offset = rule.offsetAt(from);
    const clock = next(from - 1 + offset);
    if (clock === null) return null;
    if (clock - offset < rule.changeAfter(from)) return clock - offset;
  }
}

/** The union of several schedules. */
export const anyOf = (all: readonly DueTimes[]): DueTimes => ({
  after(time) {
    const found = all.flatMap((times) => times.after(time) ?? []);
    return found.length === 0 ? null : wallTime(Math.min(...found));
  },
});
