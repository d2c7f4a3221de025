import type { RecoveryOrderView } from '../../../shared/contract/recovery.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { quoteShellCommand } from '../../../shared/domain/shell-quote.ts';
import { joined, phrase, type Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import { majority } from '../../core/machine/quorum.ts';
import { isMajorityRemoved } from '../../core/membership/removal-rule.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import type { SignedOrder } from '../../swarm/recovery-order.ts';
import { confirmingAdmins, potentialConfirmers } from '../../swarm/recovery-approval.ts';
import { nodeRef } from '../common/name-resolution.ts';
import type { PeerNetwork } from '../common/peer-network.ts';
import type { Replica } from '../replica/replica.ts';
import type { PendingOrder, QuorumRecovery } from './quorum-recovery.ts';

interface Peer {
  readonly self: NodeId;
  readonly membership: MembershipSet;
  readonly network: Pick<PeerNetwork, 'peers'>;
  readonly recovery: QuorumRecovery;
}

/** The pending recovery orders, earliest first. */
export const recoveriesView = (peer: Peer): RecoveryOrderView[] =>
  peer.recovery.pending().map((pending) => recoveryView(peer, pending));

export function recoveryView(peer: Peer, pending: PendingOrder): RecoveryOrderView {
  const { order, record, waitMs } = pending;
  const { admins } = peer.recovery;
  const ref = (node: NodeId): ReturnType<typeof nodeRef> => nodeRef(peer.membership, node);
  const awaited = potentialConfirmers(pending, admins);
  const against = record.objections.map(({ by }) => by).filter((by) => admins.now.has(by));
  return {
    by: ref(order.admin),
    epoch: order.epoch,
    abandon: order.abandoned.map(ref),
    confirmedBy: [...confirmingAdmins(pending, admins)].map(ref),
    objectedBy: against.map(ref),
    couldConfirm: adminsView(peer, awaited),
    waitMs,
    mayConfirm: awaited.includes(peer.self),
    mayObject: admins.now.has(peer.self) && !against.includes(peer.self),
  };
}

/** Says who has lost a vote and what to do about it, if that is why there is no majority; otherwise null. */
export function describeLostVotes(peer: Peer & { readonly replica: Pick<Replica, 'status'> }): Text | null {
  const voters = peer.replica.status().config?.voters.map(({ node }) => node) ?? [];
  return describeRemovedVoters(peer, voters) ?? describeLostDisks(peer);
}

function describeRemovedVoters({ self, membership, network }: Peer, voters: readonly NodeId[]): Text | null {
  const remains = (node: NodeId): boolean => membership.formerMember(node) === undefined;
  if (!isMajorityRemoved(voters, remains)) return null;
  const isOnline = (node: NodeId): boolean =>
    node === self || network.peers().some(({ id, connected }) => id === node && connected);
  const names = (nodes: readonly NodeId[]): string[] => nodes.map((node) => nodeRef(membership, node).name);
  return msg('recovery.votersRemoved', {
    names: joined(names(voters.filter((node) => !remains(node))), ' and '),
    abandoned: quoteShellCommand(names(voters.filter((node) => !remains(node) || !isOnline(node)))),
  });
}

function describeLostDisks({ membership, recovery }: Peer): Text | null {
  const { voters, abandon, renewed } = recovery.votes;
  const needed = majority(voters.length);
  const intact = voters.length - renewed.length;
  if (renewed.length === 0 || intact - abandon.length >= needed) return null;
  const names = (nodes: readonly NodeId[]): Text =>
    joined(
      nodes.map((node) => nodeRef(membership, node).name),
      ' and ',
    );
  const remedy =
    intact >= needed
      ? msg('recovery.turnOnOrFormMajority', { names: names(abandon) })
      : msg('recovery.formNewMajority');
  return phrase`${msg('recovery.votesLost', { names: names(renewed) })} ${remedy}`;
}

/** The admins and whether each is reachable. Reachable ones come first, since they are asked first. */
export function adminsView(peer: Peer, ids: readonly NodeId[]): RecoveryOrderView['couldConfirm'] {
  const connected = new Set<string>(peer.network.peers().flatMap((link) => (link.connected ? [link.id] : [])));
  return ids
    .map((id) => ({ node: nodeRef(peer.membership, id), reachable: id === peer.self || connected.has(id) }))
    .sort((left, right) => Number(right.reachable) - Number(left.reachable));
}

/** Describes in one sentence what has changed about an order. */
export function describeOrderChange(
  membership: MembershipSet,
  { order, record }: SignedOrder,
  before: SignedOrder | null,
): Text {
  const name = (node: NodeId): string => nodeRef(membership, node).name;
  const without = order.abandoned.map(name).join(' and ');
  const what = without === '' ? msg('recovery.formNewQuorum') : msg('recovery.continueWithout', { machines: without });
  if (before === null) return msg('recovery.requested', { machine: name(order.admin), what });
  const isNew = (list: 'confirmations' | 'objections') => (one: { readonly by: NodeId }) =>
    !before.record[list].some(({ by }) => by === one.by);
  const objector = record.objections.find(isNew('objections'));
  if (objector !== undefined) return msg('recovery.objected', { machine: name(objector.by), what });
  const confirmer = record.confirmations.find(isNew('confirmations'));
  return confirmer === undefined
    ? msg('recovery.withdrawn', { what })
    : msg('recovery.confirmed', { machine: name(confirmer.by), what });
}
