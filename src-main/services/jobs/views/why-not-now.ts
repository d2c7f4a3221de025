import { waitsForOwner } from '../../../../shared/domain/accept-limits.ts';
import type { Rest } from '../../../../shared/domain/lending.ts';
import { whyNot, type Worker } from '../../../core/tasks/placement.ts';
import type { Job, Task } from '../../../core/tasks/job.ts';
import type { MembershipSet } from '../../../swarm/membership-set.ts';
import { nodeRef } from '../../common/names.ts';
import type { PeerHints } from '../../common/peer-hints.ts';
import { restWords } from '../../common/rest-words.ts';

/**
 * Why a machine may not run a job now, in words; null when it may. One that rests takes work from nobody, as its capacity says: what
 * people want to know is that it rests, and until when.
 */
export function whyNotNow(job: Parameters<typeof whyNot>[0], worker: Worker, rest: Rest | null): string | null {
  const why = whyNot(job, worker);
  const whyElse = whyNot(job, { ...worker, accepts: { from: 'everyone' } });
  const isAllElseWell = whyElse === null || whyElse === waitsForOwner;
  return why !== null && rest !== null && isAllElseWell ? restWords(rest, Date.now()) : why;
}

/** A program makes room for the people of the machine it runs on: that it stands still, and why. Empty when it does not. */
export function standstillWords(
  peer: { readonly membership: MembershipSet; readonly hints: PeerHints },
  { submitter }: Pick<Job, 'submitter'>,
  task: Task,
): string {
  const node = task.state === 'running' ? task.attempts.at(-1)?.node : undefined;
  const rest = node === undefined || node === submitter ? null : peer.hints.restOf(node);
  if (node === undefined || rest === null) return '';
  return `stands still on ${nodeRef(peer.membership, node).name}: ${restWords(rest, Date.now())}`;
}
