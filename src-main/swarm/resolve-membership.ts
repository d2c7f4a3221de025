import type { NodeId, WallTime } from '../../shared/domain/ids.ts';
import type { Revocation, Role } from '../../shared/domain/member.ts';
import type { Genesis, MembershipRecord } from './signed-records.ts';
import { compareGrants, compareRecords, isLeave, isRemoval, buildRecordCausality } from './record-ordering.ts';
import type { RecordCausality } from './record-ordering.ts';
import { findDepartures, type Departures } from './departures.ts';
import { nameWithId, withDistinctNames } from './member-names.ts';
import { validRecords } from './valid-records.ts';

export interface Member {
  readonly id: NodeId;
  readonly name: string;
  readonly role: Role;
  readonly joinedAt: WallTime;
}

/** A machine that was removed or has left. */
export interface FormerMember extends Pick<Member, 'id' | 'name'> {
  readonly revocation: Revocation;
}

/**
 * The membership that a set of records implies. It is the same for everyone with the same set, regardless of arrival
 * order.
 */
export interface ResolvedMembership {
  readonly members: ReadonlyMap<NodeId, Member>;
  readonly former: ReadonlyMap<NodeId, FormerMember>;
  readonly departures: Departures;
  /** The records signed by admins that are in force. */
  readonly valid: ReadonlySet<MembershipRecord>;
  /** The records worth storing: valid ones, void ones (a later record may make them valid), and leave records. */
  readonly supported: readonly MembershipRecord[];
}

export function resolveMembership(genesis: Genesis, records: readonly MembershipRecord[]): ResolvedMembership {
  const admins = everAdmins(genesis, records);
  const adminRecords = records.filter((record) => admins.has(record.body.admin) && !isLeave(record));
  const leaves = retainedLeaves(genesis, records, adminRecords);
  const relations = buildRecordCausality(adminRecords);
  const valid = validRecords(genesis, adminRecords, [...admins], relations);
  const about = Map.groupBy([...valid, ...leaves], ({ body }) => body.member);
  const granted: Member[] = [];
  const departed: FormerMember[] = [];
  for (const id of new Set([genesis.founder, ...about.keys()])) {
    const member = memberOf(genesis, id, about.get(id) ?? [], relations);
    if (member !== null) granted.push(member);
    const gone = member === null ? formerMemberOf(genesis, id, about.get(id) ?? []) : null;
    if (gone !== null) departed.push(gone);
  }
  const members = new Map(withDistinctNames(granted).map((member) => [member.id, member]));
  const former = new Map(departed.map((gone) => [gone.id, apartFromNamesakes(gone, granted, about)]));
  const voided = adminRecords.filter((record) => !valid.has(record));
  const departures = findDepartures(genesis.founder, about, voided);
  return { members, former, departures, valid, supported: [...adminRecords, ...leaves] };
}

/** What is said about a former member must not seem to be about a member that had the same name at the same time. */
function apartFromNamesakes(
  gone: FormerMember,
  members: readonly Member[],
  about: ReadonlyMap<NodeId, readonly MembershipRecord[]>,
): FormerMember {
  const hasNamesake = members.some(
    (member) => member.name === gone.name && namedAt(member, about.get(member.id) ?? []) < gone.revocation.issuedAt,
  );
  return hasNamesake ? { ...gone, name: nameWithId(gone) } : gone;
}

/** When the member first got its present name. */
function namedAt({ name, joinedAt }: Member, about: readonly MembershipRecord[]): WallTime {
  const grants = about.filter((record) => record.kind === 'grant').sort(compareRecords);
  return grants.find(({ body }) => body.name === name)?.body.issuedAt ?? joinedAt;
}

function formerMemberOf(genesis: Genesis, id: NodeId, about: readonly MembershipRecord[]): FormerMember | null {
  const sorted = about.toSorted(compareRecords);
  const revocation = sorted.findLast((record) => record.kind === 'revocation')?.body;
  const name =
    sorted.findLast((record) => record.kind === 'grant')?.body.name ??
    (id === genesis.founder ? genesis.founderName : undefined);
  return revocation === undefined || name === undefined ? null : { id, name, revocation };
}

/** A machine is a member if an admin granted it after seeing every removal of that machine, and it has not left since. */
function memberOf(
  genesis: Genesis,
  id: NodeId,
  about: readonly MembershipRecord[],
  relations: RecordCausality,
): Member | null {
  const isFounder = id === genesis.founder;
  const grants = about.filter((record) => record.kind === 'grant').sort(compareRecords);
  const joinedAt = isFounder ? genesis.createdAt : grants[0]?.body.issuedAt;
  if (joinedAt === undefined) return null;
  // Ignore leave records dated before the machine joined.
  const endings = about.filter((record) => isRemoval(record) || (isLeave(record) && record.body.issuedAt > joinedAt));
  const last = grants
    .filter((grant) => endings.every((ending) => relations.supersedes(grant, ending)))
    .sort(compareGrants)
    .at(-1);
  if (last !== undefined) return { id, name: last.body.name, role: last.body.role, joinedAt };
  return isFounder && endings.length === 0 ? { id, name: genesis.founderName, role: 'admin', joinedAt } : null;
}

/**
 * Returns every machine that was ever an admin, following admin grants from the founder and ignoring revocations. The
 * order is seniority: depth first, each admin after the one that admitted it.
 */
function everAdmins(genesis: Genesis, records: readonly MembershipRecord[]): ReadonlySet<NodeId> {
  const admins = new Set<NodeId>();
  const grantsBy = Map.groupBy(
    records.filter(({ kind, body }) => kind === 'grant' && body.role === 'admin'),
    ({ body }) => body.admin,
  );
  const waiting: NodeId[] = [genesis.founder];
  for (let admin = waiting.pop(); admin !== undefined; admin = waiting.pop()) {
    if (admins.has(admin)) continue;
    admins.add(admin);
    const grants = [...(grantsBy.get(admin) ?? [])].sort((left, right) => compareRecords(right, left));
    waiting.push(...grants.map(({ body }) => body.member));
  }
  return admins;
}

/**
 * Keeps each machine's latest leave records, at most one per admission, so that no member can fill the set with its own
 * departures.
 */
function retainedLeaves(
  genesis: Genesis,
  records: readonly MembershipRecord[],
  adminRecords: readonly MembershipRecord[],
): readonly MembershipRecord[] {
  const about = Map.groupBy(adminRecords, ({ body }) => body.member);
  const leaves = Map.groupBy(records.filter(isLeave), ({ body }) => body.member);
  return [...leaves].flatMap(([member, all]) => {
    const recordsAboutMember = about.get(member) ?? [];
    const admissions =
      recordsAboutMember.filter(({ kind }) => kind === 'grant').length + Number(member === genesis.founder);
    const highest = recordsAboutMember.reduce((most, { body }) => Math.max(most, body.serial), 0);
    return all
      .filter(({ body }) => body.serial <= highest)
      .sort((left, right) => right.body.serial - left.body.serial || compareRecords(right, left))
      .slice(0, admissions);
  });
}
