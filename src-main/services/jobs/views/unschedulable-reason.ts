import { awaitingConsentReason } from '../../../../shared/domain/accept-limits.ts';
import type { NodeId } from '../../../../shared/domain/ids.ts';
import type { Unavailability } from '../../../../shared/domain/sharing-conditions.ts';
import type { JobSpec } from '../../../../shared/domain/task.ts';
import { isSameText, joined, phrase, type Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { isJobAllowedOn } from '../../../core/tasks/job.ts';
import { whyIneligible, withoutOwnerPolicy, type Worker } from '../../../core/tasks/placement.ts';
import { workerUnavailableReason } from './unavailable-reason.ts';

const machinesNamed = 3;

type PlaceableJob = Parameters<typeof whyIneligible>[0];

export interface UnschedulableReason {
  /** The reasons why no machine is eligible for the job, the decisive one first. */
  readonly reason: Text;
  /** The machine that could run the job if its owner's settings were different. */
  readonly owner: NodeId | null;
}

/** The only machines that may run a job; undefined where all may. */
export const boundTo = ({ on, among }: JobSpec): readonly NodeId[] | undefined => (on === null ? among : [on]);

/** Why no machine may run a job; null if one may. Machines that the job does not ask for are ignored. */
export function unschedulableReason(
  job: PlaceableJob,
  workers: readonly Worker[],
  name: (node: NodeId) => string,
  unavailabilityOf: (node: NodeId) => Unavailability | null,
): UnschedulableReason | null {
  if (workers.some((worker) => whyIneligible(job, worker) === null)) return null;
  const candidates = workers.filter(({ node }) => isJobAllowedOn(job.spec, node));
  if (candidates.length === 0) {
    const missing = boundTo(job.spec)?.map(name);
    return {
      reason:
        missing === undefined
          ? msg('status.noMachineOnline')
          : msg('status.requiredMachineOffline', { machines: joined(missing, ' or ') }),
      owner: null,
    };
  }
  const awaitingApproval = candidates.filter(
    (worker) => unavailabilityOf(worker.node) === null && isSameText(whyIneligible(job, worker), awaitingConsentReason),
  );
  if (awaitingApproval.length > 0) {
    const names = awaitingApproval.slice(0, machinesNamed).map((worker) => worker.name);
    return { reason: msg('status.awaitingApproval', { names: joined(names, ' or ') }), owner: null };
  }
  const { true: refusing = [], false: others = [] } = Object.groupBy(candidates, (worker) =>
    unavailabilityOf(worker.node) === null && isUpToOwner(job, worker) ? 'true' : 'false',
  );
  const [first, ...rest] = [...refusing, ...others];
  const owner = refusing[0]?.node ?? null;
  const why = (worker: Worker | undefined): Text =>
    worker === undefined ? '' : (workerUnavailableReason(job, worker, unavailabilityOf(worker.node)) ?? '');
  if (rest.length === 0)
    return { reason: msg('status.machineIneligible', { name: first?.name ?? '', why: why(first) }), owner };
  const reasons = [first, ...rest]
    .slice(0, machinesNamed)
    .map((worker) => phrase`${worker?.name ?? ''}: ${why(worker)}`);
  const more = candidates.length > machinesNamed ? phrase`; ${msg('status.andOthers')}` : '';
  return { reason: msg('status.noEligibleMachine', { reasons: joined(reasons, '; '), more }), owner };
}

/** Whether the worker could run the job if its owner accepted everything. */
const isUpToOwner = (job: PlaceableJob, worker: Worker): boolean =>
  whyIneligible(job, { ...withoutOwnerPolicy(worker), slots: Math.max(worker.slots, job.spec.slots) }) === null;
