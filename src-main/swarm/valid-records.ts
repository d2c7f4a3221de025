import type { NodeId } from '../../shared/domain/ids.ts';
import type { Genesis, GrantRecord, MembershipRecord } from './signed-records.ts';
import { isRemoval, type RecordCausality } from './record-ordering.ts';

/**
 * Returns the valid records: those whose signer was an admin, and that every later removal of the signer had seen. The
 * validity of a removal is the same question again, so removals are settled in rounds, starting with those that are
 * valid even if all others are. What remains are admins who removed each other concurrently; the one that comes first
 * in `seniority` wins.
 *
 * In logic programming terms this is the well-founded model, plus a tie-break for what it leaves undefined.
 */
export function validRecords(
  genesis: Genesis,
  records: readonly MembershipRecord[],
  seniority: readonly NodeId[],
  relations: RecordCausality,
): ReadonlySet<MembershipRecord> {
  const signedBy = Map.groupBy(records, ({ body }) => body.admin);
  const settled = new Set<MembershipRecord>();

  /**
   * Returns the records that are valid if exactly these removals are: those signed by the founder, by the admins it
   * appointed, and so on.
   */
  const validUnder = (removals: Iterable<MembershipRecord>): ReadonlySet<MembershipRecord> => {
    const removalsOf = Map.groupBy(removals, ({ body }) => body.member);
    const valid = new Set(settled);
    // The founder's role needs no grant.
    const adminGrants: (GrantRecord | null)[] = [null];
    for (const adminGrant of adminGrants) {
      const admin = adminGrant?.body.member ?? genesis.founder;
      const since = (removalsOf.get(admin) ?? []).filter(
        (removal) => adminGrant === null || !relations.supersedes(adminGrant, removal),
      );
      for (const record of signedBy.get(admin) ?? []) {
        if (valid.has(record) || (adminGrant !== null && !relations.hadSeen(record, adminGrant))) continue;
        if (!since.every((removal) => relations.hadSeen(removal, record))) continue;
        valid.add(record);
        if (record.kind === 'grant' && record.body.role === 'admin') adminGrants.push(record);
      }
    }
    return valid;
  };

  for (;;) {
    const possible = validUnder(settled);
    const open = [...possible].filter((record) => endsAdminRole(record) && !settled.has(record));
    if (open.length === 0) return possible;
    const certain = validUnder([...settled, ...open]);
    let next = open.filter((record) => certain.has(record));
    if (next.length === 0) {
      const signers = new Set(open.map(({ body }) => body.admin));
      const first = seniority.find((admin) => signers.has(admin));
      next = open.filter(({ body }) => body.admin === first);
    }
    for (const record of next) settled.add(record);
  }
}

/** A stored grant without `knows` also demotes an admin, if it has a lesser role. */
const endsAdminRole = (record: MembershipRecord): boolean =>
  isRemoval(record) || (record.kind === 'grant' && record.body.knows === undefined && record.body.role !== 'admin');
