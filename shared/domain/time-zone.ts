/** A time zone is a name that Intl knows, such as Europe/Berlin, or a POSIX rule. */
import { parsePosixZone, type PosixZone } from './posix-time-zone.ts';

const dayMs = 24 * 3_600_000;

export function isZoneName(timeZone: string): boolean {
  try {
    return new Intl.DateTimeFormat('en', { timeZone }).resolvedOptions().timeZone !== '';
  } catch {
    return false;
  }
}

/**
 * Returns the zone's POSIX rule, or null for a zone name. Some values, such as EST5EDT, are both; the name wins, as in
 * the C library.
 */
export function zoneRule(timeZone: string): PosixZone | null {
  const rule = parsePosixZone(timeZone);
  return rule === null || isZoneName(timeZone) ? null : rule;
}

export const isTimeZone = (timeZone: string): boolean => parsePosixZone(timeZone) !== null || isZoneName(timeZone);

/** Returns a zone's UTC offset at a time, in milliseconds. */
export type OffsetAt = (time: number) => number;

export function zoneOffsets(timeZone: string): OffsetAt {
  const rule = zoneRule(timeZone);
  if (rule !== null) return rule.offsetAt;
  const format = new Intl.DateTimeFormat('en', { timeZone, timeZoneName: 'longOffset' });
  return (time) => {
    const [, sign, hours = '0', minutes = '0'] = /GMT([+-])(\d\d):(\d\d)/.exec(format.format(time)) ?? [];
    return (sign === '-' ? -1 : 1) * (Number(hours) * 60 + Number(minutes)) * 60_000;
  };
}

/**
 * Returns the first instant at which the local clock reaches or jumps over `clock`, a local time encoded as if it were
 * UTC.
 */
export function localClockToTime(offsetAt: OffsetAt, clock: number): number {
  const candidates = [clock - offsetAt(clock - dayMs), clock - offsetAt(clock + dayMs)];
  let early = Math.min(...candidates);
  let late = Math.max(...candidates);
  const isReached = (time: number): boolean => time + offsetAt(time) >= clock;
  if (isReached(early)) return early;
  while (late - early > 1) {
    const middle = Math.floor((early + late) / 2);
    if (isReached(middle)) late = middle;
    else early = middle;
  }
  return late;
}
