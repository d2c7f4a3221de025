import { specOn } from '../../../shared/domain/environment.ts';
import { whyLimited } from '../../../shared/domain/accept-limits.ts';
import type { JobId, LockName, NodeId, SessionId } from '../../../shared/domain/ids.ts';
import { formatApproximateDuration } from '../../../shared/domain/approximate-duration.ts';
import type { JobSpec } from '../../../shared/domain/task.ts';
import { english, joined, phrase, storedText, type Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { Assignment } from './commands.ts';
import { describeUnmetDependencies } from './job-dependencies.ts';
import { traitsOf } from './job-kinds.ts';
import { isJobAllowedOn, isBelowConcurrencyLimit, type Job, type Task } from './job.ts';
import { neededBytesOf } from './memory/peak-history.ts';
import type { MutableJob } from './mutable-job.ts';
import {
  byPreference,
  isPreferredWorker,
  unmetJobRequirements,
  describeMissingExecutables,
  PreferredFirstChooser,
} from './job-requirements.ts';
import { CostModel } from './cost-model.ts';
import { Forecast, gainMinMs, type Backlog } from './forecast.ts';
import { isOccupied } from './resident-tasks.ts';
import {
  CheapestFirstChooser,
  freeSlots,
  FullestFirstChooser,
  RoundRobinChooser,
  NearestFirstChooser,
  capacityFor,
  FixedMachineChooser,
  createAllocations,
  fits,
  noMachines,
  resourcesOn,
  runMsUnderLoad,
  withExpectedMemory,
  type Reservation,
  type WorkerChooser,
  type WorkerAllocation,
  type Worker,
} from './worker-choosers.ts';
import { fitsCapacity, resourcesPerTask, type TaskResources } from './task-resources.ts';
import { SoonestFirstChooser } from './soonest-first-chooser.ts';
import type { TaskTable } from './task-table.ts';
import { Backfill } from './fairness/backfill.ts';
import { FairShareQueue } from './fairness/fair-share-queue.ts';
import { lockWaitOf, type JobLock } from './fairness/lock-wait.ts';
import { Shares, type SharedWork } from './fairness/shares.ts';
import { whyWorkerIsFaulty } from './faulty-workers.ts';

export type { Worker } from './worker-choosers.ts';

export interface PlacementView extends SharedWork {
  readonly tasks: SharedWork['tasks'] & Pick<TaskTable, 'record' | 'waitingJobs' | 'attemptsUnder' | 'takenOn'>;
  lockOf(job: Job): JobLock | null;
  /** Who is ahead of the job at its lock; null if nobody is, or it needs none. */
  lockBlocker(job: Job): 'holder' | 'waiter' | null;
  /** The worker's session in the log that holds the job; null if that log can assign nothing to it now. */
  sessionFor(job: Job, worker: Worker): SessionId | null;
  /** The waiting tasks of a job that may be assigned now, in order. */
  candidates(job: MutableJob): Iterator<Task>;
  /** A machine's self-reported load, 0 to 1; null if unknown. */
  loadOf(node: NodeId): number | null;
  /** How many tasks of a job a worker may hold per slot; above 1 if short tasks are prefetched. */
  perSlot(job: JobId, worker: Worker): number;
  /** The room that the scheduler is keeping free. Only for explanations. */
  reservations(): readonly Reservation[];
  /** Where `round-robin` placement continues: the `roundRobinNext` of the previous call, or 0 at first. */
  readonly roundRobinFrom: number;
}

export interface Placement {
  readonly assignments: readonly Assignment[];
  /** Those made in this pass. */
  readonly reservations: readonly Reservation[];
  readonly roundRobinNext: number;
}

/** Per call, how many waiting tasks of one job may be skipped because they need a machine other than the free ones. */
export const skippedTasksMax = 256;
/** How long a task is not assigned to the machine that handed it back. */
const returnedAvoidMs = 3_000;

/** Where a job's tasks may go. Built lazily, because in a full swarm most jobs never get a turn. */
interface JobPlacementPlan {
  /** The machines eligible to run the job, whether or not they have free slots. */
  readonly allocations: readonly WorkerAllocation[];
  readonly chooser: WorkerChooser;
  /** Null if the tasks are placed without estimates. */
  readonly model: CostModel | null;
  readonly forecast: Forecast | null;
  readonly tasks: Iterator<Task>;
  skipped: number;
}

/**
 * Chooses machines for at most `limit` waiting tasks, in the order of `FairShareQueue`. Within a job, requeued tasks go
 * before untouched ones. A job whose task does not fit reserves room, in addition to what is `reserved` already.
 *
 * While only short tasks are waiting, a worker is assigned its next tasks before it is free. Otherwise it would idle
 * while each result is logged and while files are transferred.
 */
export function placeTasks(
  view: PlacementView,
  limit: number,
  waiting = schedulableJobs(view),
  reserved: readonly Reservation[] = [],
): Placement {
  if (waiting.length === 0) return { assignments: [], reservations: [], roundRobinNext: view.roundRobinFrom };
  const perSlot = (worker: Worker): number => perSlotOf(view, waiting, worker);
  const allocations = createAllocations(
    view.workers,
    (node) => view.tasks.takenOn(node),
    view.loadOf,
    perSlot,
    reserved,
  );
  let slotsFree = allocations.reduce((sum, allocation) => sum + freeSlots(allocation), 0);
  let roundRobinNext = view.roundRobinFrom;
  const assignments: Assignment[] = [];
  const locksTaken = new Set<LockName>();
  const assignedCounts = new Map<JobId, number>();
  const plans = new Map<JobId, JobPlacementPlan>();
  const isContested = view.tasks.unfinishedJobs().length > 1;
  const shares = sharesOf(view, waiting, Math.max(...view.workers.map(perSlot)));
  const backfill = new Backfill(view, shares);
  for (const job of waiting) {
    const wait = lockWaitOf(view, job);
    if (wait !== null) backfill.reserve(job, machinesForNext(view, job, eligibleFor(view, job, allocations), 0), wait);
  }
  const fairShare = new FairShareQueue(waiting, shares);
  const placeOne = (job: MutableJob): boolean => {
    const { lock, policy } = job.spec;
    const count = assignedCounts.get(job.id) ?? 0;
    if (!mayStartTask(view, job, count) || (lock !== null && locksTaken.has(lock))) return false;
    const plan = plans.get(job.id) ?? planFor(view, job, allocations, waiting);
    plans.set(job.id, plan);
    const chosen = nextPlaceable(view, job, plan, roundRobinNext);
    if (chosen === null) {
      // A job that is alone has nobody to keep room from.
      if (isContested) backfill.reserve(job, worthWaitingFor(view, job, plan, count));
      return false;
    }
    assignments.push(assignmentOf(view, job, plan, chosen.allocation, chosen.task));
    plan.forecast?.add(chosen.allocation.worker.node, chosen.task.index);
    backfill.add(job, chosen.allocation);
    slotsFree -= job.spec.slots;
    if (policy === 'round-robin') roundRobinNext = (chosen.allocation.order + 1) % allocations.length;
    if (lock !== null) locksTaken.add(lock);
    assignedCounts.set(job.id, count + 1);
    return true;
  };
  while (assignments.length < limit && slotsFree > 0 && fairShare.next(placeOne));
  const reservations = allocations.flatMap((each) => each.reservations).filter((each) => !reserved.includes(each));
  return { assignments, reservations, roundRobinNext };
}

export const sharesOf = (view: PlacementView, jobs: readonly Job[], perSlot = 1): Shares =>
  new Shares(view, jobs, (job) => view.workers.filter((worker) => whyIneligible(job, worker) === null), perSlot);

/** The machines on which the job's next task could run, after `placed` others. None if there is no such task. */
export function machinesForNext(
  view: PlacementView,
  job: MutableJob,
  eligible: readonly WorkerAllocation[],
  placed: number,
): readonly WorkerAllocation[] {
  const candidates = view.candidates(job);
  const tasks = { [Symbol.iterator]: () => candidates };
  if (job.spec.eachMachine === true) {
    const nodes = new Set([...tasks].map(({ index }) => job.spec.among?.[index]));
    return eligible.filter(({ worker }) => nodes.has(worker.node));
  }
  for (let left = placed; left > 0; left--) candidates.next();
  const [task] = tasks;
  const avoided = task && avoidedFor(view, job, eligible, task);
  return eligible.filter(({ worker }) => avoided?.has(worker.node) === false);
}

/** A job that passes over a free machine only waits for a faster one. */
function worthWaitingFor(
  view: PlacementView,
  job: MutableJob,
  { allocations, forecast }: JobPlacementPlan,
  placed: number,
): readonly WorkerAllocation[] {
  const machines = machinesForNext(view, job, allocations, placed);
  if (forecast === null || !machines.some((each) => fits(each, job))) return machines;
  return machines.filter(({ worker }) => forecast.isInTime(worker.node, null));
}

/** The smallest prefetch depth among these jobs. */
function perSlotOf(view: PlacementView, waiting: readonly Job[], worker: Worker): number {
  let least = Number.POSITIVE_INFINITY;
  for (const { id } of waiting) {
    least = Math.min(least, view.perSlot(id, worker));
    if (least === 1) break;
  }
  return least;
}

/** Jobs with waiting tasks that are neither held nor waiting for other jobs. */
export const schedulableJobs = ({ tasks }: Pick<PlacementView, 'tasks'>): readonly MutableJob[] =>
  [...tasks.waitingJobs()].filter(
    ({ spec, arranged, blocked }) =>
      arranged?.held !== true && blocked !== true && describeUnmetDependencies(tasks, spec) === null,
  );

/** The fields of a job that constrain placement; the job need not be submitted yet. */
type JobConstraints = Pick<Job, 'spec' | 'submitter' | 'rejectedBy' | 'lacking'> &
  Partial<Pick<Job, 'manifest' | 'tallies'>>;

/** Whether a worker has capacity for one more task of the job. */
export function hasCapacityFor(
  job: Job | Pick<Job, 'spec' | 'submitter'>,
  worker: Worker,
  taken: TaskResources,
): boolean {
  const wanted = 'id' in job ? resourcesOn(worker, job) : resourcesPerTask(job.spec);
  // A light task fits whatever memory is taken, and finding that out means looking at every unfinished job.
  const used = wanted.peakBytes === 0 ? taken : withExpectedMemory(worker, taken);
  return fitsCapacity(capacityFor(worker, job.submitter), used, wanted);
}

/** Returns why a worker may not run a job regardless of its free capacity, as text; null if it may. */
export function whyIneligible(job: JobConstraints, worker: Worker): Text | null {
  const spec = specOn(job.spec, worker.node);
  const { slots } = spec;
  if (!isJobAllowedOn(job.spec, worker.node))
    return job.spec.notOn?.includes(worker.node) === true
      ? msg('placement.excludedByJob')
      : msg('placement.otherMachineRequested');
  const unmet = unmetJobRequirements(spec, worker.facts);
  if (unmet.length > 0) return joined(unmet, ', ');
  if (worker.slots === 0) return msg('placement.runsNoTasks');
  if (worker.slots < slots)
    return msg('placement.tooFewSlots', {
      slots: worker.slots,
      unit: worker.slots === 1 ? 'slot' : 'slots',
      needed: slots,
    });
  if (!isAccepted(job.submitter, worker)) return msg('placement.submitterNotAccepted');
  if (spec.gpus !== undefined && spec.gpus > (worker.memory?.freeGpus(spec.needs) ?? Infinity))
    return msg('placement.gpusFilled');
  if (job.lacking.has(worker.node))
    return storedText(job.rejectedBy.get(worker.node) ?? describeMissingExecutables(job.spec));
  const why = job.rejectedBy.get(worker.node) ?? whyWorkerIsFaulty(job, worker.node);
  if (why !== null || worker.limits === undefined || worker.node === job.submitter) return why && storedText(why);
  const judged = worker.wholeSpecOf === undefined ? spec : specOn(worker.wholeSpecOf(job), worker.node);
  return whyLimited(worker.limits, judged === job.spec ? job : { ...job, spec: judged });
}

/** Returns the worker as if its owner accepted all work from everyone. */
export const withoutOwnerPolicy = (worker: Worker): Worker => ({
  ...worker,
  accepts: { from: 'everyone' },
  limits: undefined,
});

export function isAccepted(submitter: NodeId, { node, accepts }: Pick<Worker, 'node' | 'accepts'>): boolean {
  if (node === submitter || accepts.from === 'everyone') return true;
  return accepts.from === 'listed' && accepts.members.includes(submitter);
}

/** Whether the job's own limits allow another task, after `placed` that are about to start. */
export function mayStartTask(view: PlacementView, job: Job, placed: number): boolean {
  const { lock } = job.spec;
  if (!isBelowConcurrencyLimit(job, placed)) return false;
  return lock === null || (placed + view.tasks.attemptsUnder(lock) === 0 && view.lockBlocker(job) === null);
}

/** The machines that may be given tasks of the job now, whether or not they have free slots. */
export const eligibleFor = (
  view: PlacementView,
  job: Job,
  allocations = createAllocations(view.workers, (node) => view.tasks.takenOn(node), view.loadOf),
): readonly WorkerAllocation[] =>
  allocations.filter(({ worker }) => view.sessionFor(job, worker) !== null && whyIneligible(job, worker) === null);

export const backlogOf = (view: PlacementView, job: MutableJob, jobs: readonly Job[]): Backlog => ({
  tasks: () => view.candidates(job),
  jobs,
});

/** Whether the job's next task is placed by the cost model. Under any policy, that is so for a task that has moved. */
export function usesEstimates(view: PlacementView, job: MutableJob): boolean {
  const { assign, eachMachine, policy } = job.spec;
  if (eachMachine === true) return false;
  if (policy === 'fastest' && assign !== 'decentralized') return true;
  const next = view.candidates(job).next();
  return (
    !traitsOf(job.spec).isService && next.done !== true && next.value.attempts.at(-1)?.outcome?.type === 'returned'
  );
}

function planFor(
  view: PlacementView,
  job: MutableJob,
  all: readonly WorkerAllocation[],
  waiting: readonly Job[],
): JobPlacementPlan {
  const allocations = eligibleFor(view, job, all);
  const hasFree = allocations.some((allocation) => freeSlots(allocation) > 0);
  const model = hasFree && usesEstimates(view, job) ? new CostModel(view, job) : null;
  const forecast =
    model === null || traitsOf(job.spec).isService || allocations.every(({ worker }) => isNegligible(model, worker))
      ? null
      : new Forecast(view, model, allocations, backlogOf(view, job, waiting));
  const chooser = chooserFor(job, allocations, { model, forecast });
  return { allocations, model, forecast, chooser, tasks: view.candidates(job), skipped: 0 };
}

/** Whether tasks are over so soon that simulating them would cost more than it could gain. */
const isNegligible = (model: CostModel, { node }: Worker): boolean =>
  model.job.spec.files?.sizes === undefined && model.runMs(node, null) + model.transferMs(node, null) < gainMinMs / 10;

type Estimates = Pick<JobPlacementPlan, 'model' | 'forecast'>;

function chooserFor(job: Job, eligible: readonly WorkerAllocation[], estimates: Estimates): WorkerChooser {
  const { spec } = job;
  if (spec.eachMachine === true) return new FixedMachineChooser(eligible, job, spec.among ?? []);
  const groups = byPreference(job, eligible);
  let chooser = plainChooserFor(job, groups.at(-1) ?? [], estimates);
  for (const preferred of groups.slice(0, -1).toReversed())
    chooser = new PreferredFirstChooser(plainChooserFor(job, preferred, estimates, false), chooser);
  return chooser;
}

function plainChooserFor(
  job: Job,
  eligible: readonly WorkerAllocation[],
  { model, forecast }: Estimates,
  mayWait = true,
): WorkerChooser {
  const { spec } = job;
  if (forecast !== null) return new SoonestFirstChooser(eligible, (each) => fits(each, job), forecast, mayWait);
  if (model !== null)
    return new CheapestFirstChooser(eligible, job, (each) => runMsUnderLoad(each, model.runMs(each.worker.node, null)));
  if (spec.assign === 'decentralized') return new NearestFirstChooser(eligible, job);
  if (spec.policy === 'round-robin') return new RoundRobinChooser(eligible, job);
  if (spec.policy === 'pack') return new FullestFirstChooser(eligible, job);
  return new CheapestFirstChooser(eligible, job, spec.policy === 'spread' ? ({ used }) => used.slots : undefined);
}

/**
 * Returns the job's next task that can be placed now, with its worker. Null means that none can for the rest of this
 * call.
 */
function nextPlaceable(
  view: PlacementView,
  job: Job,
  plan: JobPlacementPlan,
  roundRobinFrom: number,
): { readonly allocation: WorkerAllocation; readonly task: Task } | null {
  while (plan.skipped < skippedTasksMax && !plan.chooser.isExhausted()) {
    const step = plan.tasks.next();
    if (step.done === true) return null;
    const allocation = plan.chooser.choose(
      avoidedFor(view, job, plan.allocations, step.value),
      roundRobinFrom,
      step.value,
    );
    if (allocation !== null) return { allocation, task: step.value };
    plan.skipped += 1;
  }
  return null;
}

/** Returns the machines that are too small for the task, and if another is worth waiting for, those that it failed on or has just left. */
export function avoidedFor(
  view: PlacementView,
  job: Job,
  eligible: readonly WorkerAllocation[],
  task: Task,
): ReadonlySet<NodeId> {
  const last = task.attempts.at(-1);
  if (last === undefined) return noMachines;
  const neededBytes = neededBytesOf(task);
  const tooSmall = eligible.flatMap(({ worker }) =>
    worker.memory?.isPlaceFor(job, neededBytes) === false ? worker.node : [],
  );
  const avoided = new Set([...tooSmall, ...task.avoided]);
  const sinceMs = Math.abs((view.timeFor(job) ?? Infinity) - (last.endedAt ?? 0));
  if (last.outcome?.type === 'returned' && sinceMs < returnedAvoidMs) avoided.add(last.node);
  // A service is down for as long as it waits.
  const isAlternative = (other: WorkerAllocation): boolean =>
    !avoided.has(other.worker.node) &&
    (fits(other, job) || !(traitsOf(job.spec).isService || isOccupied(view.tasks, other.worker, job)));
  return eligible.some(isAlternative) ? avoided : new Set(tooSmall);
}

export const assignmentTo = (view: PlacementView, job: Job, task: Task, worker: Worker, reason: Text): Assignment => ({
  job: job.id,
  index: task.index,
  attempt: task.attemptCount + 1,
  node: worker.node,
  session: view.sessionFor(job, worker) ?? worker.session,
  reason: english(reason),
});

function assignmentOf(
  view: PlacementView,
  job: Job,
  plan: JobPlacementPlan,
  allocation: WorkerAllocation,
  task: Task,
): Assignment {
  const { worker } = allocation;
  const preferred = isPreferredWorker(job.spec, worker) ? phrase`${msg('placement.preferred')}, ` : '';
  const files = view.tasks.filesOf(job)?.describe(worker.node) ?? '';
  return assignmentTo(
    view,
    job,
    task,
    worker,
    phrase`${preferred}${describeChoice(job, plan, allocation, task)}${files}`,
  );
}

/** Prefetched tasks that are waiting for a slot are not counted. */
export const describeSlotUsage = ({ slots }: Worker, used: TaskResources): Text =>
  msg(slots === 1 ? 'placement.slotUsed' : 'placement.slotsUsed', { used: Math.min(used.slots, slots), slots });

function describePolicy({ assign, policy }: JobSpec, hasEstimate: boolean): Text {
  if (hasEstimate) return msg('placement.fastest');
  if (assign === 'decentralized') return msg('placement.nearest');
  if (policy === 'round-robin') return msg('placement.roundRobin');
  if (policy === 'pack') return msg('placement.pack');
  if (policy === 'spread') return msg('placement.spread');
  return msg('placement.leastLoaded');
}

function describeChoice(
  job: Job,
  { allocations, model }: JobPlacementPlan,
  { worker, used, foreignLoad }: WorkerAllocation,
  task: Task,
): Text {
  const runMs =
    model?.isCertain === true ? model.runMs(worker.node, task.index) + model.transferMs(worker.node, task.index) : null;
  const choice =
    job.spec.eachMachine === true
      ? msg('placement.ownTask')
      : job.spec.on !== null
        ? msg('placement.requestedMachine')
        : allocations.length === 1
          ? msg('placement.onlyEligible')
          : msg('placement.bestOf', { policy: describePolicy(job.spec, runMs !== null), count: allocations.length });
  const time =
    runMs === null
      ? ''
      : phrase`, ${msg('placement.inAbout', { duration: formatApproximateDuration(Math.max(1_000, runMs)) })}`;
  const load =
    foreignLoad > 0 ? phrase`, ${msg('placement.otherLoad', { percent: Math.round(foreignLoad * 100) })}` : '';
  const away = task.avoided.length > 0 ? phrase`; ${msg('placement.avoidsFailedMachines')}` : '';
  return phrase`${choice}${time} (${describeSlotUsage(worker, used)}${load})${away}`;
}
