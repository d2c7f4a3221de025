import { compareText } from '../../shared/domain/ids.ts';
import type { GrantRecord, MembershipRecord } from './signed-records.ts';

/** Whether a record is a machine's revocation of itself. */
export const isLeave = (record: MembershipRecord): boolean =>
  record.kind === 'revocation' && record.body.admin === record.body.member;

/** Whether a record is an admin's revocation of another machine. */
export const isRemoval = (record: MembershipRecord): boolean => record.kind === 'revocation' && !isLeave(record);

/**
 * Orders records by time. At equal times revocations come first, so that ties fall on the safe side; after that only
 * the records' own bytes decide.
 */
export function compareRecords(left: MembershipRecord, right: MembershipRecord): number {
  return (
    left.body.issuedAt - right.body.issuedAt ||
    compareText(right.kind, left.kind) ||
    left.body.serial - right.body.serial ||
    compareText(left.signed.text, right.signed.text) ||
    compareText(left.signed.signature, right.signed.signature)
  );
}

/** Orders the grants for one machine; the last one wins. */
export const compareGrants = (left: GrantRecord, right: GrantRecord): number =>
  left.body.serial - right.body.serial || compareRecords(left, right);

export interface RecordCausality {
  /** Whether the signer of a record had seen an earlier record. */
  readonly hadSeen: (record: MembershipRecord, earlier: MembershipRecord) => boolean;
  /** Whether a grant readmits its machine after it was removed, left, or lost its admin role. */
  readonly supersedes: (grant: GrantRecord, ending: MembershipRecord) => boolean;
}

/**
 * Derives causality from each record's `knows` list. For stored records that have none, dates and serials are
 * used instead.
 */
export function buildRecordCausality(records: readonly MembershipRecord[]): RecordCausality {
  const lists = new Map<string, Set<string>>();
  // A `knows` list too long for one record is spread over several records with the same serial.
  const listOf = ({ body: { admin, member, serial } }: MembershipRecord): Set<string> => {
    const key = `${admin} ${member} ${String(serial)}`;
    const list = lists.get(key) ?? new Set();
    lists.set(key, list);
    return list;
  };
  for (const record of records) {
    const list = listOf(record);
    for (const id of record.body.knows ?? []) list.add(id);
  }
  const hadSeen: RecordCausality['hadSeen'] = (record, earlier) =>
    record.body.knows === undefined ? compareRecords(earlier, record) <= 0 : listOf(record).has(earlier.id);
  return {
    hadSeen,
    supersedes: (grant, ending) => {
      if (ending.kind === 'grant') return compareGrants(grant, ending) >= 0;
      // Compare a leave by serial, because the admin that invites the machine may not have seen that it left.
      const bySerial = grant.body.knows === undefined || isLeave(ending);
      return bySerial ? grant.body.serial > ending.body.serial : hadSeen(grant, ending);
    },
  };
}
