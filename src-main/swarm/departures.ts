/**
 * A right that is given to a machine ends with that machine's membership. Whoever stores such rights stores the departures that it
 * has dealt with beside them, and so notices a new one even if it was off until the machine had come back.
 */
import { nodeId, type NodeId } from '../../shared/domain/ids.ts';
import type { MembershipRecord } from './signed-records.ts';

/** For each machine that has ever left or been removed, a number that grows with each departure. */
export type Departures = Readonly<Record<string, number>>;

/** The reason of the revocation that only demotes an admin. It is in signed records, and so must never change. */
export const demotionReason = 'gets another role';

export const hasDeparted = (id: string, before: Departures, now: Departures): boolean =>
  (now[id] ?? 0) > (before[id] ?? 0);

export const departedSince = (before: Departures, now: Departures): NodeId[] =>
  Object.keys(now)
    .filter((id) => hasDeparted(id, before, now))
    .map(nodeId);

/** `inForce` has the valid records and the leave records, and `voided` all others. */
export function findDepartures(
  founder: NodeId,
  inForce: ReadonlyMap<NodeId, readonly MembershipRecord[]>,
  voided: readonly MembershipRecord[],
): Departures {
  const departures: Record<string, number> = {};
  const add = (id: NodeId, nextSerial: number): void => {
    departures[id] = Math.max(departures[id] ?? 0, nextSerial);
  };
  for (const [id, records] of inForce)
    for (const { kind, body } of records) {
      if (kind === 'revocation' && body.reason !== demotionReason) add(id, body.serial + 1);
      if (kind === 'grant' && body.rejoins === true) add(id, body.serial);
    }
  // A machine also loses its membership if its admission becomes void.
  for (const { kind, body } of voided) {
    const wasAdmitted = inForce
      .get(body.member)
      ?.some((record) => record.kind === 'grant' && record.body.serial <= body.serial);
    if (kind === 'grant' && body.member !== founder && wasAdmitted !== true) add(body.member, body.serial + 1);
  }
  return departures;
}
