import { describe, expect, it } from 'vitest';
import { toDurationOption, parseDuration } from '../../../../shared/domain/duration.ts';

describe('a duration', () => {
  it.each([
    ['90', 90_000],
    ['1.5', 1_500],
    ['500ms', 500],
    ['1h30m', 5_400_000],
    ['1h 30m', 5_400_000],
    ['90 min', 5_400_000],
    ['1.5 hours', 5_400_000],
    ['1 Hour, 30 Minutes', 5_400_000],
    ['1:30:00', 5_400_000],
    ['2 days', 172_800_000],
    ['1 week', 604_800_000],
  ])('is parsed from %s', (text, ms) => {
    expect(parseDuration(text, '--timeout')).toBe(ms);
  });

  it.each(['', 'soon', '1h 30', '5 parsecs', '1h-30m', '1:75:00', '-5m'])('is not parsed from “%s”', (text) => {
    expect(() => parseDuration(text, '--timeout')).toThrow(`--timeout cannot be “${text}”`);
  });

  it('is rejected when it is ambiguous', () => {
    expect(() => parseDuration('1:30', '--timeout')).toThrow('--timeout: “1:30” may be hours or minutes');
  });

  it('is written in the largest unit that divides it', () => {
    expect([3_600_000, 90_000, 5_400_000, 1_500].map(toDurationOption)).toEqual(['1h', '90s', '90m', '1500ms']);
  });
});
