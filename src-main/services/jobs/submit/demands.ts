import type { CheckedSubmission, JobDetail } from '../../../../shared/contract/tasks.ts';
import { fail, FailureError, valueOf, type Result } from '../../../../shared/domain/failure.ts';
import type { NodeId } from '../../../../shared/domain/ids.ts';
import { needOf, needsIn } from '../../../../shared/domain/needs.ts';
import type { JobSpec } from '../../../../shared/domain/task.ts';
import type { MembershipSet } from '../../../swarm/membership-set.ts';
import { nodeRef } from '../../common/names.ts';

type Demands = Pick<JobSpec, 'needs' | 'notOn' | 'prefer'>;
type MemberNamed = (text: string) => Result<NodeId>;

/** What a submission asks of machines, as it stands in the log. Throws a FailureError that names what cannot be read. */
export function demandsOf(
  { needs: typed = '', notOn = [], prefer = [] }: Pick<CheckedSubmission, 'needs' | 'notOn' | 'prefer'>,
  memberNamed: MemberNamed,
): Demands {
  const needs = valueOf(needsIn(typed));
  const off = [...new Set([notOn].flat().map((name) => valueOf(memberNamed(name))))].sort();
  const wishes = [...new Set([prefer].flat().map((wish) => wishOf(wish, memberNamed)))];
  return {
    ...(needs.length === 0 ? {} : { needs }),
    ...(off.length === 0 ? {} : { notOn: off }),
    ...(wishes.length === 0 ? {} : { prefer: wishes }),
  };
}

/** A machine comes before what reads like a need. */
function wishOf(wish: string, memberNamed: MemberNamed): string {
  const member = memberNamed(wish);
  if (member.ok) return member.value;
  const needs = needsIn(wish);
  const [need, second] = needs.ok ? needs.value : [];
  const read = need === undefined || second !== undefined ? null : needOf(need);
  if (need !== undefined && read?.ok === true && read.value.type !== 'program') return need;
  const { message } = member.failure;
  const hint = `For what machines have, say tag:studio, gpu or ram>=32G. ${member.failure.hint ?? ''}`.trim();
  throw new FailureError(fail('bad-input', message, hint).failure);
}

/** The same for people. */
export const demandsView = (
  { membership }: { readonly membership: MembershipSet },
  { needs, notOn, prefer }: JobSpec,
): Pick<JobDetail, 'needs' | 'notOn' | 'prefer'> => ({
  needs: needs?.join(', '),
  notOn: notOn?.map((node) => nodeRef(membership, node)),
  prefer: prefer?.map((wish) => membership.members().find(({ id }) => id === wish)?.name ?? wish),
});
