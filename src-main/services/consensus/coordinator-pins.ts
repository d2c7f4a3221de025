import { unwrapResult, failureError } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import type { CoordinationPin } from '../../../shared/domain/member.ts';
import { msg } from '../../../shared/language/msg.ts';
import { findVoter } from '../../core/paxos/voters.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import { nodeRef } from '../common/name-resolution.ts';
import type { Replica } from '../replica/replica.ts';

interface PinContext {
  readonly self: NodeId;
  readonly replica: Replica;
  readonly membership: MembershipSet;
}

/** A machine's coordination pin and its rank as a coordinator candidate, according to the log. */
export function pinAndRank(peer: PinContext, node: NodeId): { pin: CoordinationPin; rank: number | null } {
  const { ranks } = peer.replica.state();
  const { config } = peer.replica.status();
  const seat = config === null ? undefined : findVoter(config, node);
  const pin = ranks.pinOf(node);
  return { pin: pin === 'never' ? 'never-coordinate' : pin, rank: ranks.rankOf(node) ?? seat?.rank ?? null };
}

/**
 * Writes a machine's pin to the log. Throws `not-authorised` if this machine is not an admin, or the log's failure if
 * the command is refused.
 */
export async function pinMachine(peer: PinContext, node: NodeId, pin: CoordinationPin): Promise<void> {
  if (peer.membership.member(peer.self)?.role !== 'admin') {
    throw failureError('not-authorised', msg('log.onlyAdminPins'), msg('log.runOnAdmin'));
  }
  const by = nodeRef(peer.membership, peer.self).name;
  const logPin = pin === 'never-coordinate' ? 'never' : pin;
  unwrapResult(await peer.replica.propose({ type: 'rank-pinned', node, pin: logPin, by }, { isWithdrawable: true }));
}
