/** Builds the views of jobs, tasks and attempts that the API returns, including the reason why a job's tasks wait. */
import type {
  AttemptView,
  Job as JobView,
  JobDetail,
  Task as TaskView,
} from '../../../../shared/contract/job-views.ts';
import { parsePackageFile } from '../../../../shared/domain/environment.ts';
import { compareText } from '../../../../shared/domain/ids.ts';
import { quoteShellCommand } from '../../../../shared/domain/shell-quote.ts';
import type {
  Attempt,
  AttemptOutcome,
  JobManifest,
  JobSpec,
  TaskItem,
  TaskState,
} from '../../../../shared/domain/task.ts';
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
import { nodeRef } from '../../common/name-resolution.ts';
import { unescapeBraces } from '../../common/placeholders.ts';
import type { PeerHints } from '../../common/peer-hints.ts';
import { labelOf, pathPlaceholders } from '../../common/placeholders.ts';
import { taskItemAt } from '../../files/manifests/long-list.ts';
import { decidingAttemptName } from '../../files/results/records/attempt-names.ts';
import type { TaskQuestions } from '../../files/view/task-questions.ts';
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
import { SharedJobFacts } from './shared-job-facts.ts';
import { readJobStatus, readTaskStatus, type StatusSources } from './status-facts.ts';
import { findUnmetRequirements } from './unmet-requirements.ts';
import { unreachableReason, type AbsenceDependencies } from './unreachable-reason.ts';
import { boundTo, type UnschedulableReason } from './unschedulable-reason.ts';
import { visibleVariables } from '../../../../shared/domain/job-variables.ts';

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
  readonly taskQuestions: TaskQuestions;
}

/** Lists use `jobRow` instead, which cannot fail. */
export function jobView(
  peer: JobViewDependencies,
  job: Job,
  shared = new SharedJobFacts(peer),
  wait = waitOf(peer, job, shared),
): Unrendered<JobView> {
  const unreachable = unreachableReason(peer, job);
  const unconfirmed = unconfirmedAttempts(peer, job);
  const status = readJobStatus(peer, job, wait.reason, unreachable);
  const advice = status.kind === 'suspended' ? adviceForSuspended(peer, job, status.activeOn) : wait.obstacle?.advice;
  const isHeldAutomatically = job.arranged?.automatic === true && releaseRefusal(peer, job) !== null;
  return {
    ...loggedFields(peer, job),
    source: peer.jobInfo.sourceOf(job),
    state: shownStateOf(peer.replica.state().tasks, job),
    status,
    unconfirmed: unconfirmed.length > 0 ? unconfirmed.length : undefined,
    heldAutomatically: isHeldAutomatically ? true : undefined,
    reason: status.text,
    hint: (unreachable?.hint ?? hintFor(peer, job, advice)) || undefined,
    advice,
    handover: handoverStatus(peer, job, shared),
    transfer: peer.transferProgress.progressOf(job.id, null) ?? undefined,
    endsAt: peer.etaEstimator.endOf(job) ?? undefined,
    delivery: deliveryOf(peer, job),
    ...questionFields(peer, job, status),
  };
}

/** A question goes before all else that could be said about the job, since only the user can end that wait. */
function questionFields(
  { taskQuestions }: JobViewDependencies,
  job: Job,
  status: Unrendered<JobView>['status'],
): Partial<Unrendered<JobView>> {
  const [question] = taskQuestions.open(job.id);
  if (question === undefined) {
    const unanswered = job.counts.failed > 0 ? taskQuestions.refusalOf(job.id) : undefined;
    return unanswered === undefined ? {} : { unanswered };
  }
  const reason = msg('question.waits', { wish: question.text });
  const hint = msg('question.answerWith', { folder: question.root, command: question.command });
  return { question, status: { ...status, text: reason }, reason, hint };
}

/** The fields of a job's view that are copied from the job log. */
export function loggedFields(
  { membership }: JobViewDependencies,
  job: Job,
): Omit<Unrendered<JobView>, 'state' | 'status' | 'reason' | 'delivery'> {
  const { counts } = job;
  return {
    id: job.id,
    name: job.spec.name,
    // The braces of a single command are escaped only for its worker.
    command: quoteShellCommand(
      job.taskCount === 1 ? job.spec.argv.map((word) => unescapeBraces(word, ['index'])) : job.spec.argv,
    ),
    taskCount: job.taskCount,
    counts: {
      waiting: counts.waiting + counts.unknown + counts.lost + counts.rejected,
      active: liveCount(counts),
      succeeded: counts.succeeded,
      failed: counts.failed + counts['timed-out'],
      cancelled: counts.cancelled,
    },
    extraAttempts: job.extraAttempts,
    refusedResults: job.refusedResults,
    submitter: nodeRef(membership, job.submitter),
    submittedAt: job.submittedAt,
    retriedAt: job.retriedAt,
    endedAt: job.endedAt,
    policy: job.spec.policy,
    priority: priorityOf(job),
    held: job.arranged?.held === true ? true : undefined,
    atOnce: job.spec.atOnce,
    queue: job.spec.messages?.queue,
    keepRunning: job.spec.keepRunning,
    once: job.spec.once,
    timeoutUsual: job.spec.timeoutUsual,
    assign: job.spec.assign,
    private: job.spec.private,
    restricted: job.spec.restricted,
    stopAfter: job.spec.stopAfter,
    after: job.spec.after === undefined ? undefined : [...job.spec.after],
    lock: job.spec.lock,
    where: [...job.where].map((node) => nodeRef(membership, node)),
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
  const found = tasksOnPage(peer, job, page);
  const shared = new SharedJobFacts(peer);
  const wait = waitOf(peer, job, shared);
  // Unless each task has its own machine, all wait for the same reason.
  const waitReason = job.spec.eachMachine === true ? undefined : wait.reason;
  const view = jobView(peer, job, shared, wait);
  return {
    job: view,
    ...(page.isBrief !== true && { ...bottleneckOf(peer, job, view.reason), ...solvedPackages(manifest) }),
    argv: [...job.spec.argv],
    ...visibleVariables(job.spec.env),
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

function tasksOnPage(peer: JobViewDependencies, job: Job, page: TaskPage): { tasks: readonly Task[]; total: number } {
  const { tasks } = peer.replica.state();
  if (page.index !== null) {
    const task = tasks.task(job.id, page.index);
    return task === null ? { tasks: [], total: 0 } : { tasks: [task], total: 1 };
  }
  if (page.failedFirst && page.state === null)
    return { tasks: failedFirstPage(tasks, job, page), total: job.taskCount };
  return tasks.tasksPage(job.id, page.offset, page.limit, page.state);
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

/** The workers that are considered for a job. */
export const workersFor = (peer: { readonly jobs: JobManager }, job: Job): readonly Worker[] =>
  peer.jobs.view.workers(job);

export const workersOf = (peer: { readonly jobs: JobManager }): readonly Worker[] => peer.jobs.view.workers();

/** The tasks of an each-machine job wait for different machines, so the first waiting task represents the job. */
export function narrowToFirstWaitingTask({ replica }: { readonly replica: Replica }, job: Job): Job {
  const [first] = job.spec.eachMachine === true ? replica.state().tasks.tasksPage(job.id, 0, 1, 'waiting').tasks : [];
  return first === undefined ? job : narrowJobToTask(job, first.index);
}

export interface WaitReasonDependencies extends AbsenceDependencies {
  readonly clock: Clock;
  readonly replica: Replica;
  readonly hints: PeerHints;
}

/** Why a job's waiting tasks could not start even with a free machine and a free lock; null if they could. */
function whyNotReady(peer: WaitReasonDependencies, wholeJob: Job): Text | null {
  const job = narrowToFirstWaitingTask(peer, wholeJob);
  const state = peer.replica.state();
  const unreachable = unreachableReason(peer, wholeJob);
  if (unreachable !== null) return unreachable.reason;
  const awaited = describeUnmetDependencies(state.tasks, job.spec);
  if (awaited !== null) return msg('status.waitsUntil', { awaited });
  const held = whyHeldBack(job);
  if (held !== null) return msg('status.jobIsHeld', { held });
  const blame = describeAwaitedBlame(state.tasks.record(job.id), (node) => nodeRef(peer.membership, node).name);
  return blame === null ? null : msg('status.waitsUntil', { awaited: blame });
}

/** Why a job waits for its lock; null if it has none or could take it. */
function whyLocked(peer: WaitReasonDependencies, job: Job): Text | null {
  const { lock } = job.spec;
  if (lock === null) return null;
  const state = peer.replica.state();
  const { holders = [], delays = [] } = state.locks.get(lock) ?? {};
  const [holder] = holders;
  if (holder !== undefined && !holder.owner.startsWith(`attempt:${job.id}.`)) {
    const { name } = nodeRef(peer.membership, holder.node);
    return holder.label === ''
      ? msg('status.lockHeldByMachine', { lock, name })
      : msg('status.lockHeldBy', { lock, name, label: holder.label });
  }
  if (holder === undefined && delays.length > 0) return msg('status.lockInDelay', { lock });
  if (state.tasks.attemptsUnder(lock) > 0) return msg('status.lockSerializesTasks', { lock });
  if (lockBlockerIn(state, job) === 'waiter') return msg('status.lockRequestedEarlier', { lock });
  return null;
}

/** Explains in one sentence why a job's waiting tasks are unassigned; empty if none is waiting. */
export const whyWaiting = (peer: WaitReasonDependencies, job: Job): Text => waitOf(peer, job).reason;

function waitOf(
  peer: WaitReasonDependencies,
  wholeJob: Job,
  shared = new SharedJobFacts(peer),
): { reason: Text; obstacle: UnschedulableReason | null } {
  if (wholeJob.counts.waiting === 0) return { reason: '', obstacle: null };
  const notReady = whyNotReady(peer, wholeJob);
  if (notReady !== null) return { reason: notReady, obstacle: null };
  const job = narrowToFirstWaitingTask(peer, wholeJob);
  const placement = shared.placementOf(job);
  const obstacle = jobObstacle(peer, job, placement.workers);
  const locked = whyLocked(peer, job);
  if (locked === null) return { reason: whyUnplaced(peer, job, placement, obstacle), obstacle };
  if (obstacle === null) return { reason: locked, obstacle };
  const reason = msg('status.twoReasons', { first: whyUnplaced(peer, job, placement, obstacle), second: locked });
  return { reason, obstacle: { ...obstacle, reason } };
}

/** Why the scheduler finds no machine for a job that is otherwise ready; empty if it is about to. */
function whyUnplaced(
  peer: WaitReasonDependencies,
  job: Job,
  placement: PlacementView,
  obstacle: UnschedulableReason | null,
): Text {
  const { workers } = placement;
  const state = peer.replica.state();
  const unschedulable = findUnmetRequirements(peer, job);
  if (unschedulable !== null) return unschedulable.reason;
  const availability = describeExecutableAvailability(job, workers);
  if (availability !== '' && obstacle?.advice === undefined) return availability;
  if (obstacle !== null) return obstacle.reason;
  const reservation = describeReservation(placement, job);
  if (reservation !== null) return reservation;

  const eligible = workers.filter((worker) => whyIneligible(job, worker) === null);
  const taken = (worker: Worker): TaskResources => state.tasks.takenOn(worker.node);
  if (eligible.some((worker) => hasCapacityFor(job, worker, taken(worker)))) return formatFasterMachine(placement, job);
  const machines = msg('status.eligibleMachines', {
    machines: eligible.length === 1 ? 'machine' : msg('status.machineCount', { count: eligible.length }),
  });
  if (waitsForMemory(placement, job)) {
    const limits = liveCount(job.counts) === 0 ? null : describeMemoryLimits(job, eligible);
    return limits === null ? msg('status.memoryTaken', { machines }) : msg('status.memoryAllows', { limits });
  }
  return eligible.every((worker) => taken(worker).slots + job.spec.slots > worker.slots)
    ? msg(liveCount(job.counts) === 0 ? 'status.slotsTaken' : 'status.noMoreRoom', { machines })
    : msg('status.resourcesTaken', { machines });
}

function formatFasterMachine(placement: PlacementView, job: Job): Text {
  const sooner = findAwaitedFasterWorker(placement, job);
  return sooner === null ? '' : msg('status.fasterMachineExpected', { machine: sooner });
}

function taskView(
  peer: JobViewDependencies,
  job: Job,
  task: Task,
  manifest: JobManifest | null,
  jobWaitReason?: Text,
): Unrendered<TaskView> {
  const item = manifest === null ? undefined : taskItemAt(manifest, task.index);
  const why = whyTaskWaits(peer, job, task, jobWaitReason);
  // A reason that holds for all tasks is shown once, in the job's status.
  const isShared =
    job.taskCount > 1 && (job.arranged?.held === true || (jobWaitReason !== undefined && task.attempts.length === 0));
  const status = readTaskStatus(peer, job, task, isShared ? '' : why);
  const worker = liveTaskStates.has(task.state) ? task.attempts.at(-1)?.node : undefined;
  const isUnconfirmed = worker !== undefined && !peer.jobs.view.isConnected(worker);
  const isUndelivered = task.state === 'succeeded' && peer.delivery.isPending(job.id, decidingAttemptName(task));
  return {
    job: task.job,
    index: task.index,
    state: task.state,
    status,
    unconfirmed: isUnconfirmed ? true : undefined,
    undelivered: isUndelivered ? true : undefined,
    label: item === undefined ? null : labelOf(item),
    combination: item === undefined ? undefined : combinationOf(peer, item),
    parameters: item === undefined ? undefined : parametersOf(peer, item),
    reason: why || status.text,
    progress:
      task.state === 'running' && !isUnconfirmed
        ? (peer.progress.progressOf(job.id, task.index) ?? undefined)
        : undefined,
    attempts: task.attempts.map((attempt) => attemptView(peer, job, attempt)),
  };
}

/** Empty if the task is not waiting, or if the log has a reason of its own for it. */
function whyTaskWaits(peer: JobViewDependencies, job: Job, task: Task, jobWaitReason: Text | undefined): Text {
  if (task.state !== 'waiting') return '';
  const unreachable = unreachableReason(peer, job, task);
  if (unreachable !== null) return unreachable.reason;
  if (task.reason !== '') return '';
  const reason = jobWaitReason ?? whyWaiting(peer, narrowJobToTask(job, task.index));
  return reason === '' ? msg('status.aboutToBeAssigned') : reason;
}

/** A task's named values. For a task with a file, those that Skein derives from the file are left out. */
function parametersOf(
  { programs }: JobViewDependencies,
  { named, file }: TaskItem,
): Record<string, string> | undefined {
  if (named === undefined) return undefined;
  const isDerived = (name: string): boolean =>
    name in pathPlaceholders('') ||
    programs.placeholders.some((placeholder) => placeholder.name === name) ||
    name.startsWith('_');
  return Object.fromEntries(Object.entries(named).filter(([name]) => file === undefined || !isDerived(name)));
}

function combinationOf(peer: JobViewDependencies, item: TaskItem): string[] | undefined {
  // Any other label has the values in it.
  if (labelOf(item) !== (item.file ?? item.line) || item.named?.['_label'] !== undefined) return undefined;
  const { machine, ...others } = parametersOf(peer, item) ?? {};
  const values = [...Object.values(others), ...(machine === undefined || machine === item.line ? [] : [machine])];
  return values.length === 0 ? undefined : values;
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
