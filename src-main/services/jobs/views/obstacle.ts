import { waitsForOwner } from '../../../../shared/domain/accept-limits.ts';
import type { NodeId } from '../../../../shared/domain/ids.ts';
import type { Rest } from '../../../../shared/domain/lending.ts';
import type { JobSpec } from '../../../../shared/domain/task.ts';
import { asksFor } from '../../../core/tasks/job.ts';
import { whyNot, withoutOwner, type Worker } from '../../../core/tasks/placement.ts';
import { whyNotNow } from './why-not-now.ts';

const machinesNamed = 3;

type AskingJob = Parameters<typeof whyNot>[0];

export interface Obstacle {
  /** Why no machine may run the job, the deciding reason first. */
  readonly reason: string;
  /** The machine that could, if its owner's settings were different. */
  readonly owner: NodeId | null;
}

/** The only machines that may run a job; undefined where all may. */
export const boundTo = ({ on, among }: JobSpec): readonly NodeId[] | undefined => (on === null ? among : [on]);

/** What is in the way of a job that no machine may run; null when one may. Machines it does not ask for say nothing. */
export function obstacleOf(
  job: AskingJob,
  workers: readonly Worker[],
  name: (node: NodeId) => string,
  restOf: (node: NodeId) => Rest | null,
): Obstacle | null {
  if (workers.some((worker) => whyNot(job, worker) === null)) return null;
  const asked = workers.filter(({ node }) => asksFor(job.spec, node));
  if (asked.length === 0) {
    const missing = boundTo(job.spec)?.map(name).join(' or ');
    return {
      reason: missing === undefined ? 'no machine is here to run it' : `it asks for ${missing}, not here now`,
      owner: null,
    };
  }
  const asking = asked.filter((worker) => restOf(worker.node) === null && whyNot(job, worker) === waitsForOwner);
  if (asking.length > 0) {
    const names = asking.slice(0, machinesNamed).map((worker) => worker.name);
    return { reason: `it waits until the owner of ${names.join(' or ')} says yes`, owner: null };
  }
  const { true: refusing = [], false: others = [] } = Object.groupBy(asked, (worker) =>
    restOf(worker.node) === null && isUpToOwner(job, worker) ? 'true' : 'false',
  );
  const [first, ...rest] = [...refusing, ...others];
  const owner = refusing[0]?.node ?? null;
  const why = (worker: Worker | undefined): string =>
    worker === undefined ? '' : (whyNotNow(job, worker, restOf(worker.node)) ?? '');
  if (rest.length === 0) return { reason: `${first?.name ?? ''} may not run it: ${why(first)}`, owner };
  const reasons = [first, ...rest].slice(0, machinesNamed).map((worker) => `${worker?.name ?? ''}: ${why(worker)}`);
  const more = asked.length > machinesNamed ? '; and others' : '';
  return { reason: `no machine may run it (${reasons.join('; ')}${more})`, owner };
}

/** Whether it could run the job if its owner accepted everything. */
const isUpToOwner = (job: AskingJob, worker: Worker): boolean =>
  whyNot(job, { ...withoutOwner(worker), slots: Math.max(worker.slots, job.spec.slots) }) === null;
