import type { CheckedSubmission } from '../../../shared/contract/tasks.ts';
import { FailureError, type Failure } from '../../../shared/domain/failure.ts';
import { machinesCalled } from '../../../shared/domain/machine-names.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import { memberRemoved } from '../common/removal.ts';

const hint = 'The plan may run on no other machine: remove it, and submit it again for another one.';

/** Retrying the submission would not help. */
export const hasNoMachineLeft = (failure: Failure): boolean => failure.hint === hint;

/**
 * A stored submission without the machines that have been removed since. The plan itself keeps their names, so a machine
 * that joins under one takes part again. Throws if nothing is left of `on`, which would mean any machine.
 */
export function withoutRemovedMachines(submission: CheckedSubmission, membership: MembershipSet): CheckedSubmission {
  const removed = (name: string) =>
    machinesCalled(membership.members(), name).length > 0 ? [] : machinesCalled(membership.formerMembers(), name);
  const result = { ...submission };
  for (const field of ['on', 'notOn', 'prefer'] as const) {
    const names = [submission[field] ?? []].flat();
    const [first] = names.flatMap(removed);
    if (first === undefined) continue;
    const remaining = names.filter((name) => removed(name).length === 0);
    if (field === 'on' && remaining.length === 0) throw new FailureError({ ...memberRemoved(first.name), hint });
    result[field] = remaining;
  }
  return result;
}
