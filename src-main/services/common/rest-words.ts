import { wallTime } from '../../../shared/domain/ids.ts';
import type { Rest } from '../../../shared/domain/lending.ts';
import { clockText, localClock } from '../../local-zone.ts';
import { isRecord } from './stream-messages.ts';

const dayMs = 24 * 3_600_000;

/** Follows the name of the machine: “rests until 22:00”. */
export function restWords(rest: Rest, now: number): string {
  if (rest.why === 'battery') return 'runs on battery';
  if (rest.why === 'person') return 'somebody is at it';
  const until = localClock(rest.until);
  const day =
    rest.until - now < dayMs ? '' : `${until.toLocaleDateString('en', { weekday: 'long', timeZone: 'UTC' })}, `;
  return `rests until ${day}${clockText(rest.until)}`;
}

/** For those whose work has to wait for it. */
export const notNow = (rest: Rest, now: number): string =>
  `the machine does not work for others now (${restWords(rest, now)})`;

/** What another machine says of its rest; null when it says nothing that is known here. */
export function restIn(value: unknown): Rest | null {
  if (!isRecord(value)) return null;
  const { why, until } = value;
  if (why === 'battery' || why === 'person') return { why };
  // Beyond this no date has words.
  return why === 'hours' && typeof until === 'number' && Math.abs(until) <= 8.64e15
    ? { why, until: wallTime(until) }
    : null;
}
