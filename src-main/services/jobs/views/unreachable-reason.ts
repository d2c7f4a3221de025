import type { NodeId } from '../../../../shared/domain/ids.ts';
import { formatApproximateDuration } from '../../../../shared/domain/approximate-duration.ts';
import { waitingTasks } from '../../../core/tasks/job-record.ts';
import { narrowJobToTask, isOpen, type Job, type Task } from '../../../core/tasks/job.ts';
import { whyIneligible } from '../../../core/tasks/placement.ts';
import type { MembershipSet } from '../../../swarm/membership-set.ts';
import { nodeRef } from '../../common/name-resolution.ts';
import type { ResultDelivery } from '../../files/results/result-delivery.ts';
import type { JobManager } from '../job-manager.ts';

/** Why a job or task waits, and a hint at what would end the wait. */
interface WaitReason {
  readonly reason: string;
  readonly hint: string;
}

export interface AbsenceDependencies {
  readonly self: NodeId;
  readonly membership: MembershipSet;
  readonly jobs: JobManager;
  readonly delivery: ResultDelivery;
}

const nameOf = ({ membership }: AbsenceDependencies, node: NodeId): string => nodeRef(membership, node).name;

/** Why a job, or one of its tasks, waits for an unreachable machine; null if it does not. */
export function unreachableReason(peer: AbsenceDependencies, job: Job, task: Task | null = null): WaitReason | null {
  if (job.endedAt !== null) return missingResults(peer, job);
  return missingWriter(peer, job) ?? (job.counts.waiting === 0 ? null : missingMachine(peer, job, task));
}

function missingWriter(peer: AbsenceDependencies, job: Job): WaitReason | null {
  const store = peer.jobs.stores.of(job.id);
  if (store === null || store.writer !== null) return null;
  if (store.owner === null)
    return {
      reason: 'this job needs a majority of the voters, and no coordinator is reachable',
      hint: 'Turn on the voters that “skein status” names.',
    };
  const failure = job.submitter === peer.self ? peer.jobs.logs.own.failure : null;
  if (failure !== null) return { reason: failure.message, hint: 'See “skein doctor”.' };
  return {
    reason: `${nameOf(peer, job.submitter)} is unreachable, and no other machine has taken over its jobs yet`,
    hint: '',
  };
}

function missingMachine(peer: AbsenceDependencies, job: Job, selectedTask: Task | null): WaitReason | null {
  const { view, catchUp } = peer.jobs;
  const record = peer.jobs.stores.of(job.id)?.state.tasks.record(job.id);
  if (record === undefined || (selectedTask !== null && selectedTask.state !== 'waiting')) return null;
  const startable = view.startableTasks(job);
  const isReady = (task: Task): boolean =>
    task.index < startable && !task.attempts.some(isOpen) && view.delayMs(job, task) === 0;
  let first: Task | null = null;
  for (const task of selectedTask === null ? waitingTasks(record) : [selectedTask]) {
    if (isReady(task))
      return catchUp.holds(job)
        ? { reason: 'this machine was disconnected and is catching up with the others', hint: '' }
        : null;
    first ??= task;
    if (task.attempts.length === 0) break;
  }
  if (first === null) return null;
  const silent = first.attempts.findLast(isOpen);
  if (silent !== undefined) return silentWorker(peer, job, first, silent.node);
  if (first.index < startable)
    return {
      reason: `it will be retried in ${formatApproximateDuration(view.delayMs(job, first))}; last time: ${first.reason}`,
      hint: '',
    };
  const name = nameOf(peer, job.submitter);
  return {
    reason: view.needsSubmitter(job)
      ? `only ${name} may start its tasks, and it is unreachable`
      : `its remaining inputs are on ${name}, which is unreachable`,
    hint: `Turn on ${name}.`,
  };
}

function silentWorker(peer: AbsenceDependencies, job: Job, task: Task, node: NodeId): WaitReason {
  const { view, catchUp } = peer.jobs;
  const name = nameOf(peer, node);
  const silence = `${name} is unreachable and may still be running it`;
  const id = `${job.id}.${task.index}`;
  const mayMove =
    task.index < view.startableTasks(job) &&
    view.workers(job).some((worker) => whyIneligible(narrowJobToTask(job, task.index), worker) === null);
  if (!mayMove || catchUp.holds(job)) return { reason: silence, hint: `Turn on ${name}.` };
  if (job.spec.once === true)
    return {
      reason: silence,
      hint: `Turn on ${name}, or start the task again with “skein cancel ${id}” and “skein retry ${id}”.`,
    };
  const delayMs = view.delayMs(job, task);
  if (delayMs === Infinity) return { reason: `${name} is back, and about to report`, hint: '' };
  const next =
    delayMs === 0
      ? 'a second attempt starts when a slot is idle'
      : `a second attempt may start in ${formatApproximateDuration(delayMs)}`;
  return { reason: `${silence}; ${next}`, hint: `Turn on ${name}, or wait.` };
}

function missingResults(peer: AbsenceDependencies, job: Job): WaitReason | null {
  const [task] = peer.delivery.awaited(job.id);
  const node = task?.attempts.at(-1)?.node;
  if (task === undefined || node === undefined) return null;
  const name = nameOf(peer, node);
  if (!peer.membership.isMember(node))
    return {
      reason: `results were lost with ${name}, which was removed`,
      hint: `Run the task again with “skein retry ${job.id}.${task.index}”.`,
    };
  if (peer.jobs.view.workers().some((worker) => worker.node === node))
    return { reason: `results are on their way from ${name}`, hint: '' };
  return {
    reason: `results are still on ${name}, which is unreachable`,
    hint: `Turn on ${name}, or run the task again with “skein retry ${job.id}.${task.index}”.`,
  };
}
