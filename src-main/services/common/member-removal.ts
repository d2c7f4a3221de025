import { fail, type Failure } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';

/** The failure for an operation that needs a member who has been removed. */
export const memberRemoved = (name: string): Failure =>
  fail('not-found', `${name} was removed from the swarm.`).failure;

/** The failure shown to the user after an admin removed this machine. Null if it is still a member or left voluntarily. */
export function selfRemoved(membership: MembershipSet, self: NodeId): Failure | null {
  const revocation = membership.formerMember(self)?.revocation;
  if (revocation === undefined || revocation.admin === self) return null;
  const { admin, reason } = revocation;
  const by = (membership.member(admin) ?? membership.formerMember(admin))?.name ?? admin;
  const message = `This machine was removed from “${membership.genesis.name}” by ${by}.`;
  return fail(
    'not-a-member',
    reason === '' ? message : `${message} The reason given was “${reason}”.`,
    'Ask for a new invitation and run “skein join LINK”, or create a swarm with “skein init NAME”.',
  ).failure;
}
