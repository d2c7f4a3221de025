/** Reads from this node what `taskStatus` and `jobStatus` need. */
import type { JobStatus, TaskStatus } from '../../../../shared/contract/task-status.ts';
import type { Text, Unrendered } from '../../../../shared/language/message.ts';
import type { Job, Task } from '../../../core/tasks/job.ts';
import { describeMemoryWait } from '../../../core/tasks/memory/describe-memory.ts';
import { shownStateOf } from '../../../core/tasks/shown-state.ts';
import { nodeRef } from '../../common/name-resolution.ts';
import { decidingAttemptName } from '../../files/results/records/attempt-names.ts';
import type { JobInfo } from '../../files/results/records/job-info.ts';
import type { TransferProgressTracker } from '../../files/transfer/transfer-progress.ts';
import type { TaskProgress } from '../output/task-progress.ts';
import type { EtaEstimator } from './eta-estimator.ts';
import { jobStatus, type JobFacts } from './job-status.ts';
import { isDeliveryStuck, pendingResultsOf } from './pending-results.ts';
import { phaseOfTask, phasesOfJob, type PhaseSources } from './task-phases.ts';
import { awaitsSubmitter, kindOfPhase, taskStatus, type TaskPhase } from './task-status.ts';
import { unreachableReason, type AbsenceDependencies } from './unreachable-reason.ts';

export interface StatusSources extends PhaseSources, AbsenceDependencies {
  readonly jobInfo: JobInfo;
  readonly transferProgress: TransferProgressTracker;
  readonly progress: TaskProgress;
  readonly etaEstimator: EtaEstimator;
}

export function readTaskStatus(
  peer: StatusSources,
  job: Job,
  task: Task,
  waitReason: Text = '',
): Unrendered<TaskStatus> {
  const phase = phaseOfTask(peer, job, task);
  return taskStatus(job, task, {
    phase,
    waitReason,
    results: task.state === 'succeeded' ? resultsOfTask(peer, job, task) : null,
    transfer: phase === null ? null : peer.transferProgress.progressOf(job.id, task.index),
    progress: phase === null ? null : peer.progress.progressOf(job.id, task.index),
    nameOf: (node) => nodeRef(peer.membership, node).name,
  });
}

export function readJobStatus(
  peer: StatusSources,
  job: Job,
  waitReason: Text,
  unreachable = unreachableReason(peer, job),
): Unrendered<JobStatus> {
  const { tasks } = peer.replica.state();
  const phases = phasesOfJob(peer, job);
  const [first] = phases.values();
  const [firstIndex = 0] = first !== undefined && awaitsSubmitter(first) ? phases.keys() : [];
  const isQueued = first !== undefined && kindOfPhase(first) === 'queued';
  const onlyTask = job.taskCount === 1 && job.endedAt !== null ? tasks.task(job.id, 0) : null;
  const firstOfFailedJob = job.state === 'failed' && job.counts.succeeded === 0 ? tasks.task(job.id, 0) : null;
  const delivery = job.state === 'succeeded' ? peer.delivery.stateOf(job.id) : null;
  const memoryWait = isQueued ? describeMemoryWait({ tasks, workers: peer.jobs.view.workers(job) }, job) : null;
  return jobStatus(job, {
    state: shownStateOf(tasks, job),
    phases: [...phases.values()],
    waitReason,
    obstacle: unreachable?.reason ?? delivery?.error ?? '',
    memoryWait: memoryWait ?? '',
    timeLeft: peer.etaEstimator.format(job),
    outcome: onlyTask === null ? '' : readTaskStatus(peer, job, onlyTask).text,
    failure: firstOfFailedJob?.state === 'failed' ? readTaskStatus(peer, job, firstOfFailedJob).text : '',
    results: resultsOf(peer, job),
    deferredOn: delivery?.deferred?.workers.map((node) => nodeRef(peer.membership, node).name) ?? [],
    files: filesOf(peer, job, phases),
    transfer: first === undefined ? null : peer.transferProgress.progressOf(job.id, null),
    progress: peer.progress.progressOf(job.id, firstIndex),
  });
}

function resultsOfTask(peer: StatusSources, job: Job, task: Task): JobFacts['results'] {
  if (job.submitter !== peer.self) return peer.taskActivities.resultsOf(job.id, job.submitter, task.index);
  if (!peer.delivery.isPending(job.id, decidingAttemptName(task))) return null;
  return isDeliveryStuck(peer, job.id) ? 'undelivered' : 'delivering';
}

function resultsOf(peer: StatusSources, { id, state, submitter }: Job): JobFacts['results'] {
  if (state !== 'succeeded') return null;
  return submitter === peer.self ? pendingResultsOf(peer, id) : peer.taskActivities.resultsOf(id, submitter);
}

function filesOf(peer: StatusSources, job: Job, phases: ReadonlyMap<number, TaskPhase>): JobFacts['files'] {
  const count = peer.jobInfo.sourceOf(job)?.fileCount ?? job.taskCount;
  if (count === job.taskCount) return null;
  const percents = 100 * job.counts.succeeded + reportedPercents(peer, job, phases);
  return { count, percent: Math.floor(percents / job.taskCount) };
}

/** The sum of the percentages that the job's active tasks report. */
export const reportedPercents = (peer: StatusSources, job: Job, phases = phasesOfJob(peer, job)): number =>
  [...phases.keys()].reduce((sum, index) => sum + (peer.progress.progressOf(job.id, index)?.percent ?? 0), 0);
