import { awaitingConsentReason } from '../../../../shared/domain/accept-limits.ts';
import type { Unavailability } from '../../../../shared/domain/sharing-conditions.ts';
import { isSameText, type Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { whyIneligible, type Worker } from '../../../core/tasks/placement.ts';
import type { Job, Task } from '../../../core/tasks/job.ts';
import type { MembershipSet } from '../../../swarm/membership-set.ts';
import { nodeRef } from '../../common/name-resolution.ts';
import type { PeerHints } from '../../common/peer-hints.ts';
import { formatUnavailability } from '../../common/unavailability.ts';

/**
 * Why a machine may not run a job now; null if it may. An unavailable machine announces that it accepts nobody, but
 * users want to know that it is unavailable and until when.
 */
export function workerUnavailableReason(
  job: Parameters<typeof whyIneligible>[0],
  worker: Worker,
  unavailability: Unavailability | null,
): Text | null {
  const why = whyIneligible(job, worker);
  const whyElse = whyIneligible(job, { ...worker, accepts: { from: 'everyone' } });
  const isOtherwiseEligible = whyElse === null || isSameText(whyElse, awaitingConsentReason);
  return why !== null && unavailability !== null && isOtherwiseEligible
    ? formatUnavailability(unavailability, Date.now())
    : why;
}

/** Says that a task is suspended for the machine's owner, and why. Empty if the task is not suspended. */
export function formatTaskSuspension(
  peer: { readonly membership: MembershipSet; readonly hints: PeerHints },
  { submitter }: Pick<Job, 'submitter'>,
  task: Task,
): Text {
  const node = task.state === 'running' ? task.attempts.at(-1)?.node : undefined;
  const unavailability = node === undefined || node === submitter ? null : peer.hints.unavailabilityOf(node);
  if (node === undefined || unavailability === null) return '';
  return msg('status.suspendedOn', {
    name: nodeRef(peer.membership, node).name,
    unavailability: formatUnavailability(unavailability, Date.now()),
  });
}
