import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { isTimeZone, isZoneName, zoneOffsets } from '../../../../../shared/domain/time-zone.ts';
import { localTimeZone } from '../../../../os/local-time-zone.ts';

const zoneDatabase = '/usr/share/zoneinfo';

/** Read once, because asking `Intl` takes as long as starting a short task. */
let ownZone: string | undefined;

/**
 * The `TZ` that gives a task its submitter's time zone; none if this machine has the same. Windows and many containers
 * have no time zone database, and get the zone's current offset.
 */
export function timeZoneVariable(zone: string | undefined, now: number): { readonly TZ?: string } {
  ownZone ??= localTimeZone();
  if (zone === undefined || zone === ownZone || !isTimeZone(zone)) return {};
  const isUnderstood = !isZoneName(zone) || existsSync(join(zoneDatabase, zone));
  return { TZ: isUnderstood ? zone : fixedOffsetRule(zoneOffsets(zone)(now)) };
}

/** A POSIX rule, whose offset counts westwards: nine hours east of UTC is `LOC-09:00`. */
function fixedOffsetRule(offsetMs: number): string {
  const hoursAndMinutes = new Date(Math.abs(offsetMs)).toISOString().slice(11, 16);
  return offsetMs === 0 ? 'UTC0' : `LOC${offsetMs > 0 ? '-' : '+'}${hoursAndMinutes}`;
}
