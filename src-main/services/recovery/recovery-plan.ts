import { unwrapResult, failureError, makeFailure, type Failure } from '../../../shared/domain/failure.ts';
import { nodeId, type NodeId } from '../../../shared/domain/ids.ts';
import { matchMachines } from '../../../shared/domain/machine-lookup.ts';
import { phrase } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import { quorumOf } from '../../core/paxos/voters.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import { resolveMember, nodeRef } from '../common/name-resolution.ts';
import type { Replica } from '../replica/replica.ts';
import { byMostAdvanced, countVotes, type Survivor, type VoteCount } from './survivors.ts';

export interface RecoveryPlan extends Pick<VoteCount, 'abandon' | 'renewed'> {
  /** Why there is nothing to recover, or why this machine may not recover; null if it may go ahead. */
  readonly obstacle: Failure | null;
  /** The reachable machines, the most advanced first. */
  readonly survivors: readonly Survivor[];
  readonly epoch: number;
}

interface PlanContext {
  readonly self: NodeId;
  readonly membership: MembershipSet;
  readonly replica: Pick<Replica, 'status'>;
}

/** Works out what forcing a new quorum of these machines would involve. */
export function planRecovery(found: readonly Survivor[], context: PlanContext): RecoveryPlan {
  const survivors = [...found].sort(byMostAdvanced);
  const { voters, abandon, renewed } = countVotes(survivors);
  const epoch = 1 + Math.max(0, ...survivors.map(({ epochPromised }) => epochPromised));
  const obstacle = whyNotRecoverable(voters.length - abandon.length - renewed.length, voters, context);
  return { survivors, abandon, renewed, epoch, obstacle };
}

/** `able` is the number of voters that are reachable and still have their promises on disk. */
function whyNotRecoverable(able: number, voters: readonly NodeId[], context: PlanContext): Failure | null {
  const { config } = context.replica.status();
  if (config === null) return makeFailure('precondition-failed', msg('recovery.noState'));
  if (context.membership.member(context.self)?.role !== 'admin')
    return makeFailure(
      'not-authorised',
      msg('recovery.onlyAdminForces'),
      phrase`${msg('recovery.runOnAdmin')} ${msg('recovery.orStartOver')}`,
    );
  const quorum = quorumOf({ ...config, voters: voters.map((node) => ({ node, incarnation: '', rank: 0 })) });
  if (able < quorum || voters.length === 0) return null;
  return makeFailure('precondition-failed', msg('recovery.nothingToRecover'), msg('recovery.checkStatus'));
}

/**
 * Typing the names confirms that the user knows which machines are meant. Throws unless they are exactly `abandon`;
 * machines that only lost their vote may be listed too.
 */
export function checkAbandonedNames(
  membership: MembershipSet,
  names: readonly string[],
  { abandon, renewed }: Pick<RecoveryPlan, 'abandon' | 'renewed'>,
): NodeId[] {
  // Looked up first, because a lost voter may have been removed, and a new machine may have its name.
  const lost = [...abandon, ...renewed].map((node) => nodeRef(membership, node));
  const all = names.flatMap((name) => {
    const matches = matchMachines(lost, name).map(({ id }) => nodeId(id));
    return matches.length > 0 ? matches : unwrapResult(resolveMember(membership, name));
  });
  const named = [...new Set(all)].filter((node) => !renewed.includes(node));
  const missing = abandon.filter((node) => !named.includes(node));
  const present = named.filter((node) => !abandon.includes(node));
  const formatNames = (nodes: readonly NodeId[]): string =>
    nodes.map((node) => nodeRef(membership, node).name).join(', ');
  if (present.length > 0)
    throw failureError(
      'precondition-failed',
      msg('recovery.cannotAbandon', { machines: formatNames(present) }),
      msg('recovery.nameListedVoters'),
    );
  if (missing.length > 0)
    throw failureError(
      'precondition-failed',
      msg('recovery.mustAbandon', { machines: formatNames(missing) }),
      msg('recovery.addAbandonFlag', { machines: formatNames(missing) }),
    );
  return named;
}
