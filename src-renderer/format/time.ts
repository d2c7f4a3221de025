import { currentLocale, t } from '../../shared/language/i18n.ts';

/** Formatting of durations and points in time. */

const secondMs = 1_000;
const minuteMs = 60 * secondMs;
const hourMs = 60 * minuteMs;
const dayMs = 24 * hourMs;

/** A duration in its two largest units: `240 ms`, `4.2 s`, `3 min 5 s`, `2 h 10 min`, `3 d 4 h`. */
export function formatDuration(durationMs: number): string {
  const ms = Math.max(0, durationMs);
  if (ms < 1) return ms === 0 ? '0 s' : `${tenths.format(ms)} ms`;
  if (ms < secondMs) return `${Math.round(ms)} ms`;
  if (ms < 10 * secondMs) return `${tenths.format(Math.floor(ms / 100) / 10)} s`;
  return wholeSeconds(ms);
}

const tenths = new Intl.NumberFormat(currentLocale(), { minimumFractionDigits: 1, maximumFractionDigits: 1 });

function wholeSeconds(ms: number): string {
  if (ms < minuteMs) return `${Math.floor(ms / secondMs)} s`;
  if (ms < hourMs) return pair(ms, minuteMs, 'min', secondMs, 's');
  if (ms < dayMs) return pair(ms, hourMs, 'h', minuteMs, 'min');
  return pair(ms, dayMs, t('app.daysUnit'), hourMs, 'h');
}

/** Whole seconds and above, for ages and countdowns that tick once a second. */
export function formatAge(ageMs: number): string {
  return wholeSeconds(Math.max(0, ageMs));
}

/** "4 s ago", "3 min ago", "just now", in one unit; never a negative age, because two machines' clocks differ. */
export function formatAgo(at: number, now: number): string {
  const ageMs = now - at;
  if (ageMs < 2 * secondMs) return t('app.justNow');
  const unit = ageMs < minuteMs ? secondMs : ageMs < hourMs ? minuteMs : ageMs < dayMs ? hourMs : dayMs;
  return t('app.ago', { age: formatAge(Math.floor(ageMs / unit) * unit) });
}

// Created once: lists show hundreds of times, and creating a formatter costs more than using it.
const timeFormat = new Intl.DateTimeFormat(currentLocale(), {
  hour: '2-digit',
  minute: '2-digit',
  second: '2-digit',
  hour12: false,
});
const dayFormat = new Intl.DateTimeFormat(currentLocale(), { day: 'numeric', month: 'short' });

/** The time of day, with the date when it is another day. */
export function formatClock(at: number, now: number): string {
  const date = new Date(at);
  const time = timeFormat.format(date);
  return date.toDateString() === new Date(now).toDateString() ? time : `${dayFormat.format(date)} ${time}`;
}

const minuteFormat = new Intl.DateTimeFormat(currentLocale(), { hour: '2-digit', minute: '2-digit', hour12: false });
/** The time of day without seconds, for axes. */
export const formatMinute = (at: number): string => minuteFormat.format(at);

/** A past or future time, to the minute: `Mon 21 Dec 02:00`. */
export function formatMoment(at: number): string {
  const day = new Date(at).toLocaleDateString(currentLocale(), { weekday: 'short', day: 'numeric', month: 'short' });
  const time = new Date(at).toLocaleTimeString(currentLocale(), { hour: '2-digit', minute: '2-digit', hour12: false });
  return `${day} ${time}`;
}

function pair(ms: number, largeMs: number, large: string, smallMs: number, small: string): string {
  const whole = Math.floor(ms / largeMs);
  const rest = Math.floor((ms % largeMs) / smallMs);
  return rest === 0 ? `${whole} ${large}` : `${whole} ${large} ${rest} ${small}`;
}
