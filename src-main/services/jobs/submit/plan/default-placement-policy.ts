import type { CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import { FailureError } from '../../../../../shared/domain/failure.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { levelOf } from '../../../../core/levels/feature-levels.ts';
import { checkFeatureLevel } from '../../../../core/node/level-gate.ts';
import type { MembershipSet } from '../../../../swarm/membership-set.ts';
import { levelViewOf } from '../../../common/feature-level-view.ts';
import type { Replica } from '../../../replica/replica.ts';

/**
 * Fills in the default placement policy: `fastest` if the whole swarm supports it, otherwise `least-loaded`. Throws
 * `unsupported-version` if `fastest` was requested and is not supported.
 */
export function withDefaultPolicy(
  peer: { readonly membership: MembershipSet; readonly replica: Replica },
  submission: CheckedSubmission,
): CheckedSubmission & Required<Pick<CheckedSubmission, 'policy'>> {
  const tooEarly = checkFeatureLevel(msg('feature.fastestPolicy'), levelOf.placementPolicies, levelViewOf(peer));
  if (submission.policy === 'fastest' && tooEarly !== null) throw new FailureError(tooEarly);
  return { ...submission, policy: submission.policy ?? (tooEarly === null ? 'fastest' : 'least-loaded') };
}
