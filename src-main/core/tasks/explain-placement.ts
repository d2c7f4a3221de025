import { awaitsConsent } from '../../../shared/domain/accept-limits.ts';
import { compareText, type NodeId } from '../../../shared/domain/ids.ts';
import { finalTaskStates, type TaskState } from '../../../shared/domain/task.ts';
import { joined, phrase, sentences, storedText, type Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import { describeAwaitedBlame } from './describe-blame.ts';
import { describeReservation, reservationAgainst } from './fairness/describe-reservation.ts';
import { describeUnmetDependencies } from './job-dependencies.ts';
import { isJobAllowedOn, narrowJobToTask, liveAttemptOf, liveCount, whyHeldBack, type Job, type Task } from './job.ts';
import { describeMemoryShortage } from './memory/describe-memory.ts';
import { neededBytesOf } from './memory/peak-history.ts';
import { describeExecutableAvailability } from './missing-executable.ts';
import { hashDistance, hashOfNode, hashOfTask } from './hash-distance.ts';
import {
  avoidedFor,
  backlogOf,
  usesEstimates,
  describeSlotUsage,
  schedulableJobs,
  whyIneligible,
  type PlacementView,
} from './placement.ts';
import { CostModel } from './cost-model.ts';
import { Forecast } from './forecast.ts';
import { shownStateOf } from './shown-state.ts';
import { allocatableTo, capacityFor, createAllocations, noMachines, type WorkerAllocation } from './worker-choosers.ts';
import { resourcesPerTask, describeShortage, fitsCapacity } from './task-resources.ts';
import { currentWording } from '../../../shared/language/stored-text.ts';
import { nameKeyOf } from './command-kinds.ts';

export interface MachineVerdict {
  readonly node: NodeId;
  readonly name: string;
  /** Whether the machine could start a task of the job right now, or is running the task being explained. */
  readonly eligible: boolean;
  readonly verdict: Text;
  /** When a task would finish on this machine, including its wait; null if unknown or not relevant. */
  readonly doneInMs: number | null;
  /** With decentralized assignment, the machine's hash distance from the task, 0 to 1; otherwise null. */
  readonly distance: number | null;
  /** The machine is free but is skipped, because others would finish sooner. */
  readonly isPassedOver: boolean;
}

export interface PlacementExplanation {
  /** Why the job or task is in its current state. */
  readonly sentence: Text;
  /** Every machine with an open session, sorted by distance and then by name. */
  readonly machines: readonly MachineVerdict[];
}

/** Explains a job's current state, using the same reasons that placement decides by. */
export function explainJob(view: PlacementView, job: Job): PlacementExplanation {
  const machines = verdicts(view, job, null);
  return { machines, sentence: jobSentence(view, job, machines) };
}

/** Explains a task's current state. `nameOf` names a worker that has just become unreachable, and so is not in the view. */
export function explainTask(
  view: PlacementView,
  whole: Job,
  task: Task,
  nameOf = (node: NodeId): string => node,
): PlacementExplanation {
  const job = narrowJobToTask(whole, task.index);
  const machines = verdicts(view, job, task);
  const live = liveAttemptOf(task);
  if (live !== null) {
    const name = view.workers.find((worker) => worker.node === live.node)?.name ?? nameOf(live.node);
    return {
      machines,
      sentence: msg('placement.attemptStatus', {
        number: live.number,
        state: task.state,
        name,
        reason: storedText(live.reason),
        history: describeLosses(task),
      }),
    };
  }
  if (finalTaskStates.has(task.state)) {
    return {
      machines,
      sentence: msg('placement.taskEnded', {
        state: describeEnd(task.state),
        detail: task.reason === '' ? '' : phrase`: ${currentWording(task.reason)}`,
      }),
    };
  }
  const before =
    task.reason === '' ? '' : phrase` ${msg('placement.previously', { reason: currentWording(task.reason) })}`;
  return { machines, sentence: phrase`${waitingSentence(view, job, machines)}${before}` };
}

const describeLosses = ({ lost }: Task): Text =>
  lost === 0 ? '' : phrase` ${msg('placement.lostAttempts', { lost })}`;

const describeEnd = (state: TaskState): Text =>
  state === 'cancelled'
    ? msg('placement.wasCancelled')
    : state === 'timed-out'
      ? msg('placement.timedOut')
      : msg('placement.hasState', { state });

function jobSentence(view: PlacementView, job: Job, machines: readonly MachineVerdict[]): Text {
  const { waiting } = job.counts;
  const live = liveCount(job.counts);
  if (waiting === 0 && live === 0)
    return msg('placement.jobStatus', { state: describeEnd(shownStateOf(view.tasks, job)) });
  const running =
    live === 0
      ? ''
      : msg(job.taskCount === 1 ? 'placement.onlyTaskOnMachine' : 'placement.tasksOnMachines', {
          live,
          taskCount: job.taskCount,
        });
  if (waiting === 0) return running;
  return sentences(running, msg('placement.waitingCount', { waiting }), waitingSentence(view, job, machines));
}

function waitingSentence(view: PlacementView, job: Job, machines: readonly MachineVerdict[]): Text {
  const program = describeExecutableAvailability(job, view.workers);
  return phrase`${program === '' ? '' : phrase`${msg('placement.jobStatus', { state: program })} `}${unschedulableSentence(view, job, machines)}`;
}

function unschedulableSentence(view: PlacementView, job: Job, machines: readonly MachineVerdict[]): Text {
  const { lock, among } = job.spec;
  const awaited = describeUnmetDependencies(view.tasks, job.spec);
  if (awaited !== null) return msg('placement.waitsUntil', { awaited });
  const held = whyHeldBack(job);
  if (held !== null) return msg('placement.jobStatus', { state: held });
  const nameOf = (node: NodeId): string => machines.find((machine) => machine.node === node)?.name ?? node;
  const blame = describeAwaitedBlame(view.tasks.record(job.id), nameOf);
  if (blame !== null) return msg('placement.waitsUntil', { awaited: blame });
  if (machines.length === 0) return msg('placement.waitsForSession');
  if (!machines.some((machine) => isJobAllowedOn(job.spec, machine.node))) {
    return among === undefined
      ? msg('placement.waitsForRequiredMachine')
      : msg('placement.waitsForOfflineMachines', { count: among.length });
  }
  if (!view.workers.some((worker) => whyIneligible(job, worker) === null)) {
    const asking = machines.filter(({ verdict }) => awaitsConsent(verdict)).map(({ name }) => name);
    if (asking.length > 0) return msg('placement.waitsForApproval', { machines: joined(asking, ' or ') });
    const count = machines.length;
    return count === 1 ? msg('placement.waitsOnlyIneligible') : msg('placement.waitsNoneEligible', { count });
  }
  if (lock !== null && view.lockBlocker(job) === 'holder') return msg('placement.waitsForHeldLock', { lock });
  if (lock !== null && view.tasks.attemptsUnder(lock) > 0) {
    return msg('placement.waitsBehindLockUser', { lock });
  }
  if (lock !== null && view.lockBlocker(job) === 'waiter') return msg('placement.waitsInLockQueue', { lock });
  if (!machines.some((machine) => machine.eligible)) {
    const soonest = soonestMachine(machines);
    const reason = describeReservation(view, job);
    if (reason !== null) return msg('placement.waitsBecause', { reason });
    if (soonest === null && waitsForMemory(view, job)) return msg('placement.waitsForMemory');
    return soonest === null
      ? msg('placement.waitsFor', {
          resource:
            job.spec.memoryBytes === undefined && job.spec.cores === undefined
              ? msg('placement.freeSlot')
              : msg('placement.freeCapacity'),
        })
      : msg('placement.waitsForFasterMachine', { machine: soonest });
  }
  return msg('placement.waitsForTurn');
}

/** Whether some machine lacks nothing but the memory for the job's next task. */
export function waitsForMemory({ workers, tasks }: PlacementView, job: Job): boolean {
  const [requeued] = tasks.record(job.id)?.waiting ?? [];
  const task = requeued === undefined ? null : tasks.task(job.id, requeued);
  return workers.some(
    (worker) =>
      whyIneligible(job, worker) === null &&
      fitsCapacity(capacityFor(worker, job.submitter), tasks.takenOn(worker.node), resourcesPerTask(job.spec)) &&
      describeMemoryShortage(job, worker, task === null ? 0 : neededBytesOf(task)) !== null,
  );
}

/**
 * Returns the name of the busy machine that the job's next task waits for although others are free; null if there is
 * none.
 */
export const findAwaitedFasterWorker = (view: PlacementView, job: Job): string | null =>
  soonestMachine(verdicts(view, job, null));

function soonestMachine(machines: readonly MachineVerdict[]): string | null {
  if (!machines.some(({ isPassedOver }) => isPassedOver)) return null;
  const inMs = ({ doneInMs }: MachineVerdict): number => doneInMs ?? Infinity;
  return machines.reduce((soonest, other) => (inMs(other) < inMs(soonest) ? other : soonest)).name;
}

interface Situation {
  readonly view: PlacementView;
  readonly job: Job;
  /** The task being explained; null for the job's waiting tasks in general. */
  readonly task: Task | null;
  readonly avoided: ReadonlySet<NodeId>;
  readonly forecast: Forecast | null;
}

function verdicts(view: PlacementView, job: Job, task: Task | null): readonly MachineVerdict[] {
  const { tasks, workers, loadOf } = view;
  const workerLoads = createAllocations(workers, (node) => tasks.takenOn(node), loadOf);
  const eligibleWorkers = workerLoads.filter(({ worker }) => whyIneligible(job, worker) === null);
  const passedOver = task === null ? noMachines : avoidedFor(view, job, eligibleWorkers, task);
  const avoided = new Set(task?.avoided.filter((node) => passedOver.has(node)));
  const isOver = task === null ? job.counts.waiting === 0 : finalTaskStates.has(task.state);
  const record = isOver ? undefined : tasks.record(job.id);
  const forecast =
    record === undefined || !usesEstimates(view, record)
      ? null
      : new Forecast(view, new CostModel(view, job), eligibleWorkers, backlogOf(view, record, schedulableJobs(view)));
  const situation = { view, job, task, forecast, avoided };
  const found = workerLoads.map((workerLoad) => verdictOf(situation, workerLoad));
  return found.sort(
    (left, right) => (left.distance ?? 0) - (right.distance ?? 0) || compareText(left.name, right.name),
  );
}

function verdictOf({ view, job, task, avoided, forecast }: Situation, workerLoad: WorkerAllocation): MachineVerdict {
  const { node, name } = workerLoad.worker;
  const usage = describeSlotUsage(workerLoad.worker, workerLoad.used);
  const live = task === null ? null : liveAttemptOf(task);
  const index = task?.index ?? null;
  const ifKnown = (ms = Infinity): number | null =>
    forecast?.timeline.model.isCertain === true && ms < Infinity ? 100 * Math.round(ms / 100) : null;
  const of = (verdict: Text, also: Partial<MachineVerdict> = {}): MachineVerdict => ({
    node,
    name,
    verdict,
    eligible: false,
    isPassedOver: false,
    doneInMs: ifKnown(forecast?.timeline.timesOn(node, index).doneMs),
    distance:
      task !== null && job.spec.assign === 'decentralized'
        ? hashDistance(hashOfTask(nameKeyOf(job.spec), task), hashOfNode(node))
        : null,
    ...also,
  });
  if (task !== null && live?.node === node) {
    const [, times] =
      [...(forecast?.timeline.attempts ?? [])].find(([each]) => each.node === node && each.key.index === index) ?? [];
    const doneInMs = ifKnown(times?.doneMs);
    return of(msg('placement.runsHere', { usage }), { eligible: true, doneInMs });
  }
  const unschedulableReason = whyIneligible(job, workerLoad.worker);
  if (unschedulableReason !== null) return of(unschedulableReason, { doneInMs: null });
  const files = view.tasks.filesOf(job)?.describe(node) ?? '';
  const full =
    describeShortage(allocatableTo(workerLoad, job.submitter), workerLoad.used, resourcesPerTask(job.spec)) ??
    describeMemoryShortage(job, workerLoad.worker, task === null ? 0 : neededBytesOf(task));
  if (full !== null) return of(msg('placement.full', { full, files }));
  const reservation = reservationAgainst(view, job, workerLoad.worker);
  if (reservation !== undefined) return of(msg('placement.reserved', { job: reservation.job.id, usage }));
  if (avoided.has(node)) return of(msg('placement.failedThereBefore', { usage }));
  if (live === null && avoided.size === 0 && forecast?.isInTime(node, index) === false)
    return of(msg('placement.freeButSlower', { usage, files }), { isPassedOver: true });
  const load = view.loadOf(node);
  return of(
    msg('placement.free', {
      usage,
      files,
      detail: load === null ? '' : phrase`, ${msg('placement.load', { load: Math.round(load * 100) })}`,
    }),
    { eligible: true },
  );
}
