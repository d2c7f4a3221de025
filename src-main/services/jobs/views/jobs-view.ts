import type {
  AttemptView,
  Job as JobView,
  JobDetail,
  Task as TaskView,
} from '../../../../shared/contract/job-views.ts';
import { parsePackageFile } from '../../../../shared/domain/environment.ts';
import { compareText } from '../../../../shared/domain/ids.ts';
import { quoteShellCommand } from '../../../../shared/domain/shell-quote.ts';
import type { Attempt, AttemptOutcome, JobManifest, JobSpec, TaskState } from '../../../../shared/domain/task.ts';
import { storedText, type Text, type Unrendered } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { lockBlockerIn } from '../../../core/state-machine/state.ts';
import { describeAwaitedBlame } from '../../../core/tasks/describe-blame.ts';
import { findAwaitedFasterWorker, waitsForMemory } from '../../../core/tasks/explain-placement.ts';
import { describeReservation } from '../../../core/tasks/fairness/describe-reservation.ts';
import { describeUnmetDependencies } from '../../../core/tasks/job-dependencies.ts';
import { traitsOf } from '../../../core/tasks/job-kinds.ts';
import {
  liveCount,
  liveTaskStates,
  narrowJobToTask,
  priorityOf,
  whyHeldBack,
  type Job,
  type Task,
} from '../../../core/tasks/job.ts';
import { describeMemoryLimits } from '../../../core/tasks/memory/describe-memory.ts';
import { neededBytesOf } from '../../../core/tasks/memory/peak-history.ts';
import { describeExecutableAvailability } from '../../../core/tasks/missing-executable.ts';
import { hasCapacityFor, whyIneligible, type PlacementView, type Worker } from '../../../core/tasks/placement.ts';
import { shownStateOf } from '../../../core/tasks/shown-state.ts';
import type { TaskResources } from '../../../core/tasks/task-resources.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { MembershipSet } from '../../../swarm/membership-set.ts';
import { listedJobs, nodeRef } from '../../common/name-resolution.ts';
import type { PeerHints } from '../../common/peer-hints.ts';
import { labelOf, pathPlaceholders } from '../../common/placeholders.ts';
import { taskItemAt } from '../../files/manifests/long-list.ts';
import { decidingAttemptName } from '../../files/results/attempt-names.ts';
import type { Replica } from '../../replica/replica.ts';
import type { JobManager } from '../assign/job-manager.ts';
import { formatAttemptOutcome } from './attempt-outcome.ts';
import { failedFirstPage } from './failed-first-page.ts';
import { handoverStatus, type HandoverDependencies } from './handover-status.ts';
import { formatAdvice } from './job-advice.ts';
import { bottleneckOf } from './job-bottleneck.ts';
import { adviceForSuspended, jobObstacle } from './job-obstacle.ts';
import { unconfirmedAttempts } from './machine-work.ts';
import { releaseRefusal } from './release-refusal.ts';
import { readJobStatus, readTaskStatus, type StatusSources } from './status-facts.ts';
import { findUnmetRequirements } from './unmet-requirements.ts';
import { unreachableReason, type AbsenceDependencies } from './unreachable-reason.ts';
import { boundTo, type UnschedulableReason } from './unschedulable-reason.ts';

export interface TaskPage {
  readonly offset: number;
  readonly limit: number;
  readonly state: TaskState | null;
  /** List failed tasks first. Applies only when there is no state filter. */
  readonly failedFirst: boolean;
  readonly activeNext?: boolean;
  /** If set, only the task with this index. */
  readonly index: number | null;
  /** Leaves out the analysis of the job's speed, and its packages. */
  readonly isBrief?: boolean;
}

export interface JobViewDependencies extends WaitReasonDependencies, StatusSources, HandoverDependencies {
  readonly isOnWifi: () => boolean;
}

export const jobsView = (peer: JobViewDependencies): { jobs: Unrendered<JobView>[] } => ({
  jobs: listedJobs(peer.replica.state()).map((job) => jobView(peer, job)),
});

export function jobView(peer: JobViewDependencies, job: Job, wait = waitOf(peer, job)): Unrendered<JobView> {
  const { counts } = job;
  const unreachable = unreachableReason(peer, job);
  const unconfirmed = unconfirmedAttempts(peer, job);
  const status = readJobStatus(peer, job, wait.reason);
  const advice = status.kind === 'suspended' ? adviceForSuspended(peer, job, status.activeOn) : wait.obstacle?.advice;
  return {
    id: job.id,
    name: job.spec.name,
    source: peer.jobInfo.sourceOf(job),
    command: quoteShellCommand(job.spec.argv),
    state: shownStateOf(peer.replica.state().tasks, job),
    status,
    taskCount: job.taskCount,
    counts: {
      waiting: counts.waiting + counts.unknown + counts.lost + counts.rejected,
      active: liveCount(counts),
      succeeded: counts.succeeded,
      failed: counts.failed + counts['timed-out'],
      cancelled: counts.cancelled,
    },
    unconfirmed: unconfirmed.length || undefined,
    extraAttempts: job.extraAttempts,
    refusedResults: job.refusedResults,
    submitter: nodeRef(peer.membership, job.submitter),
    submittedAt: job.submittedAt,
    endedAt: job.endedAt,
    policy: job.spec.policy,
    priority: priorityOf(job),
    held: job.arranged?.held === true ? true : undefined,
    heldAutomatically: (job.arranged?.automatic === true && releaseRefusal(peer, job) !== null) || undefined,
    atOnce: job.spec.atOnce,
    keepRunning: job.spec.keepRunning,
    once: job.spec.once,
    timeoutUsual: job.spec.timeoutUsual,
    assign: job.spec.assign,
    private: job.spec.private,
    stopAfter: job.spec.stopAfter,
    after: job.spec.after === undefined ? undefined : [...job.spec.after],
    lock: job.spec.lock,
    where: [...job.where].map((node) => nodeRef(peer.membership, node)),
    reason: status.text,
    hint: (unreachable?.hint ?? hintFor(peer, job, advice)) || undefined,
    advice,
    handover: handoverStatus(peer, job),
    transfer: peer.transferProgress.progressOf(job.id, null) ?? undefined,
    endsAt: peer.etaEstimator.endOf(job) ?? undefined,
    delivery: deliveryOf(peer, job),
  };
}

function deliveryOf({ delivery, membership }: JobViewDependencies, job: Job): Unrendered<JobView>['delivery'] {
  const state = delivery.stateOf(job.id);
  if (state === null) return null;
  const { deferred, ...rest } = state;
  if (deferred === undefined) return rest;
  const { workers, ...size } = deferred;
  return { ...rest, deferred: { ...size, on: workers.map((node) => nodeRef(membership, node)) } };
}

/** The versions that a job has pinned, by name. */
const solvedPackages = (manifest: JobManifest | null): Pick<JobDetail, 'builds'> =>
  manifest?.environment === undefined
    ? {}
    : {
        builds: manifest.environment.builds.map(({ platform, packages }) => ({
          platform,
          packages: packages.map(({ file }) => parsePackageFile(file)).sort((a, b) => compareText(a.name, b.name)),
        })),
      };

/** `manifest` is null if this machine does not have it; the tasks then have no labels. */
export function jobDetail(
  peer: JobViewDependencies,
  job: Job,
  page: TaskPage,
  manifest: JobManifest | null,
): Unrendered<JobDetail> {
  const { tasks } = peer.replica.state();
  const one = page.index === null ? null : tasks.task(job.id, page.index);
  const isSorted = page.failedFirst && page.state === null;
  const found =
    page.index !== null
      ? { tasks: one === null ? [] : [one], total: one === null ? 0 : 1 }
      : isSorted
        ? { tasks: failedFirstPage(tasks, job, page), total: job.taskCount }
        : tasks.tasksPage(job.id, page.offset, page.limit, page.state);
  const wait = waitOf(peer, job);
  // Unless each task has its own machine, all wait for the same reason.
  const waitReason = job.spec.eachMachine === true ? undefined : wait.reason;
  const view = jobView(peer, job, wait);
  return {
    job: view,
    ...(page.isBrief !== true && { ...bottleneckOf(peer, job, view.reason), ...solvedPackages(manifest) }),
    argv: [...job.spec.argv],
    env: { ...job.spec.env },
    outputs: [...job.spec.outputs],
    createdFiles: job.spec.createdFiles,
    retries: job.spec.retries,
    timeoutMs: job.spec.timeoutMs,
    slots: job.spec.slots,
    cores: job.spec.cores,
    memoryBytes: job.spec.memoryBytes,
    on: boundTo(job.spec)?.map((node) => nodeRef(peer.membership, node)),
    eachMachine: job.spec.eachMachine,
    ...placementConstraintsView(peer, job.spec),
    owner: view.status?.kind === 'suspended' ? undefined : wait.obstacle?.owner,
    manifest: job.manifest,
    tasks: found.tasks.map((task) => taskView(peer, job, task, manifest, waitReason)),
    tasksTotal: found.total,
  };
}

/** Why no machine may run the job's waiting tasks; null if one may, or if they would wait anyway. */
export const decisiveObstacle = (peer: WaitReasonDependencies, job: Job): UnschedulableReason | null =>
  waitOf(peer, job).obstacle;

/** A hint at what would let a waiting job start. */
function hintFor(peer: JobViewDependencies, job: Job, advice: UnschedulableReason['advice'] = []): Text {
  const steps = formatAdvice(peer.self, advice);
  // The last error says more about a fault than the advice to fix it.
  if (job.state !== 'waiting' || advice.some(({ action }) => action !== 'repair')) return steps;
  const [first] = peer.replica.state().tasks.tasksPage(job.id, 0, 1, 'waiting').tasks;
  const { outcome, node: last } = first?.attempts.at(-1) ?? {};
  if (outcome?.type === 'broken' && last !== undefined)
    return msg('status.lastError', { name: nodeRef(peer.membership, last).name, reason: storedText(outcome.reason) });
  return steps;
}

/** The scheduler's placement view for this job. */
export const placementOf = ({ jobs: { view } }: { readonly jobs: JobManager }, job: Job): PlacementView => ({
  ...view.placement(),
  workers: view.workers(job),
});

/** The workers that are considered for a job. */
export const workersFor = (peer: { readonly jobs: JobManager }, job: Job): readonly Worker[] =>
  peer.jobs.view.workers(job);

export const workersOf = (peer: { readonly jobs: JobManager }): readonly Worker[] => peer.jobs.view.workers();

/** The tasks of an each-machine job wait for different machines, so the first waiting task represents the job. */
export function asFirstWaiting({ replica }: { readonly replica: Replica }, job: Job): Job {
  const [first] = job.spec.eachMachine === true ? replica.state().tasks.tasksPage(job.id, 0, 1, 'waiting').tasks : [];
  return first === undefined ? job : narrowJobToTask(job, first.index);
}

export interface WaitReasonDependencies extends AbsenceDependencies {
  readonly clock: Clock;
  readonly replica: Replica;
  readonly hints: PeerHints;
}

/** Why a job's waiting tasks could not start even with a free machine and a free lock; null if they could. */
function whyNotReady(peer: WaitReasonDependencies, whole: Job): Text | null {
  const job = asFirstWaiting(peer, whole);
  const state = peer.replica.state();
  const unreachable = unreachableReason(peer, whole);
  if (unreachable !== null) return unreachable.reason;
  const awaited = describeUnmetDependencies(state.tasks, job.spec);
  if (awaited !== null) return msg('status.waitsUntil', { awaited });
  const held = whyHeldBack(job);
  if (held !== null) return msg('status.jobIsHeld', { held });
  const blame = describeAwaitedBlame(state.tasks.record(job.id), (node) => nodeRef(peer.membership, node).name);
  return blame === null ? null : msg('status.waitsUntil', { awaited: blame });
}

function whyLocked(peer: WaitReasonDependencies, job: Job): Text | null {
  const state = peer.replica.state();
  const { lock } = job.spec;
  const holder = lock === null ? null : (state.locks.get(lock)?.holders[0] ?? null);
  if (lock !== null && holder !== null && !holder.owner.startsWith(`attempt:${job.id}.`)) {
    const { name } = nodeRef(peer.membership, holder.node);
    return holder.label === ''
      ? msg('status.lockHeldByMachine', { lock, name })
      : msg('status.lockHeldBy', { lock, name, label: holder.label });
  }
  if (lock !== null && holder === null && (state.locks.get(lock)?.delays.length ?? 0) > 0) {
    return msg('status.lockInDelay', { lock });
  }
  if (lock !== null && state.tasks.attemptsUnder(lock) > 0) return msg('status.lockSerializesTasks', { lock });
  if (lock !== null && lockBlockerIn(state, job) === 'waiter') return msg('status.lockRequestedEarlier', { lock });
  return null;
}

/** Explains in one sentence why a job's waiting tasks are unassigned; empty if none is waiting. */
export const whyWaiting = (peer: WaitReasonDependencies, job: Job): Text => waitOf(peer, job).reason;

function waitOf(peer: WaitReasonDependencies, whole: Job): { reason: Text; obstacle: UnschedulableReason | null } {
  const notReady = whole.counts.waiting === 0 ? '' : whyNotReady(peer, whole);
  if (notReady !== null) return { reason: notReady, obstacle: null };
  const job = asFirstWaiting(peer, whole);
  const workers = workersFor(peer, job);
  const obstacle = jobObstacle(peer, job, workers);
  const locked = whyLocked(peer, job);
  if (locked === null) return { reason: whyUnplaced(peer, job, workers, obstacle), obstacle };
  if (obstacle === null) return { reason: locked, obstacle };
  const reason = msg('status.twoReasons', { first: whyUnplaced(peer, job, workers, obstacle), second: locked });
  return { reason, obstacle: { ...obstacle, reason } };
}

function whyUnplaced(
  peer: WaitReasonDependencies,
  job: Job,
  workers: readonly Worker[],
  obstacle: UnschedulableReason | null,
): Text {
  const state = peer.replica.state();
  const unschedulable = findUnmetRequirements(peer, job);
  if (unschedulable !== null) return unschedulable.words;
  const program = describeExecutableAvailability(job, workers);
  if (program !== '' && obstacle?.advice === undefined) return program;
  const able = workers.filter((worker) => whyIneligible(job, worker) === null);
  if (obstacle !== null) return obstacle.reason;
  const reservation = describeReservation(placementOf(peer, job), job);
  if (reservation !== null) return reservation;
  const taken = (worker: Worker): TaskResources => state.tasks.takenOn(worker.node);
  if (able.some((worker) => hasCapacityFor(job, worker, taken(worker)))) return formatFasterMachine(peer, job);
  const machines = msg('status.eligibleMachines', {
    machines: able.length === 1 ? 'machine' : msg('status.machineCount', { count: able.length }),
  });
  if (waitsForMemory(placementOf(peer, job), job)) {
    const limits = liveCount(job.counts) === 0 ? null : describeMemoryLimits(job, able);
    return limits === null ? msg('status.memoryTaken', { machines }) : msg('status.memoryAllows', { limits });
  }
  return able.every((worker) => taken(worker).slots + job.spec.slots > worker.slots)
    ? msg(liveCount(job.counts) === 0 ? 'status.slotsTaken' : 'status.noMoreRoom', { machines })
    : msg('status.resourcesTaken', { machines });
}

function formatFasterMachine(peer: WaitReasonDependencies, job: Job): Text {
  const sooner = findAwaitedFasterWorker(placementOf(peer, job), job);
  return sooner === null ? '' : msg('status.fasterMachineExpected', { machine: sooner });
}

function taskView(
  peer: JobViewDependencies,
  job: Job,
  task: Task,
  manifest: JobManifest | null,
  waitReason?: Text,
): Unrendered<TaskView> {
  const item = manifest === null ? undefined : taskItemAt(manifest, task.index);
  const why =
    task.state !== 'waiting'
      ? ''
      : (unreachableReason(peer, job, task)?.reason ??
        (task.reason === ''
          ? (waitReason ?? whyWaiting(peer, narrowJobToTask(job, task.index))) || msg('status.aboutToBeAssigned')
          : ''));
  // The job's status says once what holds for all its tasks.
  const isShared =
    job.taskCount > 1 && (job.arranged?.held === true || (waitReason !== undefined && task.attempts.length === 0));
  const status = readTaskStatus(peer, job, task, isShared ? '' : why);
  const worker = liveTaskStates.has(task.state) ? task.attempts.at(-1)?.node : undefined;
  const isUnconfirmed = worker !== undefined && !peer.jobs.view.isConnected(worker);
  return {
    job: task.job,
    index: task.index,
    state: task.state,
    status,
    unconfirmed: isUnconfirmed || undefined,
    undelivered:
      (task.state === 'succeeded' && peer.delivery.isPending(job.id, decidingAttemptName(task))) || undefined,
    label: item === undefined ? null : labelOf(item),
    parameters:
      item?.named &&
      Object.fromEntries(
        Object.entries(item.named).filter(
          ([name]) =>
            item.file === undefined ||
            !(
              name in pathPlaceholders('') ||
              peer.programs.placeholders.some((each) => each.name === name) ||
              name.startsWith('_')
            ),
        ),
      ),
    reason: why || status.text,
    progress:
      task.state === 'running' && !isUnconfirmed ? (peer.progress.of(job.id, task.index) ?? undefined) : undefined,
    attempts: task.attempts.map((attempt) => attemptView(peer, job, attempt)),
  };
}

function attemptView(peer: JobViewDependencies, job: Job, attempt: Attempt): Unrendered<AttemptView> {
  return {
    number: attempt.number,
    node: nodeRef(peer.membership, attempt.node),
    token: attempt.token,
    state: attempt.state,
    assignedAt: attempt.assignedAt,
    startedAt: attempt.startedAt,
    endedAt: attempt.endedAt,
    ...(attempt.outcome?.type === 'returned' && { moved: true }),
    ...(neededBytesOf({ attempts: [attempt] }) > 0 && !traitsOf(job.spec).mayMove && { requeued: true }),
    ...(attempt.outcome?.type === 'broken' && attempt.outcome.fitsNowhere === true && { fitsNowhere: true }),
    outcome: formatAttemptOutcome(attempt.outcome),
    exitCode: exitCodeOf(attempt.outcome),
    signal: attempt.outcome?.type === 'signalled' ? attempt.outcome.signal : null,
    peakBytes: attempt.outcome !== null && 'peakBytes' in attempt.outcome ? attempt.outcome.peakBytes : undefined,
    reason: storedText(attempt.reason),
  };
}

export const exitCodeOf = (outcome: AttemptOutcome | null): number | null =>
  outcome?.type === 'exited' || outcome?.type === 'broken' ? (outcome.exitCode ?? null) : null;

/** A job's placement constraints for display. */
const placementConstraintsView = (
  { membership }: { readonly membership: MembershipSet },
  { needs, notOn, prefer }: JobSpec,
): Pick<Unrendered<JobDetail>, 'needs' | 'notOn' | 'prefer'> => ({
  needs: needs?.join(', '),
  notOn: notOn?.map((node) => nodeRef(membership, node)),
  prefer: prefer?.map((preference) => membership.members().find(({ id }) => id === preference)?.name ?? preference),
});
