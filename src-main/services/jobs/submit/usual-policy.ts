import type { CheckedSubmission } from '../../../../shared/contract/tasks.ts';
import { FailureError } from '../../../../shared/domain/failure.ts';
import { fastestLevel } from '../../../../shared/domain/task.ts';
import { tooEarlyFor } from '../../../core/node/level-gate.ts';
import type { MembershipSet } from '../../../swarm/membership-set.ts';
import { levelViewOf } from '../../common/level-view.ts';
import type { Replica } from '../../log/replica.ts';

/** Says how machines are chosen where nobody has: as the whole swarm understands it. Throws `unsupported-version`. */
export function withPolicy(
  peer: { readonly membership: MembershipSet; readonly replica: Replica },
  submission: CheckedSubmission,
): CheckedSubmission & Required<Pick<CheckedSubmission, 'policy'>> {
  const tooEarly = tooEarlyFor('The policy “fastest”', fastestLevel, levelViewOf(peer));
  if (submission.policy === 'fastest' && tooEarly !== null) throw new FailureError(tooEarly);
  return { ...submission, policy: submission.policy ?? (tooEarly === null ? 'fastest' : 'least-loaded') };
}
