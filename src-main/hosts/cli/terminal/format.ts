/** Human-readable formatting of numbers, times and commands. */
import { formatLocalTimeOfDay, localClock, timeZoneFailure } from '../../../os/local-time-zone.ts';

const halfYearMs = 183 * 24 * 3_600_000;

/** Formats a duration: "340 ms", "12 s", "3 min", "2 h 5 min", "4 d". */
export function formatTimeSpan(ms: number): string {
  if (ms < 1_000) return `${Math.max(0, Math.round(ms))} ms`;
  const seconds = Math.floor(ms / 1_000);
  if (seconds < 60) return `${seconds} s`;
  const minutes = Math.floor(seconds / 60);
  if (minutes < 60) return `${minutes} min`;
  const hours = Math.floor(minutes / 60);
  if (hours < 48) return minutes % 60 === 0 ? `${hours} h` : `${hours} h ${minutes % 60} min`;
  return `${Math.floor(hours / 24)} d`;
}

/** Formats a count with its noun: "1 task", "3 tasks". */
export const formatCountOf = (count: number, one: string, many = `${one}s`): string =>
  `${count} ${count === 1 ? one : many}`;

/** Formats a past time relative to `now`: "3 min ago". */
export const formatTimeAgo = (at: number, now: number): string =>
  now - at < 1_000 ? 'now' : `${formatTimeSpan(now - at)} ago`;

/**
 * Formats a time in the local time zone, such as "Mon 21 Dec 02:00". The year is added if it is more than half a year
 * away.
 */
export function formatLocalTime(at: number, now = Date.now()): string {
  const clock = localClock(at);
  const parts = ([{ weekday: 'short' }, { day: 'numeric' }, { month: 'short' }] as const).map((options) =>
    clock.toLocaleString('en-GB', { ...options, timeZone: 'UTC' }),
  );
  if (Math.abs(at - now) > halfYearMs) parts.push(String(clock.getUTCFullYear()));
  return [...parts, formatLocalTimeOfDay(at), ...(timeZoneFailure() === null ? [] : ['UTC'])].join(' ');
}

/** Formats a command as it would be typed into a POSIX shell. */
export const formatArgv = (argv: readonly string[]): string =>
  argv.map((word) => (/^[\w@%+=:,./{}-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`)).join(' ');
