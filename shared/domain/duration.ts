import { usageError } from './failure.ts';
import { msg } from '../language/msg.ts';

const units: readonly (readonly [RegExp, number])[] = [
  [/^(ms|msecs?|milliseconds?)$/, 1],
  [/^(s|secs?|seconds?)$/, 1_000],
  [/^(m|mins?|minutes?)$/, 60_000],
  [/^(hr?s?|hours?)$/, 3_600_000],
  [/^(ds?|days?)$/, 86_400_000],
  [/^(w|weeks?)$/, 7 * 86_400_000],
];

const hint = msg('input.durationExamples');

/**
 * Parses “1h30m”, “90 min”, “1 hour 30 minutes”, “1:30:00” or “500ms”; a bare number means seconds. Returns
 * milliseconds, or throws `bad-input`.
 */
export function parseDuration(text: string, flag: string): number {
  const ms = parseMilliseconds(text, flag);
  if (!Number.isSafeInteger(ms)) throw usageError(msg('jobFile.invalidValue', { key: flag, text }), hint);
  return ms;
}

function parseMilliseconds(text: string, flag: string): number {
  const trimmed = text.trim().toLowerCase();
  if (/^\d+(\.\d+)?$/.test(trimmed)) return Math.round(Number(trimmed) * 1_000);
  const clock = /^(\d+):([0-5]\d):([0-5]\d)$/.exec(trimmed);
  if (clock !== null) return Number(clock[1]) * 3_600_000 + Number(clock[2]) * 60_000 + Number(clock[3]) * 1_000;
  if (/^\d+:\d\d$/.test(trimmed)) {
    const [first = '', second = ''] = trimmed.split(':');
    throw usageError(msg('input.ambiguousDuration', { flag, text }), msg('input.giveDurationUnits', { first, second }));
  }
  const ms = parseDurationWithUnits(trimmed);
  if (ms === null) throw usageError(msg('jobFile.invalidValue', { key: flag, text }), hint);
  return ms;
}

/** Parses “1h30m” or “2 weeks”, in lower case. Returns milliseconds, or null unless every number has a unit. */
export function parseDurationWithUnits(text: string): number | null {
  const parts = [...text.matchAll(/(\d+(?:\.\d+)?)\s*([a-z]+)[\s,]*/g)];
  const amounts = parts.map(
    ([, amount, word = '']) => Number(amount) * (units.find(([name]) => name.test(word))?.[1] ?? NaN),
  );
  const totalMs = amounts.reduce((sum, ms) => sum + ms, 0);
  if (parts.length === 0 || parts.map(([part]) => part).join('') !== text || Number.isNaN(totalMs)) return null;
  return Math.round(totalMs);
}

/** Formats a duration for `parseDuration`, in the largest unit that divides it. */
export function toDurationOption(durationMs: number): string {
  const ms = Math.round(durationMs);
  const [unit, size] = shortUnits.find(([, unitMs]) => ms % unitMs === 0) ?? ['ms', 1];
  return `${ms / size}${unit}`;
}

const shortUnits = [
  ['h', 3_600_000],
  ['m', 60_000],
  ['s', 1_000],
] as const;
