import type { JobId, NodeId } from '../../../../shared/domain/ids.ts';
import { formatApproximateDuration } from '../../../../shared/domain/approximate-duration.ts';
import { phrase, type Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { dependenciesWithResults, describeUnmetDependencies } from '../../../core/tasks/job-dependencies.ts';
import { forbidsRepeat } from '../../../core/tasks/job-kinds.ts';
import { waitingTasks } from '../../../core/tasks/job-record.ts';
import { narrowJobToTask, isOpen, type Job, type Task } from '../../../core/tasks/job.ts';
import { whyIneligible } from '../../../core/tasks/placement.ts';
import type { MembershipSet } from '../../../swarm/membership-set.ts';
import { nodeRef } from '../../common/name-resolution.ts';
import type { PeerHints } from '../../common/peer-hints.ts';
import type { ResultDelivery } from '../../files/results/result-delivery.ts';
import type { JobManager } from '../assign/job-manager.ts';
import { currentWording } from '../../../../shared/language/stored-text.ts';
import type { Replica } from '../../replica/replica.ts';
import type { AbsentInputs } from '../inputs/absent-inputs.ts';
import { describeAbsentWorker } from './task-status.ts';

/** Why a job or task waits, and a hint at what would end the wait. */
interface WaitReason {
  readonly reason: Text;
  readonly hint: Text;
}

export interface AbsenceDependencies {
  readonly self: NodeId;
  readonly membership: MembershipSet;
  readonly replica: Replica;
  readonly jobs: JobManager;
  readonly hints: PeerHints;
  readonly disk: { waitReason(): WaitReason['reason'] | null };
  readonly delivery: ResultDelivery;
  readonly absentInputs: Pick<AbsentInputs, 'reasonOf'>;
}

const nameOf = ({ membership }: AbsenceDependencies, node: NodeId): string => nodeRef(membership, node).name;

/** A phrase to follow the name of a machine that is not connected, in agreement with its status. */
function describeAbsence({ hints }: AbsenceDependencies, node: NodeId): Text {
  const absence = hints.absenceOf(node);
  if (absence === null) return msg('status.isUnreachable');
  return absence === 'asleep' ? msg('machine.asleep') : msg('machine.off');
}

/** Why a job, or one of its tasks, waits for an unreachable machine or disk; null if it does not. */
export function unreachableReason(peer: AbsenceDependencies, job: Job, task: Task | null = null): WaitReason | null {
  const dependsOnFolder = task === null || task.state === 'waiting' || job.taskCount === 1;
  const folderProblem = dependsOnFolder ? peer.delivery.reasonOf(job.id) : null;
  if (folderProblem !== null) return folderProblem;
  if (job.endedAt !== null) return missingResults(peer, job);

  const forWholeJob = fullDisk(peer, job) ?? missingWriter(peer, job);
  if (forWholeJob !== null) return forWholeJob;
  if (job.counts.waiting === 0) return null;
  return (
    peer.absentInputs.reasonOf(job) ??
    automaticHold(peer, job) ??
    earlierResults(peer, job) ??
    missingMachine(peer, job, task)
  );
}

/** The reason for a job that another machine holds for a missing or full disk. Only that submitter knows the details. */
export function automaticHold(peer: AbsenceDependencies, { id, submitter, arranged }: Job): WaitReason | null {
  if (arranged?.automatic !== true || submitter === peer.self) return null;
  const name = nameOf(peer, submitter);
  return { reason: msg('results.heldForDisk', { name }), hint: msg('results.seeSubmitter', { name, id }) };
}

/** The reason for a job whose dependencies have ended, but whose results have not been delivered yet. */
function earlierResults(peer: AbsenceDependencies, job: Job): WaitReason | null {
  const jobs = { job: (id: JobId) => peer.jobs.stores.of(id)?.state.tasks.job(id) ?? null };
  if (job.blocked !== true || describeUnmetDependencies(jobs, job.spec) !== null) return null;
  const earlier = dependenciesWithResults(jobs, job).find(
    ({ id }) => job.submitter !== peer.self || peer.delivery.isDelivering(id),
  );
  if (earlier === undefined) return null;
  return {
    reason: msg('results.awaitedByFollower', { id: earlier.id }),
    hint: peer.delivery.reasonOf(earlier.id)?.hint ?? '',
  };
}

function fullDisk({ self, disk }: AbsenceDependencies, { submitter, counts }: Job): WaitReason | null {
  const reason = submitter === self && counts.running === 0 ? disk.waitReason() : null;
  return reason === null ? null : { reason, hint: msg('files.freeSpace') };
}

/** The reason for a job whose log no reachable machine writes. */
function missingWriter(peer: AbsenceDependencies, job: Job): WaitReason | null {
  const store = peer.jobs.stores.of(job.id);
  if (store === null || store.writer !== null) return null;
  if (store.owner === null)
    return {
      reason: msg('status.needsMajority'),
      hint: msg('status.turnOnVoters'),
    };
  const failure = job.submitter === peer.self ? peer.jobs.logs.own.failure : null;
  if (failure !== null) return { reason: failure.message, hint: msg('status.seeDoctor') };
  return {
    reason: msg('status.noDeputyYet', {
      name: nameOf(peer, job.submitter),
      isAway: describeAbsence(peer, job.submitter),
    }),
    hint: '',
  };
}

/** Why no waiting task may start: an unreachable worker, the delay before a retry, or an absent submitter. */
function missingMachine(peer: AbsenceDependencies, job: Job, selectedTask: Task | null): WaitReason | null {
  const { view, catchUp } = peer.jobs;
  const record = peer.jobs.stores.of(job.id)?.state.tasks.record(job.id);
  if (record === undefined || (selectedTask !== null && selectedTask.state !== 'waiting')) return null;
  const startable = view.startableTasks(job);
  const isReady = (task: Task): boolean =>
    task.index < startable && !task.attempts.some(isOpen) && view.delayMs(job, task) === 0;
  let first: Task | null = null;
  for (const task of selectedTask === null ? waitingTasks(record) : [selectedTask]) {
    if (isReady(task)) return catchUp.holdsBack(job) ? catchingUp(peer, job) : null;
    first ??= task;
    if (task.attempts.length === 0) break;
  }
  if (first === null) return null;

  const openAttempt = first.attempts.findLast(isOpen);
  if (openAttempt !== undefined) return silentWorker(peer, job, first, openAttempt.node);
  if (first.index < startable)
    return {
      reason: msg('status.retryIn', {
        delay: formatApproximateDuration(view.delayMs(job, first)),
        reason: currentWording(peer.replica.state().tasks.task(job.id, first.index)?.reason ?? ''),
      }),
      hint: '',
    };
  const name = nameOf(peer, job.submitter);
  const isAway = describeAbsence(peer, job.submitter);
  return {
    reason: view.needsSubmitter(job)
      ? msg('status.assignerUnreachable', { name, isAway })
      : msg('status.inputsUnreachable', { name, isAway }),
    hint: msg('status.turnOn', { name }),
  };
}

function catchingUp(peer: AbsenceDependencies, job: Job): WaitReason {
  const witness = peer.jobs.catchUp.awaitedWitness(job);
  if (witness === null || peer.jobs.view.isConnected(witness)) return { reason: msg('status.catchingUp'), hint: '' };
  const name = nameOf(peer, witness);
  return { reason: msg('status.mayHaveRunThere', { name }), hint: restartHint(peer, job, name, job.id) };
}

/** Suggests cancelling and retrying only to those who may. */
function restartHint({ self, membership }: AbsenceDependencies, job: Job, name: string, id: JobId | string): Text {
  const mayRestart = job.submitter === self || membership.member(self)?.role === 'admin';
  return mayRestart ? msg('status.turnOnOrRestart', { name, id }) : msg('status.turnOn', { name });
}

/** The reason for a task whose open attempt is on an unreachable machine. */
function silentWorker(peer: AbsenceDependencies, job: Job, task: Task, node: NodeId): WaitReason {
  const { view, catchUp } = peer.jobs;
  const name = nameOf(peer, node);
  const silence = describeAbsentWorker(name, peer.hints.absenceOf(node));
  const id = `${job.id}.${task.index}`;
  const mayMove =
    task.index < view.startableTasks(job) &&
    view.workers(job).some((worker) => whyIneligible(narrowJobToTask(job, task.index), worker) === null);
  if (!mayMove || catchUp.holdsBack(job)) return { reason: silence, hint: msg('status.turnOn', { name }) };
  if (task.attempts.some((attempt) => isOpen(attempt) && forbidsRepeat(job.spec, attempt)))
    return { reason: silence, hint: restartHint(peer, job, name, id) };
  const delayMs = view.delayMs(job, task);
  if (delayMs === Infinity) return { reason: msg('status.workerBack', { name }), hint: '' };
  const next =
    delayMs === 0
      ? msg('status.secondAttemptWhenIdle')
      : msg('status.secondAttemptIn', { delay: formatApproximateDuration(delayMs) });
  return { reason: phrase`${silence}; ${next}`, hint: msg('status.turnOnOrWait', { name }) };
}

/** The reason for an ended job whose results are still on a worker. */
function missingResults(peer: AbsenceDependencies, job: Job): WaitReason | null {
  const [task] = peer.delivery.awaited(job.id);
  const node = task?.attempts.at(-1)?.node;
  if (task === undefined || node === undefined) return null;
  const name = nameOf(peer, node);
  if (!peer.membership.isMember(node))
    return {
      reason: msg('status.resultsLost', { name }),
      hint: msg('status.retryTask', { id: job.id, index: task.index }),
    };
  if (peer.jobs.view.workers().some((worker) => worker.node === node))
    return { reason: msg('status.resultsInTransit', { name }), hint: '' };
  return {
    reason: msg('status.resultsUnreachable', { name, isAway: describeAbsence(peer, node) }),
    hint: msg('status.turnOnOrRetry', { name, id: job.id, index: task.index }),
  };
}
