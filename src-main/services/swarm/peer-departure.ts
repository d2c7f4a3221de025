/** Tells the swarm that this machine sleeps, stops or leaves, and hands over what the others need from it. */
import type { Result } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { Departure } from '../../core/membership/voter-selection-input.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Logger } from '../../ports/logger.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import { unlessAborted } from '../common/concurrency.ts';
import { succeeds } from '../common/succeeds.ts';
import { handOverVote, type DepartingVoter } from '../consensus/voter-handover.ts';
import { handOverCopies, type HandoverParts } from '../jobs/handover.ts';
import type { TaskExecutor } from '../jobs/run/task-executor.ts';
import type { SessionManager } from '../replica/session-manager.ts';
import type { HintExchange } from './peer-hints.ts';

/** How long a voter that leaves permanently waits for the others to choose a configuration without it. */
const leaveHandoverMs = 8_000;

/**
 * The handover wait when a voter only stops or sleeps. It is short because the others can wait for its return, and its
 * user should not have to wait.
 */
const stopHandoverMs = 1_500;

/** The time that the record of leaving gets to reach the others. */
const broadcastMs = 200;

export interface DepartureOptions {
  readonly self: NodeId;
  readonly clock: Clock;
  readonly logger: Logger;
  revoke(membership: MembershipSet, member: NodeId, reason: Text): Result<null>;
}

type DepartingPeer = DepartingVoter &
  HandoverParts & {
    readonly membership: MembershipSet;
    readonly hints: Pick<HintExchange, 'announceAbsence'>;
    readonly executor: Pick<TaskExecutor, 'stop'>;
    readonly sessionManager: Pick<SessionManager, 'stop'>;
  };

/** Resolves when the machine may sleep. */
export async function announceSleep(options: DepartureOptions, peer: DepartingPeer): Promise<void> {
  peer.hints.announceAbsence('asleep');
  peer.announceDeparture('suspend');
  await handOver(options, peer, 'suspend', stopHandoverMs);
}

export function announceWaking(peer: DepartingPeer): void {
  peer.hints.announceAbsence(null);
  peer.announceDeparture(null);
}

/** Resolves when the peer may stop. */
export async function announceShutdown(options: DepartureOptions, peer: DepartingPeer): Promise<void> {
  peer.hints.announceAbsence('off');
  await handOver(options, peer, 'shutdown', stopHandoverMs);
}

/** Leaves gracefully while still a member: stops work, ends the session and hands over the voter seat. */
export async function departForGood(options: DepartureOptions, peer: DepartingPeer): Promise<void> {
  const { self, clock, logger } = options;
  // At once, so that this machine does not become a voter again while its tasks stop.
  peer.announceDeparture('leave');
  await peer.executor.stop();
  // Tasks may have ended since the check before leaving.
  await succeeds(peer.outputHandover.passOn(AbortSignal.timeout(leaveHandoverMs)));
  await peer.sessionManager.stop();
  // Hand over before signing the departure: after that the others ignore this machine, including its votes.
  await handOver(options, peer, 'leave', leaveHandoverMs);
  const revoked = options.revoke(peer.membership, self, msg('node.leftSwarm'));
  if (!revoked.ok) logger.warn('could not sign the record of leaving the swarm', { reason: revoked.failure.message });
  await new Promise<void>((resolve) => clock.setTimer(broadcastMs, resolve));
}

async function handOver(
  { clock, logger }: DepartureOptions,
  peer: DepartingPeer,
  departure: Departure,
  withinMs: number,
): Promise<void> {
  // Nobody can be asked at this point, so copies get the time that there is.
  const deadline = AbortSignal.timeout(stopHandoverMs);
  const copies = succeeds(unlessAborted(handOverCopies(peer, clock, deadline), deadline));
  const [isTakenOver] = await Promise.all([handOverVote(peer, { departure, withinMs, clock }), copies]);
  if (isTakenOver) return;
  logger.warn('no coordinator confirmed the departure of this voter; the others may lack a majority', { departure });
}
