/** Tells the planning steps which machines could run a job, before the scheduler knows of it. */
import { awaitsConsent } from '../../../../../shared/domain/accept-limits.ts';
import type { NodeId } from '../../../../../shared/domain/ids.ts';
import type { JobSpec } from '../../../../../shared/domain/task.ts';
import { whyIneligible } from '../../../../core/tasks/placement.ts';
import type { Worker } from '../../../../core/tasks/worker-choosers.ts';
import type { OutlookDependencies } from '../../views/executable-probe.ts';

/** The members that may run tasks, this machine first. */
export function workerMembersOf({ membership, self }: OutlookDependencies): readonly NodeId[] {
  const workers = membership.members().filter(({ role }) => role !== 'observer');
  return [...new Set([self, ...workers.map(({ id }) => id)])];
}

/** Whether a worker is eligible for the job, or would be once its owner has consented. */
export function wouldRun({ self }: OutlookDependencies, spec: JobSpec, worker: Worker): boolean {
  const reason = whyIneligible({ spec, submitter: self, rejectedBy: new Map(), lacking: new Set() }, worker);
  return reason === null || awaitsConsent(reason);
}
