/** This process's time zone. Node's own Date and Intl ignore or misread TZ when it is a path or a POSIX rule. */
import { readFileSync, realpathSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { makeFailure, type Failure } from '../../shared/domain/failure.ts';
import { isTimeZone, isZoneName, localClockToTime, zoneOffsets, type OffsetAt } from '../../shared/domain/time-zone.ts';
import { msg } from '../../shared/language/msg.ts';

type Environment = Readonly<Record<string, string | undefined>>;

const systemZoneFile = '/etc/localtime';
const zoneFileBytesMax = 1_024 * 1_024;

/**
 * Returns the zone's name or POSIX rule, found as tzset(3) does. An invalid TZ is returned unchanged, for an error
 * message.
 */
export function localTimeZone(env: Environment = process.env): string {
  const variable = env['TZ']?.replace(/^:/, '');
  if (variable === undefined) {
    const { timeZone = '' } = Intl.DateTimeFormat().resolvedOptions() as { timeZone?: string };
    return isZoneName(timeZone) ? timeZone : (zoneOfFile(systemZoneFile) ?? 'UTC');
  }
  if (variable === '') return 'UTC';
  // Many containers have no such file, and run on UTC.
  if (variable === systemZoneFile) return zoneOfFile(variable) ?? 'UTC';
  const name = variable.replace(/^(posix|right)\//, '');
  return isZoneName(name) ? name : (zoneOfFile(resolve(env['TZDIR'] ?? '/usr/share/zoneinfo', variable)) ?? variable);
}

/**
 * Identifies a zone file by its path in the time zone database, or else by the rule for current and future times that
 * ends a TZif file (RFC 8536).
 */
function zoneOfFile(path: string): string | null {
  try {
    const [, name = ''] = /\/zoneinfo[^/]*\/(?:posix\/|right\/)?(.+)$/.exec(realpathSync(path)) ?? [];
    if (isZoneName(name)) return name;
    const found = statSync(path);
    if (!found.isFile() || found.size > zoneFileBytesMax) return null;
    return /^TZif.*\n([^\n]+)\n$/s.exec(readFileSync(path, 'latin1'))?.[1] ?? null;
  } catch {
    return null;
  }
}

/** Why TZ cannot be used; null if it can. */
export function timeZoneFailure(env: Environment = process.env): Failure | null {
  if (isTimeZone(localTimeZone(env))) return null;
  return makeFailure('bad-input', msg('files.invalidTimeZone', { value: env['TZ'] ?? '' }), msg('files.setTimeZone'));
}

let cached: { readonly variable: string; readonly offsetAt: OffsetAt } | null = null;

/** An invalid TZ counts as UTC, as in the C library. */
function localOffsetAt(time: number): number {
  const variable = process.env['TZ'];
  if (variable === undefined) return -new Date(time).getTimezoneOffset() * 60_000;
  if (cached?.variable !== variable) {
    const zone = localTimeZone();
    cached = { variable, offsetAt: zoneOffsets(isTimeZone(zone) ? zone : 'UTC') };
  }
  return cached.offsetAt(time);
}

/** A Date whose UTC fields are the local clock at that time. */
export const localClock = (time: number): Date => new Date(time + localOffsetAt(time));

/** The inverse of `localClock`. */
export const timeOfLocalClock = (clock: Date): number => localClockToTime(localOffsetAt, clock.getTime());

/** The local time of day, as “14:05”. */
export function formatLocalTimeOfDay(time: number): string {
  const clock = localClock(time);
  return [clock.getUTCHours(), clock.getUTCMinutes()].map((part) => String(part).padStart(2, '0')).join(':');
}
