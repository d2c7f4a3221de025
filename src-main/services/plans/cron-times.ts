import { Cron, CronPattern } from 'croner';
import { wallTime, type WallTime } from '../../../shared/domain/ids.ts';
import type { PosixZone } from '../../../shared/domain/posix-zone.ts';
import { timeOfClock, zoneRule } from '../../../shared/domain/time-zone.ts';

/** When something is due. */
export interface Times {
  /** The first moment later than that; null for none. */
  after(time: WallTime): WallTime | null;
}

/** What a person has said of a time. */
export interface Said {
  /** In small letters, with single spaces. */
  readonly words: string;
  readonly timeZone: string;
  /** When it was said. */
  readonly since: WallTime;
}

type Next = (after: number) => number | null;

const dialect = { mode: '5-part', fixedTimeRule: 'no-wildcard' } as const;

/**
 * A cron line of five fields; throws for any other text. A time of day that the change of clocks leaves out comes right after it, and
 * one that comes twice counts once, as in Vixie cron; whatever has a step goes on in each hour that passes.
 */
export function cron(line: string, timeZone: string): Times {
  const rule = zoneRule(timeZone);
  const pattern = new Cron(line, {
    ...dialect,
    ...(rule === null ? { timezone: timeZone } : { utcOffset: 0 }),
    paused: true,
  });
  const next: Next = (time) => pattern.nextRun(new Date(time))?.getTime() ?? null;
  // Croner knows zones only by name. For a rule it finds the next reading of the clock, and the rule says when that is.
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
    const due = timeOfClock(rule.offsetAt, clock);
    if (due > time) return due;
  }
  return null;
}

/** Searches each period between two changes of the clocks in turn. */
function nextInterval(next: Next, rule: PosixZone, time: number): number | null {
  for (let from = time + 1; ; from = rule.changeAfter(from)) {
    const offset = rule.offsetAt(from);
    const clock = next(from - 1 + offset);
    if (clock === null) return null;
    if (clock - offset < rule.changeAfter(from)) return clock - offset;
  }
}

/** Whenever one of them is due. */
export const anyOf = (all: readonly Times[]): Times => ({
  after(time) {
    const found = all.flatMap((times) => times.after(time) ?? []);
    return found.length === 0 ? null : wallTime(Math.min(...found));
  },
});
