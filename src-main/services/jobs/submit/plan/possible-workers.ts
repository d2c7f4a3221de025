/** Tells the planning steps which machines could run a job, before the scheduler knows of it. */
import type { CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import { awaitsConsent } from '../../../../../shared/domain/accept-limits.ts';
import type { NodeId } from '../../../../../shared/domain/ids.ts';
import { describeUnmetRequirements } from '../../../../../shared/domain/job-requirements.ts';
import type { MachineAttributes } from '../../../../../shared/domain/machine-attributes.ts';
import type { JobSpec } from '../../../../../shared/domain/task.ts';
import { unmetJobRequirements } from '../../../../core/tasks/job-requirements.ts';
import { isJobAllowedOn } from '../../../../core/tasks/job.ts';
import { whyIneligible } from '../../../../core/tasks/placement.ts';
import type { Worker } from '../../../../core/tasks/worker-choosers.ts';
import { hidesListings } from '../../../../os/folder-listings.ts';
import { nodeRef, resolveMember } from '../../../common/name-resolution.ts';
import type { OutlookDependencies } from '../../views/executable-probe.ts';
import { placementOf } from '../resolve/job-spec.ts';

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

/**
 * The name of a member that cannot notice when a task lists a folder, and may run the job. One that is offline counts, since it may
 * return while the job runs.
 */
export const blindMachineFor = (peer: OutlookDependencies, spec: JobSpec): string | undefined =>
  findBlindMachine(peer, (node, attributes) => {
    const worker = peer.jobs.view.workers().find((each) => each.node === node);
    if (worker !== undefined) return wouldRun(peer, spec, worker);
    return isJobAllowedOn(spec, node) && unmetJobRequirements(spec, attributes).length === 0;
  });

/** The same for a job that cannot be planned yet, such as a later step of a workflow. */
export const blindMachineForLater = (peer: OutlookDependencies, submission: CheckedSubmission): string | undefined =>
  findBlindMachine(peer, (node, attributes) => {
    const placement = placementOf(submission, (name) => resolveMember(peer.membership, name));
    return isJobAllowedOn(placement, node) && describeUnmetRequirements(placement.needs ?? [], attributes).length === 0;
  });

function findBlindMachine(
  peer: OutlookDependencies,
  mayRun: (node: NodeId, attributes: MachineAttributes) => boolean,
): string | undefined {
  const { inventory } = peer.replica.state();
  const blind = workerMembersOf(peer).find((node) => {
    const attributes = inventory.attributesOf(node);
    return attributes !== null && hidesListings(attributes.os) && mayRun(node, attributes);
  });
  return blind && nodeRef(peer.membership, blind).name;
}
