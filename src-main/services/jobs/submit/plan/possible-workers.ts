import { awaitsConsent } from '../../../../../shared/domain/accept-limits.ts';
import type { NodeId } from '../../../../../shared/domain/ids.ts';
import type { JobSpec } from '../../../../../shared/domain/task.ts';
import { whyIneligible } from '../../../../core/tasks/placement.ts';
import type { Worker } from '../../../../core/tasks/worker-choosers.ts';
import type { OutlookDependencies } from '../../views/executable-probe.ts';

/** The members that may run tasks, this machine first. */
export const membersOf = ({ membership, self }: OutlookDependencies): readonly NodeId[] => [
  ...new Set([self, ...membership.members().flatMap(({ id, role }) => (role === 'observer' ? [] : id))]),
];

export function wouldRun({ self }: OutlookDependencies, spec: JobSpec, worker: Worker): boolean {
  const why = whyIneligible({ spec, submitter: self, rejectedBy: new Map(), lacking: new Set() }, worker);
  return why === null || awaitsConsent(why);
}
