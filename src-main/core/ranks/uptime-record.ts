import type { NodeId } from '../../../shared/domain/ids.ts';
import { membersMax } from '../machine/limits.ts';

/** A machine's observations of its own and others' uptime, as saved between runs of the process. */
export interface UptimeRecord {
  /** The calendar hour of the last sample. */
  readonly hour: number;
  /** Hours since sampling started, with older hours decayed. */
  readonly passed: number;
  /** Each observed machine, with its decayed count of hours online and the last hour in which it was seen. */
  readonly met: readonly { readonly node: NodeId; readonly hours: number; readonly last: number }[];
}

/**
 * Whether this machine could have made the record. It sees itself in every sampled hour, so no machine has more hours
 * than itself, and it has no more than have passed. A damaged record, or another machine's, usually fails this check.
 */
export function isPlausibleUptimeRecord({ passed, met }: UptimeRecord, self: NodeId): boolean {
  const own = met.find(({ node }) => node === self)?.hours ?? 0;
  return met.length <= membersMax && own <= passed && met.every(({ hours }) => hours > 0 && hours <= own);
}
