import { Cron, CronPattern } from 'croner';
import { wallTime, type WallTime } from '../../../shared/domain/ids.ts';
import type { PosixZone } from '../../../shared/domain/posix-time-zone.ts';
import { localClockToTime, zoneRule } from '../../../shared/domain/time-zone.ts';

/** The times at which a schedule is due. */
export interface DueTimes {
  /** The first due time after `time`; null if there is none. */
  after(time: WallTime): WallTime | null;
}

/** A time or recurrence as entered by the user. */
export interface TimeExpression {
  /** The text in lower case, with single spaces. */
  readonly words: string;
  readonly timeZone: string;
  /** When the expression was entered; relative times count from here. */
  readonly since: WallTime;
}

type Next = (after: number) => number | null;

const dialect = { mode: '5-part', fixedTimeRule: 'no-wildcard' } as const;

/**
 * Parses a five-field cron expression; throws for any other text. As in Vixie cron, a fixed time skipped by a daylight
 * saving change runs right after the change, and one that occurs twice runs once. Expressions with a step run in every
 * hour that elapses.
 */
export function cron(line: string, timeZone: string): DueTimes {
  const rule = zoneRule(timeZone);
  const pattern = new Cron(line, {
    ...dialect,
    ...(rule === null ? { timezone: timeZone } : { utcOffset: 0 }),
    paused: true,
  });
  const next: Next = (time) => pattern.nextRun(new Date(time))?.getTime() ?? null;
  // Croner supports only named zones. For a POSIX TZ rule it finds the next wall-clock time, which the rule converts to
  // an instant.
  const inRule = new CronPattern(line, undefined, dialect).isFixedTime ? nextFixedTime : nextInterval;
  return {
    after(time) {
      const found = rule === null ? next(time) : inRule(next, rule, time);
      return found === null ? null : wallTime(found);
    },
  };
}

function nextFixedTime(next: Next, rule: PosixZone, time: number): number | null {
  for (let clock = next(time + rule.offsetAt(time)); clock !== null; clock = next(clock)) {
    const due = localClockToTime(rule.offsetAt, clock);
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
