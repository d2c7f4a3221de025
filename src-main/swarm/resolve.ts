import type { NodeId, WallTime } from '../../shared/domain/ids.ts';
import type { Revocation, Role } from '../../shared/domain/member.ts';
import type { Genesis, MembershipRecord } from './records.ts';
import { compareGrants, compareRecords, isLeave, isRemoval, relationsOf } from './relations.ts';
import type { Relations } from './relations.ts';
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

/** What a set of records means. The same for everyone who holds the same set, in whatever order it came. */
export interface Resolution {
  readonly members: ReadonlyMap<NodeId, Member>;
  readonly former: ReadonlyMap<NodeId, FormerMember>;
  /** The words of admins that count. */
  readonly valid: ReadonlySet<MembershipRecord>;
  /** Those, the void ones, since a record that is still to come may say that they are not, and who has left by its own word. */
  readonly supported: readonly MembershipRecord[];
}

export function resolveMembership(genesis: Genesis, records: readonly MembershipRecord[]): Resolution {
  const admins = everAdmins(genesis, records);
  const words = records.filter((record) => admins.has(record.body.admin) && !isLeave(record));
  const leaves = leavesOf(genesis, records, words);
  const relations = relationsOf(words);
  const valid = validRecords(genesis, words, [...admins], relations);
  const about = Map.groupBy([...valid, ...leaves], ({ body }) => body.member);
  const members = new Map<NodeId, Member>();
  const former = new Map<NodeId, FormerMember>();
  for (const id of new Set([genesis.founder, ...about.keys()])) {
    const member = memberOf(genesis, id, about.get(id) ?? [], relations);
    if (member !== null) members.set(id, member);
    const gone = member === null ? formerMemberOf(genesis, id, about.get(id) ?? []) : null;
    if (gone !== null) former.set(id, gone);
  }
  return { members, former, valid, supported: [...words, ...leaves] };
}

function formerMemberOf(genesis: Genesis, id: NodeId, about: readonly MembershipRecord[]): FormerMember | null {
  const sorted = about.toSorted(compareRecords);
  const revocation = sorted.findLast((record) => record.kind === 'revocation')?.body;
  const name =
    sorted.findLast((record) => record.kind === 'grant')?.body.name ??
    (id === genesis.founder ? genesis.founderName : undefined);
  return revocation === undefined || name === undefined ? null : { id, name, revocation };
}

/** A machine is a member if an admin granted it, knew of every removal of that machine, and it has not left since. */
function memberOf(
  genesis: Genesis,
  id: NodeId,
  about: readonly MembershipRecord[],
  relations: Relations,
): Member | null {
  const isFounder = id === genesis.founder;
  const grants = about.filter((record) => record.kind === 'grant').sort(compareRecords);
  const joinedAt = isFounder ? genesis.createdAt : grants[0]?.body.issuedAt;
  if (joinedAt === undefined) return null;
  // Who was not in yet has not left.
  const endings = about.filter((record) => isRemoval(record) || (isLeave(record) && record.body.issuedAt > joinedAt));
  const last = grants
    .filter((grant) => endings.every((ending) => relations.outlasts(grant, ending)))
    .sort(compareGrants)
    .at(-1);
  if (last !== undefined) return { id, name: last.body.name, role: last.body.role, joinedAt };
  return isFounder && endings.length === 0 ? { id, name: genesis.founderName, role: 'admin', joinedAt } : null;
}

/**
 * Follows admin grants from the founder, whatever was revoked since. In the order of their seniority: each after whoever let it in,
 * and with all that it let in before the next.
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

/** The last ones, as many as the machine was let in: no member can fill the list with its own departures. */
function leavesOf(
  genesis: Genesis,
  records: readonly MembershipRecord[],
  words: readonly MembershipRecord[],
): readonly MembershipRecord[] {
  const about = Map.groupBy(words, ({ body }) => body.member);
  const leaves = Map.groupBy(records.filter(isLeave), ({ body }) => body.member);
  return [...leaves].flatMap(([member, all]) => {
    const said = about.get(member) ?? [];
    const stays = said.filter(({ kind }) => kind === 'grant').length + Number(member === genesis.founder);
    const highest = said.reduce((most, { body }) => Math.max(most, body.serial), 0);
    return all
      .filter(({ body }) => body.serial <= highest)
      .sort((left, right) => right.body.serial - left.body.serial || compareRecords(right, left))
      .slice(0, stays);
  });
}
