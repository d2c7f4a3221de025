/** A removed machine can no longer talk to any member, so the admin has it pass on its only copies before the removal. */
import { makeFailure, toResult, type Failure } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { quoteShellCommand } from '../../../shared/domain/shell-quote.ts';
import type { Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import { requests } from '../../formats/requests.ts';
import type { Clock } from '../../ports/clock.ts';
import { nodeRef } from '../common/name-resolution.ts';
import type { PeerRpc } from '../common/peer-rpc.ts';
import { handOverForGood, type HandoverParts } from '../jobs/handover.ts';
import { mayHaveOnlyCopies, type OnlyCopyEvidence } from './possible-only-copies.ts';

/** The machine may be in a thief's hands, so it must not be able to delay a forced removal. */
const waitMs = { asked: 45_000, forced: 2_000 };

interface Member extends OnlyCopyEvidence {
  readonly rpc: PeerRpc;
  readonly clock: Clock;
}

export function serveRemovalHandover(peer: Member & HandoverParts): void {
  peer.rpc.serve(requests.handOverBeforeRemoval, async (_request, _exchange, signal) => {
    const { isLeaving } = peer.replicator;
    const handed = await toResult(() => handOverForGood(peer, peer.clock, signal, false));
    // The admin may still decide against the removal.
    peer.replicator.isLeaving = isLeaving;
    return { lost: handed.ok ? '' : handed.failure.message };
  });
}

/** Returns why the removal would or might lose files; null if it would not. A machine that is off cannot be asked. */
export async function askToHandOver(
  peer: Member,
  target: NodeId,
  signal: AbortSignal,
  force: boolean,
): Promise<Failure | null> {
  const deadline = AbortSignal.timeout(force ? waitMs.forced : waitMs.asked);
  const answer = await toResult(() =>
    peer.rpc.ask(requests.handOverBeforeRemoval, target, {}, AbortSignal.any([signal, deadline])),
  );
  const { name } = nodeRef(peer.membership, target);
  const machine = quoteShellCommand([name]);
  const refusal = (message: Text, hint: Text = msg('swarm.removeLaterOrForce', { machine })): Failure =>
    makeFailure('precondition-failed', message, hint);
  if (answer.ok)
    return answer.value.lost === '' ? null : refusal(msg('swarm.removalLosesFiles', { name, lost: answer.value.lost }));
  if (deadline.aborted) return refusal(msg('swarm.stillHandingOver', { name }));
  if (!(await mayHaveOnlyCopies(peer, target))) return null;
  return refusal(msg('swarm.mayHaveOnlyCopies', { name }), msg('swarm.turnOnOrRemoveAnyway', { name, machine }));
}
