import { makeFailure, type Failure } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';

/** The failure for an operation that needs a member who has been removed. */
export const memberRemoved = (name: string): Failure => makeFailure('not-found', msg('node.memberRemoved', { name }));

/** The failure shown to the user after an admin removed this machine. Null if it is still a member or left voluntarily. */
export function selfRemoved(membership: MembershipSet, self: NodeId): Failure | null {
  const revocation = membership.formerMember(self)?.revocation;
  if (revocation === undefined || revocation.admin === self) return null;
  const { admin, reason } = revocation;
  const by = (membership.member(admin) ?? membership.formerMember(admin))?.name ?? admin;
  const message = msg('node.selfRemoved', { name: membership.genesis.name, by });
  return makeFailure(
    'not-a-member',
    reason === '' ? message : msg('node.removalReason', { message, reason }),
    msg('node.rejoinOrInit'),
  );
}
