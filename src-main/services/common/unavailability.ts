import { wallTime } from '../../../shared/domain/ids.ts';
import type { Unavailability } from '../../../shared/domain/sharing-conditions.ts';
import { msg } from '../../../shared/language/msg.ts';
import { formatLocalTimeOfDay, localClock } from '../../os/local-time-zone.ts';
import { isRecord } from './stream-messages.ts';

const dayMs = 24 * 3_600_000;

/** Describes why a machine is unavailable, as a phrase to follow its name: "is unavailable until 22:00". */
export function formatUnavailability(unavailability: Unavailability, now: number): string {
  if (unavailability.why === 'battery') return msg('node.onBattery');
  if (unavailability.why === 'person') return msg('node.inUse');
  const until = localClock(unavailability.until);
  const day =
    unavailability.until - now < dayMs
      ? ''
      : `${until.toLocaleDateString('en', { weekday: 'long', timeZone: 'UTC' })}, `;
  return msg('node.unavailableUntil', { day, until: formatLocalTimeOfDay(unavailability.until) });
}

/** The explanation given to submitters whose work must wait for this machine. */
export const unavailableMessage = (unavailability: Unavailability, now: number): string =>
  msg('node.notTakingTasks', { unavailability: formatUnavailability(unavailability, now) });

/** Parses the unavailability that another machine reports; null if the value is not recognised. */
export function parseUnavailability(value: unknown): Unavailability | null {
  if (!isRecord(value)) return null;
  const { why, until } = value;
  if (why === 'battery' || why === 'person') return { why };
  // Larger values are outside the range of `Date`.
  return why === 'hours' && typeof until === 'number' && Math.abs(until) <= 8.64e15
    ? { why, until: wallTime(until) }
    : null;
}
