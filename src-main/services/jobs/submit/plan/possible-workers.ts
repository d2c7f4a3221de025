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

/** A member that may run a job. One that is offline counts, since it may return while the job runs. */
export interface PossibleWorker {
  readonly node: NodeId;
  readonly name: string;
  readonly attributes: MachineAttributes;
}

export function possibleWorkersFor(peer: OutlookDependencies, spec: JobSpec): readonly PossibleWorker[] {
  const among = (countsPaused: boolean): readonly PossibleWorker[] =>
    findWorkers(peer, (node, attributes) => {
      const worker = peer.jobs.view.workers().find((each) => each.node === node);
      if (worker !== undefined && !(countsPaused && worker.slots === 0)) return wouldRun(peer, spec, worker);
      return isJobAllowedOn(spec, node) && unmetJobRequirements(spec, attributes).length === 0;
    });
  const ready = among(false);
  // Otherwise the job waits for a machine that is paused.
  return ready.length > 0 ? ready : among(true);
}

/** The same for a job that cannot be planned yet, such as a later step of a workflow. */
export const possibleWorkersForLater = (
  peer: OutlookDependencies,
  submission: CheckedSubmission,
): readonly PossibleWorker[] =>
  findWorkers(peer, (node, attributes) => {
    const placement = placementOf(submission, (name) => resolveMember(peer.membership, name));
    return isJobAllowedOn(placement, node) && describeUnmetRequirements(placement.needs ?? [], attributes).length === 0;
  });

function findWorkers(
  peer: OutlookDependencies,
  mayRun: (node: NodeId, attributes: MachineAttributes) => boolean,
): readonly PossibleWorker[] {
  const { inventory } = peer.replica.state();
  return workerMembersOf(peer).flatMap((node) => {
    const attributes = inventory.attributesOf(node);
    if (attributes === null || !mayRun(node, attributes)) return [];
    return { node, name: nodeRef(peer.membership, node).name, attributes };
  });
}
