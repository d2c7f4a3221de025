/** Only admins sign names, so any other member that renames itself asks one of them to. */
import {
  failureError,
  fallbackOnFailure,
  FailureError,
  fail,
  ok,
  unwrapResult,
  type Result,
} from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { matchMachines } from '../../../shared/domain/machine-lookup.ts';
import { msg } from '../../../shared/language/msg.ts';
import { requests } from '../../formats/requests.ts';
import type { Clock } from '../../ports/clock.ts';
import type { PeerNetwork } from '../common/peer-network.ts';
import { isNameTaken } from '../../swarm/member-names.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import type { Signer } from '../../swarm/signature.ts';
import { isDisplayName, nameCharsMax } from '../../swarm/signed-records.ts';
import type { PeerRpc } from '../common/peer-rpc.ts';

export interface OwnNameDependencies {
  readonly signer: Signer;
  readonly membership: MembershipSet;
  readonly rpc: PeerRpc;
  readonly network: Pick<PeerNetwork, 'peers'>;
}

/** Fails with `bad-input` or `already-exists`. */
export function checkNewName(membership: MembershipSet, id: NodeId, name: string): Result<null> {
  if (!isDisplayName(name))
    return fail('bad-input', msg('swarm.invalidName', { max: nameCharsMax }), msg('swarm.chooseOtherName'));
  if (isNameTaken(membership.members(), { id, name }))
    return fail('already-exists', msg('swarm.nameInUse', { name }), msg('swarm.chooseOtherName'));
  return ok(null);
}

/** Throws a FailureError if no admin answers, or if it refuses the name. */
export async function askForOwnName(
  { membership, rpc, network }: OwnNameDependencies,
  name: string,
  signal: AbortSignal,
): Promise<void> {
  const admins = membership.members().filter(({ role }) => role === 'admin');
  const reachable = network.peers().filter(({ id, connected }) => connected && admins.some((admin) => admin.id === id));
  for (const { id } of reachable) {
    const response = await rpc.ask(requests.renameSelf, id, { name }, signal).catch(fallbackOnFailure(null));
    if (response === null) continue;
    if ('failure' in response) throw new FailureError(response.failure);
    unwrapResult(membership.merge(response.membership));
    return;
  }
  const names = admins.map((admin) => admin.name).join(', ');
  throw failureError('peer-unreachable', msg('swarm.noAdminForName'), msg('swarm.turnOnAdmin', { names }));
}

export function serveOwnNames({ signer, membership, rpc }: OwnNameDependencies, clock: Clock): void {
  const rename = (member: NodeId, name: string): Result<null> => {
    const checked = checkNewName(membership, member, name);
    if (!checked.ok) return checked;
    // Schedules and saved jobs may still use such a name, and their work would go to this member.
    const others = [...membership.onceNamed(name), ...matchMachines(membership.formerMembers(), name)];
    if (others.some(({ id }) => id !== member))
      return fail('already-exists', msg('swarm.nameWasInUse', { name }), msg('swarm.chooseOtherName'));
    return membership.rename(signer, { member, name, now: clock.wall() });
  };
  rpc.serve(requests.renameSelf, ({ name }, { peer }) => {
    const renamed = rename(peer, name);
    return renamed.ok ? { membership: membership.encode() } : { failure: renamed.failure };
  });
}
