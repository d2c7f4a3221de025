import { wallTime, type NodeId, type SwarmId, type WallTime } from '../../shared/domain/ids.ts';
import type { Grant } from '../../shared/domain/member.ts';
import {
  recordNumberMax,
  knownRecordIdsMax,
  revocationReasonCharsMax,
  signGrant,
  signRevocation,
  type Genesis,
  type MembershipRecord,
  type SignedRecord,
} from './signed-records.ts';
import { isLeave, isRemoval } from './record-ordering.ts';
import type { ResolvedMembership } from './resolve-membership.ts';
import type { Signer } from './signature.ts';

/** The records that the signing machine has seen, which a new record refers to. */
export interface SignerKnowledge extends Pick<ResolvedMembership, 'valid'> {
  readonly swarm: SwarmId;
  readonly genesis: Genesis;
  readonly records: readonly MembershipRecord[];
}

export interface Admission extends Pick<Grant, 'member' | 'name' | 'role' | 'rejoins'> {
  readonly now: WallTime;
}

/**
 * How far a revocation advances the serial. A stored grant without `knows` supersedes a revocation by a higher serial
 * alone, and must not do so by accident.
 */
const serialsAhead = 8;
/** The maximum jump of a record's date. A century lets even a swarm founded with a clock at 1970 reach the present. */
const leapMsMax = 100 * 365 * 24 * 3_600_000;

/** Signs a grant that references the signer's own grants and every removal that it supersedes. */
export function signAdmission(
  signer: Signer,
  known: SignerKnowledge,
  options: Admission,
  serial = Math.min(highestSerial(options.member, known) + 1, recordNumberMax),
): readonly SignedRecord[] {
  const { now, ...grant } = options;
  const removals = known.records.filter((record) => isRemoval(record) && record.body.member === grant.member);
  const common = { ...grant, swarm: known.swarm, issuedAt: nextIssueTime(known, now), serial };
  return signInChunks([...ownGrants(signer, known), ...removals], (knows) => signGrant(signer, { ...common, knows }));
}

/** Signs a revocation that references the signer's own grants and every record that the removed machine had signed. */
export function signRemoval(
  signer: Signer,
  known: SignerKnowledge,
  options: { readonly member: NodeId; readonly reason: string; readonly now: WallTime },
): readonly SignedRecord[] {
  const { member, now } = options;
  const serial = highestSerial(member, known);
  // Replace characters that JSON would escape, because the escapes could exceed the record's size limit.
  const reason = options.reason.replaceAll(/[\p{Cc}\p{Cs}]/gu, ' ').slice(0, revocationReasonCharsMax);
  const common = { swarm: known.swarm, member, reason, issuedAt: nextIssueTime(known, now) };
  if (signer.id === member) return [signRevocation(signer, { ...common, serial })];
  const seen = known.records.filter(({ body }) => body.admin === member);
  return signInChunks([...ownGrants(signer, known), ...seen], (knows) =>
    signRevocation(signer, { ...common, serial: Math.min(serial + serialsAhead, recordNumberMax), knows }),
  );
}

/** Signs as many records as are needed to reference all `known` records. */
function signInChunks(
  known: readonly MembershipRecord[],
  sign: (knows: readonly string[]) => SignedRecord,
): readonly SignedRecord[] {
  const ids = known.map(({ id }) => id);
  const count = Math.max(1, Math.ceil(ids.length / knownRecordIdsMax));
  return Array.from({ length: count }, (_, at) =>
    sign(ids.slice(at * knownRecordIdsMax, (at + 1) * knownRecordIdsMax)),
  );
}

/** Includes grants that are currently void, because the record that voids them may itself turn out to be void. */
const ownGrants = (signer: Signer, { records }: SignerKnowledge): readonly MembershipRecord[] =>
  records.filter(({ kind, body }) => kind === 'grant' && body.member === signer.id);

/** The highest serial that an admin has used for a machine. The machine's own leave records cannot raise it. */
const highestSerial = (member: NodeId, { records }: SignerKnowledge): number =>
  records.reduce(
    (highest, record) =>
      record.body.member === member && !isLeave(record) ? Math.max(highest, record.body.serial) : highest,
    0,
  );

/**
 * Returns a date after all valid records, because stored records without `knows` are ordered by date. The jump is capped, so that a
 * wrong clock cannot exhaust the date range. Leave records and void records do not advance the date.
 */
function nextIssueTime({ genesis, valid }: SignerKnowledge, now: WallTime): WallTime {
  let latest: number = genesis.createdAt;
  for (const { body } of valid) latest = Math.max(latest, body.issuedAt);
  return wallTime(Math.min(Math.max(now, latest + 1), latest + leapMsMax, recordNumberMax));
}
